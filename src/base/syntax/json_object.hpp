// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/secret.hpp>

namespace kafka {

/// A member to look for in a JSON object, and what was found.
struct json_member {
  enum class kind : std::uint8_t { missing, string, number, other };

  std::string_view name;
  kind is = kind::missing;
  /// The characters of a string, or a number as it was written.
  secret text = {};
};

/// Finds members of the JSON object in `text`. If a name occurs more than once, the last one counts. Returns false if
/// the text is not exactly one JSON object, or is nested deeper than 32 levels.
[[nodiscard]] bool read_json_object(std::string_view text, std::span<json_member> wanted);

/// A member of a JSON object, with its value as JSON text.
struct json_field {
  std::string name;
  std::string value;
};

/// Appends all members of the JSON object in `text`, in order. Returns false for the same texts as read_json_object.
[[nodiscard]] bool split_json_object(std::string_view text, std::vector<json_field>& out);

/// Appends the elements of the JSON array in `text`, in order, each as the part of `text` that is its JSON. Returns
/// false if the text is not exactly one JSON array, or is nested deeper than 32 levels.
[[nodiscard]] bool split_json_array(std::string_view text, std::vector<std::string_view>& out);

/// Reads a JSON value of any kind, as a member without a name. It is `missing` if the text is not exactly one value, or
/// is nested deeper than 32 levels.
[[nodiscard]] json_member read_json_value(std::string_view text);

}  // namespace kafka
