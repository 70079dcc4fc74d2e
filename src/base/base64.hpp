// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/secret_text.hpp"

namespace kafka {

/// Appends the bytes in base64, padded, to a std::string or a secret_text.
template <class Text>
void append_base64(Text& out, std::string_view bytes) {
  constexpr std::string_view alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  for (std::size_t start = 0; start < bytes.size(); start += 3) {
    const std::size_t left = bytes.size() - start;
    const auto byte = [&](std::size_t n) { return n < left ? static_cast<unsigned char>(bytes[start + n]) : 0U; };
    const std::uint32_t group = byte(0) << 16U | byte(1) << 8U | byte(2);
    out.push_back(alphabet[group >> 18U & 63U]);
    out.push_back(alphabet[group >> 12U & 63U]);
    out.push_back(left > 1 ? alphabet[group >> 6U & 63U] : '=');
    out.push_back(left > 2 ? alphabet[group & 63U] : '=');
  }
}

/// Appends the bytes in base64url without padding, as in a JWT.
void append_base64url(secret_text& out, std::string_view bytes);

/// Decodes padded base64. Returns nothing if `text` is anything else.
[[nodiscard]] std::optional<std::string> decode_base64(std::string_view text);

}  // namespace kafka
