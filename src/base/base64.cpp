// SPDX-License-Identifier: Apache-2.0
#include "base/base64.hpp"

namespace kafka {

namespace {

/// 0 to 63, or 64 if the character is not in the base64 alphabet.
std::uint32_t value_of(char one) noexcept {
  if (one >= 'A' && one <= 'Z') return static_cast<std::uint32_t>(one - 'A');
  if (one >= 'a' && one <= 'z') return static_cast<std::uint32_t>(one - 'a') + 26;
  if (one >= '0' && one <= '9') return static_cast<std::uint32_t>(one - '0') + 52;
  return one == '+' ? 62 : one == '/' ? 63 : 64;
}

}  // namespace

void append_base64url(secret_text& out, std::string_view bytes) {
  secret_text padded;
  append_base64(padded, bytes);
  for (const char one : padded.view()) {
    if (one != '=') out.push_back(one == '+' ? '-' : one == '/' ? '_' : one);
  }
}

std::optional<std::string> decode_base64(std::string_view text) {
  if (text.size() % 4 != 0) return std::nullopt;
  std::size_t padding = 0;
  while (padding < 2 && text.ends_with('=')) {
    text.remove_suffix(1);
    ++padding;
  }
  std::string out;
  out.reserve(text.size() / 4 * 3 + 2);
  std::uint32_t bits = 0;
  unsigned count = 0;  // bits that are not yet part of a byte
  for (const char one : text) {
    const std::uint32_t value = value_of(one);
    if (value == 64) return std::nullopt;
    bits = (bits << 6U | value) & 0xFFFU;
    count += 6;
    if (count < 8) continue;
    count -= 8;
    out += static_cast<char>(bits >> count & 0xFFU);
  }
  // The remaining bits belong to no byte and must be zero.
  if ((bits & ((1U << count) - 1U)) != 0) return std::nullopt;
  return out;
}

}  // namespace kafka
