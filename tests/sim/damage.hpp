// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "base/backoff.hpp"

namespace kafka::test {

inline std::string any_bytes(random_source& random, std::size_t count) {
  std::string out(count, '\0');
  for (char& byte : out) byte = static_cast<char>(random.next());
  return out;
}

/// Cuts off, inserts or changes bytes. The result always differs.
inline void damage(random_source& random, std::string& bytes) {
  const std::size_t at = random.size_below(bytes.size());
  const std::uint64_t how = random.below(3);
  if (how == 0) bytes.resize(at);
  if (how == 1) bytes.insert(at, any_bytes(random, 1 + random.size_below(300)));
  if (how == 2) bytes[at] = static_cast<char>(bytes[at] ^ static_cast<char>(1U << random.below(8)));
}

}  // namespace kafka::test
