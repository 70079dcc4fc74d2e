// SPDX-License-Identifier: Apache-2.0
#include "client/share/dead_letter.hpp"

#include <chrono>
#include <mutex>

namespace kafka::client {

namespace {

/// If a write to the dead-letter topic fails faster than this, later writes are not suspended (letter_pause): it hardly
/// delays the consumer's loop, and the cause may be specific to that record.
constexpr std::chrono::milliseconds blocking_write{200};

std::string reason_of(const std::exception_ptr& thrown, bool is_rejected) {
  if (!thrown) return is_rejected ? "the handler rejected the record" : "the handler released the record";
  try {
    std::rethrow_exception(thrown);
  } catch (const std::exception& known) {
    return known.what();
  } catch (...) {
    return "the handler threw an exception";
  }
}

}  // namespace

void dead_letter::check(const dead_letter_options& options, bool has_handler) {
  if (options.topic.empty() || options.attempts < 1 || !has_handler)
    throw error(client_errc::invalid_argument,
                "dead-letter handling requires a topic, a number of attempts and a handler");
}

dead_letter::dead_letter(const dead_letter_options& options, const acquired_record& record)
    : options_(options), record_(record), lease_(*record.lease_) {
  if (auto& known = lease_.from->link->letter_attempts; known != options.attempts) known = options.attempts;
  acknowledged undecided = acknowledged::not_yet;
  lease_.state_of(record.offset()).compare_exchange_strong(undecided, acknowledged::guarded);
}

bool dead_letter::is_due(const std::exception_ptr& thrown, steady_time now, bool is_cancelled) {
  auto& state = lease_.state_of(record_.offset());
  const bool fails_by_itself = thrown || lease_.letter;
  if (state.compare_exchange_strong(state_, fails_by_itself ? acknowledged::releasing : acknowledged::not_yet)) {
    if (!fails_by_itself) return false;
    state_ = acknowledged::releasing;
  }
  // No dead letter is needed if the handler has accepted the record, or if the record was acknowledged or released in
  // another way.
  if (state_ < acknowledged::guarded) return false;
  share_link& link = *lease_.from->link;
  const bool is_closed = link.is_closed;
  const bool is_rejected = state_ == acknowledged::rejecting;
  // After closing, or after an exception that a cancellation has caused, the record is left for another delivery and
  // gets no dead letter. That does not apply if this may be the last delivery, after which the broker would archive the
  // record.
  const bool is_left_to_others = (is_closed || (is_cancelled && thrown && !is_rejected)) && !lease_.may_be_last();
  if (!is_left_to_others && (lease_.letter || is_rejected || lease_.attempt >= options_.attempts)) {
    reason_ = lease_.letter ? lease_.letter->reason : reason_of(thrown, is_rejected);
    due_at_ = now;
    std::unique_lock lock(link.pause_mutex);
    const letter_pause pause = link.pause;
    lock.unlock();
    // While writes are suspended after a failure (letter_pause), the record is kept for a later write. Once the
    // consumer is closed, the write is tried anyway, because there is no later chance.
    if (now < pause.until && !is_closed) keep_unwritten(pause.failure, 0, pause.until - now);
    return true;
  }
  if (!is_left_to_others && lease_.attempt + 1 == options_.attempts) {
    lease_.keep(record_.offset(), state_, std::nullopt);
  } else if (state.compare_exchange_strong(state_, thrown ? acknowledged::not_yet : acknowledged::retry)) {
    lease_.announce();  // after an exception, the code that catches it acknowledges the record
  }
  return false;
}

message dead_letter::to_message() {
  partition_ = std::to_string(record_.partition());
  offset_ = std::to_string(record_.offset());
  attempt_ = std::to_string(record_.attempt());
  headers_.clear();
  for (const header& own : record_.headers()) headers_.push_back(own);
  headers_.insert(headers_.end(), {{"__dlq.errors.topic", record_.topic()},
                                   {"__dlq.errors.partition", partition_},
                                   {"__dlq.errors.offset", offset_},
                                   {"__dlq.errors.group", options_.group},
                                   {"__dlq.errors.delivery.count", attempt_},
                                   {"__dlq.errors.message", reason_}});
  return {.topic = options_.topic, .key = record_.key(), .value = record_.value(), .headers = headers_};
}

void dead_letter::on_written(const error& failure, steady_time now) {
  if (!failure) {
    if (lease_.state_of(record_.offset()).compare_exchange_strong(state_, acknowledged::reject)) lease_.announce();
    return;
  }
  // After a write has blocked and failed, further writes pause for as long as it took, so that the loop gets as much
  // time for other records.
  const steady_time::duration pause = now - due_at_ >= blocking_write ? now - due_at_ : steady_time::duration();
  if (pause.count() > 0) {
    share_link& link = *lease_.from->link;
    const std::lock_guard lock(link.pause_mutex);
    link.pause = {failure, now + pause};
  }
  keep_unwritten(failure, lease_.letter ? lease_.letter->writes + 1 : 1, pause);
}

void dead_letter::keep_unwritten(const error& failure, int writes, steady_time::duration pause) {
  const bool is_kept = lease_.keep(record_.offset(), state_, unwritten_letter{reason_, failure, writes, pause}) &&
                       !lease_.from->link->is_closed;
  throw failure.with_context("could not write to the dead-letter topic " + options_.topic + "; the record " +
                             (is_kept ? "stays locked" : "was released when the consumer closed"));
}

}  // namespace kafka::client
