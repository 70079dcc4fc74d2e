// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <vector>

#include "base/buffer_pool.hpp"
#include "base/time.hpp"

namespace kafka {

/// Makes the pools of a client release the memory of a burst, one to two periods after its last use. Needs no call, and
/// so no wake-up, while the pools are small. Not thread-safe.
class pool_sweeper {
 public:
  static constexpr std::chrono::seconds period{2};
  /// A pool of up to this size is left alone.
  static constexpr std::size_t small_bytes = std::size_t{1} << 20U;

  /// The pool must exist during all later calls of step().
  void add(buffer_pool& pool) { pools_.push_back(&pool); }

  /// Call it whenever a pool may have grown, and at deadline().
  void step(steady_time now) noexcept {
    if (due_ != never && now < due_) return;
    if (due_ != never) {
      for (buffer_pool* const pool : pools_) pool->free_unused();
    }
    const auto is_large = [](const buffer_pool* pool) { return pool->held_bytes() > small_bytes; };
    due_ = std::ranges::any_of(pools_, is_large) ? now + period : never;
  }
  [[nodiscard]] steady_time deadline() const noexcept { return due_; }

 private:
  std::vector<buffer_pool*> pools_;
  steady_time due_ = never;
};

}  // namespace kafka
