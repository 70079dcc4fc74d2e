// SPDX-License-Identifier: Apache-2.0
// UUIDs in the form of RFC 9562, such as 123e4567-e89b-12d3-a456-426614174000. Kafka's own ids use base64 instead.
#pragma once

#include <array>

#include "base/text.hpp"

namespace kafka {

using uuid_bytes = std::array<std::uint8_t, 16>;
inline constexpr std::size_t uuid_text_length = 36;

[[nodiscard]] constexpr bool begins_uuid_group(std::size_t byte) noexcept {
  return byte == 4 || byte == 6 || byte == 8 || byte == 10;
}

/// `bytes` is a uuid_bytes or a string of that size.
template <class Bytes>
void append_uuid_text(std::string& out, const Bytes& bytes) {
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    if (begins_uuid_group(at)) out += '-';
    append_hex_byte(out, bytes[at]);
  }
}

[[nodiscard]] inline std::optional<uuid_bytes> parse_uuid_text(std::string_view text) noexcept {
  if (text.size() != uuid_text_length) return std::nullopt;
  uuid_bytes out{};
  const char* next = text.data();
  for (std::size_t at = 0; at < out.size(); ++at, next += 2) {
    if (begins_uuid_group(at) && *next++ != '-') return std::nullopt;
    if (std::from_chars(next, next + 2, out[at], 16).ptr != next + 2) return std::nullopt;
  }
  return out;
}

}  // namespace kafka
