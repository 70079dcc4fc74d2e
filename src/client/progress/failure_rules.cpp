// SPDX-License-Identifier: Apache-2.0
#include "client/progress/failure_rules.hpp"

#include <string_view>
#include <system_error>

namespace kafka::client {

namespace {

std::exception_ptr inner_of(const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const std::nested_exception& outer) {
    return outer.nested_ptr();
  } catch (...) {
    const exception_unwrapper unwrap = asio_unwrapper;
    if (!unwrap) return nullptr;
    return unwrap(thrown);
  }
}

/// For an exception that is not a kafka::error, but may contain one.
error cause_within(const std::exception_ptr& thrown, const char* text) {
  const std::exception_ptr inner = inner_of(thrown);
  if (!inner) return {client_errc::handler_failed, text};
  const error cause = cause_of(inner);
  if (cause == client_errc::handler_failed) return {client_errc::handler_failed, text};
  // If the second operation of `a && b` fails, Asio cancels the first one, and keeps only the exception of that.
  if (cause == client_errc::cancelled) return {client_errc::handler_failed, text};
  return cause.with_context(text);
}

/// The action unless failure_policy::classify chooses another.
failure_action default_action(const error& cause) {
  // Decoding fails in the same way each time.
  if (cause == client_errc::malformed_record) return failure_action::dead_letter;
  if (cause == client_errc::incompatible_record) return failure_action::dead_letter;

  // Nothing is known about the application's own errors.
  if (!is_ours(cause.code())) return failure_action::retry;
  if (cause == client_errc::handler_failed) return failure_action::retry;

  if (cause.concerns_record()) return failure_action::retry;
  if (rejects_record(cause)) return failure_action::retry;

  // The record is not at fault: the handler's Kafka client has an outage, or a problem that a person must fix.
  if (cause.retriable()) return failure_action::wait;
  return failure_action::stop;
}

/// `attempts` includes the one that has just failed.
failure_verdict::step step_for(const failure_policy& policy, failure_action action, std::int32_t attempts) {
  switch (action) {
    case failure_action::stop:
      return failure_verdict::step::stop;
    case failure_action::wait:
      return failure_verdict::step::retry;
    case failure_action::retry:
      if (attempts < policy.attempts) return failure_verdict::step::retry;
      break;
    case failure_action::dead_letter:
      break;
  }
  if (policy.dead_letters.topic.empty()) return failure_verdict::step::stop;
  return failure_verdict::step::write_letter;
}

/// For a record that `action` gives up: whether something else than the record may be at fault.
bool is_guess(failure_action action, failure_action usual, const error& cause) {
  if (action == failure_action::retry) return true;
  if (action != usual) return false;  // the application knows the record
  return cause == client_errc::incompatible_record;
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
    if (is_ours(coded.code())) return error(coded.code(), coded.what());
    return cause_within(thrown, coded.what());
  } catch (const std::exception& other) {
    return cause_within(thrown, other.what());
  } catch (const std::nested_exception& other) {
    if (other.nested_ptr()) return cause_of(other.nested_ptr());
    return client_errc::handler_failed;
  } catch (...) {
    return client_errc::handler_failed;
  }
}

failure_verdict judge_failure(const failure_policy& policy, const failed_call& call, failure_count& count,
                              letter_allowance& allowance) {
  failure_verdict out{.thrown = call.thrown, .cause = cause_of(call.thrown)};
  if (!is_on(policy)) return out;
  const std::int32_t attempt = count.attempts + 1;
  const failure_action usual = default_action(out.cause);
  failure_action action = usual;
  try {
    if (policy.classify) action = policy.classify({call.record, attempt, call.thrown, out.cause, usual});
  } catch (...) {
    return {.thrown = std::current_exception(), .cause = cause_of(std::current_exception())};
  }

  out.next = step_for(policy, action, attempt);
  // Not only after the first attempt, which another member of a share group may have made.
  const bool has_attempts_left = action == failure_action::retry && attempt < policy.attempts;
  if (has_attempts_left && !policy.dead_letters.topic.empty()) allowance.reserve(call.record, attempt, call.now);
  const bool gives_up = out.next == failure_verdict::step::write_letter;
  const bool needs_allowance = gives_up && is_guess(action, usual, out.cause);
  if (needs_allowance && !allowance.take_reserved(call.record) && !allowance.take(call.now)) {
    action = failure_action::wait;
    out.next = failure_verdict::step::retry;
    out.hold = allowance.hold_back(call.record.to_topic_partition(), out.cause, call.now);
  }
  // An outage uses up no attempt.
  if (action != failure_action::wait) count.attempts = attempt;

  if (out.next == failure_verdict::step::retry) {
    const backoff delays = out.hold ? outage_backoff_of(policy) : backoff_of(policy);
    random_source jitter(call.random);
    out.wait = delays.wait(count.failures, jitter);
    ++count.failures;
  }
  return out;
}

}  // namespace kafka::client
