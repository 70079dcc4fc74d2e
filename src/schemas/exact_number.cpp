// SPDX-License-Identifier: Apache-2.0
#include "schemas/exact_number.hpp"

#include <algorithm>

#include "base/text.hpp"

namespace kafka::schemas {
namespace {

std::string_view take_decimal_digits(std::string_view& text) noexcept {
  const std::string_view out = text.substr(0, text.find_first_not_of("0123456789"));
  text.remove_prefix(out.size());
  return out;
}

bool take_sign(std::string_view& text) noexcept {
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+')) text.remove_prefix(1);
  return is_negative;
}

}  // namespace

std::optional<exact_number> exact_number::parse(std::string_view text) {
  exact_number out{.is_negative = take_sign(text)};
  out.digits = take_decimal_digits(text);
  if (out.digits.empty()) return std::nullopt;
  if (text.starts_with('.')) {
    text.remove_prefix(1);
    const std::string_view fraction = take_decimal_digits(text);
    out.digits += fraction;
    out.exponent = -std::ssize(fraction);
  }
  if (text.starts_with('e') || text.starts_with('E')) {
    text.remove_prefix(1);
    const bool is_small = take_sign(text);
    const std::string_view digits = take_decimal_digits(text);
    if (digits.empty()) return std::nullopt;
    // Beyond any type's range, but far from an overflow.
    constexpr std::int64_t exponent_max = std::int64_t{1} << 50U;
    std::int64_t exponent = 0;
    for (const char digit : digits) exponent = std::min(exponent * 10 + (digit - '0'), exponent_max);
    out.exponent += is_small ? -exponent : exponent;
  }
  if (!text.empty()) return std::nullopt;
  const std::size_t end = out.digits.find_last_not_of('0') + 1;
  if (end == 0) return exact_number();
  out.exponent += static_cast<std::int64_t>(out.digits.size() - end);
  out.digits.resize(end);
  out.digits.erase(0, out.digits.find_first_not_of('0'));
  return out;
}

std::optional<std::int64_t> exact_number::to_integer() const {
  if (exponent < 0 || exponent > 18) return std::nullopt;
  const std::string text = (is_negative ? "-0" : "0") + digits + std::string(static_cast<std::size_t>(exponent), '0');
  return parse_integer(text);
}

int exact_number::compare(const exact_number& other) const noexcept {
  const auto sign_of = [](const exact_number& one) { return one.digits.empty() ? 0 : one.is_negative ? -1 : 1; };
  const int sign = sign_of(*this);
  if (sign != sign_of(other)) return sign - sign_of(other);
  const std::int64_t longer = std::ssize(digits) + exponent - std::ssize(other.digits) - other.exponent;
  const std::int64_t order = longer != 0 ? longer : digits.compare(other.digits);
  return order == 0 ? 0 : order < 0 ? -sign : sign;
}

std::optional<bool> exact_number::is_multiple_of(const exact_number& divisor) const {
  if (divisor.digits.empty() || divisor.digits.size() > 18) return std::nullopt;
  if (digits.empty()) return true;
  if (exponent < divisor.exponent) return false;
  const std::uint64_t modulus = std::stoull(divisor.digits);
  std::uint64_t rest = 0;
  for (const char digit : digits) rest = (rest * 10 + static_cast<unsigned>(digit - '0')) % modulus;
  // The modulus has fewer than 64 factors of 2 or 5, so more zeros change nothing.
  for (auto zeros = std::min<std::int64_t>(exponent - divisor.exponent, 64); zeros > 0; --zeros)
    rest = rest * 10 % modulus;
  return rest == 0;
}

}  // namespace kafka::schemas
