// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>

namespace kafka::cli {

/// The times after which `consume` ends: --duration and --idle-timeout. Pure.
class reading_timer {
 public:
  using time_point = std::chrono::steady_clock::time_point;
  using milliseconds = std::chrono::milliseconds;

  reading_timer(std::optional<milliseconds> duration, std::optional<milliseconds> idle, time_point now)
      : end_(duration ? now + *duration : time_point::max()), idle_(idle), active_at_(now) {}

  /// Starts the idle time again at this time, unless it has started later.
  void note_activity(time_point at) noexcept { active_at_ = std::max(active_at_, at); }

  [[nodiscard]] bool is_over(time_point now) const noexcept { return now >= end_; }
  /// Whether the idle time has passed. The caller must still check that nothing keeps records from arriving.
  [[nodiscard]] bool is_idle(time_point now) const noexcept { return idle_ && now >= active_at_ + *idle_; }

  /// What is left of the duration, at most `longest`.
  [[nodiscard]] milliseconds left(milliseconds longest, time_point now) const noexcept {
    return std::max(milliseconds(0), std::chrono::ceil<milliseconds>(std::min(now + longest, end_) - now));
  }

  /// How long a poll may wait, at most `longest`.
  [[nodiscard]] milliseconds wait(milliseconds longest, time_point now) const noexcept {
    // Short polls also let the caller notice outages, which do not count as idle time.
    return left(idle_ ? std::min(longest, idle_check) : longest, now);
  }

 private:
  static constexpr milliseconds idle_check{100};

  time_point end_;
  std::optional<milliseconds> idle_;
  time_point active_at_;
};

}  // namespace kafka::cli
