// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <boost/endian/conversion.hpp>
#include <cstddef>
#include <cstdint>
#include <span>

#include "system/crc32c_instructions.hpp"

/// The common part of CRC32C (record batches) and CRC-32 (messages of format 0 and 1). Both are computed bit-reversed
/// ("reflected"), and inverted before and after.
namespace kafka::protocol::crc {

/// The reflected polynomials: the coefficient of x^31 is the lowest bit.
using system::crc::castagnoli;
inline constexpr std::uint32_t ieee = 0xEDB88320U;

using tables = std::array<std::array<std::uint32_t, 256>, 8>;

/// table[n][b]: what byte b contributes once n more bytes have followed it.
template <std::uint32_t polynomial>
[[nodiscard]] constexpr tables make_tables() noexcept {
  tables made{};
  for (std::uint32_t byte = 0; byte < 256; ++byte) {
    std::uint32_t value = byte;
    for (int bit = 0; bit < 8; ++bit) value = (value >> 1U) ^ ((value & 1U) != 0 ? polynomial : 0U);
    made[0][byte] = value;
  }
  for (std::size_t byte = 0; byte < 256; ++byte) {
    for (std::size_t distance = 1; distance < made.size(); ++distance) {
      const std::uint32_t before = made[distance - 1][byte];
      made[distance][byte] = (before >> 8U) ^ made[0][before & 0xFFU];
    }
  }
  return made;
}

/// Processes eight bytes per step with eight tables. `state` is the register without the inversions before and after.
[[nodiscard]] inline std::uint32_t update(const tables& table, std::uint32_t state,
                                          std::span<const std::byte> bytes) noexcept {
  const auto* at = reinterpret_cast<const unsigned char*>(bytes.data());
  std::size_t left = bytes.size();
  for (; left >= 8; left -= 8, at += 8) {
    const std::uint32_t low = state ^ boost::endian::load_little_u32(at);
    const std::uint32_t high = boost::endian::load_little_u32(at + 4);
    state = table[7][low & 0xFFU] ^ table[6][(low >> 8U) & 0xFFU] ^ table[5][(low >> 16U) & 0xFFU] ^
            table[4][low >> 24U] ^ table[3][high & 0xFFU] ^ table[2][(high >> 8U) & 0xFFU] ^
            table[1][(high >> 16U) & 0xFFU] ^ table[0][high >> 24U];
  }
  for (; left != 0; --left, ++at) state = (state >> 8U) ^ table[0][(state ^ *at) & 0xFFU];
  return state;
}

}  // namespace kafka::protocol::crc
