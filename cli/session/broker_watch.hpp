// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/error.hpp>
#include <kafka/metrics.hpp>

#include "cli/session/cluster_options.hpp"
#include "cli/session/outage.hpp"

namespace kafka::cli {

/// Keeps the last warning that a client logged, which names the broker that failed and why. Thread-safe.
class warning_log {
 public:
  /// A log handler for the client's configuration that also calls `next`, if there is one. Must not outlive this.
  [[nodiscard]] log_handler before(log_handler next);
  [[nodiscard]] std::uint64_t count() const noexcept { return count_.load(std::memory_order_relaxed); }
  [[nodiscard]] std::string last() const;

 private:
  std::atomic<std::uint64_t> count_{0};
  mutable std::mutex mutex_;
  std::string last_;
};

/// How long a broker may take to respond, in addition to the time that the request allows it to wait.
inline constexpr std::chrono::milliseconds answer_patience{1000};

/// What a command says, once, when its brokers respond late.
inline constexpr const char* slow_notice = "brokers are slow, or the link to them is; continuing at their pace";

/// The longest of a client's stalls, for a command that last got something at `last`: before that it was not stalled.
/// The error names the partition or `group`.
[[nodiscard]] stall longest_stall(std::vector<stall> stalls, std::chrono::steady_clock::time_point last,
                                  const std::string& group = {});

/// Whether the error only says that a broker cannot be reached.
[[nodiscard]] bool breaks_connections(const error& why) noexcept;

/// What a consumer's brokers have responded, for the watch. `only_heartbeats`: it is a member without partitions.
[[nodiscard]] outage::signs signs_of(const consumer_metrics& now, bool awaited, bool only_heartbeats = false);
/// The same for a producer, for which only `delivered` records count as responses.
[[nodiscard]] outage::signs signs_of(const producer_metrics& now, std::uint64_t delivered, bool awaited);

/// `4.0 s`.
[[nodiscard]] std::string seconds_text(std::chrono::milliseconds time);

/// Reports on standard error when brokers become unreachable and when they are back, while the command continues. It
/// does the same while they respond with an error. It reports once that they are slow, or that they throttle the
/// client. If --timeout was given, that time without a response ends the command; pauses that brokers ask for do not
/// count.
class broker_watch {
 public:
  struct subject {
    /// The command and what an outage does to it, such as `produce` and `records wait`.
    const char* command;
    const char* consequence;
    /// How long a response may take while no connection fails; see answer_patience.
    std::chrono::milliseconds patience;
    /// Returns the client's counters, to which this class adds `failures`. Called ten times a second on
    /// the watch's thread.
    std::function<outage::signs()> look;
    /// Ends what the command waits for. Called at most once, on the watch's thread.
    std::function<void()> give_up;
    /// Asks why nothing goes on although brokers can be reached. No error: they cannot, or no cause is known. Called on
    /// the watch's thread, and may take a second. Null: there is no such cause.
    std::function<error()> obstacle = nullptr;
    /// Returns what keeps the command from going on although brokers answer; see longest_stall. With --timeout, a stall
    /// of that length ends the command. Called ten times a second on the watch's thread. Null: not watched.
    std::function<stall()> stalled = nullptr;
  };

  broker_watch(const cluster_options& options, const warning_log& warnings, subject of);
  broker_watch(const broker_watch&) = delete;
  broker_watch& operator=(const broker_watch&) = delete;
  ~broker_watch() = default;

  /// Whether responses are overdue, and brokers are not known to be merely slow.
  [[nodiscard]] bool sees_outage() const noexcept { return lasts_.load(std::memory_order_relaxed); }
  /// When brokers were last known to be unreachable. On a slow link, every response may be overdue for a moment.
  [[nodiscard]] outage::clock::time_point unreachable_at() const noexcept { return unreachable_at_.load(); }
  /// When the command last waited for a slow broker or for the end of a quota's pause. That is no lack of progress.
  [[nodiscard]] outage::clock::time_point held_up_at() const noexcept { return held_up_at_.load(); }
  /// Whether this error of a poll only repeats the report that brokers are slow or throttle the client. A consumer has
  /// such an error for every long response or pause.
  [[nodiscard]] bool explains(const error& why) const;
  /// Why the command was ended; no error if it was not.
  [[nodiscard]] error verdict() const;

 private:
  void run(const std::stop_token& stop);
  void look(const std::stop_token& stop);
  void report_pace(const outage::signs& seen, outage::news news);
  void report_outage(const outage::signs& seen, outage::news news, const std::stop_token& stop);
  void enforce(const outage::signs& seen, std::chrono::milliseconds timeout);
  /// Why nothing goes on, if more is known than that responses are missing. May take a second.
  [[nodiscard]] error find_obstacle(const outage::signs& seen) const;
  [[nodiscard]] std::string last_cause() const;
  void say(const std::string& text) const;
  void end_with(error why);

  const std::optional<std::chrono::milliseconds> timeout_;
  const warning_log& warnings_;
  const subject of_;
  outage outage_;
  bool reported_ = false;
  /// Whether that report was of an error that brokers respond with.
  bool reported_rejection_ = false;
  bool reported_slow_ = false;
  bool reported_throttled_ = false;
  /// How long the outage must last before it is reported.
  std::chrono::milliseconds reported_from_{};
  std::atomic<bool> lasts_{false};
  std::atomic<outage::clock::time_point> unreachable_at_{};
  std::atomic<outage::clock::time_point> held_up_at_{};
  outage::clock::time_point throttled_at_{};
  mutable std::mutex mutex_;
  error verdict_;
  /// The last member, so that the thread ends before anything that it uses.
  std::jthread thread_;
};

}  // namespace kafka::cli
