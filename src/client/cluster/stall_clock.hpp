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
/// After this time the user hears of it. With the time until the first check, that makes at most ten seconds.
constexpr std::chrono::seconds stall_threshold{8};

/// What a check found.
struct found_stall {
  stall what;
  /// The user hears of the cause in another way.
  bool is_reported = false;
};

/// Measures for how long something makes no progress, from regular checks. Pure.
class stall_clock {
 public:
  /// `waits`: whether something should happen. `progress` differs after every progress. `step`: the time since the last
  /// check. It counts only as far as checks are regular, because a process that is stopped cannot make progress.
  /// `so_far`: how long a wait has lasted that this check is the first to see.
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
