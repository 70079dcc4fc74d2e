// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <string_view>

namespace kafka::cli {

/// The length of the multi-byte character at the beginning of `text`. 0 if there is none, or if it is not well-formed
/// UTF-8 (too short, overlong, a surrogate, beyond U+10FFFF).
inline std::size_t character_length(std::string_view text) {
  const auto byte = [text](std::size_t at) { return static_cast<unsigned char>(at < text.size() ? text[at] : 0); };
  const auto follows = [&byte](std::size_t at) { return (byte(at) & 0xC0U) == 0x80; };
  const unsigned char first = byte(0);
  if (first < 0xC2 || first > 0xF4 || !follows(1)) return 0;
  if (first < 0xE0) return 2;
  if (!follows(2)) return 0;
  if (first < 0xF0) {
    const bool overlong = first == 0xE0 && byte(1) < 0xA0;
    const bool surrogate = first == 0xED && byte(1) >= 0xA0;
    return overlong || surrogate ? 0 : 3;
  }
  const bool overlong = first == 0xF0 && byte(1) < 0x90;
  const bool beyond = first == 0xF4 && byte(1) >= 0x90;
  return overlong || beyond || !follows(3) ? 0 : 4;
}

/// Removes the first character of a text that is not empty. A byte that is not UTF-8 stands for itself.
inline char32_t take_code_point(std::string_view& text) {
  const std::size_t length = std::max<std::size_t>(character_length(text), 1);
  char32_t out = static_cast<unsigned char>(text[0]) & (length == 1 ? 0xFFU : 0x7FU >> length);
  for (const char byte : text.substr(1, length - 1)) out = out << 6U | (static_cast<unsigned char>(byte) & 0x3FU);
  text.remove_prefix(length);
  return out;
}

/// Whether all of `text` is well-formed UTF-8.
inline bool is_utf8(std::string_view text) {
  while (!text.empty()) {
    const std::size_t length = static_cast<unsigned char>(text.front()) < 0x80 ? 1 : character_length(text);
    if (length == 0) return false;
    text.remove_prefix(length);
  }
  return true;
}

}  // namespace kafka::cli
