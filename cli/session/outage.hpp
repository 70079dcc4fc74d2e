// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>

#include <kafka/metrics.hpp>

namespace kafka::cli {

/// Measures how long a command has waited for its brokers in vain. The client's metrics say why. Pure: the time is an
/// argument.
class outage {
 public:
  using clock = std::chrono::steady_clock;
  enum class news : std::uint8_t { none, began, ended };

  /// The command and its client at one moment.
  struct signs {
    /// How many responses arrived so far.
    std::uint64_t answers = 0;
    /// Whether the command waits for one.
    bool awaited = false;
    /// Whether none is due, because brokers have nothing to give: a member has no partitions, or its topics are gone.
    bool rests = false;
    /// The state of the brokers as a whole. Empty until one has been reached or has failed.
    std::optional<broker_state> state = broker_state::fine;
    /// Whether the command has noticed that brokers are slow, although they respond in time.
    bool is_slow = false;
    /// How many warnings the client has logged, requests have ended without a response, and logins have failed.
    std::uint64_t failures = 0;
    std::uint64_t requests_failed = 0;
    std::uint64_t logins_failed = 0;
    /// Whether a broker rejects the login.
    bool is_refused = false;
    /// What stalls the client although brokers can be reached.
    error rejection = {};
  };

  /// `patience`: how long a response may take while no connection fails.
  explicit outage(std::chrono::milliseconds patience) : patience_(patience) {}

  news look(const signs& seen, clock::time_point now) {
    // A process that was stopped, or got no CPU time, could not receive anything meanwhile.
    const auto step = std::min<clock::duration>(now - std::exchange(last_look_, now), step_max);
    const signs before = std::exchange(last_, seen);
    if (seen.answers != before.answers || seen.rests || seen.state == broker_state::throttled) {
      // A failure since the last look may have followed the response. The warning of a pause is none.
      answered_ = seen.state == broker_state::throttled ? seen : before;
      answered_.requests_failed = seen.requests_failed;
      return end();
    }
    if (!lasts_ && !seen.awaited) return end();
    silence_ += step;
    const auto limit = has_failure() ? patience_after_failure : patience_;
    if (seen.state > broker_state::fine) {
      cause_ = *seen.state;
    } else if (!lasts_) {
      cause_ = broker_state::fine;
    } else if (cause_ == broker_state::fine && silence_ >= limit + verdict_patience) {
      cause_ = seen.state ? broker_state::slow : broker_state::unreachable;
    }
    if (lasts_ || silence_ < limit) return news::none;
    lasts_ = true;
    return news::began;
  }

  [[nodiscard]] bool lasts() const noexcept { return lasts_; }
  /// Why there is no response: slow, unreachable, or fine while that is not known. After an outage: its last cause.
  [[nodiscard]] broker_state why() const noexcept { return lasts_ ? cause_ : last_cause_; }
  /// Whether brokers are slow, and the overdue responses may still come.
  [[nodiscard]] bool is_only_late() const noexcept {
    return lasts_ && cause_ == broker_state::slow && last_.requests_failed == answered_.requests_failed;
  }
  /// Whether a connection failed since the last response.
  [[nodiscard]] bool has_failure() const noexcept { return last_.failures != answered_.failures; }
  /// Whether a login or a reauthentication failed since the last response.
  [[nodiscard]] bool has_failed_login() const noexcept { return last_.logins_failed != answered_.logins_failed; }
  /// How long there has been no response. After an outage: how long it lasted.
  [[nodiscard]] std::chrono::milliseconds length() const noexcept {
    return std::chrono::duration_cast<std::chrono::milliseconds>(lasts_ ? silence_ : last_length_);
  }

 private:
  news end() {
    last_cause_ = std::exchange(cause_, broker_state::fine);
    last_length_ = std::exchange(silence_, {});
    return std::exchange(lasts_, false) ? news::ended : news::none;
  }

  static constexpr std::chrono::milliseconds step_max{250};
  static constexpr std::chrono::milliseconds patience_after_failure{800};
  /// By then the client knows whether a broker hangs. If none does, the command waits for something else that takes
  /// long, or for a bootstrap server, which has no state.
  static constexpr std::chrono::milliseconds verdict_patience{4500};
  const std::chrono::milliseconds patience_;
  clock::time_point last_look_{};
  clock::duration silence_{};
  clock::duration last_length_{};
  /// The signs of the last look, and those at the last response.
  signs last_;
  signs answered_;
  broker_state cause_ = broker_state::fine;
  broker_state last_cause_ = broker_state::fine;
  bool lasts_ = false;
};

}  // namespace kafka::cli
