// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <cstdlib>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>

namespace kafka::system {

namespace portable {

inline bool skip(std::string_view& text, std::string_view prefix) noexcept {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

inline std::string_view take_any_of(std::string_view& text, std::string_view characters) noexcept {
  const std::string_view taken = text.substr(0, text.find_first_not_of(characters));
  text.remove_prefix(taken.size());
  return taken;
}

/// `text` is in lower case.
inline std::optional<double> parse_unsigned(std::string_view text) {
  constexpr std::string_view decimal = "0123456789";
  if (text == "inf" || text == "infinity") return std::numeric_limits<double>::infinity();
  if (skip(text, "nan")) {
    const bool has_payload = skip(text, "(");
    if (has_payload) take_any_of(text, "0123456789abcdefghijklmnopqrstuvwxyz_");
    if (text != (has_payload ? ")" : "")) return std::nullopt;
    return std::numeric_limits<double>::quiet_NaN();
  }

  std::string digits(take_any_of(text, decimal));
  const std::string_view fraction = skip(text, ".") ? take_any_of(text, decimal) : std::string_view();
  digits += fraction;
  std::int64_t exponent = 0;
  if (skip(text, "e")) {
    const bool is_negative = !skip(text, "+") && skip(text, "-");
    const std::string_view written = take_any_of(text, decimal);
    if (written.empty()) return std::nullopt;
    for (const char digit : written) exponent = std::min<std::int64_t>(exponent * 10 + (digit - '0'), 1'000'000'000);
    if (is_negative) exponent = -exponent;
  }
  if (digits.empty() || !text.empty()) return std::nullopt;
  if (digits.find_first_not_of('0') == std::string::npos) return 0.0;

  // Without a decimal point, strtod does not depend on the locale.
  digits.append("e").append(std::to_string(exponent - static_cast<std::int64_t>(fraction.size())));
  const double value = std::strtod(digits.c_str(), nullptr);
  if (value == 0 || std::isinf(value)) return std::nullopt;
  return value;
}

/// The same as system::parse_double, for standard libraries whose from_chars reads only integers, such as libc++ 19.
/// Tests compare the two.
[[nodiscard]] inline std::optional<double> parse_double(std::string_view text) {
  const bool is_negative = skip(text, "-");
  std::string lower(text);
  for (char& one : lower) {
    if (one >= 'A' && one <= 'Z') one = static_cast<char>(one - 'A' + 'a');
  }
  const std::optional<double> value = parse_unsigned(lower);
  return value && is_negative ? std::optional(-*value) : value;
}

}  // namespace portable

/// The number that all of `text` represents, in the syntax of std::from_chars and in any locale. None if it is out of
/// range.
[[nodiscard]] inline std::optional<double> parse_double(std::string_view text) {
#ifdef __cpp_lib_to_chars
  double value = 0;
  const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (failure != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return value;
#else
  return portable::parse_double(text);
#endif
}

}  // namespace kafka::system
