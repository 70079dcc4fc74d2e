// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace kafka::bench {

/// A key at the top level of a YAML file.
struct yaml_entry {
  std::string key = {};
  /// Nothing for a list or a map. Empty for null.
  std::optional<std::string> value = {};
  /// Of the key, counted from 1.
  std::size_t line = 0;
};

/// Throws cli::usage_error, which names the file and the line, also in a build without yaml-cpp.
[[nodiscard]] std::vector<yaml_entry> read_yaml_file(const std::string& path);

}  // namespace kafka::bench
