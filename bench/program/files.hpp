// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace kafka::bench {

/// Throws cli::usage_error, which names the file, if it cannot be read or is larger than `bytes_max`.
[[nodiscard]] std::string read_whole_file(const std::string& path, std::size_t bytes_max);

/// Whether both paths lead to the same file, or will once it exists.
[[nodiscard]] bool is_same_file(const std::string& one, const std::string& other);

/// Throws cli::usage_error if the file cannot be written. Neither changes nor leaves a file.
void check_writable(const std::string& path);
/// Throws std::system_error, which names the file.
void write_whole_file(const std::string& path, std::string_view content);

}  // namespace kafka::bench
