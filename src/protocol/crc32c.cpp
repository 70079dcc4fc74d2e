// SPDX-License-Identifier: Apache-2.0
#include "protocol/crc32c.hpp"

#include <array>
#include <atomic>

#include "protocol/crc32c_tables.hpp"
#include "system/crc32c_instructions.hpp"

namespace kafka::protocol {

namespace {

constexpr crc::tables castagnoli_tables = crc::make_tables<crc::castagnoli>();

// Element n: the factor by which 2^n following bytes multiply a CRC, which is x^(8 * 2^n).
constexpr std::array<std::uint32_t, 64> over_bytes = [] {
  std::array<std::uint32_t, 64> made{system::crc::power_of_x(8)};
  for (std::size_t index = 1; index < made.size(); ++index)
    made[index] = system::crc::multiply(made[index - 1], made[index - 1]);
  return made;
}();

std::uint32_t choose_first(std::span<const std::byte> bytes, std::uint32_t seed) noexcept;

// Constant-initialized, so that a CRC is also right while other globals are still being constructed. Concurrent first
// calls choose the same function.
constinit std::atomic<crc32c_function> chosen{choose_first};

std::uint32_t choose_first(std::span<const std::byte> bytes, std::uint32_t seed) noexcept {
  crc32c_function function = crc32c_wide_hardware();
  if (!function) function = crc32c_hardware();
  if (!function) function = crc32c_software;
  chosen.store(function, std::memory_order_relaxed);
  return function(bytes, seed);
}

}  // namespace

std::uint32_t crc32c(std::span<const std::byte> bytes, std::uint32_t seed) noexcept {
  return chosen.load(std::memory_order_relaxed)(bytes, seed);
}

std::uint32_t crc32c_software(std::span<const std::byte> bytes, std::uint32_t seed) noexcept {
  return ~crc::update(castagnoli_tables, ~seed, bytes);
}

crc32c_function crc32c_hardware() noexcept {
  return system::crc::with_instruction();
}

crc32c_function crc32c_wide_hardware() noexcept {
  return system::crc::with_wide_instructions();
}

std::uint32_t crc32c_shift(std::uint32_t crc, std::uint64_t bytes) noexcept {
  for (std::size_t index = 0; bytes != 0; bytes >>= 1U, ++index)
    if ((bytes & 1U) != 0) crc = system::crc::multiply(crc, over_bytes[index]);
  return crc;
}

}  // namespace kafka::protocol
