// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>

#include "base/time.hpp"

namespace kafka::group {

/// Decides when a member sends its next heartbeat. Pure.
///
/// A member learns of a change in its group only from the response to a heartbeat, and partitions that move have no
/// reader until then. So a member that expects a change sends a short series of heartbeats whose pauses double until
/// they reach the heartbeat interval.
class early_heartbeats {
 public:
  /// `first_pause`: the time until the first heartbeat of a series; 0 disables early heartbeats.
  explicit early_heartbeats(std::chrono::milliseconds first_pause) noexcept : first_pause_(first_pause) {}

  /// Starts a series. In a group that never settles, each further series starts with a longer pause, so that early
  /// heartbeats do not speed up an endless sequence of rebalances.
  void start(steady_time now) noexcept {
    if (first_pause_.count() == 0) return;
    constexpr unsigned doublings_max = 16;
    const unsigned doublings = std::min(unsettled_ - std::min(unsettled_, prompt_series), doublings_max);
    ++unsettled_;
    pause_ = first_pause_ * (1U << doublings);
    settled_at_ = now + settling;
    held_until_ = {};
  }
  /// Keeps the pauses short until `until`, for a change that is equally likely at any time before then. Has no effect
  /// in a group that does not settle.
  void hold_until(steady_time until) noexcept {
    if (unsettled_ <= prompt_series) held_until_ = until;
  }
  /// Lets the pauses grow again.
  void release() noexcept { held_until_ = {}; }
  void stop() noexcept { pause_ = {}; }
  [[nodiscard]] bool is_running() const noexcept { return pause_.count() != 0; }

  /// Call it after a successful heartbeat. Returns false if the series has only just started, so that the heartbeat
  /// does not show yet that the group has settled.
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
  /// The number of consecutive series after which the first pause grows.
  static constexpr unsigned prompt_series = 3;
  static constexpr std::chrono::milliseconds settling{300};
  static constexpr std::chrono::milliseconds held_pause{200};
  static constexpr int held_per_interval_max = 25;

  std::chrono::milliseconds first_pause_;
  std::chrono::milliseconds pause_{0};  // 0: no series is running
  unsigned unsettled_ = 0;              // series since on_success() last returned true
  steady_time settled_at_{};
  steady_time held_until_{};
};

}  // namespace kafka::group
