// SPDX-License-Identifier: Apache-2.0
// Java's sticky assignors leave a few choices to the iteration order of a HashMap. To make the same choices, this
// library iterates in that order too: by bucket. There are at least 16 buckets, and always more than keys.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/syntax/utf8.hpp"

namespace kafka::group {

/// String.hashCode() of a UTF-8 text, computed over its UTF-16 units.
[[nodiscard]] inline std::uint32_t java_hash(std::string_view text) {
  std::uint32_t hash = 0;
  for (const char16_t unit : utf16_units(text)) hash = hash * 31U + unit;
  return hash;
}

/// TopicPartition.hashCode().
[[nodiscard]] inline std::uint32_t java_hash(std::string_view topic, std::uint32_t partition) {
  return (partition + 31U) * 31U + java_hash(topic);
}

/// The bucket of a key with this hash in a HashMap that has grown to hold `keys` keys.
[[nodiscard]] constexpr std::uint32_t java_bucket(std::uint32_t hash, std::size_t keys) noexcept {
  std::size_t buckets = 16;
  while (keys > buckets / 4 * 3) buckets *= 2;
  return (hash ^ (hash >> 16U)) & static_cast<std::uint32_t>(buckets - 1);
}

}  // namespace kafka::group
