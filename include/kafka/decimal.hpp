// SPDX-License-Identifier: Apache-2.0
// An exact decimal number, for the members of typed records. Link against asio_kafka::registry.
#pragma once

#include <compare>
#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <kafka/language.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// An integer of 128 bits, which holds any 38 digits, divided by ten to the power of `scale`. Comparisons are by value:
/// 1.5 equals 1.50.
struct decimal {
  /// The halves of the integer, in two's complement.
  std::int64_t high = 0;
  std::uint64_t low = 0;
  std::int32_t scale = 0;

  constexpr decimal() noexcept = default;
  /// `decimal(1234, 2)` is 12.34.
  template <std::integral Integer>
  constexpr decimal(Integer digits, std::int32_t digits_after_point) noexcept
      : high(std::cmp_less(digits, 0) ? -1 : 0), low(static_cast<std::uint64_t>(digits)), scale(digits_after_point) {}

  /// Reads a number such as `-12.30` or `5e-7`, and keeps its scale. Empty for other text, and for too many digits.
  [[nodiscard]] static std::optional<decimal> parse(std::string_view text) noexcept;
  /// The inverse of parse. It has an exponent only if the scale is negative or above 60.
  [[nodiscard]] std::string str() const;

  /// The same value with another scale. Empty if that would lose digits.
  [[nodiscard]] std::optional<decimal> with_scale(std::int32_t wanted) const noexcept;
  /// The value in units of this scale, such as cents for 2. Empty if that would lose digits.
  [[nodiscard]] std::optional<std::int64_t> unscaled(std::int32_t wanted) const noexcept;

  [[nodiscard]] std::weak_ordering operator<=>(const decimal& other) const noexcept;
  [[nodiscard]] bool operator==(const decimal& other) const noexcept { return std::is_eq(*this <=> other); }
};

}  // namespace kafka
KAFKA_END_EXPORTS
