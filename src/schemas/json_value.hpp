// SPDX-License-Identifier: Apache-2.0
// JSON that keeps the text of its numbers. Boost.JSON converts them to double, which would change decimals.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace kafka::schemas {

inline constexpr std::size_t json_depth_max = 512;
inline constexpr std::size_t json_values_max = 1'000'000;

/// Borrows from the text that was parsed.
struct json_value {
  enum class kind : std::uint8_t { null, boolean, number, string, array, object };

  kind is = kind::null;
  /// The value as it was written.
  std::string_view raw = {};
  /// The characters of a string, as UTF-8.
  std::string text = {};
  /// Set for the members of an object.
  std::string name = {};
  /// The elements of an array, or the members of an object.
  std::vector<json_value> items = {};
  /// For an object with many members, their indexes in the order of their names. Clear it if you change them.
  std::vector<std::uint32_t> by_name = {};

  /// The first member with this name. Null if there is none, or if this is not an object.
  [[nodiscard]] const json_value* find(std::string_view member) const noexcept;
  /// The same member if it is a string, and otherwise an empty text.
  [[nodiscard]] std::string_view text_of(std::string_view member) const noexcept;
};

/// Throws schema_error if the text is not one JSON value, exceeds the limits above, or has an object with two members
/// of the same name. Members of the outermost object that `raw_members` names get only `is` and `raw`.
[[nodiscard]] json_value parse_json(std::string_view text, std::span<const std::string_view> raw_members = {});

/// Replaces `//` and `/* */` comments by spaces, so that all else keeps its line and column.
void blank_json_comments(std::string& text);

/// Appends a JSON text without the white space between its tokens. Throws schema_error if it is invalid or too deep.
void append_compact_json(std::string& out, std::string_view text);

}  // namespace kafka::schemas
