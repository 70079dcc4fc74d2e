// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace kafka::bench {

/// Throws cli::usage_error, which names the file, if it cannot be read, is larger than `bytes_max`, or does not fit
/// into memory.
[[nodiscard]] std::string read_whole_file(const std::string& path, std::size_t bytes_max);
/// Like read_whole_file, but removes a byte-order mark, and converts UTF-16 with such a mark to UTF-8.
[[nodiscard]] std::string read_text_file(const std::string& path, std::size_t bytes_max);
/// Throws the cli::usage_error for a file whose content has caused std::bad_alloc.
[[noreturn]] void reject_for_memory(const std::string& path);

/// Whether both paths lead to the same file, or will once it exists.
[[nodiscard]] bool is_same_file(const std::string& one, const std::string& other);

/// Throws cli::usage_error if the file cannot be written. Neither changes nor leaves a file.
void check_writable(const std::string& path);
/// Throws std::system_error, which names the file.
void write_whole_file(const std::string& path, std::string_view content);

}  // namespace kafka::bench
