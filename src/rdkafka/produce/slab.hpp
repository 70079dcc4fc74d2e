// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>

namespace kafka::rdkafka {

/// Memory for many small objects of a thread, taken from the system at once. It returns there when the last of them is
/// released, on whatever thread. Thread-safe.
struct slab {
  /// Aligned as malloc's memory. Throws std::bad_alloc.
  [[nodiscard]] static void* take(std::size_t size);
  static void release(void* memory) noexcept;
};

}  // namespace kafka::rdkafka
