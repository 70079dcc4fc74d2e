// SPDX-License-Identifier: Apache-2.0
// Keeps one OAuth token for all connections of a client. It does no IO and reads no clock: a driver calls the token
// provider, supplies the time and delivers the results.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/security.hpp>

#include "base/backoff.hpp"
#include "base/time.hpp"

namespace kafka::client {

/// Returns the current token, or lets callers wait for the next one. Unless it is removed with forget(), each caller
/// gets one `answer` event: a token, a non-retriable failure, or a retriable failure once several requests in a row
/// have failed or login_connect_timeout plus login_read_timeout has passed. A token with an expiry time is refreshed
/// before it expires, whether or not anybody needs it. After each call, deliver the events that next() returns, and
/// call tick() at deadline().
class token_source {
 public:
  using waiter_id = std::uint64_t;

  /// Tells the driver to request a token from the provider, and to pass the result to answered() with this number.
  struct question {
    std::uint64_t number = 0;
    token_request request;
  };
  /// The result for a caller of want(): a token or an error.
  struct answer {
    waiter_id who = 0;
    error why;
    bearer_token token;
  };
  /// Reports, for the log, that a request to the provider has failed. The token_source schedules any retry itself.
  struct failure {
    error why;
  };
  using event = std::variant<question, answer, failure>;

  token_source(const security_config& config, random_source random);

  /// Requests a token for the caller `who`. `broker` is the broker that will receive it. A connection that
  /// re-authenticates passes the expiry time of its current token as `later_than`, because it needs a token that
  /// expires later.
  void want(waiter_id who, const token_request& broker, instant now,
            std::chrono::system_clock::time_point later_than = {});
  /// Removes `who` from the waiting callers.
  void forget(waiter_id who);

  /// Takes the provider's result for the request `number`. A duplicate or late result is ignored. A token without an
  /// expiry time goes to the waiting callers, and is not kept. After an error, no request is sent for at least `pause`.
  void answered(std::uint64_t number, const error& why, const bearer_token& token, instant now,
                std::chrono::milliseconds pause = {});

  void tick(instant now);
  /// When to call tick().
  [[nodiscard]] steady_time deadline() const noexcept;

  /// The next event; false if there is none.
  [[nodiscard]] bool next(event& out);

 private:
  struct waiter {
    waiter_id who = 0;
    steady_time until;
  };

  void ask(instant now);
  void take(const bearer_token& token, instant now);
  void fail(const error& why, instant now, std::chrono::milliseconds pause = {});
  void complete_all(const error& why, const bearer_token& token);
  [[nodiscard]] steady_time refresh_time(std::chrono::milliseconds life, steady_time now);
  [[nodiscard]] steady_time next_question() const noexcept;

  security_config config_;  // only the settings for retries and refreshes are set
  std::chrono::milliseconds timeout_;
  random_source random_;
  std::optional<bearer_token> token_;
  steady_time refresh_at_ = never;
  token_request broker_;
  std::uint64_t number_ = 0;  // the number of the last request to the provider
  steady_time answer_until_ = never;
  bool is_asking_ = false;
  bool has_had_token_ = false;
  unsigned failures_ = 0;  // in a row
  error last_failure_;
  steady_time retry_at_{};
  std::vector<waiter> waiters_;
  std::vector<event> events_;  // next() has already returned the events before `event_at_`
  std::size_t event_at_ = 0;
};

}  // namespace kafka::client
