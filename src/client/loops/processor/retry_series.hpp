// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <mutex>
#include <optional>

#include <kafka/log.hpp>

#include "client/cluster/outages/stall_clock.hpp"

namespace kafka::client {

/// The failed transaction calls of a processor since its last progress, for its log and its metrics. Thread-safe.
class retry_series {
 public:
  /// Records a failure, and returns the level at which to log it, if at all: a warning for the first failure, and then
  /// one error per `stall_threshold`. `is_pending` means that the operation has not failed but is still running, which
  /// is not logged as a warning.
  [[nodiscard]] std::optional<log_level> add(const error& why, bool is_pending, steady_time now) {
    const std::lock_guard lock(mutex_);
    if (first_at_ == never) first_at_ = now;
    // Failures count as a stall only once they span `stall_check`. A single failure never does, however long the next
    // attempt takes.
    stalled_by_ = now - first_at_ >= stall_check ? why : error();
    const std::optional<log_level> level = level_of_failure(is_pending, now);
    if (level) logged_at_ = now;
    return level;
  }
  /// Whether the first failure is at least this long ago.
  [[nodiscard]] bool lasts(steady_time::duration time, steady_time now) const {
    const std::lock_guard lock(mutex_);
    if (first_at_ == never) return false;
    return now - first_at_ >= time;
  }
  void end() {
    const std::lock_guard lock(mutex_);
    first_at_ = never;
    logged_at_ = never;
    stalled_by_ = {};
  }
  [[nodiscard]] std::optional<stall> as_stall(steady_time now) const {
    const std::lock_guard lock(mutex_);
    if (!stalled_by_) return std::nullopt;
    return stall{{}, std::chrono::floor<std::chrono::milliseconds>(now - first_at_), stalled_by_};
  }

 private:
  [[nodiscard]] std::optional<log_level> level_of_failure(bool is_pending, steady_time now) const {
    const bool has_logged = logged_at_ != never;
    const steady_time quiet_since = has_logged ? logged_at_ : first_at_;
    if (now - quiet_since >= stall_threshold) return log_level::error;
    if (has_logged || is_pending) return std::nullopt;
    return log_level::warning;
  }

  mutable std::mutex mutex_;
  steady_time first_at_ = never;
  steady_time logged_at_ = never;
  error stalled_by_;
};

}  // namespace kafka::client
