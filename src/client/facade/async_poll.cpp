// SPDX-License-Identifier: Apache-2.0
// async::consumer::async_poll. Records are read on the client's strand, but the application receives them only when its
// handler is called. Until that call, the application may still cancel, seek, pause, commit or close.
#include <algorithm>
#include <atomic>
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/dispatch.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <kafka/async.hpp>
#include <mutex>
#include <new>
#include <optional>
#include <utility>

#include "client/async/async_operation.hpp"
#include "client/async/runtime_on_executor.hpp"
#include "client/engine/consumer_engine.hpp"

namespace kafka::client {

/// One wait for records. If a seek, pause or rebalance has made all the records obsolete by the time the handler would
/// be called, a new poll_operation continues the same async_poll.
class poll_operation : public std::enable_shared_from_this<poll_operation> {
 public:
  using handler = async::result_handler<records>;

  poll_operation(std::shared_ptr<consumer_engine> engine, steady_time until, error* failure)
      : client_(engine),
        engine_(std::move(engine)),
        failure_(failure),
        until_(until),
        wakeups_(engine_->wakeups()),
        timer_(std::in_place, strand_of(engine_->running())) {}

  void start(handler user) {
    pending_poll& pending = engine_->async_poll();
    std::unique_lock lock(pending.mutex);
    const auto earlier = pending.operation.lock();
    // Only one async_poll may wait at a time. An earlier poll that was cancelled or ended by wakeup() does not count,
    // even if its handler has not been called yet.
    const bool is_waiting = earlier && !earlier->is_cancelled_ && earlier->wakeups_ == wakeups_;
    if (is_waiting || !pending.loop.expired()) {
      const char* const other = is_waiting ? "another async_poll is already pending" : "async_run is in progress";
      const error why = pending.is_closing ? closed() : error(client_errc::invalid_state, other);
      lock.unlock();
      async_operation<records>::open(*engine_, std::move(user), failure_)->fail(why);
      return;
    }
    if (earlier && !earlier->is_cancelled_) {
      (void)engine_->take_wakeup();
      earlier->interrupt();
    }
    begin(std::move(user));
  }

 private:
  using error_filter = consumer_engine::error_filter;
  enum class state : std::uint8_t { waiting, polling, unwanted, over };

  [[nodiscard]] static error closed() { return {client_errc::closed, "the consumer was closed"}; }

  /// The caller must hold `pending_poll::mutex`.
  void begin(handler user) {
    engine_->async_poll().operation = weak_from_this();
    const boost::asio::any_completion_executor executor =
        boost::asio::get_associated_executor(user, executor_of(engine_->running()));
    if (auto slot = boost::asio::get_associated_cancellation_slot(user); slot.is_connected()) {
      // The slot is never cleared, because it may already belong to the next poll when this poll's handler is called.
      slot.assign([weak = weak_from_this()](boost::asio::cancellation_type type) {
        const auto alive = weak.lock();
        if (!alive || type == boost::asio::cancellation_type::none) return;
        alive->is_cancelled_ = true;
        alive->interrupt();
      });
    }
    auto last_step = [self = shared_from_this(), user = std::move(user)](boost::system::error_code) mutable {
      std::exchange(self, nullptr)->deliver(std::move(user));
    };
    done_ = async_operation<>::open(*engine_, boost::asio::bind_executor(executor, std::move(last_step)), &result_);
    boost::asio::post(strand_of(engine_->running()), [self = shared_from_this()] { self->attempt(); });
  }

  /// Ends the wait for records. May be called on any thread.
  void interrupt() {
    state now = state_;
    do {
      if (now != state::waiting && now != state::polling) return;
    } while (!state_.compare_exchange_weak(now, now == state::waiting ? state::over : state::unwanted));
    if (now == state::polling) return;
    const auto done = std::exchange(done_, nullptr);
    boost::asio::post(strand_of(engine_->running()), [self = shared_from_this()] { self->release(); });
    done->complete({});
  }

  /// Polls once, and either completes the operation or arranges the next attempt. Runs on the client's strand.
  void attempt() {
    state now = state::waiting;
    if (!state_.compare_exchange_strong(now, state::polling)) return;
    error failure;
    polled_ = engine_->poll_ahead(failure, failure_ ? error_filter::all : error_filter::thrown_only);
    if (!polled_.empty() || failure) return finish(std::move(failure));
    if (const std::exception_ptr thrown = engine_->take_listener_exception()) return finish(error_of_handler(thrown));
    if (engine_->take_wakeup()) return finish({});
    const steady_time moment = std::chrono::steady_clock::now();
    error ended = engine_->end_of_membership();
    if (!ended) {
      fails_at_ = never;
    } else if (fails_at_ == never) {
      fails_at_ = moment + std::chrono::seconds(1);
    }
    if (moment >= std::min(until_, fails_at_)) return finish(std::move(ended));
    now = state::polling;
    if (!state_.compare_exchange_strong(now, state::waiting)) return finish({});
    // Poll again periodically even without records, so that max.poll.interval.ms does not expire and auto-commit runs.
    const auto pause = engine_->keep_alive_interval();
    const steady_time next = std::min({until_, fails_at_, pause < std::chrono::hours(1) ? after(pause) : never});
    if (next != never) {
      timer_->expires_at(next);
      timer_->async_wait([self = shared_from_this()](const boost::system::error_code& stopped) {
        if (!stopped) self->attempt();
      });
    }
    engine_->on_ready([weak = weak_from_this()] {
      const auto self = weak.lock();
      const auto engine = self ? self->client_.lock() : nullptr;
      if (!engine) return;
      // This callback may run inside a task on a worker thread, where a poll could deadlock: a poll calls rebalance
      // listeners, a listener may destroy the consumer, and the destructor waits for that task. So poll directly only
      // on the client's strand.
      if (engine->running().inside()) return self->attempt();
      boost::asio::post(strand_of(engine->running()), [self] { self->attempt(); });
    });
  }

  void finish(error failure) {
    state_ = state::over;
    release();
    std::exchange(done_, nullptr)->complete(std::move(failure));
  }

  /// Drops the timer and the engine early, because the completion handler owns this object and may outlive the client's
  /// execution context.
  void release() {
    timer_.reset();
    engine_.reset();
  }

  /// Calls the user's handler, on that handler's executor. Polled records that the handler does not get are read again
  /// by the next poll.
  void deliver(handler user) {
    std::vector<record_chunk> polled = std::exchange(polled_, {});
    records out;
    if (!result_ && is_cancelled_) result_ = cancelled_by_user();
    if (result_) polled.clear();
    if (const auto engine = client_.lock()) {
      pending_poll& pending = engine->async_poll();
      const std::lock_guard lock(pending.mutex);
      const bool is_latest = pending.operation.lock().get() == this;
      if (is_latest) pending.operation.reset();
      if (!is_latest) polled.clear();
      if (!polled.empty() && !pending.is_closing && !engine->is_closed()) {
        try {
          out = engine->receive(std::exchange(polled, {}));
        } catch (const std::bad_alloc&) {
          result_ = {client_errc::out_of_memory, "returning the records of a poll; a later poll reads them again"};
        }
        if (out.empty() && !result_) return continuation(engine)->begin(std::move(user));
      }
    }
    if (!polled.empty()) result_ = closed();
    boost::system::error_code code;
    if (result_) code = result_.code();
    if (result_ == client_errc::cancelled) code = boost::asio::error::operation_aborted;
    if (failure_) *failure_ = std::move(result_);
    std::move(user)(code, std::move(out));
  }

  [[nodiscard]] std::shared_ptr<poll_operation> continuation(std::shared_ptr<consumer_engine> engine) const {
    auto next = std::make_shared<poll_operation>(std::move(engine), until_, failure_);
    next->wakeups_ = wakeups_;
    return next;
  }

  const std::weak_ptr<consumer_engine> client_;
  std::shared_ptr<consumer_engine> engine_;  // the same engine as `client_`; null after release()
  error* const failure_;
  const steady_time until_;
  std::uint32_t wakeups_;
  std::shared_ptr<async_operation<>> done_;
  std::vector<record_chunk> polled_;
  error result_;
  /// The time at which this poll fails if the group has permanently rejected the member, so that no more records can
  /// come. The failure is delayed by up to a second, because an application that polls in a loop would otherwise spin.
  steady_time fails_at_ = never;
  std::optional<boost::asio::steady_timer> timer_;
  std::atomic<state> state_{state::waiting};
  std::atomic<bool> is_cancelled_{false};
};

}  // namespace kafka::client

void kafka::async::consumer::start_poll(const engine_ptr& engine, result_handler<records> handler,
                                        std::chrono::milliseconds timeout, error* failure) {
  std::make_shared<client::poll_operation>(engine, client::after(timeout), failure)->start(std::move(handler));
}
