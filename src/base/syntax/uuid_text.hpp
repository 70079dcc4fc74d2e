// SPDX-License-Identifier: Apache-2.0
// UUIDs in the form of RFC 9562, such as 123e4567-e89b-12d3-a456-426614174000. Kafka's own ids use base64 instead.
#pragma once

#include <array>

#include "base/text.hpp"

namespace kafka {

using uuid_bytes = std::array<std::uint8_t, 16>;
inline constexpr std::size_t uuid_text_length = 36;

/// Where the hyphens are, and the two digits of each byte.
inline constexpr std::array<std::uint8_t, 4> uuid_hyphens{8, 13, 18, 23};
inline constexpr std::array<std::uint8_t, 16> uuid_digits{0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34};

/// Writes uuid_text_length characters, and returns their end. `bytes` is a uuid_bytes or a string of that size.
template <class Bytes>
char* write_uuid_text(char* to, const Bytes& bytes) noexcept {
  for (const std::size_t hyphen : uuid_hyphens) to[hyphen] = '-';
  for (std::size_t at = 0; at < uuid_digits.size(); ++at) {
    const unsigned byte = static_cast<unsigned char>(bytes[at]);
    to[uuid_digits[at]] = hex_digit(byte >> 4U);
    to[uuid_digits[at] + 1] = hex_digit(byte);
  }
  return to + uuid_text_length;
}

template <class Bytes>
void append_uuid_text(std::string& out, const Bytes& bytes) {
  char text[uuid_text_length];
  out.append(text, write_uuid_text(text, bytes));
}

/// After a failure, `out` may have any bytes.
[[nodiscard]] inline bool parse_uuid_text(std::string_view text, uuid_bytes& out) noexcept {
  if (text.size() != uuid_text_length) return false;
  // The digits are random, so a table is several times faster than comparisons.
  static constexpr unsigned no_digit = 0xFF;
  static constexpr auto values = [] {
    std::array<std::uint8_t, 256> all{};
    for (unsigned at = 0; at < all.size(); ++at)
      all[at] = static_cast<std::uint8_t>(hex_value(static_cast<char>(at)).value_or(no_digit));
    return all;
  }();
  unsigned seen = 0;
  for (const std::size_t hyphen : uuid_hyphens) seen |= text[hyphen] == '-' ? 0 : no_digit;
  for (std::size_t at = 0; at < out.size(); ++at) {
    const unsigned high = values[static_cast<unsigned char>(text[uuid_digits[at]])];
    const unsigned low = values[static_cast<unsigned char>(text[uuid_digits[at] + 1U])];
    seen |= high | low;
    out[at] = static_cast<std::uint8_t>(high << 4U | low);
  }
  return seen != no_digit;
}

[[nodiscard]] inline std::optional<uuid_bytes> parse_uuid_text(std::string_view text) noexcept {
  uuid_bytes out{};
  return parse_uuid_text(text, out) ? std::optional(out) : std::nullopt;
}

}  // namespace kafka
