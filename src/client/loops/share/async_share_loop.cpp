// SPDX-License-Identifier: Apache-2.0
// The loop of share_workers, with coroutines in place of threads.
#include "client/loops/share/async_share_loop.hpp"

#include <atomic>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <kafka/async.hpp>
#include <list>

#include "base/assertion.hpp"
#include "client/loops/share/async_share_attempt.hpp"
#include "client/loops/share/demand_estimate.hpp"
#include "client/loops/share/share_handler_error.hpp"
#include "client/loops/share/share_loop_end.hpp"
#include "client/progress/failure_rules.hpp"
#include "client/progress/retry_log.hpp"

namespace kafka::client {

namespace {

/// One async_run, on a strand of its own. Once the loop has started, completion handlers on the executor own this
/// object, so it is destroyed at the latest with the execution context.
class async_share_loop : public std::enable_shared_from_this<async_share_loop> {
 public:
  async_share_loop(std::shared_ptr<share_engine> engine, std::shared_ptr<async_operation<>> done, loop_options options,
                   async::share_consumer::any_handler handler)
      : engine_(std::move(engine)),
        options_(std::move(options)),
        handler_(std::move(handler)),
        strand_(boost::asio::make_strand(async::executor_of(*engine_))),
        owner_(strand_, never),
        done_(std::move(done)) {}

  void start() {
    done_->on_cancel_with_type([weak = weak_from_this()](boost::asio::cancellation_type how) {
      on_strand(weak, [how](async_share_loop& loop) { loop.on_cancelled(how); });
    });
    owner_.async_wait([self = shared_from_this()](const boost::system::error_code&) {});
    // Any handler can be cancelled, so closing must leave its record to its share_attempt.
    engine_->begin_loop(true, waker());
    waker()();
  }

 private:
  enum class phase : std::uint8_t {
    polling,
    ending,  ///< share_loop_end decides what happens.
    completed,
  };
  /// One call of the handler.
  struct job {
    std::shared_ptr<polled_records> owner;
    const acquired_record* record = nullptr;
    steady_time began_at;
    boost::asio::cancellation_signal cancel;
    /// A handler that has awaited another executor reads it there.
    std::atomic<bool> is_cancelled{false};
    std::exception_ptr problem;
    bool is_retried = false;
    std::exception_ptr fatal;
  };
  /// The jobs that have ended since the last update_estimate().
  struct job_statistics {
    std::size_t ended = 0;
    std::size_t succeeded = 0;
    steady_time::duration spent{};
  };

  /// Posts `change` to the loop's strand, followed by advance(), unless the loop has ended. May be called on any
  /// thread.
  template <class Change>
  static void on_strand(const std::weak_ptr<async_share_loop>& weak, Change change) {
    const auto self = weak.lock();
    if (!self) return;
    boost::asio::post(self->strand_, [self, change = std::move(change)] {
      if (self->phase_ == phase::completed) return;
      change(*self);
      self->advance();
    });
  }
  std::function<void()> waker() {
    return [weak = weak_from_this()] { on_strand(weak, [](async_share_loop&) {}); };
  }

  /// Does whatever is possible now. Every event ends with a call of this.
  void advance() {
    while (phase_ == phase::polling) {
      start_jobs(supply_);
      if (must_stop_polling()) {
        stop({});
      } else if (!has_free_slot() || !poll()) {
        break;
      }
    }
    if (engine_->is_closed()) {
      stop({client_errc::closed, "the consumer was closed"});
      interrupt_handlers();
    }
    if (phase_ == phase::ending) take_final_steps();
  }

  // --- polls

  [[nodiscard]] bool has_free_slot() const noexcept { return jobs_.size() < options_.concurrency; }
  [[nodiscard]] bool must_stop_polling() const noexcept { return engine_->is_closed() || engine_->loops_stopped(); }

  /// Replaces the used-up supply. Returns false if the loop must wait for records.
  bool poll() {
    update_estimate();
    supply_.reset();
    // A wakeup() ends polls, but not loops.
    (void)engine_->take_wakeup();
    const share_demand demand = estimate_.demand(options_.concurrency - jobs_.size());
    auto polled = engine_->poll_now({demand, static_cast<bool>(options_.on_error), taken_by::loop});
    if (polled.is_final) {
      stop(std::move(polled.failure));
    } else if (polled.failure) {
      report(polled.failure);
    } else if (polled.records.empty()) {
      engine_->on_ready(waker());
      return false;
    } else {
      supply_ = std::make_shared<polled_records>(std::move(polled.records));
    }
    return true;
  }

  void update_estimate() {
    if (statistics_.ended == 0) return;
    estimate_.learn(statistics_.spent, statistics_.succeeded);
    statistics_ = {};
  }

  // --- handlers

  [[nodiscard]] bool may_start_job() const noexcept {
    if (!has_free_slot()) return false;
    if (phase_ == phase::polling) return !must_stop_polling();
    return !end_.is_cancelled() && !engine_->is_closed();
  }

  void start_jobs(const std::shared_ptr<polled_records>& supply) {
    if (!supply) return;
    while (may_start_job()) {
      const acquired_record* const record = supply->take();
      if (!record) return;
      start_job(supply, *record);
    }
  }

  void start_job(const std::shared_ptr<polled_records>& supply, const acquired_record& record) {
    const auto started = jobs_.emplace(jobs_.end());
    started->owner = supply;
    started->record = &record;
    started->began_at = std::chrono::steady_clock::now();
    // A handler that starts after stop_timeout runs until it first has to wait.
    if (phase_ == phase::ending) cancel_jobs_at_deadline();
    const auto on_end = [self = shared_from_this(), started](const std::exception_ptr& thrown) {
      // This is posted because end_job() destroys the job's cancellation signal, which the coroutine still refers to.
      boost::asio::post(self->strand_, [self, started, thrown] {
        self->end_job(started, thrown);
        self->advance();
      });
    };
    boost::asio::co_spawn(strand_, run_job(*started),
                          boost::asio::bind_cancellation_slot(started->cancel.slot(), on_end));
  }

  /// Each job is a coroutine of its own, with its own cancellation state.
  boost::asio::awaitable<void> run_job(job& own) const {
    share_attempt attempt(rules_, *own.record, guards_);
    co_await await_attempt(attempt, handler_, stop_, own.is_cancelled);
    own.problem = attempt.problem();
    own.is_retried = attempt.is_retried();
    own.fatal = attempt.fatal();
  }

  /// `thrown` does not come from the handler: the job was cancelled before it began, or memory has run out.
  void end_job(std::list<job>::iterator ended, const std::exception_ptr& thrown) {
    KAFKA_ASSERT(phase_ != phase::completed, "a loop completes after its handlers");
    ++statistics_.ended;
    statistics_.spent += std::chrono::steady_clock::now() - ended->began_at;
    if (thrown) {
      ended->record->retry();
      ended->problem = thrown;
    }
    if (ended->fatal) stop(cause_of(ended->fatal));
    if (ended->problem) {
      report(error_of_attempt(*ended->record, ended->problem), ended->is_retried);
    } else {
      ++statistics_.succeeded;
    }
    jobs_.erase(ended);
  }

  void report(const error& problem, bool is_retried = false) {
    if (engine_->is_abandoned()) return;
    if (!options_.on_error) return log(problem, is_retried);
    try {
      options_.on_error(problem);
    } catch (...) {
      stop(error_of_handler(std::current_exception()));
    }
  }

  void log(const error& problem, bool is_retried) {
    const std::optional<std::string> line = retry_log_.line_for(problem, is_retried, after({}));
    if (line) engine_->config().log(log_level::error, *line);
  }

  // --- the end

  void on_cancelled(boost::asio::cancellation_type how) {
    stop(cancelled_by_user());
    if ((how & boost::asio::cancellation_type::terminal) != boost::asio::cancellation_type::none) interrupt_handlers();
  }

  /// Stops polling and acquiring records. The first error that is passed here becomes the result of the loop.
  void stop(error why) {
    if (!result_) result_ = std::move(why);
    if (phase_ != phase::polling) return;
    phase_ = phase::ending;
    engine_->stop_acquiring();
    stop_.stop();
    cancel_jobs_at_deadline();
  }

  /// After stop(): cancels the running handlers, and starts no others.
  void interrupt_handlers() {
    end_.cancel();
    stop_.interrupt();
    cancel_jobs();
  }

  void cancel_jobs_at_deadline() {
    if (stop_.deadline() == never) return;
    deadline_.expires_at(stop_.deadline());
    deadline_.async_wait([weak = weak_from_this()](const boost::system::error_code& replaced) {
      const auto self = weak.lock();
      if (!self || replaced) return;
      self->stop_.time_out();
      self->cancel_jobs();
    });
  }

  void cancel_jobs() {
    for (job& one : jobs_) {
      const bool was_cancelled = one.is_cancelled.exchange(true);
      if (!was_cancelled) one.cancel.emit(boost::asio::cancellation_type::terminal);
    }
  }

  void take_final_steps() {
    while (true) {
      start_jobs(end_.last_deliveries());
      if (!jobs_.empty()) return;
      if (supply_) std::exchange(supply_, nullptr)->put_back(*engine_);
      switch (end_.advance(waker())) {
        case share_loop_end::task::wait:
          return;
        case share_loop_end::task::handle_last_deliveries:
          break;
        case share_loop_end::task::finish:
          return complete();
      }
    }
  }

  void complete() {
    KAFKA_ASSERT(jobs_.empty(), "a loop completes after its handlers");
    while (const error problem = end_.take_error()) report(problem);
    phase_ = phase::completed;
    // The engine keeps the handler's speed for the next loop.
    update_estimate();
    engine_->end_loop();
    engine_->end_poll();
    // Destroy the user's callbacks first, so that nothing they have captured outlives the operation.
    handler_ = {};
    options_.on_error = nullptr;
    done_->complete(std::move(result_));
    deadline_.cancel();
    owner_.cancel();
  }

  const std::shared_ptr<share_engine> engine_;
  loop_options options_;
  async::share_consumer::any_handler handler_;
  const boost::asio::any_io_executor strand_;
  /// A timer that never expires. Its pending wait keeps this object alive until complete() cancels the wait.
  boost::asio::steady_timer owner_;
  boost::asio::steady_timer deadline_{strand_};
  const std::shared_ptr<async_operation<>> done_;
  const share_rules rules_{engine_->config().on_failure, engine_->config().group_id, [] { return after({}); }};
  const bool guards_ = is_on(rules_.policy) || handler_.takes_token();
  share_loop_stop stop_{engine_->config()};
  share_loop_end end_{*engine_, stop_, static_cast<bool>(options_.on_error)};

  phase phase_ = phase::polling;
  error result_;
  std::shared_ptr<polled_records> supply_;
  std::list<job> jobs_;
  demand_estimate estimate_{*engine_};
  job_statistics statistics_;
  retry_log retry_log_;
};

}  // namespace

void start_async_share_loop(std::shared_ptr<share_engine> engine, std::shared_ptr<async_operation<>> done,
                            loop_options options, async::share_consumer::any_handler handler) {
  std::make_shared<async_share_loop>(std::move(engine), std::move(done), std::move(options), std::move(handler))
      ->start();
}

}  // namespace kafka::client
