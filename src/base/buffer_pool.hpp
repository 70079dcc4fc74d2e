// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>

#include "base/shared_bytes.hpp"

namespace kafka {

/// Lends buffers and takes their blocks back when the last owner releases them, so that a steady stream of batches
/// needs no heap allocation. Capacities are powers of two. Thread-safe. Buffers may outlive the pool; their memory then
/// goes back to the heap.
class buffer_pool {
 public:
  /// Keeps at most `retained_bytes_max` bytes of idle blocks and frees returned blocks beyond that. Also frees idle
  /// blocks if idle and lent blocks together exceed `held_bytes_max`.
  explicit buffer_pool(std::size_t retained_bytes_max = 64U << 20U, std::size_t held_bytes_max = SIZE_MAX);
  buffer_pool(const buffer_pool&) = delete;
  buffer_pool& operator=(const buffer_pool&) = delete;
  ~buffer_pool();

  /// A buffer of at least `capacity` bytes, its content unspecified. Throws std::bad_alloc.
  [[nodiscard]] unique_buffer take(std::size_t capacity);

  /// The capacity of the buffer that take(capacity) returns.
  [[nodiscard]] static std::size_t capacity_of(std::size_t capacity) noexcept;

  /// Bytes of idle blocks that the pool holds.
  [[nodiscard]] std::size_t retained_bytes() const;
  /// Bytes of idle and lent blocks together. Takes no lock.
  [[nodiscard]] std::size_t held_bytes() const noexcept;
  /// Returns to the system the blocks that have been idle ever since the previous call.
  void free_unused() noexcept;

 private:
  struct state;
  state* state_;
};

}  // namespace kafka
