// SPDX-License-Identifier: Apache-2.0
#include "client/progress/failure_rules.hpp"

#include <algorithm>
#include <boost/system/system_error.hpp>
#include <string_view>
#include <system_error>

#include "base/backoff.hpp"

namespace kafka::client {

namespace {

bool is_ours(const std::error_code& code) {
  return std::string_view(code.category().name()).starts_with("kafka.");
}

/// The errors with which a producer or a broker rejects one record for its content.
bool rejects_record(const error& cause) {
  return cause == client_errc::record_too_large || cause == client_errc::invalid_argument ||
         cause == broker_errc::message_too_large || cause == broker_errc::record_list_too_large ||
         cause == broker_errc::invalid_record || cause == broker_errc::invalid_timestamp;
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

error cause_of(const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const error& known) {
    return known;
  } catch (const boost::system::system_error& coded) {
    const std::error_code code = coded.code();
    return is_ours(code) ? error(code, coded.what()) : error(client_errc::handler_failed, coded.what());
  } catch (const std::exception& other) {
    return {client_errc::handler_failed, other.what()};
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
