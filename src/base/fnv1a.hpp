// SPDX-License-Identifier: Apache-2.0
// FNV-1a, which unlike std::hash is the same on every system. Files, committed offsets and the partitions of keys
// depend on its results.
#pragma once

#include <cstdint>
#include <string_view>

namespace kafka {

/// The 64-bit hash of no bytes.
inline constexpr std::uint64_t fnv1a_start = 0xCBF29CE484222325U;

/// One step of the 64-bit hash. `value` may have more bits than a byte.
[[nodiscard]] constexpr std::uint64_t fnv1a_step(std::uint64_t hash, std::uint64_t value) noexcept {
  return (hash ^ value) * 0x100000001B3U;
}

/// To hash several texts as one, pass the result for those before as `hash`.
[[nodiscard]] constexpr std::uint64_t fnv1a_64(std::string_view bytes, std::uint64_t hash = fnv1a_start) noexcept {
  for (const char byte : bytes) hash = fnv1a_step(hash, static_cast<unsigned char>(byte));
  return hash;
}

[[nodiscard]] constexpr std::uint32_t fnv1a_32(std::string_view bytes) noexcept {
  std::uint32_t hash = 0x811C9DC5U;
  for (const char byte : bytes) hash = (hash ^ static_cast<unsigned char>(byte)) * 0x01000193U;
  return hash;
}

}  // namespace kafka
