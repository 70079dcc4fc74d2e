// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string_view>

namespace kafka::pattern {
struct program;
}

namespace kafka::schemas {

/// A regular expression of JSON Schema: as ECMA-262 defines it, not anchored, and for code points.
class json_pattern {
 public:
  /// Throws schema_error with the reason if the expression is invalid, or uses `\p`, `\k`, `\u{`, an octal escape or a
  /// lookbehind.
  explicit json_pattern(std::string_view expression);

  /// `text` is UTF-8. Subtracts the steps that it takes, and has no result if it needs too many.
  [[nodiscard]] std::optional<bool> finds(std::string_view text, std::size_t& steps_left) const;
  /// The number of its instructions.
  [[nodiscard]] std::size_t size() const noexcept;

 private:
  std::shared_ptr<const pattern::program> program_;
};

}  // namespace kafka::schemas
