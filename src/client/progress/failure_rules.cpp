// SPDX-License-Identifier: Apache-2.0
#include "client/progress/failure_rules.hpp"

#include <algorithm>
#include <string_view>
#include <system_error>

#include "base/backoff.hpp"

namespace kafka::client {

namespace {

std::exception_ptr inner_of(const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const std::nested_exception& outer) {
    return outer.nested_ptr();
  } catch (...) {
    const exception_unwrapper unwrap = asio_unwrapper;
    return unwrap ? unwrap(thrown) : nullptr;
  }
}

/// For an exception that is not ours, but may contain one that is.
error cause_within(const std::exception_ptr& thrown, const char* text) {
  const std::exception_ptr inner = inner_of(thrown);
  const error cause = inner ? cause_of(inner) : error(client_errc::handler_failed);
  // If the second operation of `a && b` fails, Asio cancels the first one, and keeps only the exception of that.
  if (cause == client_errc::handler_failed || cause == client_errc::cancelled)
    return {client_errc::handler_failed, text};
  return cause.with_context(text);
}

failure_action usual_action(const error& cause) {
  if (cause == client_errc::malformed_record || cause == client_errc::incompatible_record)
    return failure_action::dead_letter;
  if (!is_ours(cause.code()) || cause == client_errc::handler_failed || cause.concerns_record() ||
      rejects_record(cause))
    return failure_action::retry;
  return cause.retriable() ? failure_action::wait : failure_action::stop;
}

}  // namespace

bool is_rejected_by_producer(const error& why) noexcept {
  return why == client_errc::record_too_large || why == client_errc::invalid_argument ||
         why == client_errc::value_not_encodable;
}

bool is_rejected_by_broker(const error& why) noexcept {
  return why == broker_errc::message_too_large || why == broker_errc::record_list_too_large ||
         why == broker_errc::invalid_record || why == broker_errc::invalid_timestamp;
}

error cause_of(const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const error& known) {
    return known;
  } catch (const std::system_error& coded) {
    return is_ours(coded.code()) ? error(coded.code(), coded.what()) : cause_within(thrown, coded.what());
  } catch (const std::exception& other) {
    return cause_within(thrown, other.what());
  } catch (const std::nested_exception& other) {
    return other.nested_ptr() ? cause_of(other.nested_ptr()) : error(client_errc::handler_failed);
  } catch (...) {
    return client_errc::handler_failed;
  }
}

failure_verdict judge_failure(const failure_policy& policy, const record_view& record, const std::exception_ptr& thrown,
                              failure_count& count, std::uint64_t random) {
  failure_verdict out{.thrown = thrown, .cause = cause_of(thrown)};
  if (!is_on(policy)) return out;
  failure_action action = usual_action(out.cause);
  try {
    if (policy.classify) action = policy.classify({record, count.attempts + 1, thrown, out.cause, action});
  } catch (...) {
    return {.thrown = std::current_exception(), .cause = cause_of(std::current_exception())};
  }
  if (action != failure_action::wait) ++count.attempts;
  if (action == failure_action::wait || (action == failure_action::retry && count.attempts < policy.attempts)) {
    random_source jitter(random);
    out.next = failure_verdict::step::retry;
    out.wait = backoff{policy.backoff, std::max(policy.backoff, policy.backoff_max)}.wait(count.failures++, jitter);
  } else if (action != failure_action::stop && !policy.dead_letters.topic.empty()) {
    out.next = failure_verdict::step::write_letter;
  }
  return out;
}

}  // namespace kafka::client
