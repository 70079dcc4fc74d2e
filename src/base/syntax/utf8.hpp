// SPDX-License-Identifier: Apache-2.0
// UTF-8 and UTF-16, by the header-only part of Boost.Nowide.
#pragma once

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>

#include <boost/nowide/utf/utf.hpp>

namespace kafka {

using utf8_traits = boost::nowide::utf::utf_traits<char>;
using utf16_traits = boost::nowide::utf::utf_traits<char16_t>;

/// Appends a code point below 0x110000 in UTF-8, to a std::string or a secret_text.
template <class Text>
void append_utf8(Text& out, char32_t point) {
  char bytes[utf8_traits::max_width];
  const char* const end = utf8_traits::encode(point, bytes);
  for (const char* at = bytes; at != end; ++at) out.push_back(*at);
}

/// The length of the character at the beginning of `text`. 0 if there is none, or if it is not well-formed UTF-8 (too
/// short, overlong, a surrogate, beyond U+10FFFF).
[[nodiscard]] inline std::size_t character_length(std::string_view text) noexcept {
  const char* at = text.data();
  const bool is_valid = boost::nowide::utf::is_valid_codepoint(utf8_traits::decode(at, at + text.size()));
  return is_valid ? static_cast<std::size_t>(at - text.data()) : 0;
}

/// Removes the first character of a text that is not empty. A byte that is not UTF-8 stands for itself.
inline char32_t take_code_point(std::string_view& text) noexcept {
  const std::size_t length = character_length(text);
  const char* at = text.data();
  text.remove_prefix(std::max<std::size_t>(length, 1));
  return length == 0 ? static_cast<unsigned char>(*at) : utf8_traits::decode_valid(at);
}

/// Whether all of `text` is well-formed UTF-8.
[[nodiscard]] inline bool is_utf8(std::string_view text) noexcept {
  while (!text.empty()) {
    const std::size_t length = static_cast<unsigned char>(text.front()) < 0x80 ? 1 : character_length(text);
    if (length == 0) return false;
    text.remove_prefix(length);
  }
  return true;
}

[[nodiscard]] constexpr bool is_surrogate(char32_t unit) noexcept {
  return unit >= 0xD800 && unit < 0xE000;
}

/// The character that begins with the UTF-16 unit `first`; `second` counts only after a surrogate. None for a surrogate
/// without its partner.
[[nodiscard]] inline std::optional<char32_t> decode_utf16(char32_t first, char32_t second) noexcept {
  const char16_t units[] = {static_cast<char16_t>(first), static_cast<char16_t>(second)};
  const char16_t* at = units;
  const char32_t point = utf16_traits::decode(at, at + 2);
  return boost::nowide::utf::is_valid_codepoint(point) ? std::optional(point) : std::nullopt;
}

/// Moves the UTF-16 in `bytes` to `out` as UTF-8, except for a last character that may be incomplete. A surrogate
/// without its partner becomes U+FFFD, and makes the result false.
inline bool convert_utf16(std::string_view& bytes, bool is_little_endian, std::string& out) {
  const auto unit = [&](std::size_t at) -> char32_t {
    if (at + 2 > bytes.size()) return 0;
    const char32_t first = static_cast<unsigned char>(bytes[at]);
    const char32_t second = static_cast<unsigned char>(bytes[at + 1]);
    return is_little_endian ? second << 8U | first : first << 8U | second;
  };
  bool is_valid = true;
  while (bytes.size() >= (is_surrogate(unit(0)) ? 4U : 2U)) {
    const std::optional<char32_t> point = decode_utf16(unit(0), unit(2));
    is_valid = is_valid && point;
    append_utf8(out, point.value_or(U'\uFFFD'));
    bytes.remove_prefix(point > U'\uFFFF' ? 4 : 2);
  }
  return is_valid;
}

/// The UTF-16 of a text in UTF-8. A byte that is not UTF-8 stands for itself.
[[nodiscard]] inline std::u16string utf16_units(std::string_view text) {
  std::u16string out;
  while (!text.empty()) utf16_traits::encode(take_code_point(text), std::back_inserter(out));
  return out;
}

}  // namespace kafka
