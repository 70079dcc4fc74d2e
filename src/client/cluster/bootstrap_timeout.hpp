// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include <kafka/error.hpp>

#include "base/refusal.hpp"
#include "base/time.hpp"

namespace kafka::client {

/// Returns `why` with advice on what to check when no bootstrap server is reachable, unless it already has a remedy
/// that is more specific, or there is no advice for its error code.
[[nodiscard]] error with_advice(const error& why);

/// Returns `why` as a fatal error, so that calls fail instead of retrying.
[[nodiscard]] error for_good(const error& why);

/// Decides when a client that no broker has ever accepted stops trying; see
/// connection_config::bootstrap_connect_timeout. Pure.
class bootstrap_timeout {
 public:
  /// `servers`: how many bootstrap servers there are.
  bootstrap_timeout(std::chrono::milliseconds timeout, std::size_t servers) : timeout_(timeout), servers_(servers) {}

  /// An attempt to connect begins.
  void begin(steady_time now) noexcept {
    if (began_ == never) began_ = now;
  }
  /// A broker accepted this client. From now on, the timeout no longer applies.
  void made() noexcept { is_made_ = true; }
  [[nodiscard]] bool is_made() const noexcept { return is_made_; }

  /// A bootstrap server failed. Returns the reason to give up if the timeout has passed and every server has failed,
  /// none of them with `refusal::passing`. Otherwise returns no error.
  [[nodiscard]] error failed(std::int32_t server, const std::string& name, const error& why, refusal refused,
                             steady_time now);
  /// Returns the failures of all bootstrap servers for the log, as soon as each server has failed and a second has
  /// passed since the first attempt. Returns no error before that, on later calls, or after made().
  [[nodiscard]] error take_news(steady_time now);
  /// The client could not get the token that every connection needs. Returns `why` as a fatal error if the timeout has
  /// passed, and otherwise no error.
  [[nodiscard]] error login_failed(const error& why, steady_time now) const;

 private:
  struct failure {
    std::string cause;
    error why;
    bool passes = false;
  };

  /// The last failure of every server in one error, with advice.
  [[nodiscard]] error all_failures() const;
  [[nodiscard]] bool is_over(steady_time now) const noexcept {
    return !is_made_ && timeout_.count() > 0 && began_ != never && now - began_ >= timeout_;
  }

  std::chrono::milliseconds timeout_;
  std::size_t servers_;
  steady_time began_ = never;
  bool is_made_ = false;
  bool is_reported_ = false;
  /// The last failure of each server.
  std::map<std::int32_t, failure> failures_;
};

}  // namespace kafka::client
