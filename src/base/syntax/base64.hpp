// SPDX-License-Identifier: Apache-2.0
// `Text` is anything with push_back(char), such as a std::string or a secret_text.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace kafka {

/// Appends the bytes in base64, padded.
template <bool ForUrl = false, class Text>
void append_base64(Text& out, std::string_view bytes) {
  constexpr std::string_view alphabet = ForUrl ? "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
                                               : "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  for (std::size_t start = 0; start < bytes.size(); start += 3) {
    const std::size_t left = bytes.size() - start;
    const auto byte = [&](std::size_t n) { return n < left ? static_cast<unsigned char>(bytes[start + n]) : 0U; };
    const std::uint32_t group = byte(0) << 16U | byte(1) << 8U | byte(2);
    out.push_back(alphabet[group >> 18U & 63U]);
    out.push_back(alphabet[group >> 12U & 63U]);
    if (left > 1 || !ForUrl) out.push_back(left > 1 ? alphabet[group >> 6U & 63U] : '=');
    if (left > 2 || !ForUrl) out.push_back(left > 2 ? alphabet[group & 63U] : '=');
  }
}

/// Appends the bytes in base64url without padding, as in a JWT.
template <class Text>
void append_base64url(Text& out, std::string_view bytes) {
  append_base64<true>(out, bytes);
}

/// The value of a digit in either alphabet; -1 for any other character.
[[nodiscard]] constexpr int base64_value(char digit) noexcept {
  if (digit >= 'A' && digit <= 'Z') return digit - 'A';
  if (digit >= 'a' && digit <= 'z') return digit - 'a' + 26;
  if (digit >= '0' && digit <= '9') return digit - '0' + 52;
  if (digit == '+' || digit == '-') return 62;
  return digit == '/' || digit == '_' ? 63 : -1;
}

/// Appends the bytes that a base64 text stands for. Accepts both alphabets; padding is optional. Returns false if the
/// text is not base64; `bytes` may then have gained some.
template <class Text>
[[nodiscard]] bool decode_any_base64(std::string_view text, Text& bytes) {
  const std::size_t padding = std::min(text.find('='), text.size());
  const std::string_view rest = text.substr(padding);
  if (!rest.empty() && (text.size() % 4 != 0 || (rest != "=" && rest != "=="))) return false;
  if (padding % 4 == 1) return false;
  unsigned bits = 0;
  unsigned held = 0;  // bits that are not yet part of a byte
  for (const char digit : text.substr(0, padding)) {
    const int value = base64_value(digit);
    if (value < 0) return false;
    bits = (bits << 6U | static_cast<unsigned>(value)) & 0xFFFU;
    held += 6;
    if (held < 8) continue;
    held -= 8;
    bytes.push_back(static_cast<char>(static_cast<unsigned char>(bits >> held)));
  }
  return true;
}

/// Decodes what append_base64 writes. Returns nothing if `text` is anything else.
[[nodiscard]] inline std::optional<std::string> decode_base64(std::string_view text) {
  std::string out;
  out.reserve(text.size() / 4 * 3);
  if (text.find_first_of("-_") != std::string_view::npos || !decode_any_base64(text, out)) return std::nullopt;
  // The last group must be padded, and the bits that belong to no byte must be zero.
  std::string last;
  append_base64(last, std::string_view(out).substr(out.size() / 3 * 3));
  if (!text.ends_with(last)) return std::nullopt;
  return out;
}

}  // namespace kafka
