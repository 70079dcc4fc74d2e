// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <utility>
#include <vector>

namespace kafka::cli {

/// Decides from a client's counters whether responses are overdue, and whether that is because brokers are unreachable
/// or slow. Pure: the time is an argument.
class outage {
 public:
  using clock = std::chrono::steady_clock;
  enum class news : std::uint8_t { none, began, ended };
  enum class cause : std::uint8_t { unknown, unreachable, slow };

  /// The client's counters at one moment.
  struct signs {
    /// How many responses arrived so far.
    std::uint64_t answers = 0;
    /// Whether a response is expected.
    bool awaited = false;
    /// How many connections failed so far.
    std::uint64_t failures = 0;
    /// Not zero: no response is due, but one arrives at least this often while brokers are reachable, for example to
    /// heartbeats. Silence then counts only after a failed connection.
    std::chrono::milliseconds pause{};
    /// Whether a broker refuses the login.
    bool is_refused = false;
    /// Whether the client knows what is wrong: a connection has failed, or requests are rejected.
    bool is_cut_off = false;
    /// Whether the client has no connection. Over a long distance, the first one takes seconds.
    bool is_connecting = false;
    /// Whether a broker has told the client to pause. That time is no silence.
    bool is_throttled = false;
    /// Whether the command has noticed that brokers are slow, although they respond in time.
    bool is_slow = false;
    /// The brokers that the client uses, unless it knows that they are unreachable.
    std::vector<std::int32_t> brokers = {};
    /// How often all of them have responded on other connections; see broker_probe.
    std::uint64_t probes = 0;
    /// How many requests have ended without a response.
    std::uint64_t requests_failed = 0;
    /// How many logins and reauthentications have failed.
    std::uint64_t logins_failed = 0;
    /// Whether the client makes no progress in a partition, or in joining its group.
    bool is_stalled = false;
    /// Whether that is only because connected brokers do not know a topic. No fetch is then due.
    bool lacks_topics = false;

    /// Whether the client waits for nothing but heartbeats.
    [[nodiscard]] bool rests() const noexcept { return pause != pause.zero() && !is_stalled && !is_cut_off; }
  };

  /// `patience`: how long a response may take while no connection fails.
  explicit outage(std::chrono::milliseconds patience) : patience_(patience) {}

  news look(const signs& seen, clock::time_point now) {
    // A process that was stopped, or got no CPU time, could not receive anything meanwhile.
    const auto step = std::min<clock::duration>(now - last_look_, step_max);
    last_look_ = now;
    const std::uint64_t failures_before = std::exchange(last_failures_, seen.failures);
    const std::uint64_t logins_failed_before = std::exchange(last_logins_failed_, seen.logins_failed);
    const bool is_probed = std::exchange(probes_, seen.probes) != seen.probes;
    const bool pauses = seen.is_throttled && !seen.is_cut_off && !seen.is_connecting;
    // Without a response that could be late, brokers that respond to a probe are not slow.
    const bool rests = seen.rests() && is_probed && needs_probe_;
    if (seen.answers != answers_ || pauses || rests || seen.lacks_topics) {
      answers_ = seen.answers;
      // A failure since the last look may have followed the response. The warning of a pause is none.
      failures_ = pauses ? seen.failures : failures_before;
      logins_failed_ = logins_failed_before;
      has_failure_ = false;
      requests_failed_ = seen.requests_failed;
      return end();
    }
    has_failure_ = seen.failures != failures_;
    has_lost_request_ = seen.requests_failed != requests_failed_;
    if (!lasts_ && !(seen.awaited && (has_failure_ || seen.pause == seen.pause.zero()))) return end();
    silence_ += step;
    const auto limit = seen.pause + (has_failure_ ? patience_after_failure : patience_);
    const bool cannot_connect = seen.is_connecting && (has_failure_ || silence_ >= limit + probe_patience);
    const bool is_cut_off = seen.is_cut_off || seen.is_refused || cannot_connect;
    find_cause(is_cut_off, is_probed, step);
    needs_probe_ = !is_cut_off && !seen.is_connecting && (lasts_ || silence_ + probe_lead >= limit);
    if (lasts_ || silence_ < limit) return news::none;
    lasts_ = true;
    return news::began;
  }

  [[nodiscard]] bool lasts() const noexcept { return lasts_; }
  /// Why there is no response. After an outage: the last that was known.
  [[nodiscard]] cause why() const noexcept { return lasts_ ? cause_ : last_cause_; }
  /// Whether brokers are slow, and the overdue responses may still come.
  [[nodiscard]] bool is_only_late() const noexcept { return lasts_ && cause_ == cause::slow && !has_lost_request_; }
  /// Whether only a probe can tell the cause.
  [[nodiscard]] bool needs_probe() const noexcept { return needs_probe_; }
  /// Whether a connection failed since the last response.
  [[nodiscard]] bool has_failure() const noexcept { return has_failure_; }
  /// Whether a login or a reauthentication failed since the last response.
  [[nodiscard]] bool has_failed_login() const noexcept { return last_logins_failed_ != logins_failed_; }
  /// How long there has been no response. After an outage: how long it lasted.
  [[nodiscard]] std::chrono::milliseconds length() const noexcept {
    return std::chrono::duration_cast<std::chrono::milliseconds>(lasts_ ? silence_ : last_length_);
  }

 private:
  void find_cause(bool is_cut_off, bool is_probed, clock::duration step) {
    unanswered_ = needs_probe_ && !is_probed ? unanswered_ + step : clock::duration{};
    if (is_cut_off || unanswered_ >= probe_patience) {
      cause_ = cause::unreachable;
    } else if (is_probed && needs_probe_) {
      cause_ = cause::slow;
    } else if (!lasts_ && cause_ == cause::unreachable) {
      cause_ = cause::unknown;  // the first connection is there now
    }
  }

  news end() {
    last_cause_ = std::exchange(cause_, cause::unknown);
    needs_probe_ = false;
    last_length_ = silence_;
    silence_ = {};
    const bool ended = lasts_;
    lasts_ = false;
    return ended ? news::ended : news::none;
  }

  static constexpr std::chrono::milliseconds step_max{250};
  static constexpr std::chrono::milliseconds patience_after_failure{800};
  /// Probes start this long before an outage does, so that its cause is usually known by then.
  static constexpr std::chrono::milliseconds probe_lead{500};
  static constexpr std::chrono::milliseconds probe_patience{3500};
  const std::chrono::milliseconds patience_;
  clock::time_point last_look_{};
  clock::duration silence_{};
  clock::duration last_length_{};
  std::uint64_t answers_ = 0;
  std::uint64_t failures_ = 0;
  std::uint64_t last_failures_ = 0;
  std::uint64_t logins_failed_ = 0;
  std::uint64_t last_logins_failed_ = 0;
  std::uint64_t probes_ = 0;
  std::uint64_t requests_failed_ = 0;
  /// How long probes have been waiting for a response.
  clock::duration unanswered_{};
  cause cause_ = cause::unknown;
  cause last_cause_ = cause::unknown;
  bool needs_probe_ = false;
  bool has_lost_request_ = false;
  bool has_failure_ = false;
  bool lasts_ = false;
};

}  // namespace kafka::cli
