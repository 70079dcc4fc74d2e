// SPDX-License-Identifier: Apache-2.0
// What scanners and checks of names share. Only ASCII has letters and digits, whatever the locale.
#pragma once

#include <algorithm>
#include <string_view>

namespace kafka {

[[nodiscard]] constexpr bool is_digit(char one) noexcept {
  return one >= '0' && one <= '9';
}

[[nodiscard]] constexpr bool is_letter(char one) noexcept {
  return (one >= 'a' && one <= 'z') || (one >= 'A' && one <= 'Z');
}

/// Whether the character is a letter, a digit or one of `others`.
[[nodiscard]] constexpr bool is_alphanumeric(char one, std::string_view others = {}) noexcept {
  return is_letter(one) || is_digit(one) || others.find(one) != std::string_view::npos;
}

/// Whether `text` has only letters, digits and `others`. True if it is empty.
[[nodiscard]] constexpr bool is_all_alphanumeric(std::string_view text, std::string_view others) noexcept {
  for (const char one : text) {
    if (!is_alphanumeric(one, others)) return false;
  }
  return true;
}

/// Removes `beginning` from `text`, if it begins so.
constexpr bool take_off(std::string_view& text, std::string_view beginning) noexcept {
  if (!text.starts_with(beginning)) return false;
  text.remove_prefix(beginning.size());
  return true;
}

/// Takes a line off the text, with its end: a line feed, a carriage return, or both.
constexpr std::string_view take_line(std::string_view& text) noexcept {
  const std::size_t end = std::min(text.find_first_of("\r\n"), text.size());
  const std::string_view line = text.substr(0, end);
  text.remove_prefix(end);
  text.remove_prefix(text.starts_with("\r\n") ? 2 : std::min<std::size_t>(text.size(), 1));
  return line;
}

}  // namespace kafka
