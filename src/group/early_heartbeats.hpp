// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>

#include "base/time.hpp"

namespace kafka::group {

/// Decides when a member sends its next heartbeat. Does no IO.
///
/// A member learns of a change in its group only from the response to a heartbeat, and partitions that move have no
/// reader until then. So a member that expects a change sends a short series of heartbeats whose pauses double until
/// they reach the heartbeat interval.
class early_heartbeats {
 public:
  /// `first_pause`: the time until the first heartbeat of a series; 0 disables early heartbeats.
  explicit early_heartbeats(std::chrono::milliseconds first_pause) noexcept : first_pause_(first_pause) {}

  /// Starts a series of early heartbeats. In a group that keeps rebalancing, further series start with ever longer
  /// pauses, so that early heartbeats do not speed up an endless sequence of rebalances.
  void start(steady_time now) noexcept {
    if (first_pause_.count() == 0) return;
    constexpr unsigned doublings_max = 16;
    const unsigned doublings = std::min(unsettled_ - std::min(unsettled_, prompt_series), doublings_max);
    ++unsettled_;
    pause_ = first_pause_ * (1U << doublings);
    settled_at_ = now + settling;
    held_until_ = {};
  }
  /// Until the time `until`, caps the pauses between heartbeats, which otherwise double, at 200 ms or 1/25 of the
  /// heartbeat interval, whichever is longer. Call it if partitions may be assigned at any moment before then, so that
  /// the member notices them soon. Has no effect if start() has been called more than `prompt_series` times without the
  /// group becoming stable.
  void hold_until(steady_time until) noexcept {
    if (unsettled_ <= prompt_series) held_until_ = until;
  }
  /// Cancels hold_until(), so that the pauses between heartbeats double again.
  void release() noexcept { held_until_ = {}; }
  void stop() noexcept { pause_ = {}; }
  [[nodiscard]] bool is_running() const noexcept { return pause_.count() != 0; }

  /// Call it after a successful heartbeat. Returns whether the group now counts as stable, which is not the case within
  /// 300 ms after start().
  bool on_success(steady_time now) noexcept {
    if (now < settled_at_) return false;
    unsettled_ = 0;
    return true;
  }
  /// When the next heartbeat is due. Call it once for each heartbeat.
  [[nodiscard]] steady_time next(steady_time now, std::chrono::milliseconds interval) noexcept {
    if (pause_ >= interval) stop();
    if (!is_running()) return now + interval;
    const steady_time due = now + pause_;
    pause_ *= 2;
    if (now < held_until_) pause_ = std::min(pause_, std::max(held_pause, interval / held_per_interval_max));
    return due;
  }

 private:
  /// After this many series of early heartbeats without the group becoming stable, each further series doubles the
  /// first pause of the next one.
  static constexpr unsigned prompt_series = 3;
  static constexpr std::chrono::milliseconds settling{300};
  static constexpr std::chrono::milliseconds held_pause{200};
  static constexpr int held_per_interval_max = 25;

  std::chrono::milliseconds first_pause_;
  std::chrono::milliseconds pause_{0};  // before the next early heartbeat; 0: no series of them is running
  unsigned unsettled_ = 0;              // calls of start() since on_success() last returned true
  steady_time settled_at_{};
  steady_time held_until_{};
};

}  // namespace kafka::group
