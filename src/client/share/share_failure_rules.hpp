// SPDX-License-Identifier: Apache-2.0
// Decides what happens to a record of a share group whose handler has not finished it, also on its last delivery.
// share_attempt collects the facts, and carries the decision out. It also saves a last delivery before a retry, and
// covers a consumer that begins to close after the decision.
#pragma once

#include <cstdint>
#include <exception>

#include <kafka/failure_policy.hpp>
#include <kafka/record.hpp>

#include "base/time.hpp"
#include "client/progress/letter_allowance.hpp"
#include "client/share/delivery_limit.hpp"
#include "client/share/share_letter.hpp"

namespace kafka::client {

/// Why a record is unfinished.
enum class handler_end : std::uint8_t {
  failed,       ///< The handler has thrown, or has released the record.
  rejected,     ///< The handler has rejected the record.
  interrupted,  ///< The end of the loop may have cut the handler short, so the record is not at fault.
  not_called,   ///< The handler has failed earlier, and only the dead letter is missing.
};

/// What the application wants for an unfinished record, regardless of how many deliveries are left.
enum class policy_decision : std::uint8_t {
  reject,       ///< The handler has rejected it, and there is no dead-letter topic.
  dead_letter,  ///< The handler has rejected it, or the policy gives it up.
  redeliver,    ///< There is no policy, so the group retries it.
  retry,        ///< The policy allows another attempt.
  wait,         ///< The policy blames an outage, or has no letter left. No attempt is used up.
  end_loop,     ///< The error is fatal, or the attempts are used up and there is no dead-letter topic.
  defer,        ///< The loop or the consumer is ending, and leaves the record to a later one.
};

/// What happens to an unfinished record. The broker archives one that is rejected, or released on its last delivery.
enum class record_action : std::uint8_t {
  reject,
  release,
  release_after_backoff,
  keep_for_next_attempt,  ///< It stays locked, and this member calls the handler again after the backoff.
  keep_for_same_attempt,  ///< Likewise, without counting an attempt.
  keep_for_next_loop,     ///< It stays locked for the next poll or loop. abandoned_records gets it otherwise.
  letter_then_reject,     ///< If the write fails, the record stays locked, and the write is repeated.
  letter_then_release,    ///< The letter is only a precaution, because the group may have a delivery left.
};

enum class member_phase : std::uint8_t { running, stopping, closed };

struct unfinished_record {
  const record_view& record;
  handler_end how = handler_end::failed;
  const letter_cause& cause;
  /// Starts at 1. Includes earlier deliveries.
  int attempt = 1;
  steady_time now{};
};

struct share_judgement {
  policy_decision verdict = policy_decision::redeliver;
  /// With policy_decision::end_loop: the exception that ends it.
  std::exception_ptr fatal = {};
  /// With policy_decision::wait; see failure_verdict::hold.
  letter_allowance::hold hold = {};
};

[[nodiscard]] inline bool has_dead_letters(const failure_policy& policy) noexcept {
  return !policy.dead_letters.topic.empty();
}

/// The first half of the decision. It changes only `allowance`, but may call the application's `classify`, so hold no
/// lock. `expected_limit` is delivery_limit::expected().
[[nodiscard]] share_judgement judge_unfinished(const unfinished_record& unfinished, const failure_policy& policy,
                                               letter_allowance& allowance, int expected_limit, member_phase phase);

/// The second half: reconciles the verdict with the group's delivery limit.
[[nodiscard]] record_action action_for(policy_decision verdict, delivery_stage stage, member_phase phase,
                                       bool has_letters) noexcept;

}  // namespace kafka::client
