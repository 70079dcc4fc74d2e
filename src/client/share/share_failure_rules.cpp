// SPDX-License-Identifier: Apache-2.0
// For a handler that throws on the record's last delivery, these rules give:
//
// | failure policy | decision | the record |
// |---|---|---|
// | none, or only attempts = 1 | redeliver | is released, so the broker archives it |
// | with dead letters | dead_letter, end_loop | gets its letter, and is then rejected |
// | with dead letters | retry, wait | gets its letter, and is then retried here, or rejected if the loop is ending |
// | without dead letters | retry, wait | stays locked and is retried here |
// | without dead letters | end_loop | stays locked for the next loop; close() releases it and returns an error |
//
// By default, the policy allows as many attempts as the group allows deliveries. So `retry` occurs on the last delivery
// only if failure_policy::attempts is higher. While the limit is unknown, each redelivery only may be the last, and a
// loop that ends keeps the record locked.
#include "client/share/share_failure_rules.hpp"

#include <functional>
#include <string>

#include "client/progress/failure_rules.hpp"

namespace kafka::client {

namespace {

share_judgement ask_policy(const unfinished_record& unfinished, const failure_policy& given,
                           letter_allowance& allowance, int expected_limit) {
  const int attempts = given.attempts > 0 ? given.attempts : expected_limit;
  failure_policy policy{.attempts = attempts, .dead_letters = given.dead_letters};
  // A copy of the function would have state of its own.
  if (given.classify) policy.classify = std::cref(given.classify);

  // To the policy, a release is a failure like any other.
  std::exception_ptr thrown = unfinished.cause.thrown;
  if (!thrown) thrown = std::make_exception_ptr(error(client_errc::handler_failed, std::string(unfinished.cause.text)));

  failure_count count{.attempts = unfinished.attempt - 1};
  const failed_call call{.record = unfinished.record, .thrown = thrown, .now = unfinished.now};
  // The verdict's wait is not used, because share_ledger times all retries.
  const failure_verdict verdict = judge_failure(policy, call, count, allowance);
  if (verdict.next == failure_verdict::step::stop) return {policy_decision::end_loop, verdict.thrown};
  if (verdict.next == failure_verdict::step::write_letter) return {policy_decision::dead_letter};
  const bool has_used_attempt = count.attempts == unfinished.attempt;
  if (has_used_attempt) return {policy_decision::retry};
  return {.verdict = policy_decision::wait, .hold = verdict.hold};
}

/// Whether no further call of the handler in this loop can be relied on.
bool is_ending(policy_decision verdict, member_phase phase) noexcept {
  if (phase != member_phase::running) return true;
  return verdict == policy_decision::end_loop || verdict == policy_decision::defer;
}

record_action action_without_letter(policy_decision verdict, delivery_stage stage, bool has_letters) noexcept {
  const bool may_be_last = stage == delivery_stage::may_be_last || stage == delivery_stage::last;
  switch (verdict) {
    case policy_decision::retry:
      // Only the first retry goes back to the group, where another member may succeed. The later ones stay here, so
      // that the group has deliveries left if this member dies.
      if (stage == delivery_stage::first) return record_action::release_after_backoff;
      return record_action::keep_for_next_attempt;

    case policy_decision::wait:
      return record_action::keep_for_same_attempt;

    case policy_decision::end_loop:
      if (may_be_last) return record_action::keep_for_next_loop;
      // A loop that is restarted after each fatal error must not drive a good record to its last delivery, and so
      // into the dead-letter topic.
      if (has_letters && stage == delivery_stage::next_may_be_last) return record_action::keep_for_next_loop;
      return record_action::release;

    case policy_decision::defer:
      if (may_be_last) return record_action::keep_for_next_loop;
      return record_action::release_after_backoff;

    case policy_decision::redeliver:
    default:
      // On the last delivery, this makes the group skip the record.
      return record_action::release_after_backoff;
  }
}

}  // namespace

share_judgement judge_unfinished(const unfinished_record& unfinished, const failure_policy& policy,
                                 letter_allowance& allowance, int expected_limit, member_phase phase) {
  if (unfinished.how == handler_end::rejected && !has_dead_letters(policy)) return {policy_decision::reject};
  // Closing releases the record whatever the policy says, so a letter could be followed by another delivery.
  if (phase == member_phase::closed) return {policy_decision::defer};
  switch (unfinished.how) {
    case handler_end::interrupted:
      return {policy_decision::defer};
    case handler_end::rejected:
    case handler_end::not_called:
      return {policy_decision::dead_letter};
    case handler_end::failed:
      break;
  }
  if (!is_on(policy)) return {policy_decision::redeliver};
  return ask_policy(unfinished, policy, allowance, expected_limit);
}

record_action action_for(policy_decision verdict, delivery_stage stage, member_phase phase, bool has_letters) noexcept {
  if (verdict == policy_decision::reject) return record_action::reject;
  if (verdict == policy_decision::dead_letter) return record_action::letter_then_reject;

  // A member that ends leaves the record to another delivery. If there is none, only a dead letter can save the
  // record, whatever has made the handler fail.
  if (has_letters && is_ending(verdict, phase)) {
    if (stage == delivery_stage::last) return record_action::letter_then_reject;
    // While the consumer is open, a delivery that only may be the last is kept instead.
    if (stage == delivery_stage::may_be_last && phase == member_phase::closed)
      return record_action::letter_then_release;
  }
  return action_without_letter(verdict, stage, has_letters);
}

}  // namespace kafka::client
