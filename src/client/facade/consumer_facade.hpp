// SPDX-License-Identifier: Apache-2.0
// The blocking interface of consumer_engine. It starts the engine's operations and waits for their results.
#pragma once

#include <algorithm>
#include <atomic>
#include <exception>
#include <thread>
#include <tuple>

#include "client/engine/consumer_arguments.hpp"
#include "client/engine/consumer_engine.hpp"
#include "client/facade/close_failure.hpp"
#include "client/loops/parallel/consumer_workers.hpp"
#include "client/runtime/inherited.hpp"
#include "system/wakeup_pipe.hpp"

namespace kafka::client {

/// The implementation of kafka::consumer. A member function that may run the user's callbacks holds a shared_ptr to
/// this object, because a callback may destroy the consumer.
class consumer_facade : public std::enable_shared_from_this<consumer_facade> {
 public:
  using error_filter = consumer_engine::error_filter;

  /// Returns the pointer that the user's consumer holds. Releasing that pointer shuts the consumer down, even if a call
  /// that is still in progress keeps the facade alive.
  [[nodiscard]] static std::shared_ptr<consumer_facade> make(consumer_config config, const consumer_rules& rules = {}) {
    auto whole = std::make_shared<consumer_facade>(std::move(config), rules);
    consumer_facade* const seen = whole.get();
    return {seen, [whole = std::move(whole)](consumer_facade*) mutable {
              whole->abandon(after(close_guard::default_timeout));
              whole.reset();
            }};
  }

  consumer_facade(consumer_config config, const consumer_rules& rules) {
    runtime_options options = runtime_options_of(config);
    engine_ = consumer_engine::make(std::move(config), make_threaded_runtime(std::move(options)), true, rules);
  }
  consumer_facade(const consumer_facade&) = delete;
  consumer_facade& operator=(const consumer_facade&) = delete;
  ~consumer_facade() { end(); }

  records poll(std::chrono::milliseconds timeout, const std::stop_token& stop, error& failure,
               error_filter wanted_errors = error_filter::all) {
    failure = {};
    if (is_inherited(origin, failure)) return {};
    if (is_in_callback()) {
      failure = poll_in_callback(after(timeout), stop);
      return {};
    }
    if (timeout.count() <= 0 && !signal_ && !stop.stop_requested() && engine_->poll_nothing()) return {};
    const auto self = shared_from_this();
    const reading_call call(*this);
    const std::stop_callback wake(stop, [this] { engine_->nudge(); });
    const auto stopped = [&] { return stop.stop_requested() || engine_->is_abandoned(); };
    // Avoid reading the clock for a poll that does not wait.
    const steady_time until = timeout.count() <= 0 ? steady_time::min() : after(timeout);
    while (!stopped()) {
      records out = engine_->poll_now(failure, wanted_errors);
      if (failure && is_over_for_user(wanted_errors)) failure = {};
      if (!out.empty()) return out;
      if (const std::exception_ptr thrown = failure ? nullptr : engine_->take_listener_exception()) {
        if (wanted_errors == error_filter::thrown_only) std::rethrow_exception(thrown);
        failure = error_of_handler(thrown);
      }
      if (failure) break;
      if (engine_->wait(until, stopped)) continue;
      if (until == steady_time::min() || std::chrono::steady_clock::now() >= until) {
        failure = engine_->end_of_membership();
      }
      break;
    }
    if (signal_) await_signal();
    return {};
  }

  void keep_alive() {
    if (origin.is_inherited()) return;
    // Do nothing on a worker of run_parallel or on the IO thread: only the polling thread may apply rebalances.
    if (!is_worker() && !engine_->running().inside()) engine_->keep_alive();
  }

  native_descriptor descriptor() {
    throw_if_inherited(origin);
    if (!signal_) {
      signal_ = std::make_shared<system::wakeup_pipe>();
      await_signal();
    }
    return signal_->descriptor();
  }

  void commit(group::offsets::positions what, std::chrono::milliseconds timeout, const std::stop_token& stop,
              error& failure) {
    // ask() needs no timeout of its own: the request fails at its deadline, with an error that names the cause.
    failure = get<error>(ask<error>(
        stop, [&](auto done) { engine_->commit_offsets(std::move(what), after(timeout), std::move(done)); }));
  }

  void commit_received(std::chrono::milliseconds timeout, const std::stop_token& stop, error& failure) {
    failure =
        get<error>(ask<error>(stop, [&](auto done) { engine_->commit_received(after(timeout), std::move(done)); }));
  }

  /// Commits the offsets in `what` or, without `what`, the offsets after the records that polls have returned.
  void commit_async(std::optional<group::offsets::positions> what, consumer_engine::commit_callback done) {
    if (origin.is_inherited()) return done ? done(inherited_client()) : void();
    const steady_time deadline = after(std::chrono::minutes(1));
    if (!done) done = engine_->unattended();
    if (!what) return engine_->commit_received(deadline, std::move(done));
    engine_->commit_deferred();
    engine_->commit_offsets(std::move(*what), deadline, std::move(done));
  }

  group::offsets::positions committed(const std::vector<topic_partition>& partitions, std::chrono::milliseconds timeout,
                                      const std::stop_token& stop) {
    if (error bad = check_partitions(partitions)) throw bad;
    // ask() needs no timeout of its own: the request fails at its deadline, with an error that names the cause.
    auto [why, found] = ask<error, group::offsets::positions>(stop, [&](auto done) {
      engine_->look_up({partitions.begin(), partitions.end()}, after(timeout), std::move(done));
    });
    if (why) throw why;
    return std::move(found);
  }

  topic_description describe_topic(const std::string& topic, std::chrono::milliseconds timeout) {
    auto [why, found] = ask<error, topic_description>(
        {}, [&](auto done) { engine_->describe_topic(topic, after(timeout), std::move(done)); });
    if (why) throw error(why);
    return std::move(found);
  }

  std::vector<topic_partition> partitions_of(const std::string& topic, std::chrono::milliseconds timeout,
                                             const std::stop_token& stop) {
    auto [why, found] = ask<error, std::vector<topic_partition>>(
        stop, [&](auto done) { engine_->list_partitions(topic, after(timeout), std::move(done)); });
    if (why) throw why;
    return std::move(found);
  }

  /// One result per query, in the same order.
  std::vector<offset_result> list_offsets(std::vector<assignment> queries, std::chrono::milliseconds timeout,
                                          const std::stop_token& stop) {
    const steady_time until = after(timeout);
    // ask() needs no timeout of its own: the request fails at its deadline, with an error that names the cause.
    auto [why, found] = ask<error, std::vector<offset_result>>(
        stop, [&](auto done) { engine_->list_offsets(std::move(queries), until, std::move(done)); });
    if (why) throw why;
    return std::move(found);
  }

  /// Calls `loop` with the consumer_engine. If this is called from a handler, listener or other callback, it throws an
  /// error that contains `name`.
  template <class Loop>
  void run(const char* name, const Loop& loop) {
    throw_if_inherited(origin);
    if (is_in_callback()) throw not_permitted(name);
    const auto self = shared_from_this();
    const reading_call call(*this);
    loop(*engine_);
  }

  void run_parallel(const consumer_workers::record_handler& handler, const loop_options& options) {
    throw_if_inherited(origin);
    if (is_in_callback()) throw not_permitted("run_parallel");
    const auto self = shared_from_this();
    const reading_call call(*this);
    std::exception_ptr thrown;
    parallel_by_ = std::this_thread::get_id();
    try {
      loop_control control(*engine_, options.stop, handler.takes_token());
      consumer_workers(*engine_, handler, options, control).run();
    } catch (...) {
      thrown = std::current_exception();
    }
    parallel_by_ = std::thread::id();
    if (const auto timeout = close_then_.load(); timeout >= std::chrono::milliseconds(0)) {
      const error unfinished = close(timeout);
      if (unfinished) engine_->config().log(log_level::warning, std::string("close failed: ") + unfinished.what());
      if (!thrown) throw error(client_errc::closed, "a handler has closed the consumer");
    }
    if (thrown) std::rethrow_exception(thrown);
  }

  error close(std::chrono::milliseconds timeout) {
    if (origin.is_inherited()) return inherited_client();
    if (is_worker()) {
      // A handler of run_parallel has called close. Closing here would wait for that handler and deadlock, so only stop
      // the loop; run_parallel then closes the consumer.
      close_then_ = std::max(timeout, std::chrono::milliseconds(0));
      engine_->stop_loops();
      return {};
    }
    if (is_closing_.exchange(true)) return {};  // a nested call, from a rebalance listener during close()
    const auto self = shared_from_this();
    error result;
    const steady_time until = after(timeout);
    if (!closed_ && !engine_->running().inside()) {
      const auto caught_up = std::make_shared<promised<bool>>();
      engine_->catch_up([caught_up] { caught_up->set(true); });
      (void)caught_up->wait_until(until);
      const auto left = std::make_shared<promised<bool>>();
      engine_->leave(until, [left] { left->set(true); });
      if (!left->wait_until(until) && !engine_->config().group_id.empty()) {
        result = engine_->close_failure({client_errc::timed_out, "timed out leaving the group"});
      } else {
        result = engine_->close_failure();
      }
    }
    end(until);
    is_closing_ = false;
    return result;
  }

  /// For the destruction of the consumer. Leaves the group, so that its other members need not wait for the session
  /// timeout. That is impossible on the IO thread, and in a handler of run_parallel, for which leaving would wait.
  void abandon(steady_time until) noexcept {
    engine_->abandon();
    if (is_closing_) return;  // the close() in progress calls end()
    guarded(engine_->config().log, "closing the consumer", [&] {
      if (closed_ || engine_->config().group_id.empty() || is_worker()) return;
      engine_->withdraw_last_poll();
      log_close_failure(engine_->config().log, "consumer",
                        close(std::chrono::ceil<std::chrono::milliseconds>(until - after({}))));
    });
    end();
  }

  void end(steady_time push_by = without_last_push) {
    if (ended_) return;
    closed_ = true;
    if (engine_->running().inside()) return engine_->shut_down(nullptr);
    const auto over = std::make_shared<promised<bool>>();
    engine_->shut_down([over] { over->set(true); }, push_by);
    (void)over->get();
    ended_ = true;
  }

  [[nodiscard]] consumer_engine& engine() noexcept { return *engine_; }
  /// The engine, for public functions that may throw. Throws if this process has inherited the consumer through fork().
  [[nodiscard]] consumer_engine& own_engine() {
    throw_if_inherited(origin);
    return *engine_;
  }
  /// For public functions that cannot fail: calls `call` with the engine, unless this process has inherited the
  /// consumer through fork().
  template <class Call>
  auto with_own_engine(const Call& call) {
    return unless_inherited(origin, [&] { return call(*engine_); });
  }

  const process_origin origin;

 private:
  /// Records the calling thread in `reading_by_` for the duration of a poll or a loop.
  class reading_call {
   public:
    explicit reading_call(consumer_facade& of) : of_(of) {
      of_.reading_by_.store(std::this_thread::get_id(), std::memory_order_relaxed);
    }
    reading_call(const reading_call&) = delete;
    reading_call& operator=(const reading_call&) = delete;
    ~reading_call() { of_.reading_by_.store({}, std::memory_order_relaxed); }

   private:
    consumer_facade& of_;
  };

  [[nodiscard]] bool is_in_callback() const {
    return reading_by_.load(std::memory_order_relaxed) != std::thread::id() || engine_->is_rebalancing() ||
           engine_->running().inside();
  }
  [[nodiscard]] error not_permitted(const char* call) const {
    if (engine_->is_closed()) return {client_errc::closed, "the consumer was closed"};
    if (engine_->running().inside()) {
      return {client_errc::would_deadlock,
              std::string(call) + " was called from a callback on the consumer's IO thread"};
    }
    return {client_errc::invalid_state,
            std::string(call) + " was called from a handler or listener, or during another poll or run"};
  }
  /// Handles a poll from inside a callback. The record handler of a loop such as run() may pause all partitions and
  /// poll to stay in its group, as is usual with other clients. Every other nested poll is rejected, because it could
  /// return records out of order.
  [[nodiscard]] error poll_in_callback(steady_time until, const std::stop_token& stop) {
    if (engine_->is_closed() || engine_->is_rebalancing() || reading_by_ != std::this_thread::get_id() ||
        !engine_->has_paused_all())
      return not_permitted("poll");
    constexpr std::chrono::milliseconds check_interval{100};
    const auto is_closed = [this] { return engine_->is_closed(); };
    for (const std::uint32_t wakeups = engine_->wakeups();;) {
      engine_->keep_alive();
      if (engine_->take_wakeup() || stop.stop_requested() || is_closed() || after({}) >= until) return {};
      (void)engine_->wait_for(is_closed, wakeups, std::min(until, after(check_interval)), stop);
    }
  }
  /// Whether run_parallel is in progress on another thread. The calling thread is then treated as one of its workers.
  [[nodiscard]] bool is_worker() const {
    const std::thread::id parallel_by = parallel_by_;
    return parallel_by != std::thread::id() && parallel_by != std::this_thread::get_id();
  }
  /// Whether poll must return normally instead of throwing, because the user has destroyed the consumer in a callback
  /// of that poll.
  [[nodiscard]] bool is_over_for_user(error_filter wanted_errors) const {
    return wanted_errors == error_filter::thrown_only && engine_->is_abandoned();
  }
  /// Makes the file descriptor from descriptor() unreadable, and readable again as soon as a poll may have something to
  /// return.
  void await_signal() {
    signal_->silence();
    engine_->on_ready([signal = signal_] { signal->wake(); });
  }
  /// Calls `begin` with a completion callback, which the engine calls on the strand, and waits for that callback.
  /// Returns the callback's arguments, of which the first is an error. That error is `cancelled` if wakeup() or `stop`
  /// ends the wait first.
  template <class... Told, class Begin>
  std::tuple<Told...> ask(const std::stop_token& stop, Begin&& begin) {
    const auto self = shared_from_this();
    std::tuple<Told...> out;
    error& failure = std::get<0>(out);
    if (is_inherited(origin, failure)) return out;
    if (engine_->running().inside()) {
      failure = {client_errc::would_deadlock, "a blocking call was made from inside a callback"};
      return out;
    }
    engine_->commit_deferred();
    const std::uint32_t wakeups = engine_->wakeups();
    const auto over = std::make_shared<promised<std::tuple<Told...>>>();
    std::forward<Begin>(begin)([over, engine = engine_.get()](Told... reported) {
      over->set({std::move(reported)...});
      engine->nudge();
    });
    if (is_worker()) {
      // A worker has to check periodically. The engine wakes only the polling thread, and wakeup() must be
      // async-signal-safe, so it cannot notify other threads.
      constexpr std::chrono::milliseconds check_interval{20};
      while (engine_->wakeups() == wakeups && !stop.stop_requested()) {
        if (over->wait_until(after(check_interval))) break;
      }
    } else {
      (void)engine_->wait_for([&] { return over->is_set(); }, wakeups, never, stop);
    }
    if (over->is_set()) return over->get();
    failure = {client_errc::cancelled, "the call was interrupted while waiting; the operation may still complete"};
    return out;
  }

  std::shared_ptr<consumer_engine> engine_;
  std::shared_ptr<system::wakeup_pipe> signal_;  // null until descriptor() is called
  std::atomic<bool> closed_{false};
  std::atomic<bool> ended_{false};  // the consumer is closed, and the IO thread has finished the shutdown
  std::atomic<std::thread::id> reading_by_{};
  std::atomic<bool> is_closing_{false};
  /// `parallel_by_` is the thread that is in run_parallel. `close_then_` is the timeout of a close() that a handler has
  /// requested and that run_parallel performs before it returns, or -1 if there is none.
  std::atomic<std::thread::id> parallel_by_{};
  std::atomic<std::chrono::milliseconds> close_then_{std::chrono::milliseconds(-1)};
};

}  // namespace kafka::client
