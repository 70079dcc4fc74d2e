// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <utility>

#include <kafka/metrics.hpp>

#include "base/time.hpp"

namespace kafka::client {

/// How often a client checks what is stalled.
constexpr std::chrono::seconds stall_check{1};
/// A stall is reported to the application after this time. Checks notice a stall a little late, so the report normally
/// comes within ten seconds.
constexpr std::chrono::seconds stall_threshold{8};

/// A stall that a check has found.
struct found_stall {
  stall what;
  /// The cause is already reported to the application in another way.
  bool is_reported = false;
};

/// Measures for how long something makes no progress, from regular checks. Pure.
class stall_clock {
 public:
  /// `waits` tells whether progress is expected at present. `progress` is a value that changes with every progress.
  /// `step` is the time since the last check; at most two check intervals of it count, because a suspended process
  /// cannot make progress. If this check is the first to see a wait, `so_far` is how long that wait has already lasted.
  void check(bool waits, std::uint64_t progress, steady_time::duration step,
             steady_time::duration so_far = {}) noexcept {
    const bool goes_on = std::exchange(waits_, waits) && waits && progress == progress_;
    lasts_ = goes_on ? lasts_ + std::min<steady_time::duration>(step, 2 * stall_check) : so_far;
    progress_ = progress;
  }
  /// Whether something was awaited at the last check.
  [[nodiscard]] bool waits() const noexcept { return waits_; }
  [[nodiscard]] std::chrono::milliseconds lasts() const noexcept {
    return std::chrono::floor<std::chrono::milliseconds>(lasts_);
  }

 private:
  std::uint64_t progress_ = 0;
  steady_time::duration lasts_{};
  bool waits_ = false;
};

}  // namespace kafka::client
