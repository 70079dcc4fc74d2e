// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <utility>

#include <kafka/record.hpp>

#include "base/assertion.hpp"
#include "base/time.hpp"
#include "client/progress/failure_rules.hpp"

namespace kafka::client {

/// The dead letter of a failed_record.
struct pending_letter {
  /// The number by which a parallel loop knows the record.
  std::uint32_t ticket = 0;
  /// Set on the producer's thread.
  std::atomic<bool> is_acknowledged{false};
  record content;
  /// How many writes have met an outage. Only letter_outbox uses it, with its lock.
  std::uint32_t failed_writes = 0;
};

/// A record whose handler has failed, and that waits for its retry or for its dead letter. All loops of a consumer
/// keep this for such a record, which stays unprocessed meanwhile, so that no commit passes it.
class failed_record {
 public:
  /// consumer_metrics::failures.waiting. It includes this record until end_wait() or the destructor.
  using gauge = std::atomic<std::uint64_t>;

  /// For `hold`, see failure_verdict.
  [[nodiscard]] static failed_record for_retry(failure_count count, steady_time retry_at, letter_allowance::hold hold,
                                               gauge& waiting) noexcept {
    failed_record out(state::backing_off, count, retry_at, nullptr, waiting);
    out.hold_ = std::move(hold);
    return out;
  }
  /// For a letter that was passed to the producer.
  [[nodiscard]] static failed_record for_sent_letter(failure_count count, std::shared_ptr<pending_letter> letter,
                                                     gauge& waiting) noexcept {
    return {state::letter_in_flight, count, never, std::move(letter), waiting};
  }
  /// For a letter that the loop must send in its transaction.
  [[nodiscard]] static failed_record for_unsent_letter(failure_count count, std::shared_ptr<pending_letter> letter,
                                                       gauge& waiting) noexcept {
    return {state::letter_unsent, count, steady_time(), std::move(letter), waiting};
  }

  /// What the loop does when it reaches the record.
  enum class step : std::uint8_t { wait, call_handler, send_letter, mark_processed };
  [[nodiscard]] step next_step(steady_time now) const noexcept {
    if (now < due_at_) return step::wait;
    switch (state_) {
      case state::backing_off:
        return step::call_handler;
      case state::letter_unsent:
        return step::send_letter;
      case state::letter_written:
        return step::mark_processed;
      case state::letter_in_flight:
        break;
    }
    return step::wait;
  }
  /// From this time on, next_step() is not `wait`. `never` while the letter is in flight.
  [[nodiscard]] steady_time due_at() const noexcept { return due_at_; }
  [[nodiscard]] failure_count count() const noexcept { return count_; }
  /// Null if the record waits for a retry.
  [[nodiscard]] pending_letter* letter() const noexcept { return letter_.get(); }
  [[nodiscard]] bool has_acknowledged_letter() const noexcept { return letter_ && letter_->is_acknowledged; }

  /// Call it when the polling thread has seen has_acknowledged_letter().
  void on_letter_written() noexcept {
    KAFKA_ASSERT(has_acknowledged_letter(), "a record counts as processed only after its letter is written");
    state_ = state::letter_written;
    due_at_ = {};
  }
  /// Call it when the record is due. The loop still keeps this object, for the count of the next failure.
  void end_wait() noexcept { counted_in_.reset(); }

 private:
  enum class state : std::uint8_t { backing_off, letter_in_flight, letter_written, letter_unsent };
  struct decrement {
    void operator()(gauge* waiting) const noexcept { --*waiting; }
  };

  failed_record(state first, failure_count count, steady_time due_at, std::shared_ptr<pending_letter> letter,
                gauge& waiting) noexcept
      : state_(first), count_(count), due_at_(due_at), letter_(std::move(letter)), counted_in_(&waiting) {
    ++waiting;
  }

  state state_;
  failure_count count_;
  steady_time due_at_;
  std::shared_ptr<pending_letter> letter_;
  letter_allowance::hold hold_;
  std::unique_ptr<gauge, decrement> counted_in_;
};

}  // namespace kafka::client
