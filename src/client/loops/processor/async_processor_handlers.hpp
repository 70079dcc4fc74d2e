// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstddef>
#include <exception>
#include <memory>
#include <utility>
#include <vector>

#include "base/assertion.hpp"
#include "client/loops/parallel/async_run_concurrent.hpp"
#include "client/loops/processor/failure_history.hpp"
#include "client/loops/processor/held_calls.hpp"
#include "client/loops/processor/processor_session.hpp"
#include "client/progress/letter.hpp"

namespace kafka::async {

/// The calls of an asynchronous processor's handler. Each ends with the record's output or dead letter in a held_call,
/// which the derived class adds to a transaction.
class processor_handlers : public concurrent_run {
 public:
  processor_handlers(arguments&& given, std::shared_ptr<client::processor_session> session,
                     transactional_processor::any_handler handler)
      : concurrent_run(std::move(given), style::transactional),
        session_(std::move(session)),
        own_handler_(std::move(handler)) {}

 protected:
  /// Lets the transactions take their next step soon.
  virtual void post_drive() = 0;

  /// For a record that is finished.
  [[nodiscard]] client::held_calls::pointer take_call(const runner& own) { return std::move(calls_[own.ticket]); }

  /// Without the lock, because it may call the observers of on_send.
  void recycle_dropped() {
    const std::size_t spare_max = 2 * std::max(handlers_max_, session_->config().batch_records_max);
    for (client::held_calls::pointer& call : dropped_) {
      if (spare_.size() >= spare_max || spare_bytes_exceeded(*call)) continue;
      call->held.clear();
      spare_.push_back(std::move(call));
    }
    dropped_.clear();
  }

  const std::shared_ptr<client::processor_session> session_;
  client::failure_history history_;
  /// The calls that are over.
  std::vector<client::held_calls::pointer> dropped_;

 private:
  using held_call = client::held_call;
  using held_calls = client::held_calls;
  using processor_session = client::processor_session;
  using milliseconds = std::chrono::milliseconds;

  /// How long a handler that has returned still waits for the topics of its output when its record is to be given up.
  static constexpr milliseconds destination_grace{1000};
  /// The wait before the topic of a record's output is looked up again, after that has failed.
  static constexpr milliseconds destination_backoff{500};

  static boost::asio::awaitable<void> no_handler() { co_return; }

  void release_callbacks() override {
    own_handler_ = {};
    calls_.clear();
    spare_.clear();
    history_.clear();
  }

  [[nodiscard]] boost::asio::awaitable<void> call_handler(runner& own) override {
    held_call& call = begin_call(own);
    client::failure_history::entry* const failed = history_.find(own.record);
    if (failed && failed->letter) {
      call.is_letter = true;
      return no_handler();
    }
    if (failed && failed->rejection) std::rethrow_exception(std::exchange(failed->rejection, nullptr));
    return own_handler_(own.record, call.output, *own.stop);
  }

  [[nodiscard]] held_call& begin_call(const runner& own) {
    if (own.ticket >= calls_.size()) calls_.resize(own.ticket + 1);
    held_calls::pointer& call = calls_[own.ticket];
    if (!call && spare_.empty()) call = std::make_unique<held_call>();
    if (!call) {
      call = std::move(spare_.back());
      spare_.pop_back();
    }
    call->held.clear();
    call->begin(own.record, session_->producer());
    return *call;
  }

  /// The record is finished only when the topics of its output are known. So a missing one holds up no transaction.
  [[nodiscard]] milliseconds check_result(runner& own, std::exception_ptr& thrown) override {
    if (own.ticket >= calls_.size() || !calls_[own.ticket]) return {};  // there was no memory for the call
    held_call& call = *calls_[own.ticket];
    // A send fails the call even if the handler has caught its error.
    if (call.send_failure) thrown = std::make_exception_ptr(call.send_failure);
    if (thrown) return {};
    try {
      if (call.is_letter && call.held.empty()) hold_letter(own.record, call);
      return await_destinations(own, call, thrown);
    } catch (...) {
      own.outcome = client::unfinished_outcome{.fatal = std::current_exception()};
      return {};
    }
  }

  /// Throws if the letter can never be written.
  void hold_letter(const record_view& failed, held_call& call) {
    client::failure_history::entry* const known = history_.find(failed);
    KAFKA_ASSERT(known && known->letter, "the letter is held in the step in which it was found");
    record& letter = *known->letter;
    if (known->rejection)
      session_->shorten_or_throw(letter, client::cause_of(std::exchange(known->rejection, nullptr)));
    const client::producer_engine& producer = *session_->producer();
    while (const error why = processor_session::check_content(producer, client::retained_message(letter).get(), true))
      session_->shorten_or_throw(letter, why);
    call.send(client::retained_message(letter).get());
  }

  /// Throws what ends the loop.
  [[nodiscard]] milliseconds await_destinations(runner& own, held_call& call, std::exception_ptr& thrown) {
    for (; call.destinations_found < call.held.size(); ++call.destinations_found) {
      error failure;
      const message to = call.held.destination_of(call.destinations_found);
      const milliseconds wait = session_->check_destination(to, call.waits_since, failure);
      if (!failure && wait.count() == 0) {
        call.waits_since = never;
        continue;
      }
      const bool is_given_up = !is_running() || is_revoked(own.record);
      const bool has_waited = failure || client::after({}) >= call.waits_since + destination_grace;
      if (is_given_up && has_waited) {
        own.outcome.emplace();
        return {};
      }
      if (!failure) return wait;
      call.waits_since = never;
      return on_destination_failed(call, failure, thrown);
    }
    return {};
  }

  [[nodiscard]] milliseconds on_destination_failed(const held_call& call, const error& failure,
                                                   std::exception_ptr& thrown) {
    const transactional_processor_config& config = session_->config();
    if (call.is_letter) {
      if (!client::is_letter_retriable(failure))
        throw client::letter_failure(config.consumer.on_failure.dead_letters, failure);
    } else if (const error own = session_->as_record_failure(failure)) {
      thrown = std::make_exception_ptr(own);
      return {};
    } else if (!options_.on_error && client::is_permanent(failure, config.producer.connection)) {
      throw error(failure);
    }
    // Many handlers may wait for one topic.
    if (client::after({}) >= report_destination_at_) {
      report_destination_at_ = client::after(destination_backoff);
      session_->report_setback(failure);
      post_drive();
    }
    return destination_backoff;
  }

  [[nodiscard]] client::unfinished_outcome judge_failure(runner& own, const std::exception_ptr& thrown) override {
    if (own.ticket < calls_.size() && calls_[own.ticket]) calls_[own.ticket]->held.clear();
    const client::failure_history::entry* const before = history_.find(own.record);
    const client::failure_count count = before ? before->count : client::failure_count();
    client::unfinished_outcome outcome = control_.on_unfinished(own.record, thrown, *own.stop, count, own.ticket);
    if (!outcome.waiting) return outcome;

    client::failure_history::entry& failed =
        history_.find_or_add(own.record.to_topic_partition(), own.record.offset(), own.record.timestamp());
    failed.count = outcome.waiting->count();
    if (client::pending_letter* const letter = outcome.waiting->letter()) failed.letter = std::move(letter->content);
    return outcome;
  }

  /// Whether keeping the memory of as many such calls as there are spare ones would exceed buffer_memory.
  [[nodiscard]] bool spare_bytes_exceeded(const held_call& call) const {
    return call.held.bytes() * spare_.size() > session_->config().producer.buffer_memory;
  }

  transactional_processor::any_handler own_handler_;
  /// By ticket: the calls whose records are not finished.
  std::vector<held_calls::pointer> calls_;
  /// Those that are ready for reuse.
  std::vector<held_calls::pointer> spare_;
  steady_time report_destination_at_{};
};

}  // namespace kafka::async
