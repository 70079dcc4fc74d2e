// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string_view>

namespace kafka::cli {

/// Parses the whole text as std::from_chars parses a double. Returns nothing if it is not a number or is out of range.
[[nodiscard]] std::optional<double> parse_decimal(std::string_view text);

}  // namespace kafka::cli
