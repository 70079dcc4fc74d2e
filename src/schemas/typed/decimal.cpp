// SPDX-License-Identifier: Apache-2.0
#include <kafka/decimal.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "base/text.hpp"
#include "schemas/typed/decimal_text.hpp"

namespace kafka {
namespace {

decimal negated(decimal value) noexcept {
  value.high = static_cast<std::int64_t>(~static_cast<std::uint64_t>(value.high) + (value.low == 0 ? 1 : 0));
  value.low = 0 - value.low;
  return value;
}

/// The integer of a decimal without its sign.
class magnitude {
 public:
  explicit magnitude(const decimal& value = {}) noexcept {
    const decimal positive = value.high < 0 ? negated(value) : value;
    const auto high = static_cast<std::uint64_t>(positive.high);
    parts_ = {high >> 32U, high & UINT32_MAX, positive.low >> 32U, positive.low & UINT32_MAX};
  }

  [[nodiscard]] bool is_zero() const noexcept { return (parts_[0] | parts_[1] | parts_[2] | parts_[3]) == 0; }
  /// Appends a digit. False if the result needs more than 127 bits.
  [[nodiscard]] bool push(std::uint64_t carry) noexcept {
    for (std::size_t at = parts_.size(); at-- > 0; carry >>= 32U) parts_[at] = (carry += parts_[at] * 10) & UINT32_MAX;
    return carry == 0 && parts_[0] <= INT32_MAX;
  }
  /// Removes the last digit.
  std::uint64_t pop() noexcept {
    std::uint64_t rest = 0;
    for (std::uint64_t& part : parts_) {
      rest = rest << 32U | part;
      part = rest / 10;
      rest %= 10;
    }
    return rest;
  }
  [[nodiscard]] decimal with(bool is_negative, std::int32_t scale) const noexcept {
    decimal out(parts_[2] << 32U | parts_[3], scale);
    out.high = static_cast<std::int64_t>(parts_[0] << 32U | parts_[1]);
    return is_negative ? negated(out) : out;
  }

 private:
  /// 32 bits each, the highest first.
  std::array<std::uint64_t, 4> parts_{};
};

}  // namespace

std::optional<decimal> decimal::parse(std::string_view text) noexcept {
  const bool is_negative = text.starts_with('-');
  magnitude digits;
  std::size_t at = is_negative ? 1 : 0;
  const auto take_digits = [&]() -> std::int64_t {
    const std::size_t begin = at;
    for (; at < text.size() && text[at] >= '0' && text[at] <= '9'; ++at) {
      if (!digits.push(static_cast<std::uint64_t>(text[at] - '0'))) return 0;
    }
    return static_cast<std::int64_t>(at - begin);
  };
  std::int64_t places = 0;
  if (take_digits() == 0) return std::nullopt;
  if (at < text.size() && text[at] == '.' && (++at, places = take_digits()) == 0) return std::nullopt;
  if (at < text.size()) {
    const std::string_view rest = text.substr(at + 1);
    const auto exponent = parse_integer<std::int32_t>(rest.substr(rest.starts_with('+') && !rest.starts_with("+-")));
    if (to_lower(text[at]) != 'e' || !exponent) return std::nullopt;
    places -= *exponent;
  }
  if (!std::in_range<std::int32_t>(places)) return std::nullopt;
  return digits.with(is_negative, static_cast<std::int32_t>(places));
}

char* schemas::write_decimal(char* to, const decimal& value) noexcept {
  const std::int32_t places = value.scale < 0 || value.scale > 60 ? 0 : value.scale;
  if (value.high < 0) *to++ = '-';
  char* const first = to;
  magnitude digits(value);
  for (std::int32_t count = 0; count <= places || !digits.is_zero(); ++count) {
    if (count == places && places > 0) *to++ = '.';
    *to++ = static_cast<char>('0' + digits.pop());
  }
  std::reverse(first, to);
  if (places == value.scale) return to;
  *to++ = 'e';
  return std::to_chars(to, to + 11, -std::int64_t{value.scale}).ptr;
}

std::string decimal::str() const {
  char text[schemas::decimal_length_max];
  return {text, schemas::write_decimal(text, *this)};
}

std::optional<decimal> decimal::with_scale(std::int32_t wanted) const noexcept {
  if (wanted == scale) return *this;
  magnitude digits(*this);
  // Either loop fails within 40 rounds.
  for (std::int32_t now = scale; now < wanted && !digits.is_zero(); ++now) {
    if (!digits.push(0)) return std::nullopt;
  }
  for (std::int32_t now = scale; now > wanted && !digits.is_zero(); --now) {
    if (digits.pop() != 0) return std::nullopt;
  }
  return digits.with(high < 0, wanted);
}

std::optional<std::int64_t> decimal::unscaled(std::int32_t wanted) const noexcept {
  const std::optional<decimal> scaled = with_scale(wanted);
  if (!scaled || scaled->high != static_cast<std::int64_t>(scaled->low) >> 63) return std::nullopt;
  return static_cast<std::int64_t>(scaled->low);
}

std::weak_ordering decimal::operator<=>(const decimal& other) const noexcept {
  if (scale == other.scale) return high != other.high ? high <=> other.high : low <=> other.low;
  if (scale > other.scale) return 0 <=> other.operator<=>(*this);
  if (const std::optional<decimal> scaled = with_scale(other.scale)) return *scaled <=> other;
  return high < 0 ? std::weak_ordering::less : std::weak_ordering::greater;
}

}  // namespace kafka
