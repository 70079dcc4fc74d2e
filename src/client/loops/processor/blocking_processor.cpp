// SPDX-License-Identifier: Apache-2.0
#include "client/loops/processor/blocking_processor.hpp"

#include <algorithm>
#include <utility>

#include <kafka/close_guard.hpp>

#include "client/loops/loop_control.hpp"
#include "client/loops/sequential/current_poll.hpp"
#include "client/progress/failure_rules.hpp"
#include "system/coarse_clock.hpp"

namespace kafka::client {

blocking_processor::blocking_processor(transactional_processor_config config, blocking_clients clients,
                                       std::chrono::milliseconds renewal_interval)
    : clients_(clients),
      session_(
          std::move(config),
          [this](const producer_config& settings) {
            if (producer_) (void)producer_->close({});
            producer_ = producer(settings);
            return clients_.engine_of(*producer_);
          },
          renewal_interval) {
  consumer_config reader = session_.config_of_consumer();
  rebalance_listener& listeners = reader.on_rebalance;
  listeners.on_revoked = listener(&blocking_processor::on_revoked, std::move(listeners.on_revoked));
  listeners.on_lost = listener(&blocking_processor::on_lost, std::move(listeners.on_lost));
  consumer_ = clients_.make_consumer(std::move(reader), processor_session::rules_of_consumer);
  session_.attach(consumer_->engine());
}

blocking_processor::~blocking_processor() {
  // Only an open transaction has records, so the producer needs no time to send any. Its abort comes first, because the
  // next owners of the partitions wait for it.
  const steady_time until = after(close_guard::default_timeout);
  if (machine_.has_transaction()) const close_guard aborting(*producer_, close_guard::default_timeout / 2);
  (void)producer_->close({});
  consumer_->abandon(until);
}

std::shared_ptr<blocking_processor> blocking_processor::make(transactional_processor_config config,
                                                             blocking_clients clients) {
  auto whole = std::make_shared<blocking_processor>(std::move(config), clients);
  blocking_processor* const seen = whole.get();
  return {seen, [whole = std::move(whole)](blocking_processor*) mutable {
            whole->lifetime_ = lifetime::abandoned;
            whole->engine().wakeup();
            whole.reset();
          }};
}

error blocking_processor::close(std::chrono::milliseconds timeout) {
  if (control_) {
    // Leaving now would commit the output of the current record without its offset.
    close_after_run_ = timeout;
    return {};
  }
  if (lifetime_ != lifetime::open) return {};
  lifetime_ = lifetime::closed;
  const steady_time until = after(timeout);
  error left = consumer_->close(timeout);
  const auto rest = std::chrono::floor<std::chrono::milliseconds>(until - after({}));
  (void)producer_->close(std::max(rest, {}));
  return left;
}

// --- the loop

void blocking_processor::run(const any_handler& handler, loop_options options) {
  if (lifetime_ == lifetime::closed) throw error(client_errc::closed, "the processor was closed");
  if (control_) throw error(client_errc::invalid_state, "run was called from a callback of the processor");
  processor_session::run_callbacks callbacks;
  if (options.on_error) {
    callbacks.on_error = [this, &options](const error& failure) {
      if (lifetime_ != lifetime::abandoned) options.on_error(failure);
    };
  }
  session_.begin_run(std::move(callbacks));

  std::exception_ptr thrown;
  try {
    loop_control control(engine(), options.stop, handler.takes_token(), loop_control::letter_sender::transaction);
    current_poll polled(engine(), control, record_loop::style::transactional);
    control_ = &control;
    poll_ = &polled;
    run_until_stopped(handler);
  } catch (const abandonment&) {
    thrown = session_.failure();  // the destructor aborts an open transaction
  } catch (...) {
    thrown = std::current_exception();
  }
  control_ = nullptr;
  poll_ = nullptr;
  call_ = {};
  output_.clear();
  session_.end_run();

  if (close_after_run_ && lifetime_ == lifetime::open) {
    (void)close(*close_after_run_);
    if (!thrown) throw error(client_errc::closed, "a callback has closed the processor");
  }
  if (thrown) std::rethrow_exception(thrown);
}

bool blocking_processor::must_stop() const noexcept {
  return control_->is_stopped() || close_after_run_;
}

void blocking_processor::check_abandoned() const {
  if (lifetime_ == lifetime::abandoned) throw abandonment();
}

void blocking_processor::check_callbacks() const {
  check_abandoned();
  if (session_.failure()) std::rethrow_exception(session_.failure());
  if (const std::exception_ptr thrown = engine().take_listener_exception()) std::rethrow_exception(thrown);
}

void blocking_processor::run_until_stopped(const any_handler& handler) try {
  while (!must_stop()) {
    if (prepare()) process_poll(handler);
    check_callbacks();
  }
  machine_.skip_backoff(after({}));
  if (machine_.is_ready()) commit();
  check_callbacks();
  if (error failure = machine_.final_error()) throw failure;
} catch (...) {
  if (lifetime_ == lifetime::abandoned) throw;
  machine_.abort_for_exception(after({}));
  if (machine_.has_transaction()) settle();
  // The first positions must outlast the failure of the first records.
  if (!session_.failure()) machine_.skip_backoff(after({}));
  if (!session_.failure() && machine_.is_ready()) commit();
  throw;
}

bool blocking_processor::prepare() {
  if (machine_.is_paused())
    (void)engine().wait_for([this] { return must_stop(); }, engine().wakeups(), machine_.deadline(), {});
  if (must_stop()) return false;
  machine_.resume(after({}));
  settle();
  return machine_.is_ready();
}

std::vector<record_chunk> blocking_processor::poll(error& failure) {
  failed_partitions& failed = poll_->failures();
  if (std::vector<record_chunk> due = failed.take_due(); !due.empty()) return due;

  const auto is_ending = [this] { return must_stop() || lifetime_ == lifetime::abandoned || machine_.is_paused(); };
  const steady_time until = std::min({after(std::chrono::seconds(1)), machine_.deadline(), failed.next_check()});
  while (!is_ending()) {
    std::vector<record_chunk> polled = engine().poll_ahead(failure, consumer_engine::error_filter::all);
    if (!polled.empty() || failure || engine().may_have_first_positions()) return polled;
    check_callbacks();
    if (!engine().wait(until, is_ending)) break;
  }
  if (!is_ending()) failure = engine().end_of_membership();
  return {};
}

void blocking_processor::process_poll(const any_handler& handler) {
  error failure;
  if (error lacking = poll_->begin(poll(failure))) failure = std::move(lacking);
  check_callbacks();
  if (failure) {
    session_.check_poll_error(failure);
    // The consumer reports each problem once, and has its own stalls.
    session_.report(failure);
    check_callbacks();
  }
  process_records(handler);
  poll_->end();
  loop_options::error_handler on_error;
  if (session_.has_error_handler()) on_error = [this](const error& why) { session_.report(why); };
  control_->report(on_error);
  check_callbacks();
  commit_if_due();
}

void blocking_processor::process_records(const any_handler& handler) {
  session_.take_first_positions();
  for (const record_view& record : poll_->all()) {
    if (must_stop() || !begin_transaction()) return;
    // The wait for a transaction may have been long.
    if (must_stop()) return;
    if (!poll_->receive(record)) continue;

    const failed_record* const before = poll_->previous_failure();
    if (before && before->letter()) {
      write_letter(record, before->letter()->content);
    } else {
      call_handler(handler, record);
    }
    if (must_stop() || machine_.is_paused()) return;

    // The coarse clock comes first, because reading the exact one takes as long as a quick handler.
    const bool may_be_late = system::coarse_now() + system::coarse_clock_lag >= machine_.deadline();
    if (may_be_late || !machine_.accepts_record()) machine_.commit_if_due(after({}));
    if (machine_.current() != processor_machine::phase::open) settle();
    if (!poll_->is_keep_alive_due()) continue;
    poll_->schedule_next_keep_alive();
    engine().keep_alive();
    check_callbacks();
    session_.take_first_positions();
  }
}

// --- transactions

void blocking_processor::settle() {
  for (;;) {
    if (must_stop()) {
      control_->stop();
      machine_.stop(control_->deadline());
    }
    session_.apply_result();
    check_abandoned();
    if (!session_.start_call()) return;
    session_.await_result();
  }
}

void blocking_processor::commit_if_due() {
  session_.take_first_positions();
  machine_.commit_if_due(after({}));
  settle();
}

void blocking_processor::commit() {
  session_.take_first_positions();
  machine_.commit();
  settle();
}

void blocking_processor::abort_transaction(const error& why) {
  machine_.abort_transaction(why, after({}));
  settle();
}

bool blocking_processor::begin_transaction() {
  if (machine_.accepts_record()) return true;
  while (!machine_.request_transaction()) {
    if (machine_.is_paused()) return false;
    settle();
  }
  return true;
}

bool blocking_processor::begin_record(const record_view& record, processed_record::result has) {
  const processed_record processed{record.topic(), record.partition(), record.offset(), record.leader_epoch(), has};
  while (!session_.begin_record(processed)) {
    if (machine_.is_paused()) return false;
    settle();
  }
  return true;
}

// --- the group's changes

std::function<void(const blocking_processor::partition_list&)> blocking_processor::listener(
    void (blocking_processor::*own)(const partition_list&), std::function<void(const partition_list&)> users) {
  return [this, own, users = std::move(users)](const partition_list& partitions) {
    try {
      (this->*own)(partitions);
    } catch (const abandonment&) {
      return;  // the call that led here ends soon
    }
    if (users) users(partitions);
  };
}

void blocking_processor::on_revoked(const partition_list& partitions) {
  // The next member starts where the transaction ends, so it has to end now. Outside run(), none is open.
  if (control_) commit();
  machine_.on_revoked(partitions, after({}));
}

void blocking_processor::on_lost(const partition_list& partitions) {
  machine_.on_lost(partitions, after({}));
  if (control_) settle();
}

// --- one record

void blocking_processor::call_handler(const any_handler& handler, const record_view& record) {
  if (!output_.empty()) output_.clear();
  call_ = {&record};
  send_failure_.reset();
  std::exception_ptr thrown;
  try {
    transactional_output output = make_output();
    handler(record, output, poll_->stop());
  } catch (...) {
    if (lifetime_ == lifetime::abandoned) throw;
    thrown = std::current_exception();
  }
  const bool is_writing_through = std::exchange(call_, {}).is_writing_through;
  check_abandoned();

  // A send fails the call even if the handler has caught its error.
  if (send_failure_) {
    const error own = session_.as_record_failure(*send_failure_);
    if (!own && machine_.is_paused()) return fail_rejected();
    if (!own) return abort_transaction(*send_failure_);
    thrown = std::make_exception_ptr(own);
  }
  if (thrown || control_->is_interrupted(poll_->stop())) {
    if (is_writing_through) abort_transaction({});
    return leave_unfinished(thrown);
  }

  const auto has = output_.empty() ? processed_record::result::no_output : processed_record::result::output;
  if (!is_writing_through && !begin_record(record, has)) return;
  if (!finish_record(/*is_letter=*/false)) return fail_rejected();
  control_->on_processed();
}

void blocking_processor::leave_unfinished(const std::exception_ptr& thrown) try {
  (void)poll_->on_handler_ended(thrown);
} catch (...) {
  // A policy that gives up ends the run directly before this record, as in a consumer's loops.
  if (control_->has_policy() && lifetime_ == lifetime::open) commit();
  throw;
}

void blocking_processor::fail_rejected() {
  if (const std::exception_ptr rejection = session_.take_rejection()) leave_unfinished(rejection);
}

void blocking_processor::send(const message& record) {
  if (!call_.record) throw error(client_errc::invalid_state, "send was called outside the processor's handler");
  if (send_failure_) throw error(*send_failure_);
  error failure = check_output(record, /*is_letter=*/false);
  if (!failure) {
    output_.add(*session_.producer(), record);
    if (output_.bytes() > session_.config().producer.buffer_memory) write_through();
    if (!machine_.is_paused()) return;
    failure = {broker_errc::transaction_abortable, "the transaction of this record was aborted"};
  }
  send_failure_ = failure;
  throw failure;
}

error blocking_processor::check_output(const message& record, bool is_letter) {
  error failure = processor_session::check_content(*session_.producer(), record, is_letter);
  steady_time since = never;
  while (!failure) {
    const std::chrono::milliseconds wait = session_.check_destination(record, since, failure);
    if (wait.count() == 0) break;
    // The earlier records must not wait for a missing topic, nor their transaction time out.
    if (machine_.record_count() > 0) commit_if_due();
    (void)engine().wait_for([] { return false; }, engine().wakeups(), after(wait), {});
  }
  return failure;
}

void blocking_processor::write_through() {
  if (!call_.is_writing_through) {
    // If the call fails, its abort must not undo earlier records.
    if (machine_.record_count() > 0) commit();
    if (!begin_record(*call_.record, processed_record::result::output)) return;
    call_.is_writing_through = true;
  }
  const auto result = session_.append(output_, /*is_letter=*/false, processor_session::waiting::block);
  if (result == processor_session::append_result::failed) settle();
  output_.clear();
}

bool blocking_processor::finish_record(bool is_letter) {
  auto result = processor_session::append_result::appended;
  if (!output_.empty()) result = session_.append(output_, is_letter, processor_session::waiting::block);
  if (result == processor_session::append_result::failed || machine_.start_check()) settle();
  if (machine_.is_paused()) return false;
  machine_.end_record();
  poll_->on_output_written();
  return true;
}

void blocking_processor::write_letter(const record_view& failed, record& letter) {
  while (const error why = check_output(retained_message(letter).get(), /*is_letter=*/true)) {
    if (is_letter_retriable(why)) return abort_transaction(why);
    session_.shorten_or_throw(letter, why);
  }
  if (!begin_record(failed, processed_record::result::letter)) return;
  output_.clear();
  output_.add(*session_.producer(), retained_message(letter).get());
  if (finish_record(/*is_letter=*/true)) return;
  if (const std::exception_ptr rejection = session_.take_rejection())
    session_.shorten_or_throw(letter, cause_of(rejection));
}

}  // namespace kafka::client
