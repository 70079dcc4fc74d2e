// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cli/text/name_filter.hpp"

namespace kafka::cli {

/// A regular expression of JSON Schema: in ECMAScript's syntax, not anchored, and for characters instead of bytes.
class json_pattern {
 public:
  /// Throws schema_error if the expression is invalid, uses `\p` or a lookbehind, or names more than 63 characters
  /// outside ASCII.
  explicit json_pattern(std::string_view expression);

  /// `text` is UTF-8.
  [[nodiscard]] bool finds(std::string_view text) const;

 private:
  [[nodiscard]] name_filter compile(std::string_view expression);
  /// The matcher works on bytes. So each character outside ASCII becomes one byte, in a way that keeps its order
  /// relative to those of the expression.
  [[nodiscard]] char byte_for(std::uint32_t character) const;

  /// Those of the expression that are not ASCII, sorted.
  std::vector<std::uint32_t> characters_;
  name_filter matcher_;
};

}  // namespace kafka::cli
