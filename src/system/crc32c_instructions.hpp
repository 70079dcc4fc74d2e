// SPDX-License-Identifier: Apache-2.0
// CRC32C with the processor's instructions, and the arithmetic that combines the CRCs of parts.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

namespace kafka::system::crc {

/// The reflected polynomial: the coefficient of x^31 is the lowest bit.
inline constexpr std::uint32_t castagnoli = 0x82F63B78U;

/// The product of two reflected polynomials modulo the Castagnoli polynomial.
[[nodiscard]] constexpr std::uint32_t multiply(std::uint32_t left, std::uint32_t right) noexcept {
  std::uint32_t product = 0;
  for (std::uint32_t bit = 0x80000000U; bit != 0; bit >>= 1U) {
    if ((left & bit) != 0) product ^= right;
    right = (right >> 1U) ^ ((right & 1U) != 0 ? castagnoli : 0U);
  }
  return product;
}

/// x to the power of `exponent` modulo the Castagnoli polynomial, reflected.
[[nodiscard]] constexpr std::uint32_t power_of_x(std::uint64_t exponent) noexcept {
  std::uint32_t result = 0x80000000U;  // x^0
  std::uint32_t square = 0x40000000U;  // x^1, x^2, x^4, ...
  for (; exponent != 0; exponent >>= 1U) {
    if ((exponent & 1U) != 0) result = multiply(result, square);
    square = multiply(square, square);
  }
  return result;
}

/// Continues the CRC32C `seed` over `bytes`.
using function = std::uint32_t (*)(std::span<const std::byte> bytes, std::uint32_t seed) noexcept;
/// Null if this processor has no CRC instruction.
[[nodiscard]] function with_instruction() noexcept;
/// Also uses carry-less multiplications of 256 bits. Null if this processor has none.
[[nodiscard]] function with_wide_instructions() noexcept;

}  // namespace kafka::system::crc
