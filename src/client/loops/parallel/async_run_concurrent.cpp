// SPDX-License-Identifier: Apache-2.0
// async::consumer::async_run with a concurrency: the loop of run_parallel, with coroutines in place of threads.
#include <algorithm>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <list>
#include <map>
#include <new>
#include <optional>
#include <stop_token>
#include <utility>

#include "base/assertion.hpp"
#include "client/async/tagged_strand.hpp"
#include "client/loops/async_run.hpp"
#include "client/loops/parallel/parallel_loop.hpp"

namespace kafka::async {

namespace {

/// Only the strand changes the schedule, so it reads it without the lock. The lock is for other threads that ask for
/// the progress or the metrics.
class concurrent_run final : public run_operation, private client::parallel_loop {
 public:
  explicit concurrent_run(arguments&& given)
      : run_operation(std::move(given)),
        parallel_loop(*run_operation::engine_, options_, run_operation::control_,
                      records_max_of(options_.concurrency, run_operation::engine_->config()), 2 * options_.concurrency),
        turn_(std::clamp(engine_.config().max_poll_interval / 10, std::chrono::milliseconds(2),
                         std::chrono::milliseconds(100))) {
    idle_.emplace_back().place = &idle_;
  }
  concurrent_run(const concurrent_run&) = delete;
  concurrent_run& operator=(const concurrent_run&) = delete;
  /// There is something left to do only if the execution context is destroyed while the loop runs.
  ~concurrent_run() {
    detach();
    for (auto& [where, runners] : running_) {
      for (runner& one : runners) release(one.ticket, spent_);
    }
  }

  [[nodiscard]] bool is_inside() const override { return strand_.running_in_this_thread() && scope_; }
  [[nodiscard]] error seek(const topic_partition& partition, position to) override {
    const runner* const own = caller();
    return own ? seek_in_handler(&own->record, partition, to) : engine_.seek(partition, to);
  }
  void close(std::function<void()> then) override {
    if (runner* const own = caller()) own->is_closing = true;
    is_cut_short_ = true;
    interrupt(closed(), false, [this, then = std::move(then)] {
      then();
      cancel(true);
    });
  }

 private:
  using parallel_loop::control_;
  using parallel_loop::engine_;
  using ticket_type = client::key_schedule::ticket;
  static constexpr ticket_type none = client::key_schedule::none;

  /// A coroutine that calls the handler for one record after the other, as long as records are ready.
  struct runner {
    /// The list that it is in.
    std::list<runner>* place = nullptr;
    ticket_type ticket = none;
    record_view record;
    const std::stop_token* stop = nullptr;
    /// Set if the handler has ended without finishing the record.
    std::optional<client::setback> failure;
    steady_time begun_at;
    std::optional<client::tagged_strand<>> executor;
    boost::asio::cancellation_signal cancel;
    bool is_cancelled = false;
    /// Its handler has called async_close, which a cancellation would abort.
    bool is_closing = false;
  };
  using runner_ref = std::list<runner>::iterator;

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
    return std::min(handlers_max_, active_ + schedule_.ready());
  }
  [[nodiscard]] bool is_handling(const std::vector<topic_partition>& partitions) const override {
    return std::ranges::any_of(partitions, [this](const topic_partition& where) {
      const auto found = running_.find(where);
      return found != running_.end() && !found->second.empty();
    });
  }
  [[nodiscard]] std::vector<stall> slow_handlers(steady_time now) override {
    std::vector<stall> out;
    const std::lock_guard lock(mutex_);
    for (const auto& [where, runners] : running_) {
      if (runners.empty() || now - runners.front().begun_at < slow_handler) continue;
      out.push_back(stall_of(where, runners.front().record.offset(), now - runners.front().begun_at));
    }
    return out;
  }

  void give_up(const std::vector<topic_partition>& partitions, bool may_store) override {
    parallel_loop::give_up(partitions, may_store);
    const std::lock_guard lock(mutex_);
    std::erase_if(running_, [](const auto& one) { return one.second.empty(); });
  }

  // --- the loop

  void advance() override {
    if (is_over_) return;
    turn_ends_at_ = client::after(turn_);
    const polled result = work();
    if (engine_.is_abandoned()) {
      end_with(closed());
      cancel_handlers();
    }
    start_runners();
    if (!scope_ && active_ == 0) {
      // If interrupt() has been called, its posted function sets the result, so the loop must not report success first.
      if (!is_interrupted_) end_with({});
      if (is_ending_) {
        idle_.clear();  // their executors keep the context running
        return complete();
      }
    }
    if (!scope_) return;
    if (!goes_on() || result == polled::full) return advance_by(look_by(turn_ / 2));
    if (result != polled::nothing) return wake_once();
    wait_for_records(look_by(active_ > 0 || is_busy() ? turn_ / 2 : std::chrono::milliseconds::max()));
  }

  /// Polls, or else serves the group while the loop ends. An exception ends the loop.
  [[nodiscard]] polled work() try {
    if (!std::exchange(has_begun_, true) && !is_ending_) {
      scope_.emplace(engine_, static_cast<record_loop&>(*this), style::parallel, control_.signals());
      engine_.set_load(0);
      begin();
    }
    if (!scope_) return polled::nothing;
    if (goes_on()) {
      (void)engine_.take_wakeup();  // discard a wakeup(), which ends polls but not loops
      polled result = step();
      while (result == polled::records && client::after({}) < turn_ends_at_) result = step();
      return result;
    }
    wind_down(!is_cut_short()) ? detach() : heed_deadline();
    return polled::again;
  } catch (...) {
    has_failed_ = true;
    end_with(client::error_of_handler(std::current_exception()));
    return polled::again;
  }

  void wake_once() {
    if (std::exchange(is_woken_, true)) return;
    boost::asio::post(strand_, [this, self = shared_from_this()] {
      is_woken_ = false;
      advance();
    });
  }

  [[nodiscard]] bool is_cut_short() const noexcept {
    return is_cut_short_.load(std::memory_order_relaxed) || engine_.is_abandoned();
  }

  void cancel_handlers() override { cancel(false); }
  void cancel(bool spares_closing) {
    // A cancelled handler may end at once, which changes the lists.
    std::vector<runner*> all;
    for (auto& [where, runners] : running_) {
      for (runner& one : runners) {
        if (!(spares_closing && one.is_closing) && !std::exchange(one.is_cancelled, true)) all.push_back(&one);
      }
    }
    for (runner* const one : all) one->cancel.emit(boost::asio::cancellation_type::terminal);
  }

  void detach() override {
    if (!scope_) return;
    hand_back_all();
    scope_.reset();
  }

  // --- the handlers

  /// The runner whose handler is calling, if any.
  [[nodiscard]] runner* caller() const {
    const auto [owner, subject] = client::strand_tag::current();
    auto* const own = owner == id_ ? static_cast<runner*>(subject) : nullptr;
    return own && own->ticket != none ? own : nullptr;
  }

  void move(runner_ref one, std::list<runner>& to) noexcept {
    to.splice(to.end(), *std::exchange(one->place, &to), one);
  }

  /// A new runner works until its handler suspends, so handlers that never do that need only one.
  void start_runners() {
    while (active_ < handlers_max_ && schedule_.ready() > 0) {
      const auto one = idle_.begin();
      ++active_;
      latest_ = &*one;
      try {
        if (idle_.size() == 1) idle_.emplace_back().place = &idle_;
        if (!next_record(one)) return void(--active_);
        const auto on_end = [this, self = shared_from_this(), one](const std::exception_ptr& thrown) {
          end_runner(one, thrown);
        };
        if (!one->executor) one->executor.emplace(strand_, client::strand_tag{id_, &*one});
        const boost::asio::any_io_executor own =
            one->executor->require(boost::asio::execution::outstanding_work.untracked);
        boost::asio::co_spawn(own, handle_records(one),
                              boost::asio::bind_cancellation_slot(one->cancel.slot(), on_end));
      } catch (const std::bad_alloc&) {
        return end_runner(one, std::current_exception());
      }
    }
  }

  boost::asio::awaitable<void> handle_records(runner_ref self) {
    do {
      std::exception_ptr thrown;
      try {
        if (!control_.is_interrupted(*self->stop)) co_await handler_(self->record, *self->stop);
      } catch (...) {
        thrown = std::current_exception();
        if (!control_.has_policy() && !control_.is_interrupted(*self->stop)) {
          has_failed_ = true;  // at once, because end_runner() may be posted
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
      if (thrown || control_.is_interrupted(*self->stop))
        self->failure = judge(self->ticket, self->record, thrown, *self->stop);
      // A handler must not inherit what an earlier one has set.
      co_await boost::asio::this_coro::throw_if_cancelled(true);
      co_await boost::asio::this_coro::reset_cancellation_state();
    } while (next_record(self));
  }

  /// Finishes the runner's record, if it has one, and gives it the next. False: it gets none.
  [[nodiscard]] bool next_record(runner_ref self) {
    spent_.clear();
    const std::lock_guard lock(mutex_);
    if (self->ticket != none) {
      const ticket_type ended = std::exchange(self->ticket, none);
      self->failure ? set_back(ended, *std::exchange(self->failure, {}), spent_) : finish(ended, spent_);
      move(self, leaving_);
      if (needs_look() || parts_) wake_once();
    }
    if (schedule_.ready() == 0 || !may_begin() || is_cut_short()) return false;
    // If advance() is overdue, handlers that never suspend must not keep the executor from its other work. One has
    // suspended if another runner has begun a record meanwhile.
    self->begun_at = std::chrono::steady_clock::now();
    if (std::exchange(latest_, &*self) == &*self && self->begun_at >= turn_ends_at_) return wake_once(), false;
    self->ticket = schedule_.take();
    self->record = tasks_[self->ticket].record;
    self->stop = &tasks_[self->ticket].of->stop;
    where_.topic = self->record.topic();
    where_.partition = self->record.partition();
    move(self, running_[where_]);
    return true;
  }

  /// The coroutine still refers to the runner's cancellation signal here, so advance() is not called directly.
  void end_runner(runner_ref self, const std::exception_ptr& thrown) {
    KAFKA_ASSERT(thrown || self->ticket == none, "only an exception leaves a runner with a record");
    if (thrown && self->ticket == none) fail(thrown);
    {
      const std::lock_guard lock(mutex_);
      if (self->ticket != none) set_back(self->ticket, {.thrown = thrown}, spent_);
      self->ticket = none;
      move(self, idle_);
      --active_;
      if (scope_) report_load();
    }
    spent_.clear();
    if (!may_begin() || schedule_.ready() > 0) wake_once();
  }

  const std::uint64_t id_ = client::next_operation_id();
  /// How long handlers may follow each other without a call of advance(). While any runs, that is due in half the time.
  const std::chrono::milliseconds turn_;
  steady_time turn_ends_at_;

  /// With the lock: the runners that have a record, by its partition, and in the order in which they began it.
  std::map<topic_partition, std::list<runner>> running_;
  /// Those whose coroutine is about to end, and those without one, of which there is always at least one.
  std::list<runner> leaving_;
  std::list<runner> idle_;
  /// The one that has begun a record last.
  const runner* latest_ = nullptr;
  /// How many have a coroutine.
  std::size_t active_ = 0;
  /// A key of `running_` that keeps its memory.
  topic_partition where_;
  /// Batches without records, to be freed without the lock.
  batches spent_;

  bool has_begun_ = false;
  bool is_woken_ = false;
  std::optional<client::consumer_engine::loop_scope> scope_;
};

}  // namespace

std::shared_ptr<run_operation> make_concurrent_run(run_operation::arguments&& given) {
  // More would overflow the tickets, long after memory has run out.
  given.options.concurrency = std::min<std::size_t>(given.options.concurrency, 1U << 20U);
  return std::make_shared<concurrent_run>(std::move(given));
}

}  // namespace kafka::async
