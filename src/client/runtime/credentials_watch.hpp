// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

#include "base/time.hpp"

namespace kafka::client {

/// Checks periodically for new credentials while a client pauses after a rejected login, so that the pause can end
/// early. Reads no clock.
class credentials_watch {
 public:
  /// `have_changed` returns whether the credentials differ from those of the last login.
  void watch(std::function<bool()> have_changed) { have_changed_ = std::move(have_changed); }

  void on_rejection(steady_time now) noexcept {
    check_at_ = std::max(now, quiet_until_);
    until_ = now + pause_max;
  }
  /// When to call check(); `never` while no pause can be in progress.
  [[nodiscard]] steady_time deadline() const noexcept { return check_at_; }
  /// Returns true if the credentials have changed, at most once for each on_rejection(). May also be called before
  /// deadline().
  [[nodiscard]] bool check(steady_time now) {
    if (check_at_ == never || now < quiet_until_) return false;
    if (!have_changed_()) {
      check_at_ = now < until_ ? now + interval : never;
      return false;
    }
    check_at_ = never;
    changes_ = now - std::exchange(changed_at_, now) > series_gap ? 1 : changes_ + 1;
    if (changes_ >= quick_changes) quiet_until_ = now + quiet_time;
    return true;
  }

 private:
  static constexpr std::chrono::milliseconds interval{250};
  /// How long to keep looking for new credentials after a rejection. It exceeds any pause of login_gate and
  /// login_pacer.
  static constexpr std::chrono::seconds pause_max{15};
  /// A provider may return a different password at every call, which would end every pause at once. So from this many
  /// changes in a series on, each change is followed by `quiet_time` without checks. A series ends after `series_gap`
  /// without a change.
  static constexpr unsigned quick_changes = 3;
  static constexpr std::chrono::seconds quiet_time{10};
  static constexpr std::chrono::minutes series_gap{1};

  std::function<bool()> have_changed_;
  steady_time check_at_ = never;
  steady_time until_{};
  steady_time changed_at_{};
  steady_time quiet_until_{};
  unsigned changes_ = 0;  // the number of changes in the current series
};

}  // namespace kafka::client
