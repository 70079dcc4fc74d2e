// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace kafka::schemas {

/// A decimal number of any length: `digits` times ten to the power of `exponent`. Equal numbers have equal members.
struct exact_number {
  bool is_negative = false;
  /// Without zeros at either end, so empty for 0.
  std::string digits = {};
  std::int64_t exponent = 0;

  /// Accepts JSON's numbers, also with a plus sign or leading zeros.
  [[nodiscard]] static std::optional<exact_number> parse(std::string_view text);

  [[nodiscard]] bool is_integer() const noexcept { return exponent >= 0; }
  /// Empty if it has a fraction or is out of range.
  [[nodiscard]] std::optional<std::int64_t> to_integer() const;
  /// Negative, zero or positive, if this number is less than, equal to or greater than `other`.
  [[nodiscard]] int compare(const exact_number& other) const noexcept;
  /// Empty if the divisor is 0 or has more than 18 digits.
  [[nodiscard]] std::optional<bool> is_multiple_of(const exact_number& divisor) const;
};

}  // namespace kafka::schemas
