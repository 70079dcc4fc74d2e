// SPDX-License-Identifier: Apache-2.0
// Which branch of a union a plain JSON value belongs to. Only the value itself and the names of its members decide, so
// that nested unions need no backtracking.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "schemas/avro_schema.hpp"

namespace kafka::schemas {

struct chosen_branch {
  std::size_t index = 0;
  /// The value itself, or what it wraps.
  const json_value* value = nullptr;
  /// Whether it is a record, and a later one fits equally well.
  bool is_ambiguous = false;
};

/// Accepts plain and wrapped values. If no branch fits, but one was probably meant, returns that one, whose error will
/// say more.
[[nodiscard]] std::optional<chosen_branch> choose_branch(const avro_type& choice, const json_value& value);

/// Sets how each branch is shown. Does nothing for other types than unions.
void choose_displays(avro_type& choice);

/// For a branch whose display is `checked`: whether choose_branch would change the meaning of its plain JSON. An equal
/// number or text in another branch, such as an int for a long, counts as a change only with `keeps_branches`.
[[nodiscard]] bool needs_wrapping(const avro_type& choice, std::size_t index, std::string_view json,
                                  bool keeps_branches);

}  // namespace kafka::schemas
