// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>

#include <kafka/decimal.hpp>

namespace kafka::schemas {

inline constexpr std::size_t decimal_length_max = 64;

/// Writes decimal::str(), and returns its end.
[[nodiscard]] char* write_decimal(char* to, const decimal& value) noexcept;

}  // namespace kafka::schemas
