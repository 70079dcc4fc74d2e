// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>

namespace kafka::rdkafka {

/// Memory for many small objects of a thread, taken from the system at once. It returns there when the last of them is
/// released, on whatever thread. Thread-safe.
struct slab {
  /// Where an object is in its block. The object keeps it, which takes less room than a header would.
  using place = std::uint16_t;
  /// Aligned for pointers. Throws std::bad_alloc. `is_passing`: the memory will not be needed again. It is mapped
  /// then, because malloc would keep it.
  [[nodiscard]] static std::pair<void*, place> take(std::size_t size, bool is_passing);

  /// Releases objects, at the latest when it ends. Neighbours share one atomic operation.
  class releaser {
   public:
    releaser() = default;
    releaser(const releaser&) = delete;
    releaser& operator=(const releaser&) = delete;
    ~releaser() { finish(); }
    void operator()(void* memory, place at) noexcept;

   private:
    void finish() noexcept;
    void* block_ = nullptr;
    std::int64_t count_ = 0;
  };
};

}  // namespace kafka::rdkafka
