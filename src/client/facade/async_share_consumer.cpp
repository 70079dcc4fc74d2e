// SPDX-License-Identifier: Apache-2.0
// The asynchronous interface of share_engine. It only turns callbacks into completions.
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <kafka/async.hpp>

#include "client/async/async_operation.hpp"
#include "client/engine/share_engine.hpp"
#include "client/runtime/runtime_on_executor.hpp"

namespace kafka::async {

namespace {

using client::share_engine;

/// One async_poll, on the client's strand. Its timer keeps it alive.
class share_poll : public std::enable_shared_from_this<share_poll> {
 public:
  share_poll(std::shared_ptr<share_engine> engine, result_handler<acquired_records> handler, error* failure)
      : engine_(std::move(engine)),
        done_(client::async_operation<acquired_records>::open(*engine_, std::move(handler), failure)),
        hears_problems_(failure != nullptr),
        timer_(client::strand_of(engine_->running())) {}

  void start(steady_time until) {
    if (!engine_->begin_poll()) return void(done_->fail({client_errc::invalid_state, "another poll is in progress"}));
    until_ = until;
    if (done_->may_be_cancelled()) allow_cancellation();
    boost::asio::post(timer_.get_executor(), [self = shared_from_this(), until] {
      self->attempt();
      if (self->done_->over()) return;
      self->timer_.expires_at(until);
      self->timer_.async_wait([self](const boost::system::error_code&) { self->finish({}); });
    });
  }

 private:
  /// If the poll has its records already, the next one gets them, at the same attempt.
  void allow_cancellation() {
    const auto unwanted = std::make_shared<std::atomic<bool>>(false);
    done_->on_cancel([unwanted, end = on_strand(&share_poll::cancel)] {
      *unwanted = true;
      end();
    });
    done_->on_result([unwanted, engine = engine_](acquired_records& polled) {
      if (!*unwanted) return false;
      if (!polled.empty()) engine->put_back(std::move(polled));
      return true;
    });
  }
  std::function<void()> on_strand(void (share_poll::*what)()) {
    return [weak = weak_from_this(), what] {
      if (const auto self = weak.lock())
        boost::asio::post(self->timer_.get_executor(), [self, what] { std::invoke(what, *self); });
    };
  }
  void attempt() {
    if (done_->over()) return;
    if (engine_->take_wakeup()) return finish({});
    auto polled = engine_->poll_now({engine_->usual_demand(until_), hears_problems_});
    if (!polled.records.empty() || polled.failure) return finish(std::move(polled));
    engine_->on_ready(on_strand(&share_poll::attempt));
  }
  void cancel() { finish({.failure = client::cancelled_by_user()}); }
  void finish(share_engine::poll_result polled) {
    if (done_->over()) return;
    timer_.cancel();
    engine_->end_poll();
    done_->complete(std::move(polled.failure), std::move(polled.records));
  }

  std::shared_ptr<share_engine> engine_;
  std::shared_ptr<client::async_operation<acquired_records>> done_;
  bool hears_problems_;
  steady_time until_ = never;
  boost::asio::steady_timer timer_;
};

/// A wait on the executor owns the engine meanwhile, so that both end if nobody runs the executor any more.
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

/// Also shortens a close that has begun.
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
  engine_->fail_flushes({client_errc::closed, "the consumer was destroyed"});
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
share_metrics share_consumer::metrics() const {
  return engine_->metrics();
}

void share_consumer::start_poll(const engine_ptr& engine, result_handler<acquired_records> handler,
                                std::chrono::milliseconds timeout, error* failure) {
  std::make_shared<share_poll>(engine, std::move(handler), failure)->start(client::after(timeout));
}

void share_consumer::start_flush(const engine_ptr& engine, result_handler<std::vector<decided_range>> handler,
                                 std::chrono::milliseconds timeout, error* failure) {
  client::start_call<std::vector<decided_range>>(
      engine, std::move(handler), failure, &share_engine::cancel_flush, [&](const auto& done, const std::stop_token&) {
        // Failed decisions are taken only for a handler that gets them.
        return engine->flush(client::after(timeout), [done, caller = engine.get()](const error& why) {
          done(why, why ? std::vector<decided_range>() : caller->take_failed());
        });
      });
}

void share_consumer::start_instance_id(const engine_ptr& engine, result_handler<uuid> handler,
                                       std::chrono::milliseconds timeout, error* failure) {
  client::start_instance_id(engine, std::move(handler), timeout, failure);
}

void share_consumer::start_close(const engine_ptr& engine, plain_handler handler, std::chrono::milliseconds timeout,
                                 error* failure) {
  close_on_strand(engine, timeout, client::open_close(engine, std::move(handler), failure, close_soon));
}

}  // namespace kafka::async
