// SPDX-License-Identifier: Apache-2.0
// Letter case, hexadecimal digits, trimming and integers. Only ASCII letters have a case, whatever the locale.
#pragma once

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace kafka {

[[nodiscard]] constexpr bool is_upper_case(char one) noexcept {
  return one >= 'A' && one <= 'Z';
}

[[nodiscard]] constexpr char to_lower(char one) noexcept {
  return is_upper_case(one) ? static_cast<char>(one - 'A' + 'a') : one;
}

[[nodiscard]] constexpr char to_upper(char one) noexcept {
  return one >= 'a' && one <= 'z' ? static_cast<char>(one - 'a' + 'A') : one;
}

[[nodiscard]] inline std::string to_lower(std::string_view text) {
  std::string out(text);
  for (char& one : out) one = to_lower(one);
  return out;
}

[[nodiscard]] inline std::string to_upper(std::string_view text) {
  std::string out(text);
  for (char& one : out) one = to_upper(one);
  return out;
}

/// Unlike in is_same_word, `_` differs from `-`.
[[nodiscard]] constexpr bool equal_ignoring_case(std::string_view left, std::string_view right) noexcept {
  if (left.size() != right.size()) return false;
  for (std::size_t at = 0; at < left.size(); ++at) {
    if (to_lower(left[at]) != to_lower(right[at])) return false;
  }
  return true;
}

enum class letter_case : std::uint8_t { lower, upper };

/// The hexadecimal digit for the lowest four bits of `value`.
[[nodiscard]] constexpr char hex_digit(unsigned value, letter_case letters = letter_case::lower) noexcept {
  return (letters == letter_case::lower ? "0123456789abcdef" : "0123456789ABCDEF")[value & 15U];
}

/// The value of a hexadecimal digit in either case; none for any other character.
[[nodiscard]] constexpr std::optional<unsigned> hex_value(char digit) noexcept {
  if (digit >= '0' && digit <= '9') return static_cast<unsigned>(digit - '0');
  const char letter = to_lower(digit);
  if (letter >= 'a' && letter <= 'f') return static_cast<unsigned>(letter - 'a' + 10);
  return std::nullopt;
}

/// Appends two hexadecimal digits to a std::string or a secret_text. `Byte` is a character type or std::byte.
template <class Text, class Byte>
  requires(sizeof(Byte) == 1)
void append_hex_byte(Text& out, Byte byte, letter_case letters = letter_case::lower) {
  const unsigned value = static_cast<unsigned char>(byte);
  out.push_back(hex_digit(value >> 4U, letters));
  out.push_back(hex_digit(value, letters));
}

/// The part of `text` after any of `characters` at its beginning. There is no default, because formats disagree on what
/// white space is.
[[nodiscard]] constexpr std::string_view trimmed_front(std::string_view text, std::string_view characters) noexcept {
  const std::size_t first = text.find_first_not_of(characters);
  return text.substr(first == std::string_view::npos ? text.size() : first);
}

/// The part of `text` before any of `characters` at its end.
[[nodiscard]] constexpr std::string_view trimmed_back(std::string_view text, std::string_view characters) noexcept {
  return text.substr(0, text.find_last_not_of(characters) + 1);  // npos + 1 is 0
}

/// The part of `text` without any of `characters` at either end.
[[nodiscard]] constexpr std::string_view trimmed(std::string_view text, std::string_view characters) noexcept {
  return trimmed_back(trimmed_front(text, characters), characters);
}

/// The whole number that all of `text` represents. Nothing for any other text, and for a number that does not fit.
template <class Number = std::int64_t>
[[nodiscard]] std::optional<Number> parse_integer(std::string_view text, int base = 10) noexcept {
  Number number = 0;
  const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), number, base);
  if (failure != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return number;
}

}  // namespace kafka
