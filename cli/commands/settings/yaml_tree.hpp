// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/commands/settings/resources.hpp"

namespace kafka::cli::settings {

/// The limit for a file, and for its texts when aliases are expanded.
inline constexpr std::size_t file_bytes_max = 32U << 20U;

/// A YAML value, with aliases and merge keys resolved. Scalars stay text, whatever they look like.
struct yaml_node {
  enum class kind : std::uint8_t { null, scalar, list, map };
  struct child {
    /// A scalar that is unique in its map; null in a list.
    const yaml_node* key = nullptr;
    const yaml_node* value = nullptr;
  };

  kind type = kind::null;
  /// A scalar without quotes or a tag.
  bool is_plain = false;
  origin where = {};
  std::string text = {};
  std::vector<child> children = {};
};

/// Calls `visit` for each document that is not empty. The nodes are valid during the call, and refer to `file`.
/// Throws usage_error with the line, or kafka::error in a build without yaml-cpp.
void parse_yaml(std::string_view text, std::string_view file, const std::function<void(const yaml_node&)>& visit);

}  // namespace kafka::cli::settings
