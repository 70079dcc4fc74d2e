// SPDX-License-Identifier: Apache-2.0
// async::consumer::async_run with a concurrency: the loop of run_parallel, with coroutines in place of threads.
#pragma once

#include <algorithm>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <deque>
#include <map>
#include <new>
#include <optional>
#include <set>
#include <stop_token>
#include <string_view>
#include <utility>
#include <vector>

#include "base/assertion.hpp"
#include "client/async/tagged_strand.hpp"
#include "client/loops/async_run.hpp"
#include "client/loops/parallel/parallel_loop.hpp"
#include "system/compiler.hpp"

namespace kafka::async {

/// Only the strand changes the schedule, so it reads it without the lock. The lock is for other threads that ask for
/// the progress or the metrics. The asynchronous processor derives from this class.
class concurrent_run : public run_operation, protected client::parallel_loop {
 public:
  [[nodiscard]] static arguments limited(arguments&& given) {
    // More would overflow the tickets, long after memory has run out.
    given.options.concurrency = std::min<std::size_t>(given.options.concurrency, 1U << 20U);
    return std::move(given);
  }
  /// Pass `given` through limited() first.
  explicit concurrent_run(arguments&& given, style how = style::parallel)
      : run_operation(std::move(given)),
        parallel_loop(*run_operation::engine_, options_, run_operation::control_,
                      records_max_of(options_.concurrency, run_operation::engine_->config()), 2 * options_.concurrency,
                      how),
        time_slice_(std::clamp(engine_.config().max_poll_interval / 10, std::chrono::milliseconds(2),
                               std::chrono::milliseconds(100))) {}
  concurrent_run(const concurrent_run&) = delete;
  concurrent_run& operator=(const concurrent_run&) = delete;
  /// There is something left to do only if the execution context is destroyed while the loop runs.
  virtual ~concurrent_run() {
    concurrent_run::detach();
    for (const runner& one : runners_) {
      if (one.has_record()) release(one.ticket, spent_);
    }
  }

  [[nodiscard]] bool is_inside() const override { return strand_.running_in_this_thread() && is_attached(); }
  [[nodiscard]] error seek(const topic_partition& partition, position to) override {
    if (const runner* const own = calling_runner()) return seek_in_handler(&own->record, partition, to);
    return engine_.seek(partition, to);
  }
  void close(std::function<void()> then) override {
    if (runner* const own = calling_runner()) own->has_called_close = true;
    interrupt(closed(), client::shutdown_mode::immediate, [this, then = std::move(then)] {
      closers_.push_back(then);
      continue_close();
      // A cancellation would abort the async_close that such a handler awaits.
      cancel_if([](const runner& one) { return !one.has_called_close; });
    });
  }

 protected:
  using parallel_loop::control_;
  using parallel_loop::engine_;
  static constexpr ticket none = client::key_schedule::none;

  /// A coroutine that calls the handler for one record after the other, as long as records are ready.
  struct runner {
    [[nodiscard]] bool has_record() const noexcept { return ticket != none; }

    client::key_schedule::ticket ticket = none;
    record_view record;
    const std::stop_token* stop = nullptr;
    /// Set if the handler has ended without finishing the record.
    std::optional<client::unfinished_outcome> outcome;
    steady_time begun_at;
    boost::asio::cancellation_signal cancel;
    bool is_cancelled = false;
    bool has_called_close = false;
    /// While it has no coroutine: the next such runner.
    runner* next_idle = nullptr;
  };

  // --- what a processor does differently

  virtual void on_attached() {}
  /// No handler is waited for any more. While this returns false, the loop stays attached, and asks again soon.
  [[nodiscard]] virtual bool may_detach() { return true; }
  /// All handlers have ended, and the loop is about to complete.
  virtual void release_callbacks() {}
  [[nodiscard]] virtual boost::asio::awaitable<void> call_handler(runner& own) {
    return handler_(own.record, *own.stop);
  }
  /// The handler has ended, with `thrown` or without. May change that, or set the runner's outcome. Unless the result
  /// is 0, it is called again after that time.
  [[nodiscard]] virtual std::chrono::milliseconds check_result(runner& /*own*/, std::exception_ptr& /*thrown*/) {
    return {};
  }
  [[nodiscard]] virtual client::unfinished_outcome judge_failure(runner& own, const std::exception_ptr& thrown) {
    return apply_failure_policy(own.ticket, own.record, thrown, *own.stop);
  }
  /// With the lock, before the record leaves the schedule.
  virtual void on_record_finished(const runner& /*own*/) { control_.on_processed(); }

  /// A waiting record takes about 256 bytes besides its batch, and these get a quarter of prefetch_bytes_max. Eight per
  /// handler keep all handlers busy while a single partition is suspended and resumed.
  [[nodiscard]] static std::size_t records_max_of(std::size_t handlers, const consumer_config& config) {
    return std::clamp(config.prefetch_bytes_max / 4 / 256, 8 * handlers, 2 * unfinished_max * handlers);
  }

  // --- what parallel_loop and the engine ask

  [[nodiscard]] bool is_stopped() const noexcept override { return must_stop(); }
  void on_failure(const std::exception_ptr& thrown, const record_view* record) override { end_with(thrown, record); }
  [[nodiscard]] bool is_polling_thread() const override { return strand_.running_in_this_thread(); }
  [[nodiscard]] std::size_t busy_handlers() const override {
    return std::min(handlers_max_, coroutines_ + schedule_.ready());
  }
  [[nodiscard]] bool is_handling(const std::vector<topic_partition>& partitions) const override {
    std::set<std::pair<std::int32_t, std::string_view>> wanted;
    for (const topic_partition& where : partitions) wanted.emplace(where.partition, where.topic);
    return std::ranges::any_of(runners_, [&wanted](const runner& one) {
      return one.has_record() && wanted.contains({one.record.partition(), one.record.topic()});
    });
  }
  [[nodiscard]] std::vector<stall> slow_handlers(steady_time now) override {
    std::map<topic_partition, const runner*> slowest;
    const std::lock_guard lock(mutex_);
    for (const runner& one : runners_) {
      if (!one.has_record()) continue;
      if (now - one.begun_at < slow_handler) continue;
      const runner*& known = slowest[one.record.to_topic_partition()];
      if (!known || has_begun_earlier(one, *known)) known = &one;
    }
    std::vector<stall> out;
    out.reserve(slowest.size());
    for (const auto& [where, one] : slowest) out.push_back(stall_of(where, one->record.offset(), now - one->begun_at));
    return out;
  }
  /// For records of one partition. The clock may be too coarse to tell.
  [[nodiscard]] static bool has_begun_earlier(const runner& one, const runner& other) {
    if (one.begun_at != other.begun_at) return one.begun_at < other.begun_at;
    return one.record.offset() < other.record.offset();
  }

  // --- the loop

  [[nodiscard]] bool is_attached() const noexcept { return scope_.has_value(); }
  [[nodiscard]] client::shutdown_mode shutdown_mode() const noexcept {
    if (engine_.is_abandoned()) return client::shutdown_mode::immediate;
    return requested_mode();
  }

  void advance() override {
    if (is_completed()) return;
    slice_ends_at_ = client::after(time_slice_);
    const poll_result result = poll_or_shut_down();
    continue_close();
    end_if_abandoned();
    start_runners();
    if (is_attached()) return schedule_advance(result);

    if (coroutines_ > 0) return;
    end_successfully();
    if (!has_result()) return;
    executor_.reset();  // it keeps the context running
    release_callbacks();
    complete();
  }

  /// A close does not wait for handlers.
  void continue_close() {
    if (closers_.empty()) return;
    if (is_attached() && !may_detach()) return;
    detach();
    for (const std::function<void()>& then : std::exchange(closers_, {})) then();
  }

  /// An exception ends the loop.
  [[nodiscard]] poll_result poll_or_shut_down() try {
    const bool is_first_call = !std::exchange(has_advanced_, true);
    if (is_first_call && !has_result()) attach();
    if (!is_attached()) return poll_result::nothing;
    if (is_running()) return poll_during_slice();

    const client::shutdown_step next = continue_shutdown(shutdown_mode());
    if (next == client::shutdown_step::finish && may_detach()) detach();
    if (next == client::shutdown_step::cancel_handlers && may_detach()) on_stop_timeout();
    return poll_result::again;
  } catch (...) {
    has_failed_ = true;
    end_with(client::error_of_handler(std::current_exception()));
    return poll_result::again;
  }

  [[nodiscard]] poll_result poll_during_slice() {
    (void)engine_.take_wakeup();  // discard a wakeup(), which ends polls but not loops
    for (;;) {
      const poll_result result = step();
      if (result != poll_result::records) return result;
      if (client::after({}) >= slice_ends_at_) return result;
    }
  }

  void schedule_advance(poll_result last) {
    const std::chrono::milliseconds soon = time_slice_ / 2;
    if (!is_running()) return advance_by(next_step_at(soon));
    switch (last) {
      case poll_result::records:
      case poll_result::again:
        return post_advance();
      case poll_result::full:
        return advance_by(next_step_at(soon));
      case poll_result::nothing:
        break;
    }
    const bool is_busy = coroutines_ > 0 || has_pending_work();
    wait_for_records(next_step_at(is_busy ? soon : std::chrono::milliseconds::max()));
  }

  void post_advance() {
    if (is_advance_posted_) return;
    is_advance_posted_ = true;
    boost::asio::post(strand_, [this, self = shared_from_this()] {
      is_advance_posted_ = false;
      advance();
    });
  }

  void attach() {
    scope_.emplace(engine_, static_cast<record_loop&>(*this), style_, control_.signals());
    engine_.set_load(0);
    on_attached();
    begin();
  }

  void detach() override {
    if (!is_attached()) return;
    finish_shutdown();
    scope_.reset();
  }

  void cancel_handlers() override {
    cancel_if([](const runner&) { return true; });
  }

  void cancel_if(bool (*is_chosen)(const runner&)) {
    // A cancelled handler may end at once, and other runners may then start, so the choice is made first.
    std::vector<runner*> chosen;
    for (runner& one : runners_) {
      if (!one.has_record() || one.is_cancelled) continue;
      if (!is_chosen(one)) continue;
      one.is_cancelled = true;
      chosen.push_back(&one);
    }
    for (runner* const one : chosen) one->cancel.emit(boost::asio::cancellation_type::terminal);
  }

  // --- the handlers

  /// The runner whose handler is calling, if any.
  [[nodiscard]] runner* calling_runner() const {
    const auto [owner, subject] = client::strand_tag::current();
    if (owner != id_) return nullptr;
    auto* const own = static_cast<runner*>(subject);
    if (!own->has_record()) return nullptr;
    return own;
  }

  /// Takes a runner that has no coroutine, or makes one.
  [[nodiscard]] runner& acquire_runner() {
    runner* one = first_idle_;
    if (one) {
      first_idle_ = one->next_idle;
    } else {
      const std::lock_guard lock(mutex_);
      one = &runners_.emplace_back();
    }
    ++coroutines_;
    return *one;
  }

  void release_runner(runner& one) noexcept {
    one.next_idle = first_idle_;
    first_idle_ = &one;
    --coroutines_;
  }

  /// A new runner works until its handler suspends, so handlers that never do that need only one.
  void start_runners() {
    while (coroutines_ < handlers_max_ && schedule_.ready() > 0) {
      runner* one = nullptr;
      try {
        one = &acquire_runner();
        last_started_ = one;
        const bool has_record = switch_record(one);
        if (!has_record) return release_runner(*one);
        spawn(one);
      } catch (const std::bad_alloc&) {
        if (one) return on_coroutine_ended(one, std::current_exception());
        fail(std::current_exception());
        return post_advance();
      }
    }
  }

  void spawn(runner* one) {
    const auto on_end = [this, self = shared_from_this(), one](const std::exception_ptr& thrown) {
      on_coroutine_ended(one, thrown);
    };
    // The tag lets calling_runner() recognize the handler.
    const boost::asio::any_io_executor own = executor_->for_subject(one);
    boost::asio::co_spawn(own, handle_records(one), boost::asio::bind_cancellation_slot(one->cancel.slot(), on_end));
  }

  boost::asio::awaitable<void> handle_records(runner* self) {
    do {
      std::exception_ptr thrown;
      try {
        if (!control_.is_interrupted(*self->stop)) co_await call_handler(*self);
      } catch (...) {
        thrown = std::current_exception();
        const bool ends_loop = !control_.has_policy() && !control_.is_interrupted(*self->stop);
        if (ends_loop) {
          has_failed_ = true;  // at once, because on_coroutine_ended() may be posted
          throw;
        }
      }
      // If the handler has awaited a token that is bound to another executor, the coroutine resumes on that executor.
      if (!strand_.running_in_this_thread()) {
        co_await boost::asio::this_coro::throw_if_cancelled(false);  // only the strand may look at a cancellation
        co_await boost::asio::post(boost::asio::use_awaitable);
      }
      // A handler that catches all exceptions also returns after its cancellation, with its work undone.
      if (self->is_cancelled) throw client::cancelled_by_user();
      while (!control_.is_interrupted(*self->stop)) {
        const std::chrono::milliseconds time = check_result(*self, thrown);
        if (time.count() == 0) break;
        co_await wait_for(time);
      }
      const bool is_unfinished = thrown || control_.is_interrupted(*self->stop);
      if (is_unfinished && !self->outcome) self->outcome = judge_failure(*self, thrown);
      // A handler must not inherit what an earlier one has set.
      co_await boost::asio::this_coro::throw_if_cancelled(true);
      co_await boost::asio::this_coro::reset_cancellation_state();
    } while (switch_record(self));
  }

  static boost::asio::awaitable<void> wait_for(std::chrono::milliseconds time) {
    boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor, time);
    co_await timer.async_wait(boost::asio::use_awaitable);
  }

  /// Ends the runner's record, if it has one, and gives it the next. Returns false if it gets none.
  [[nodiscard]] bool switch_record(runner* self) {
    const bool has_record = lock_and_switch_record(self);
    free_spent();
    return has_record;
  }

  [[nodiscard]] bool lock_and_switch_record(runner* self) {
    const std::lock_guard lock(mutex_);
    if (self->has_record()) end_record(self);
    if (schedule_.ready() == 0) return false;
    if (!may_start_handler()) return false;
    if (shutdown_mode() == client::shutdown_mode::immediate) return false;

    // Handlers that never suspend must not keep the executor from its other work for longer than a time slice. If
    // another runner has started a record meanwhile, this one's handler has suspended.
    self->begun_at = std::chrono::steady_clock::now();
    const bool has_suspended = last_started_ != self;
    last_started_ = self;
    if (!has_suspended && self->begun_at >= slice_ends_at_) {
      post_advance();
      return false;
    }
    take_record(self);
    return true;
  }

  /// With the lock.
  void end_record(runner* self) {
    // With thousands of handlers, what is known of a record has left the processor's cache when its handler returns.
    system::prefetch_for_reading(&tasks_[self->ticket].batch);
    schedule_.prefetch_finish(self->ticket);
    if (!self->outcome) on_record_finished(*self);
    const ticket ended = std::exchange(self->ticket, none);
    if (self->outcome) {
      on_unfinished(ended, *std::exchange(self->outcome, {}), spent_);
    } else {
      finish(ended, spent_);
    }
    if (take_wakeup_request() || has_pending_pause_) post_advance();
  }

  /// With the lock.
  void take_record(runner* self) {
    self->ticket = schedule_.take();
    const task& taken = tasks_[self->ticket];
    self->record = taken.record;
    self->stop = &taken.batch->stop;

    const ticket next = schedule_.likely_next();
    if (next == none) return;
    system::prefetch_for_reading(&tasks_[next].record);
    system::prefetch_for_reading(&tasks_[next].batch);
  }

  /// The coroutine still refers to the runner's cancellation signal here, so advance() is not called directly.
  void on_coroutine_ended(runner* self, const std::exception_ptr& thrown) {
    const bool has_record = self->has_record();
    KAFKA_ASSERT(thrown || !has_record, "only an exception leaves a runner with a record");
    if (thrown && !has_record) fail(thrown);
    {
      const std::lock_guard lock(mutex_);
      if (has_record) on_unfinished(self->ticket, {.fatal = thrown}, spent_);
      self->ticket = none;
      release_runner(*self);
      if (is_attached()) report_load();
    }
    free_spent();
    if (!may_start_handler() || schedule_.ready() > 0) post_advance();
  }

  /// Without the lock. The loop may be waiting for this memory.
  void free_spent() {
    if (spent_.empty()) return;
    spent_.clear();
    const std::lock_guard lock(mutex_);
    if (take_wakeup_request()) post_advance();
  }

  const std::uint64_t id_ = client::next_operation_id();
  /// The executors of all runners are derived from it. It is reset when the loop completes.
  std::optional<client::tagged_strand<>> executor_{std::in_place, strand_, id_};
  /// How long handlers may follow each other without a call of advance(). While any runs, that is due in half the time.
  const std::chrono::milliseconds time_slice_;
  steady_time slice_ends_at_;

  /// As many as ever had a coroutine at the same time. Their number and their records change only with the lock.
  /// Metrics and revocations search them all, because an index by partition would cost time for each record.
  std::deque<runner> runners_;
  /// The list of those without a coroutine.
  runner* first_idle_ = nullptr;
  /// The one that has started a record last.
  const runner* last_started_ = nullptr;
  /// How many runners have a coroutine.
  std::size_t coroutines_ = 0;
  /// Batches without records, to be freed without the lock.
  batches spent_;

  /// The closes that wait for detach().
  std::vector<std::function<void()>> closers_;
  bool has_advanced_ = false;
  bool is_advance_posted_ = false;
  std::optional<client::consumer_engine::loop_scope> scope_;
};

}  // namespace kafka::async
