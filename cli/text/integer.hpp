// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "base/text.hpp"

namespace kafka::cli {

/// Like parse_integer, for a number that must not be negative.
template <class Number = std::int64_t>
[[nodiscard]] std::optional<Number> parse_count(std::string_view text) noexcept {
  const auto number = parse_integer<Number>(text);
  return number && *number >= 0 ? number : std::nullopt;
}

}  // namespace kafka::cli
