// SPDX-License-Identifier: Apache-2.0
// async::share_consumer: starts the operations of share_engine, and passes their results to Asio completion handlers.
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <kafka/async.hpp>
#include <mutex>

#include "base/construct.hpp"
#include "client/async/async_operation.hpp"
#include "client/async/runtime_on_executor.hpp"
#include "client/engine/share_engine.hpp"
#include "client/loops/share/async_share_loop.hpp"

namespace kafka::async {

namespace {

using client::share_engine;

/// The records of an async_poll on their way to its handler. No other poll may begin until the handler has them or a
/// cancellation has returned them to the engine. Thread-safe.
class poll_delivery {
 public:
  explicit poll_delivery(const std::shared_ptr<share_engine>& engine) : engine_(engine) {}
  poll_delivery(const poll_delivery&) = delete;
  poll_delivery& operator=(const poll_delivery&) = delete;
  ~poll_delivery() { release_engine(); }

  /// Polls once. Returns the result of the poll, which may be success, or nullopt if the poll must keep waiting.
  [[nodiscard]] std::optional<error> attempt(share_engine& engine, const share_engine::poll_request& request) {
    const std::lock_guard lock(mutex_);
    if (is_cancelled_) return client::cancelled_by_user();
    if (engine.take_wakeup()) return error();
    auto polled = engine.poll_now(request);
    if (polled.records.empty() && !polled.failure) return std::nullopt;
    records_ = std::move(polled.records);
    return std::move(polled.failure);
  }
  /// Stops requesting records. If the poll has failed, the next poll may begin at once; otherwise deliver() follows.
  void stop_waiting(bool has_failed) {
    const std::lock_guard lock(mutex_);
    end_demand();
    if (has_failed) release_engine();
  }
  /// Cancels the poll and returns its records to the engine at once, so that a poll or close that follows finds them
  /// there. If the consumer is already closed, the handler still gets the records.
  void cancel() {
    const std::lock_guard lock(mutex_);
    const auto engine = engine_.lock();
    is_cancelled_ = records_.empty() || (engine && engine->take_back(records_));
    end_demand();
    release_engine();
  }
  /// Moves the records to `into` and allows the next poll. Returns false if the poll was cancelled.
  [[nodiscard]] bool deliver(acquired_records& into) {
    const std::lock_guard lock(mutex_);
    release_engine();
    into = std::move(records_);
    return !is_cancelled_;
  }

 private:
  void end_demand() {
    if (const auto engine = engine_.lock(); engine && std::exchange(is_waiting_, false)) engine->end_demand();
  }
  void release_engine() noexcept {
    if (const auto engine = std::exchange(engine_, {}).lock()) engine->allow_next_poll();
  }

  std::mutex mutex_;  // guards what follows; taken before the engine's lock
  std::weak_ptr<share_engine> engine_;
  acquired_records records_;
  bool is_waiting_ = true;
  bool is_cancelled_ = false;
};

/// One async_poll, which runs on the client's strand. The pending wait of `timer_` keeps this object alive.
class share_poll : public std::enable_shared_from_this<share_poll> {
 public:
  share_poll(std::shared_ptr<share_engine> engine, result_handler<acquired_records> handler, error* failure)
      : engine_(std::move(engine)),
        done_(client::async_operation<acquired_records>::open(*engine_, std::move(handler), failure)),
        reports_problems_(failure != nullptr),
        timer_(client::strand_of(engine_->running())) {}

  void start(steady_time until) {
    if (!engine_->begin_poll()) return void(done_->fail({client_errc::invalid_state, "another poll is in progress"}));
    until_ = until;
    delivery_ = std::make_shared<poll_delivery>(engine_);
    done_->on_result([delivery = delivery_](acquired_records& into) { return !delivery->deliver(into); });
    if (done_->may_be_cancelled()) allow_cancellation();
    boost::asio::post(timer_.get_executor(), [self = shared_from_this(), until] {
      self->attempt();
      if (self->done_->over()) return;
      self->timer_.expires_at(until);
      self->timer_.async_wait([self](const boost::system::error_code&) { self->finish({}); });
    });
  }

 private:
  void allow_cancellation() {
    done_->on_cancel([weak = std::weak_ptr(delivery_), wake = waker()] {
      if (const auto delivery = weak.lock()) delivery->cancel();
      wake();
    });
  }
  std::function<void()> waker() {
    return [weak = weak_from_this()] {
      if (const auto self = weak.lock()) boost::asio::post(self->timer_.get_executor(), [self] { self->attempt(); });
    };
  }
  void attempt() {
    if (done_->over()) return;
    if (auto outcome = delivery_->attempt(*engine_, {engine_->usual_demand(until_), reports_problems_}))
      return finish(std::move(*outcome));
    engine_->on_ready(waker());
  }
  void finish(error failure) {
    if (done_->over()) return;
    timer_.cancel();
    delivery_->stop_waiting(static_cast<bool>(failure));
    done_->complete(std::move(failure), {});
  }

  std::shared_ptr<share_engine> engine_;
  std::shared_ptr<client::async_operation<acquired_records>> done_;
  std::shared_ptr<poll_delivery> delivery_;
  bool reports_problems_;
  steady_time until_ = never;
  boost::asio::steady_timer timer_;
};

/// Leaves the group and then shuts the engine down. Meanwhile, a pending timer wait owns the engine, so the engine is
/// destroyed with the execution context if the application stops running that context.
void close_on_strand(const std::shared_ptr<share_engine>& engine, std::chrono::milliseconds timeout,
                     std::shared_ptr<client::async_operation<>> done) {
  const auto strand = client::strand_of(engine->running());
  const auto timer = std::make_shared<boost::asio::steady_timer>(strand, never);
  const auto outcome = std::make_shared<error>();
  const steady_time until = client::after(timeout);
  timer->async_wait([engine, timer, outcome, until, done = std::move(done)](const boost::system::error_code&) {
    engine->shut_down(
        client_errc::closed,
        [done, outcome] {
          if (done) done->complete(*outcome);
        },
        until);
  });
  engine->leave(until, [weak = std::weak_ptr(timer), outcome](error why) {
    *outcome = std::move(why);
    if (const auto waiting = weak.lock()) waiting->cancel();
  });
}

/// Closes the consumer with the timeout `closing_wait_max`. This also shortens a close that is already in progress.
void close_soon(share_engine& engine) {
  close_on_strand(engine.shared_from_this(), share_engine::closing_wait_max, nullptr);
}

}  // namespace

boost::asio::any_io_executor executor_of(const share_engine& of) noexcept {
  return client::executor_of(of.running());
}

share_consumer::share_consumer(const boost::asio::any_io_executor& executor, consumer_config config,
                               decision_handler on_decided) {
  client::runtime_options options = client::runtime_options_of(config);
  engine_ = share_engine::make(std::move(config), std::move(on_decided),
                               client::make_runtime_on(executor, std::move(options)));
}
std::optional<share_consumer> share_consumer::create(const boost::asio::any_io_executor& executor,
                                                     consumer_config config, error& failure) {
  return construct_or_report<share_consumer>(failure, executor, std::move(config));
}
std::optional<share_consumer> share_consumer::create(const boost::asio::any_io_executor& executor,
                                                     consumer_config config, decision_handler on_decided,
                                                     error& failure) {
  return construct_or_report<share_consumer>(failure, executor, std::move(config), std::move(on_decided));
}
share_consumer& share_consumer::operator=(share_consumer&& other) noexcept {
  share_consumer ending(std::move(other));
  engine_.swap(ending.engine_);
  return *this;
}
share_consumer::~share_consumer() {
  if (!engine_) return;
  engine_->running().meter().silence();
  engine_->abandon();
  close_soon(*engine_);
  engine_->fail_calls({client_errc::closed, "the consumer was destroyed"});
}

void share_consumer::subscribe(const std::vector<std::string>& topics) {
  engine_->subscribe(topics);
}
void share_consumer::set_poll_records_max(std::size_t count) noexcept {
  engine_->set_poll_records_max(count);
}
void share_consumer::wakeup() {
  engine_->wakeup_ready();
}
void share_consumer::stop() {
  engine_->stop_loops();
  engine_->interrupt_loop();
}
share_metrics share_consumer::metrics() const {
  return engine_->metrics();
}

void share_consumer::start_poll(const engine_ptr& engine, result_handler<acquired_records> handler,
                                std::chrono::milliseconds timeout, error* failure) {
  std::make_shared<share_poll>(engine, std::move(handler), failure)->start(client::after(timeout));
}

void share_consumer::start_run(const engine_ptr& engine, plain_handler done, run_options options, any_handler handler,
                               error* failure) {
  error rejection;
  if (options.concurrency == 0 || !handler) {
    rejection = {client_errc::invalid_argument, "a handler and a concurrency of at least 1 are required"};
  } else if (!engine->begin_poll()) {
    rejection = {client_errc::invalid_state, "another poll is in progress"};
  }
  auto operation = client::async_operation<>::open(*engine, std::move(done), failure);
  if (rejection) {
    operation->fail(std::move(rejection));
    return;
  }
  client::start_async_share_loop(engine, std::move(operation), {std::move(options.on_error), options.concurrency},
                                 std::move(handler));
}

void share_consumer::start_flush(const engine_ptr& engine, result_handler<std::vector<decided_range>> handler,
                                 std::chrono::milliseconds timeout, error* failure) {
  client::start_call<std::vector<decided_range>>(
      engine, std::move(handler), failure, &share_engine::cancel_flush, [&](const auto& done, const std::stop_token&) {
        // take_failed() removes the failed acknowledgements from the engine. After a flush that has failed, they stay
        // there for the next flush.
        return engine->flush(client::after(timeout), [done, caller = engine.get()](const error& why) {
          done(why, why ? std::vector<decided_range>() : caller->take_failed());
        });
      });
}

void share_consumer::start_instance_id(const engine_ptr& engine, result_handler<uuid> handler,
                                       std::chrono::milliseconds timeout, error* failure) {
  client::start_call<uuid>(
      engine, std::move(handler), failure,
      [](share_engine& of, client::operation_id id) { of.running().post(client::event::operation_cancelled{id}); },
      [&](const auto& done, const std::stop_token& stop) {
        return engine->ask_instance_id(client::after(timeout), done, stop);
      });
}

void share_consumer::start_close(const engine_ptr& engine, plain_handler handler, std::chrono::milliseconds timeout,
                                 error* failure) {
  close_on_strand(engine, timeout, client::open_close(engine, std::move(handler), failure, close_soon));
}

}  // namespace kafka::async
