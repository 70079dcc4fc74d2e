// SPDX-License-Identifier: Apache-2.0
// How a processor checks the output of its handlers, and appends it to the transaction.
#include <algorithm>

#include "base/deadline.hpp"
#include "client/loops/processor/processor_session.hpp"
#include "client/progress/failure_rules.hpp"
#include "client/progress/letter.hpp"

namespace kafka::client {

error processor_session::check_content(const producer_engine& producer, const message& record, bool is_letter) {
  send_permit permit;
  permit.is_letter = is_letter;
  return producer.why_impossible(permit, record);
}

std::chrono::milliseconds processor_session::check_destination(const message& record, steady_time& since,
                                                               error& failure) {
  if (producer_->check_destination(record, since, failure) != engine_status::needs_topic) return {};
  // Most topics are found within a round trip.
  const auto waited = std::chrono::ceil<std::chrono::milliseconds>(after({}) - since);
  return std::clamp(waited / 2, std::chrono::milliseconds(1), std::chrono::milliseconds(100));
}

error processor_session::as_record_failure(const error& failure) const {
  if (is_rejected_by_producer(failure)) return failure;
  // Without a policy, the processor waits for a missing topic instead of ending.
  if (!is_on(config_.consumer.on_failure)) return {};
  const std::error_code& cause = failure.underlying_code();
  const bool is_missing = cause == broker_errc::unknown_topic_or_partition || cause == broker_errc::unknown_topic_id;
  if (is_missing || cause == broker_errc::invalid_topic_exception) return failure.about_record();
  return {};
}

void processor_session::shorten_or_throw(record& letter, const error& why) const {
  if (!shorten_letter(letter, why)) throw letter_failure(config_.consumer.on_failure.dead_letters, why);
}

bool processor_session::begin_record(const processed_record& record) {
  if (!machine_.request_transaction_for(record)) return false;
  uuid topic_id;
  if (!machine_.continues_partition(record))
    topic_id = consumer_->topic_of({std::string(record.topic), record.partition});
  machine_.begin_record(record, topic_id);
  append_waits_since_ = never;
  return true;
}

processor_session::append_result processor_session::append(held_output& output, bool is_letter, waiting how) {
  for (; output.appended < output.size(); ++output.appended) {
    const held_output::unpacked held = output.unpack(output.appended);
    error failure;
    try {
      if (append_one(held, is_letter, how, failure) == engine_status::accepted) continue;
    } catch (...) {
      // The application's partitioner has thrown.
      rejection_ = std::current_exception();
      machine_.reject_record(after({}));
      return append_result::failed;
    }
    if (!failure) return append_result::must_wait;

    if (held.done && *held.done) held.watch->report({.failure = &failure});
    if (is_rejected_by_producer(failure)) {
      rejection_ = std::make_exception_ptr(failure);
      machine_.reject_record(after({}));
    } else {
      machine_.abort_transaction(failure, after({}));
    }
    return append_result::failed;
  }
  return append_result::appended;
}

engine_status processor_session::append_one(const held_output::unpacked& held, bool is_letter, waiting how,
                                            error& failure) {
  send_permit permit = producer_->admit();
  permit.is_letter = is_letter;
  permit.watch = held.watch;
  const std::span<const message> one(&held.record, 1);
  if (how == waiting::block) {
    const bool is_appended = producer_->append(permit, one, held.done, /*urgent=*/is_letter, failure);
    return is_appended ? engine_status::accepted : engine_status::failed;
  }

  const engine_status status = producer_->try_append(permit, one, held.done, /*urgent=*/is_letter, failure).status;
  if (status == engine_status::accepted) append_waits_since_ = never;
  // A new producer does not know the topics that its predecessor has found.
  if (status == engine_status::needs_topic) (void)check_destination(held.record, append_waits_since_, failure);
  if (status != engine_status::needs_room) return status;

  // Only sending the open batches may free memory.
  producer_->records().hurry();
  const steady_time now = after({});
  append_waits_since_ = std::min(append_waits_since_, now);
  if (now > deadline_after(append_waits_since_, config_.producer.max_block))
    failure = producer_->held_up(buffer_timed_out());
  return status;
}

}  // namespace kafka::client
