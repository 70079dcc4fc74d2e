// SPDX-License-Identifier: Apache-2.0
// One token for all connections of a client. Pure: a driver asks the provider, supplies the time and delivers the
// answers.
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

/// Returns the present token, or lets callers wait for the next one. Each caller gets one answer: a token, a final
/// failure or, after login_connect_timeout plus login_read_timeout, the last retriable failure. A token is replaced
/// before it expires, whether or not anybody needs it. After each call, deliver the events that next() returns, and
/// call tick() at deadline().
class token_source {
 public:
  using waiter_id = std::uint64_t;

  /// Ask the provider, and pass its answer to answered() with this number.
  struct question {
    std::uint64_t number = 0;
    token_request request;
  };
  /// The answer for a caller of want().
  struct answer {
    waiter_id who = 0;
    error why;
    bearer_token token;
  };
  /// The provider returned no token; for the log. It is asked again if that may help.
  struct failure {
    error why;
  };
  using event = std::variant<question, answer, failure>;

  token_source(const security_config& config, random_source random);

  /// `broker` is the one that will receive the token. A connection that renews its login needs a token that expires
  /// after its present one, at `later_than`.
  void want(waiter_id who, const token_request& broker, instant now,
            std::chrono::system_clock::time_point later_than = {});
  /// The caller gets no answer any more.
  void forget(waiter_id who);

  /// The provider's answer. A second one, or one that comes too late, changes nothing. A token without an expiry time
  /// goes to the callers that wait, and is not kept. After an error, the provider is left alone for `pause` at least.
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

  security_config config_;  // only its durations
  std::chrono::milliseconds timeout_;
  random_source random_;
  std::optional<bearer_token> token_;
  steady_time refresh_at_ = never;
  token_request broker_;
  std::uint64_t number_ = 0;  // of the last question
  steady_time answer_until_ = never;
  bool is_asking_ = false;
  bool has_had_token_ = false;
  unsigned failures_ = 0;  // in a row
  error last_failure_;
  steady_time retry_at_{};
  std::vector<waiter> waiters_;
  std::vector<event> events_;  // those before event_at_ were given out
  std::size_t event_at_ = 0;
};

}  // namespace kafka::client
