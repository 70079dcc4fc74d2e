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

/// The same error. It also says what to see to if a client reaches no bootstrap server, unless it does already.
[[nodiscard]] error with_advice(const error& why);

/// The same error, which ends calls that would otherwise try again.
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
  /// A broker accepted this client. From now on, outages are waited out.
  void made() noexcept { is_made_ = true; }
  [[nodiscard]] bool is_made() const noexcept { return is_made_; }

  /// A bootstrap server failed. Returns the reason to give up: none of them works. No error: go on.
  [[nodiscard]] error failed(std::int32_t server, const std::string& name, const error& why, refusal refused,
                             steady_time now);
  /// Returns once why no bootstrap server could be reached, a moment after the first attempt. No error: one may still
  /// be there.
  [[nodiscard]] error take_news(steady_time now);
  /// The same as failed() for what all connections need: a token.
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
