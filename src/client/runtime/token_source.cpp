// SPDX-License-Identifier: Apache-2.0
#include "client/runtime/token_source.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "base/deadline.hpp"
#include "base/error_parts.hpp"

namespace kafka::client {

using std::chrono::milliseconds;

namespace {

/// After this many failures in a row, waiting callers get the error even if it is retriable. An application's call that
/// times out reports the last error that it has seen, and so can name the real cause.
constexpr unsigned quiet_failures = 3;

}  // namespace

token_source::token_source(const security_config& config, random_source random)
    : timeout_(config.login_connect_timeout + config.login_read_timeout), random_(random) {
  config_.login_retry_backoff = config.login_retry_backoff;
  config_.login_retry_backoff_max = config.login_retry_backoff_max;
  config_.login_refresh_factor = config.login_refresh_factor;
  config_.login_refresh_jitter = config.login_refresh_jitter;
  config_.login_refresh_min = config.login_refresh_min;
  config_.login_refresh_buffer = config.login_refresh_buffer;
}

void token_source::want(waiter_id who, const token_request& broker, instant now,
                        std::chrono::system_clock::time_point later_than) {
  tick(now);
  broker_ = broker;
  if (token_ && token_->expires > later_than) {
    events_.emplace_back(answer{who, {}, *token_});
    return;
  }
  // After a non-retriable failure, repeat that error until the backoff ends. Otherwise every attempt to connect would
  // send another request to a provider that has rejected the client.
  if (last_failure_ && !last_failure_.retriable() && now.steady < retry_at_) {
    events_.emplace_back(answer{who, last_failure_, {}});
    return;
  }
  waiters_.push_back({who, deadline_after(now.steady, timeout_)});
  ask(now);
}

void token_source::forget(waiter_id who) {
  std::erase_if(waiters_, [who](const waiter& one) { return one.who == who; });
}

void token_source::answered(std::uint64_t number, const error& why, const bearer_token& token, instant now,
                            milliseconds pause) {
  if (!is_asking_ || number != number_) return;
  is_asking_ = false;
  if (why.concerns_file() && has_had_token_) {
    // The file was usable before, so it is probably being replaced.
    const error passing =
        error_parts::with_fields({why.code(), {}, error_class::retriable}, error_parts::fields_of(why));
    return fail(error_parts::lacking_token(passing), now, pause);
  }
  if (why) return fail(error_parts::lacking_token(why), now, pause);
  if (token.value.empty())
    return fail({client_errc::invalid_argument, "the token provider returned an empty token"}, now);
  const bool has_expiry = token.expires != std::chrono::system_clock::time_point();
  if (has_expiry && token.expires <= now.wall) {
    const error old(client_errc::authentication_failed,
                    "the token provider returned an expired token; check the system clock");
    return fail({old.code(), old.cause(), error_class::retriable}, now);
  }
  take(token, now);
  if (!has_expiry) token_.reset();
}

void token_source::take(const bearer_token& token, instant now) {
  token_ = token;
  has_had_token_ = true;
  failures_ = 0;
  last_failure_ = {};
  retry_at_ = {};
  refresh_at_ = refresh_time(std::chrono::floor<milliseconds>(token.expires - now.wall), now.steady);
  complete_all({}, token);
}

void token_source::fail(const error& why, instant now, milliseconds pause) {
  const backoff pauses{config_.login_retry_backoff, config_.login_retry_backoff_max};
  retry_at_ = deadline_after(now.steady, std::max<milliseconds>(pauses.wait(failures_++, random_), pause));
  // After a non-retriable failure, wait login_refresh_min before the next refresh. Nothing is lost while the old token
  // is valid, and a wrong secret that is sent too often may lock the account.
  if (!why.retriable()) refresh_at_ = deadline_after(now.steady, config_.login_refresh_min);
  last_failure_ = why;
  events_.emplace_back(failure{why});
  if (!why.retriable() || failures_ >= quiet_failures) complete_all(why, {});
}

void token_source::complete_all(const error& why, const bearer_token& token) {
  for (const waiter& one : std::exchange(waiters_, {})) events_.emplace_back(answer{one.who, why, token});
}

void token_source::tick(instant now) {
  if (token_ && token_->expires <= now.wall) token_.reset();
  if (is_asking_ && now.steady >= answer_until_) {
    is_asking_ = false;
    fail({client_errc::timed_out,
          "the token provider did not respond within " + std::to_string(timeout_.count()) + " ms"},
         now);
  }
  const auto is_late = [&now](const waiter& one) { return one.until <= now.steady; };
  for (const waiter& one : waiters_) {
    if (!is_late(one)) continue;
    const error why =
        last_failure_ ? last_failure_ : error(client_errc::timed_out, "the token provider has not responded");
    events_.emplace_back(answer{one.who, why, {}});
  }
  std::erase_if(waiters_, is_late);
  ask(now);
}

void token_source::ask(instant now) {
  if (is_asking_ || now.steady < next_question()) return;
  is_asking_ = true;
  answer_until_ = deadline_after(now.steady, timeout_);
  events_.emplace_back(question{++number_, broker_});
}

/// When to send the next request to the provider, if nothing changes. Without a valid token, a request is sent only
/// while a caller waits.
steady_time token_source::next_question() const noexcept {
  if (!waiters_.empty()) return retry_at_;
  return token_ ? std::max(refresh_at_, retry_at_) : never;
}

steady_time token_source::deadline() const noexcept {
  steady_time out = is_asking_ ? answer_until_ : next_question();
  for (const waiter& one : waiters_) out = std::min(out, one.until);
  return out;
}

/// Returns when to refresh a token with the remaining lifetime `life`, by the same formula as in Java's clients.
steady_time token_source::refresh_time(milliseconds life, steady_time now) {
  const double part = config_.login_refresh_factor + config_.login_refresh_jitter * random_.unit();
  const milliseconds proposed(static_cast<milliseconds::rep>(static_cast<double>(life.count()) * part));
  const milliseconds first = config_.login_refresh_min;
  const milliseconds last = life - config_.login_refresh_buffer;
  return deadline_after(now, first > last ? proposed : std::clamp(proposed, first, last));
}

bool token_source::next(event& out) {
  if (event_at_ == events_.size()) {
    events_.clear();
    event_at_ = 0;
    return false;
  }
  out = std::move(events_[event_at_++]);
  return true;
}

}  // namespace kafka::client
