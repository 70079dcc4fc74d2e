// SPDX-License-Identifier: Apache-2.0
// What the results of its calls mean to a processor_machine.
#include <algorithm>

#include "base/assertion.hpp"
#include "base/deadline.hpp"
#include "client/loops/processor/processor_machine.hpp"
#include "client/progress/failure_rules.hpp"
#include "client/progress/letter.hpp"
#include "group/log_id.hpp"

namespace kafka::client {

namespace {

using setback = processor_actions::setback;

/// How long offsets are sent again, and how long other calls are repeated after a stop.
constexpr std::chrono::seconds repetition_max{30};
constexpr backoff between_failures{std::chrono::milliseconds(100), std::chrono::milliseconds(1000)};

}  // namespace

void processor_machine::on_result(call_result result, steady_time now) {
  KAFKA_ASSERT(is_calling_, "each call has one result");
  is_calling_ = false;
  if (transaction_.abort_cause && has_transaction() && phase_ != phase::aborting) {
    phase_ = phase::aborting;
    return;
  }
  switch (phase_) {
    case phase::replacing_producer:
      is_replacement_ = true;
      producer_failure_ = result.failure;
      if (result.failure) return pause(phase::replacing_producer, now);
      phase_ = phase::initializing;
      return;
    case phase::initializing:
      return on_initialized(result.failure, now);
    case phase::looking_up:
      return on_looked_up(result, now);
    case phase::beginning:
      return on_begun(result.failure, now);
    case phase::flushing:
    case phase::checking:
      return on_checked(result.failure, now);
    case phase::reading_positions:
      return send_offsets(std::move(result.offsets));
    case phase::sending_offsets:
      return on_offsets_sent(result.failure, now);
    case phase::finding_deleted:
      return on_deleted_found(result.deleted, now);
    case phase::committing:
      return on_commit_ended(result.failure, now);
    case phase::aborting:
      return on_abort_ended(result.failure, now);
    case phase::paused:
    case phase::idle:
    case phase::open:
    case phase::adding:
      break;
  }
  KAFKA_ASSERT(false, "these phases have no call");
}

bool processor_machine::repeats_call(const error& failure, steady_time now) {
  if (!is_open_outcome(failure)) return false;
  if (stop_deadline_) stop(now + repetition_max);
  if (now >= stop_deadline_.value_or(never)) return false;
  actions_.setbacks.emplace_back(setback::repeated_call, failure);
  return true;
}

steady_time processor_machine::end_of_backoff(steady_time now) {
  return now + between_failures.wait(failures_, random_);
}

// --- a new producer

void processor_machine::on_initialized(const error& failure, steady_time now) {
  // There is no outcome to wait for, so a stop takes effect at once.
  if (is_open_outcome(failure) && stop_deadline_) return pause(phase::initializing, now);
  if (repeats_call(failure, now)) return;
  if (failure == client_errc::authentication_failed && retries_login(now)) {
    actions_.setbacks.emplace_back(setback::failure, failure);
    return pause(phase::initializing, end_of_backoff(now));
  }
  login_rejected_since_ = never;
  if (failure) {
    producer_failure_ = failure;
    is_replacement_ = false;  // the next run makes another attempt
    actions_.fatal = failure;
    return pause(phase::replacing_producer, never);
  }
  was_accepted_ = true;
  // Only the group's offsets show whether the last transaction of its predecessor was committed.
  if (inputs_.empty()) return become_ready(now);
  phase_ = phase::looking_up;
}

bool processor_machine::retries_login(steady_time now) {
  // A new producer does not know that its credentials have worked.
  if (!was_accepted_) return false;
  login_rejected_since_ = std::min(login_rejected_since_, now);
  const auto& limit = config_.producer.connection.security.rejected_login_timeout;
  return !limit || now < deadline_after(login_rejected_since_, *limit);
}

void processor_machine::on_looked_up(const call_result& result, steady_time now) {
  if (result.failure && result.failure.retriable()) {
    actions_.setbacks.emplace_back(setback::repeated_call, result.failure);
    return pause(phase::looking_up, end_of_backoff(now));
  }
  if (result.failure) {
    actions_.fatal = result.failure;
    return pause(phase::looking_up, never);
  }
  for (const group_offset& committed : result.offsets) {
    if (committed.offset < 0) continue;
    const auto found = inputs_.find(committed.partition);
    if (found == inputs_.end() || !found->second.restart) continue;
    first_positions_.erase(committed.partition);
    found->second.restart->offset = committed.offset;
    found->second.restart->leader_epoch = committed.leader_epoch;
  }
  seek_back();
  become_ready(now);
}

void processor_machine::become_ready(steady_time now) {
  if (failures_ == 0) actions_.has_recovered = true;
  become_idle(now);
}

// --- an open transaction

void processor_machine::on_begun(const error& failure, steady_time now) {
  if (failure) return abort_transaction(failure, now);
  transaction_.opened_at = now;
  transaction_.spans_recreation = false;
  if (first_positions_.empty()) {
    wants_transaction_ = false;
    phase_ = phase::open;
    return;
  }
  std::vector<group_offset> offsets;
  offsets.reserve(first_positions_.size());
  for (const auto& [where, position] : first_positions_) offsets.push_back(position);
  transaction_.ending_since = now;
  send_offsets(std::move(offsets));
}

void processor_machine::on_checked(const error& failure, steady_time now) {
  if (repeats_call(failure, now)) return;
  if (rejects_record(failure)) {
    actions_.rejection = failure;
    return reject_record(now);
  }
  if (failure) return abort_transaction(failure, now);
  // With on_delivery, a flush reports no failed records. So another call follows.
  if (phase_ == phase::flushing) {
    phase_ = phase::checking;
    return;
  }
  transaction_.output = output_state::confirmed;
  phase_ = phase::adding;
}

// --- a commit

void processor_machine::send_offsets(std::vector<group_offset> offsets) {
  transaction_.offsets = std::move(offsets);
  phase_ = transaction_.offsets.empty() ? phase::committing : phase::sending_offsets;
}

void processor_machine::on_offsets_sent(const error& failure, steady_time now) {
  if (!failure) {
    phase_ = phase::committing;
    return;
  }
  if (!is_open_outcome(failure) || stop_deadline_) return fail_commit(failure, now);
  if (now >= transaction_.ending_since + repetition_max) return fail_commit(failure, now);
  actions_.setbacks.emplace_back(setback::silent, failure);
  // The coordinator rejects a deleted partition with an error that it also uses for one that it does not know yet.
  phase_ = phase::finding_deleted;
}

void processor_machine::on_deleted_found(const std::set<topic_partition>& deleted, steady_time now) {
  phase_ = phase::sending_offsets;
  if (deleted.empty()) return;

  bool has_deleted_input = false;
  for (const topic_partition& where : deleted) {
    if (inputs_.contains(where)) {
      has_deleted_input = true;
    } else {
      first_positions_.erase(where);
    }
  }
  std::vector<group_offset> rest = transaction_.offsets;
  std::erase_if(rest, [&](const group_offset& one) { return deleted.contains(one.partition); });
  // No output is committed without the offset of its record, and no transaction after an incomplete send_offsets.
  if (!has_deleted_input && !rest.empty()) return send_offsets(std::move(rest));

  if (rest.empty() && transaction_.is_renewing) renew_at_ = now + renewal_interval_;
  const topic_partition& first = *deleted.begin();
  const error why(broker_errc::unknown_topic_or_partition, to_string(first) + " was deleted");
  fail_commit(why.with_partition(first), now);
}

void processor_machine::count_commit(bool has_failed, steady_time now) {
  if (!transaction_.offsets.empty()) actions_.commit = {now - transaction_.ending_since, has_failed};
}

void processor_machine::fail_commit(const error& why, steady_time now) {
  count_commit(/*has_failed=*/true, now);
  phase_ = phase::open;
  abort_transaction(why, now);
}

void processor_machine::on_commit_ended(const error& failure, steady_time now) {
  if (!failure) return on_committed(now);
  if (repeats_call(failure, now)) return;
  if (!is_open_outcome(failure)) return fail_commit(failure, now);
  // The next producer with this transactional id will find out what has become of it.
  count_commit(/*has_failed=*/true, now);
  producer_failure_ = failure;
  pause(phase::replacing_producer, now);
}

void processor_machine::on_committed(steady_time now) {
  count_commit(/*has_failed=*/false, now);
  for (const group_offset& stored : transaction_.offsets) {
    const auto first = first_positions_.find(stored.partition);
    const bool is_passed = first != first_positions_.end() && !group::differ(first->second.topic_id, stored.topic_id);
    if (is_passed) first_positions_.erase(first);

    const auto suspects = suspects_.find(stored.partition);
    if (suspects != suspects_.end() && stored.offset >= suspects->second.end) suspects_.erase(suspects);
  }
  if (transaction_.is_renewing) renew_at_ = now + renewal_interval_;
  if (transaction_.records > 0) records_max_ = config_.batch_records_max;
  is_replacement_ = false;
  failures_ = 0;
  inputs_.clear();
  last_input_ = nullptr;
  actions_.committed = {transaction_.records, transaction_.letters, std::exchange(transaction_.offsets, {})};
  become_ready(now);
}

// --- an abort

void processor_machine::on_abort_ended(const error& failure, steady_time now) {
  if (repeats_call(failure, now)) return;
  const error why = *std::exchange(transaction_.abort_cause, std::nullopt);
  if (why) judge_abort_cause(why);
  const steady_time resume_at = why ? end_of_backoff(now) : now;
  if (failure) {
    producer_failure_ = failure;
    return pause(phase::replacing_producer, resume_at);
  }
  actions_.has_aborted = true;
  seek_back();
  pause(phase::idle, resume_at);
}

void processor_machine::judge_abort_cause(const error& why) {
  const failure_policy& policy = config_.consumer.on_failure;
  if (is_on(policy) && is_rejected_by_broker(why)) {
    for (const auto& [where, known] : inputs_) suspects_[where].end = std::max(suspects_[where].end, known.end);
  } else if (is_permanent(why, config_.producer.connection)) {
    const bool is_of_letter_topic = why.partition() && why.partition()->topic == policy.dead_letters.topic;
    if (transaction_.letters > 0 && is_of_letter_topic) {
      actions_.fatal = letter_failure(policy.dead_letters, why);
    } else if (!has_error_handler_) {
      actions_.fatal = why;
    }
  }
  if (!actions_.fatal) actions_.setbacks.emplace_back(setback::failure, why);
}

void processor_machine::seek_back() {
  actions_.seeks = restart_offsets();
  inputs_.clear();
  last_input_ = nullptr;
}

}  // namespace kafka::client
