// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/security.hpp>

#include "base/backoff.hpp"
#include "base/time.hpp"

namespace kafka::client {

/// Whether `why` is a rejected login that is no longer retried, in a client with
/// security_config::rejected_login_timeout.
[[nodiscard]] inline bool exceeds_login_limit(const error& why, const security_config& config) noexcept {
  return config.rejected_login_timeout && why == client_errc::authentication_failed && !why.retriable();
}

/// Spaces the logins of a client that brokers reject although they have accepted it before. Pure.
///
/// The pause of a broker doubles with each of its rejections, and counts from the last attempt at any broker that
/// rejects the client. So a single rejection costs little time, and a revoked password soon causes only one failed
/// login in ten seconds, however many brokers there are. Brokers that have not rejected the client are not held back.
///
/// If security_config::rejected_login_timeout is set, one attempt is made when a series of rejections has lasted that
/// long. From then on, rejections are final until any broker accepts a login.
class login_pacer {
 public:
  login_pacer() = default;
  /// See security_config::rejected_login_timeout.
  explicit login_pacer(std::optional<std::chrono::milliseconds> limit) : limit_(limit) {}

  /// A connection to this broker is being opened.
  void begin(std::int32_t node_id, steady_time now) noexcept;
  void rejected(std::int32_t node_id, steady_time now, random_source& random);
  /// Records a successful login. If this broker had rejected the client, the cause has probably passed for the other
  /// brokers too, so each of them gets one attempt without a pause.
  void accepted(std::int32_t node_id) noexcept;
  /// Forgets the rejections of a broker that is gone, or that now fails for another reason.
  void forget(std::int32_t node_id) noexcept;
  /// Allows one login attempt at each rejecting broker without a pause.
  void release() noexcept;
  /// Call this after a final rejection. From then on, login_gate spaces the attempts.
  void give_up() noexcept;

  /// Whether a rejection at this time is final.
  [[nodiscard]] bool is_final(steady_time now) const noexcept;
  /// When the next connection to this broker may be opened.
  [[nodiscard]] steady_time turn_of(std::int32_t node_id) const noexcept;

 private:
  struct rejecting_broker {
    std::int32_t node_id = 0;
    unsigned rejections = 0;  // in a row
    bool is_released = false;
  };

  /// When `limit_` (rejected_login_timeout) expires for the series that a rejection at `now` would belong to; `never`
  /// without a limit.
  [[nodiscard]] steady_time limit_for(steady_time now) const noexcept;

  std::optional<std::chrono::milliseconds> limit_;
  steady_time limit_at_ = never;
  steady_time rejected_at_{};
  bool has_given_up_ = false;
  std::vector<rejecting_broker> brokers_;  // the latest rejection comes last
  steady_time attempted_at_{};
  /// The random factor of the pauses. All brokers share it: each attempt restarts the pauses of all, so a broker with a
  /// larger factor of its own would always be overtaken by the others.
  double jitter_ = 1;
};

}  // namespace kafka::client
