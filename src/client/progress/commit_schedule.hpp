// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <optional>
#include <utility>

#include <kafka/config.hpp>

#include "base/assertion.hpp"
#include "base/deadline.hpp"
#include "base/time.hpp"

namespace kafka::client {

/// Decides when a consumer commits without being asked; partition_table knows what. Pure. The consumer's lock guards
/// it, except where a function says otherwise. README.md lists the kinds of commits.
class commit_schedule {
 public:
  /// Limits a loop's pending commits, because it may finish thousands of polls while one commit is being retried.
  static constexpr std::size_t open_loop_commits_max = 4;
  /// The shortest time between two renewals. Each cancels the previous one, which therefore has at least this long for
  /// its lookup and its commit.
  static constexpr std::chrono::seconds renewal_time{4};
  /// How often the strand checks whether the rebalance that holds back its commit is over.
  static constexpr std::chrono::milliseconds rebalance_check{100};
  /// An application that polls steadily makes the periodic commit within this time after it is due.
  static constexpr std::chrono::milliseconds poll_slack{100};

  /// `config` must outlive this object.
  explicit commit_schedule(const consumer_config& config) noexcept : config_(config) {}

  /// `commits`: the loop has a group, and its offsets do not belong to transactions.
  void begin_loop(bool commits, steady_time now) noexcept {
    loop_commits_ = commits;
    report_timeout_at_ = {};
    if (!config_.auto_commit) periodic_at_ = next_periodic(now);
  }
  /// Call it after the loop's last commit.
  void end_loop(steady_time now) noexcept {
    loop_commits_ = false;
    held_until_ = never;
    periodic_at_ = std::min(periodic_at_, next_periodic(now));
  }
  [[nodiscard]] bool loop_commits() const noexcept { return loop_commits_; }
  [[nodiscard]] bool is_automatic() const noexcept { return config_.auto_commit || loop_commits_; }
  /// When the strand has an overdue or a held commit to make. Needs no lock.
  [[nodiscard]] steady_time deadline() const noexcept { return std::min<steady_time>(overdue_at_, held_until_); }

  // --- periodic commits, which include quiet partitions

  [[nodiscard]] bool is_periodic_due(steady_time now) const noexcept { return is_automatic() && now >= periodic_at_; }
  /// The same, and begins the next period if so.
  [[nodiscard]] bool take_periodic(steady_time now) noexcept {
    if (!is_periodic_due(now)) return false;
    periodic_at_ = next_periodic(now);
    return true;
  }
  /// Whether a renewal begins with this periodic commit. With auto_commit, that commit itself renews all offsets.
  [[nodiscard]] bool take_renewal(steady_time now) noexcept {
    if (config_.auto_commit) return false;
    if (now < renew_at_) return false;
    renew_at_ = now + renewal_time;
    return true;
  }
  /// Differs for each renewal.
  [[nodiscard]] steady_time renewal_round() const noexcept { return renew_at_; }

  // --- overdue commits, which the strand makes if the polling thread is late

  /// For a poll that makes no periodic commit: the time for set_overdue(), unless the present one is still right.
  [[nodiscard]] std::optional<steady_time> overdue_after_poll(steady_time now) const noexcept {
    const steady_time due = overdue_at_;
    const bool is_still_right = due != never && due >= periodic_at_;
    if (is_still_right) return std::nullopt;
    return deadline_after(now, config_.auto_commit_interval + poll_slack);
  }
  /// Returns whether `when` is earlier than the time that it replaces, so that the strand must be told. Needs no lock.
  [[nodiscard]] bool set_overdue(steady_time when) noexcept { return overdue_at_.exchange(when) > when; }
  /// True once, when that time has come. Needs no lock.
  [[nodiscard]] bool take_overdue(steady_time now) noexcept {
    steady_time due = overdue_at_;
    if (now < due) return false;
    return overdue_at_.compare_exchange_strong(due, never);
  }

  // --- commits of a loop

  struct action {
    bool commits = false;
    /// If not `never`, a commit is now held back, and the strand must be told this time.
    steady_time wake_by = never;
  };
  /// What to do after the loop has reported its progress. Within loop_commit_interval of its last commit, the next one
  /// is held back. While too many are open, it is deferred.
  [[nodiscard]] action on_progress(bool has_uncommitted, steady_time now) noexcept {
    if (!loop_commits_) return {};
    if (may_hold_ && now < interval_ends_at_) {
      if (!has_uncommitted) return {};
      const steady_time before = held_until_.exchange(interval_ends_at_);
      if (before <= interval_ends_at_) return {};  // the strand already wakes in time
      return {.wake_by = interval_ends_at_};
    }
    held_until_ = never;
    is_deferred_ = open_ >= open_loop_commits_max;
    return {.commits = !is_deferred_};
  }
  void on_commit_sent(steady_time now) noexcept {
    ++open_;
    interval_ends_at_ = deadline_after(now, config_.loop_commit_interval);
  }
  void on_commit_ended() noexcept {
    KAFKA_ASSERT(open_ > 0, "each commit of a loop ends once");
    --open_;
  }
  [[nodiscard]] bool has_open_commits() const noexcept { return open_ > 0; }
  /// Whether a commit was deferred, which the caller then makes.
  [[nodiscard]] bool take_deferred() noexcept { return std::exchange(is_deferred_, false); }
  /// Whether to report that a commit has timed out. They do so in bursts, of which only the first is reported.
  [[nodiscard]] bool take_timeout_report(steady_time now) noexcept {
    if (now < report_timeout_at_) return false;
    report_timeout_at_ = deadline_after(now, config_.session_timeout);
    return true;
  }

  /// Needs no lock.
  [[nodiscard]] bool is_held_due(steady_time now) const noexcept { return now >= held_until_.load(); }
  /// Whether a commit was held back, which the caller then makes.
  [[nodiscard]] bool take_held() noexcept { return held_until_.exchange(never) != never; }
  /// Holds back a commit that is due, if there is one, until the next `rebalance_check`.
  void postpone_held(steady_time now) noexcept {
    if (held_until_.load() != never) held_until_ = now + rebalance_check;
  }
  /// The next commit is not held back.
  void end_interval() noexcept { interval_ends_at_ = {}; }
  /// Nor is any later one. Returns false if that was so already.
  [[nodiscard]] bool stop_holding() noexcept { return std::exchange(may_hold_, false); }

 private:
  [[nodiscard]] steady_time next_periodic(steady_time now) const noexcept {
    std::chrono::milliseconds interval = config_.auto_commit_interval;
    if (loop_commits_) interval = std::max(interval, config_.loop_commit_interval);
    return deadline_after(now, interval);
  }

  const consumer_config& config_;
  steady_time periodic_at_{};
  steady_time renew_at_{};
  steady_time interval_ends_at_{};
  steady_time report_timeout_at_{};
  std::atomic<steady_time> overdue_at_{never};
  std::atomic<steady_time> held_until_{never};
  std::size_t open_ = 0;
  bool loop_commits_ = false;
  bool is_deferred_ = false;
  bool may_hold_ = true;
};

}  // namespace kafka::client
