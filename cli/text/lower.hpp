// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>

namespace kafka::cli {

/// Turns A to Z into a to z and leaves all other bytes as they are.
[[nodiscard]] constexpr char lower(char one) noexcept {
  return one >= 'A' && one <= 'Z' ? static_cast<char>(one - 'A' + 'a') : one;
}
[[nodiscard]] inline std::string lower(std::string_view text) {
  std::string out(text);
  for (char& each : out) each = lower(each);
  return out;
}

}  // namespace kafka::cli
