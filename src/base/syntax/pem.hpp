// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

#include "base/text.hpp"

namespace kafka {

inline constexpr std::string_view pem_beginning = "-----BEGIN ";

/// Whether the text is base64 of PEM, as in a Kubernetes secret. The last letter of the beginning depends on what
/// follows it.
[[nodiscard]] constexpr bool is_encoded_pem(std::string_view text) noexcept {
  return trimmed_front(text, " \t\r\n").starts_with("LS0tLS1CRUdJTi");
}

/// Whether there is PEM in the text, plain or in base64.
[[nodiscard]] constexpr bool is_pem(std::string_view text) noexcept {
  return text.find(pem_beginning) != std::string_view::npos || is_encoded_pem(text);
}

}  // namespace kafka
