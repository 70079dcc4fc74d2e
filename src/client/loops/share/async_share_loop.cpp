// SPDX-License-Identifier: Apache-2.0
// async::share_consumer::async_run: the loop of share_workers, with coroutines in place of threads.
#include <atomic>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <kafka/async.hpp>
#include <list>

#include "client/async/async_operation.hpp"
#include "client/loops/share/async_share_dead_letters.hpp"
#include "client/loops/share/share_loop.hpp"
#include "client/progress/loop_options.hpp"

namespace kafka::async {

namespace {

using loop_operation = std::shared_ptr<client::async_operation<>>;

/// One async_run, on a strand of its own. Once the loop has started, completion handlers on the executor own this
/// object, so it is destroyed at the latest with the execution context.
class coroutine_loop : public std::enable_shared_from_this<coroutine_loop> {
 public:
  coroutine_loop(std::shared_ptr<client::share_engine> engine, loop_operation done, client::loop_options options,
                 share_consumer::any_handler handler)
      : engine_(std::move(engine)),
        options_(std::move(options)),
        handler_(std::move(handler)),
        strand_(boost::asio::make_strand(executor_of(*engine_))),
        owner_(strand_, never),
        done_(std::move(done)) {}

  void start() {
    done_->on_cancel_with_type([weak = weak_from_this()](boost::asio::cancellation_type how) {
      on_strand(weak, [how](coroutine_loop& loop) {
        loop.end_with(client::cancelled_by_user());
        if ((how & boost::asio::cancellation_type::terminal) != boost::asio::cancellation_type::none) loop.cancel_all();
      });
    });
    owner_.async_wait([self = shared_from_this()](const boost::system::error_code&) {});
    engine_->begin_loop(true, waker());
    waker()();
  }

 private:
  enum class phase : std::uint8_t {
    polling,
    stopping,   ///< Waits for the running handlers to return.
    flushing,   ///< Sends the acknowledgements, and waits for the fetches in flight.
    last_jobs,  ///< Handles the records that were not released, as they may be at their delivery limit.
    last_flush,
    saving,  ///< Waits for the dead letters of the records that stay locked.
    over,
  };
  struct job {
    std::shared_ptr<client::share_supply> owner;
    const acquired_record* record = nullptr;
    steady_time began_at;
    boost::asio::cancellation_signal cancel;
    /// A handler that has awaited another executor reads it there.
    std::atomic<bool> is_cancelled{false};
    std::exception_ptr problem;
    std::exception_ptr fatal;
  };

  /// Posts `change` to the loop's strand, followed by advance(), unless the loop has ended. May be called on any
  /// thread.
  template <class Change>
  static void on_strand(const std::weak_ptr<coroutine_loop>& weak, Change change) {
    if (const auto self = weak.lock()) {
      boost::asio::post(self->strand_, [self, change = std::move(change)] {
        if (self->phase_ == phase::over) return;
        change(*self);
        self->advance();
      });
    }
  }
  std::function<void()> waker() {
    return [weak = weak_from_this()] { on_strand(weak, [](coroutine_loop&) {}); };
  }

  void advance() {
    if (phase_ == phase::polling) take_jobs();
    if (engine_->is_closed()) {
      end_with({client_errc::closed, "the consumer was closed"});
      cancel_all();
    }
    if (phase_ == phase::last_jobs && !ends_at_once_) start_jobs();
    if (phase_ == phase::polling || !jobs_.empty()) return;
    if (supply_) std::exchange(supply_, nullptr)->put_back(*engine_);
    if (ends_at_once_) return is_saved_ || !engine_->needs_saving() ? complete() : save_waiting();
    if (phase_ == phase::stopping) flush(phase::flushing);
    if (phase_ == phase::last_jobs) flush(phase::last_flush);
  }

  void take_jobs() {
    while (phase_ == phase::polling) {
      start_jobs();
      if (is_interrupted()) return end_with({});
      if (jobs_.size() >= options_.concurrency) return;
      learn();
      supply_.reset();
      (void)engine_->take_wakeup();  // discard a wakeup(), which ends polls but not loops
      auto polled = engine_->poll_now(
          {appetite_.demand(options_.concurrency - jobs_.size()), static_cast<bool>(options_.on_error), false});
      if (polled.is_final) return end_with(std::move(polled.failure));
      if (polled.failure) {
        report(polled.failure);
      } else if (polled.records.empty()) {
        return engine_->on_ready(waker());
      }
      supply_ = std::make_shared<client::share_supply>(std::move(polled.records));
    }
  }

  void learn() {
    if (std::exchange(ended_jobs_, 0) > 0) appetite_.learn(std::exchange(spent_, {}), std::exchange(succeeded_, 0));
  }

  [[nodiscard]] bool is_interrupted() const noexcept {
    return engine_->is_closed() || (phase_ == phase::polling && engine_->loops_stopped());
  }

  /// Calls the handler and applies the failure policy. Each call is a coroutine of its own, with its own cancellation
  /// state.
  boost::asio::awaitable<void> call(job& own) const {
    client::share_attempt attempt(rules_, *own.record, guards_);
    co_await client::await_attempt(attempt, handler_, ending_.tokens(), &own.is_cancelled);
    own.problem = attempt.problem;
    own.fatal = attempt.fatal;
    // Accept the record here and not in end_job(), which runs later: a close in between would release a record that has
    // been processed.
    if (!own.problem) own.record->accept();
  }

  void start_jobs() {
    while (supply_ && jobs_.size() < options_.concurrency && !is_interrupted()) {
      const acquired_record* const record = supply_->take();
      if (!record) return;
      const auto started = jobs_.emplace(jobs_.end());
      started->owner = supply_;
      started->record = record;
      started->began_at = std::chrono::steady_clock::now();
      if (phase_ == phase::last_jobs) limit_jobs();
      const auto on_end = [self = shared_from_this(), started](const std::exception_ptr& thrown) {
        // end_job() destroys the job's cancellation signal. It is posted because the coroutine still refers to that
        // signal.
        boost::asio::post(self->strand_, [self, started, thrown] {
          self->end_job(started, thrown);
          self->advance();
        });
      };
      boost::asio::co_spawn(strand_, call(*started),
                            boost::asio::bind_cancellation_slot(started->cancel.slot(), on_end));
    }
  }

  void end_job(std::list<job>::iterator ended, const std::exception_ptr& thrown) {
    ++ended_jobs_;
    spent_ += std::chrono::steady_clock::now() - ended->began_at;
    if (ended->fatal) end_with(client::cause_of(ended->fatal));
    if (thrown || ended->problem) {
      report(client::retry_after(*ended->record, thrown ? thrown : ended->problem));
    } else {
      ++succeeded_;
    }
    jobs_.erase(ended);
  }

  void report(const error& problem) {
    if (engine_->is_abandoned()) return;
    if (!options_.on_error) return engine_->config().log(log_level::error, problem.message());
    try {
      options_.on_error(problem);
    } catch (...) {
      end_with(client::error_of_handler(std::current_exception()));
    }
  }

  /// Stops polling and acquiring records. The first error that is passed here becomes the result of the loop.
  void end_with(error why) {
    if (!outcome_) outcome_ = std::move(why);
    if (phase_ != phase::polling) return;
    phase_ = phase::stopping;
    engine_->stop_acquiring();
    ending_.stop();
    limit_jobs();
  }

  /// Cancels the handlers that still run at the deadline. One that starts later runs until it first has to wait.
  void limit_jobs() {
    if (ending_.deadline() == never) return;
    deadline_.expires_at(ending_.deadline());
    deadline_.async_wait([weak = weak_from_this()](const boost::system::error_code& replaced) {
      const auto self = weak.lock();
      if (!self || replaced) return;
      self->ending_.expire();
      self->cancel_jobs();
    });
  }

  void cancel_jobs() {
    for (job& one : jobs_) {
      if (!one.is_cancelled.exchange(true)) one.cancel.emit(boost::asio::cancellation_type::terminal);
    }
  }

  /// Cancels the running handlers. The loop then waits only for them and for share_engine::save_waiting().
  void cancel_all() {
    ends_at_once_ = true;
    ending_.interrupt();
    cancel_jobs();
  }

  void flush(phase as) {
    phase_ = as;
    engine_->flush(ending_.flush_deadline(), [weak = weak_from_this()](const error& late) {
      on_strand(weak, [late](coroutine_loop& loop) { loop.on_flushed(loop.ending_.failure_of_flush(late)); });
    });
  }

  void on_flushed(const error& late) {
    if (ends_at_once_) return;  // a cancellation has overtaken the flush
    if (late) report(late);
    if (phase_ == phase::flushing) {
      supply_ = std::make_shared<client::share_supply>(engine_->take_rest());
      phase_ = phase::last_jobs;
      if (!supply_->is_used_up()) return;
    }
    if (options_.on_error) {
      while (const error problem = engine_->take_problem()) report(problem);
    }
    ends_at_once_ = true;
  }

  void save_waiting() {
    if (std::exchange(phase_, phase::saving) == phase::saving) return;
    engine_->save_waiting(ending_.flush_deadline(), [weak = weak_from_this()](const error&) {
      on_strand(weak, [](coroutine_loop& loop) { loop.is_saved_ = true; });
    });
  }

  void complete() {
    phase_ = phase::over;
    learn();  // for the next loop
    engine_->end_loop();
    engine_->end_poll();
    // Destroy the user's callbacks first, so that nothing they have captured outlives the operation.
    handler_ = {};
    options_.on_error = nullptr;
    done_->complete(std::move(outcome_));
    deadline_.cancel();
    owner_.cancel();
  }

  const std::shared_ptr<client::share_engine> engine_;
  client::loop_options options_;
  share_consumer::any_handler handler_;
  const boost::asio::any_io_executor strand_;
  /// A timer that never expires. Its pending wait keeps this object alive until complete() cancels the wait.
  boost::asio::steady_timer owner_;
  boost::asio::steady_timer deadline_{strand_};
  const loop_operation done_;
  const client::share_rules rules_{engine_->config().on_failure, engine_->config().group_id};
  const bool guards_ = client::is_on(rules_.policy) || handler_.takes_token();
  client::loop_ending ending_{engine_->config()};

  phase phase_ = phase::polling;
  bool ends_at_once_ = false;
  bool is_saved_ = false;
  error outcome_;
  std::shared_ptr<client::share_supply> supply_;
  std::list<job> jobs_;
  client::share_appetite appetite_{*engine_};
  // Statistics of the handler calls that have ended since the last call of `appetite_.learn()`.
  std::size_t ended_jobs_ = 0;
  std::size_t succeeded_ = 0;
  steady_time::duration spent_{};
};

}  // namespace

void share_consumer::start_run(const engine_ptr& engine, plain_handler done, run_options options, any_handler handler,
                               error* failure) {
  error refusal;
  if (options.concurrency == 0 || !handler) {
    refusal = {client_errc::invalid_argument, "a handler and a concurrency of at least 1 are required"};
  } else if (!engine->begin_poll()) {
    refusal = {client_errc::invalid_state, "another poll is in progress"};
  }
  const loop_operation operation = client::async_operation<>::open(*engine, std::move(done), failure);
  if (refusal) return void(operation->fail(std::move(refusal)));
  client::loop_options given{std::move(options.on_error), options.concurrency};
  std::make_shared<coroutine_loop>(engine, operation, std::move(given), std::move(handler))->start();
}

void share_consumer::stop() {
  engine_->stop_loops();
  engine_->interrupt_loop();
}

}  // namespace kafka::async
