// SPDX-License-Identifier: Apache-2.0
// async::consumer::async_run: the loop of consumer::run, with a coroutine as its handler.
#include "client/loops/async_run.hpp"

#include <algorithm>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <optional>
#include <utility>

#include "client/loops/sequential/consumer_loop.hpp"

namespace kafka::async {

run_operation::run_operation(arguments&& given)
    : engine_(std::move(given.engine)),
      options_(std::move(given.options)),
      handler_(std::move(given.handler)),
      control_(*engine_, {}, handler_.takes_token()),
      strand_(boost::asio::make_strand(executor_of(*engine_))),
      owner_(strand_, never),
      pause_(strand_),
      done_(std::move(given.done)) {}

error run_operation::start() {
  client::pending_poll& pending = engine_->async_poll();
  // The lock is held until this function returns, so that another thread that reads `pending.loop` does not find a
  // loop that is only partly started.
  const std::lock_guard lock(pending.mutex);
  if (pending.is_closing) return closed();
  if (!pending.operation.expired() || !pending.loop.expired()) {
    return {client_errc::invalid_state, "an async_poll or another async_run is in progress"};
  }
  pending.loop = weak_from_this();
  done_->on_cancel_with_type([weak = weak_from_this()](boost::asio::cancellation_type how) {
    using type = boost::asio::cancellation_type;
    if (const auto self = weak.lock())
      self->interrupt(client::cancelled_by_user(), (how & type::terminal) != type::none, nullptr);
  });
  owner_.async_wait([self = shared_from_this()](const boost::system::error_code&) {});
  wake();
  return {};
}

void run_operation::wake() {
  if (engine_->loops_stopped()) control_.stop();
  boost::asio::post(strand_, [self = shared_from_this()] { self->advance(); });
}

void run_operation::interrupt(error why, bool cancels_handlers, std::function<void()> after_detaching) {
  if (cancels_handlers) is_cut_short_ = true;
  is_interrupted_ = true;
  boost::asio::post(
      strand_, [self = shared_from_this(), why = std::move(why), cancels_handlers, then = std::move(after_detaching)] {
        self->end_with(why);
        if (then) {
          self->detach();
          then();
        }
        if (cancels_handlers) self->cancel_handlers();
        self->advance();
      });
  control_.stop();
}

void run_operation::end_with(const std::exception_ptr& thrown, const record_view* record) {
  error why = client::error_of_handler(thrown);
  if (record)
    why = why.with_context("offset " + std::to_string(record->offset()) + " of " +
                           to_string(record->to_topic_partition()));
  end_with(engine_->is_abandoned() ? closed() : std::move(why));
}

void run_operation::advance_by(steady_time when) {
  pause_.expires_at(when);
  pause_.async_wait([self = shared_from_this()](const boost::system::error_code& stopped) {
    if (!stopped) self->advance();
  });
}

void run_operation::wait_for_records(steady_time by) {
  advance_by(std::min(by, client::after(std::min(engine_->sign_interval(), std::chrono::milliseconds(1000)))));
  engine_->on_ready([weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->wake();
  });
}

void run_operation::heed_deadline() {
  if (client::after({}) < control_.deadline()) return;
  if (!is_interrupted_) end_with({});
  detach();
  cancel_handlers();
}

void run_operation::complete() {
  is_over_ = true;
  {
    client::pending_poll& pending = engine_->async_poll();
    const std::lock_guard lock(pending.mutex);
    pending.loop.reset();
  }
  // Destroy the user's callbacks first, so that nothing they have captured outlives the operation.
  handler_ = {};
  options_.on_error = nullptr;
  done_->complete(std::move(outcome_));
  pause_.cancel();
  owner_.cancel();
}

namespace {

/// The loop that awaits one record at a time.
class sequential_run final : public run_operation {
 public:
  explicit sequential_run(arguments&& given) : run_operation(std::move(given)) {}

  [[nodiscard]] bool is_inside() const override { return strand_.running_in_this_thread() && is_attached_; }
  [[nodiscard]] error seek(const topic_partition& partition, position to) override {
    return engine_->seek(partition, to);
  }
  void close(std::function<void()> then) override {
    // Do not cancel the record handler if the close comes from the loop's strand: the handler may have called
    // async_close itself, and the cancellation would abort the close that it awaits.
    interrupt(closed(), !strand_.running_in_this_thread(), std::move(then));
  }

 private:
  void advance() override {
    if (is_over_) return;
    if (!is_handling_ && !is_ending_) work();
    if (engine_->is_abandoned()) {
      end_with(closed());
      cancel_handlers();
    }
    if (is_attached_ && (is_ending_ || must_stop()) && !wind_down()) return;
    if (is_handling_) return;
    // If interrupt() has been called, its posted function sets the result, so the loop must not report success first.
    if (engine_->loops_stopped() && !is_interrupted_) end_with({});
    if (!is_ending_) return;
    next_ = {};
    detach();
    steps_.reset();
    complete();
  }

  /// Returns false while the loop waits for its handler or for dead letters.
  [[nodiscard]] bool wind_down() {
    control_.stop();
    if (is_handling_) {
      advance_by(control_.deadline());
      return heed_deadline(), false;
    }
    try {
      next_ = {};
      steps_->end_poll();
      if (steps_->wind_down() || is_cut_short_) return true;
    } catch (...) {
      end_with(std::current_exception(), nullptr);
    }
    return advance_by(client::after(client::loop_steps::letter_interval)), false;
  }

  /// Starts the handler on the remaining records of the last poll, or polls for more. An exception ends the loop.
  void work() try {
    if (!steps_) {
      steps_.emplace(*engine_, options_, control_, [this] { return strand_.running_in_this_thread(); });
      is_attached_ = true;
    }
    if (next_ == std::default_sentinel || must_stop()) return poll();
    steps_->keep_alive();
    start_handler();
  } catch (...) {
    end_with(client::error_of_handler(std::current_exception()));
  }

  void poll() {
    using polled = client::loop_steps::polled;
    next_ = {};
    if (!must_stop()) (void)engine_->take_wakeup();  // discard a wakeup(), which ends polls but not loops
    const polled result = steps_->poll(engine_->config().poll_records_max, [this] { return must_stop(); });
    if (result == polled::again) return must_stop() ? void() : wake();
    if (result == polled::records) {
      next_ = steps_->in_hand().all().begin();
      return start_handler();
    }
    wait_for_records(steps_->in_hand().look_at());
  }

  void start_handler() {
    is_handling_ = true;
    const auto on_end = [this, self = shared_from_this()](const std::exception_ptr& thrown) {
      // end_handler() is posted, because the coroutine still refers to the cancellation signal at this point.
      boost::asio::post(strand_, [this, self, thrown] { end_handler(thrown); });
    };
    boost::asio::co_spawn(strand_, handle_records(), boost::asio::bind_cancellation_slot(cancel_.slot(), on_end));
  }

  /// Calls the handler for each remaining record of the poll, but returns early when it is time to commit. The early
  /// return also lets other work of the executor run on this thread if the handler never suspends.
  boost::asio::awaitable<void> handle_records() {
    client::poll_in_hand& in_hand = steps_->in_hand();
    for (; next_ != std::default_sentinel && !must_stop(); ++next_) {
      if (!in_hand.receive(*next_)) continue;
      // A handler must not inherit what an earlier one has set.
      co_await boost::asio::this_coro::throw_if_cancelled(true);
      co_await boost::asio::this_coro::reset_cancellation_state();
      std::exception_ptr thrown;
      try {
        co_await handler_(*next_, in_hand.stop());
      } catch (...) {
        thrown = std::current_exception();
      }
      // If the handler has awaited a token that is bound to another executor, the coroutine resumes on that executor.
      if (!strand_.running_in_this_thread()) {
        co_await boost::asio::this_coro::throw_if_cancelled(false);  // only the strand may look at a cancellation
        co_await boost::asio::post(strand_, boost::asio::use_awaitable);
      }
      // A handler that catches all exceptions also returns after its cancellation, with its work undone.
      if (has_cancelled_) throw client::cancelled_by_user();
      in_hand.settle(thrown);
      if (in_hand.is_sign_due()) {
        ++next_;
        break;
      }
    }
  }

  void end_handler(const std::exception_ptr& thrown) {
    is_handling_ = false;
    if (thrown) end_with(thrown, next_ != std::default_sentinel ? &*next_ : nullptr);
    advance();
  }

  void cancel_handlers() override {
    if (is_handling_ && !std::exchange(has_cancelled_, true)) cancel_.emit(boost::asio::cancellation_type::terminal);
  }

  /// A record also counts as processed if the running handler has committed it itself.
  void detach() override {
    if (!std::exchange(is_attached_, false)) return;
    if (is_handling_) engine_->confirm_commits();
    steps_->in_hand().detach();
  }

  std::optional<client::loop_steps> steps_;
  /// The record that is being handled, or else the next record to handle.
  records::iterator next_;
  boost::asio::cancellation_signal cancel_;
  bool is_attached_ = false;
  bool is_handling_ = false;
  bool has_cancelled_ = false;
};

}  // namespace

void consumer::start_run(const engine_ptr& engine, plain_handler done, run_options options, any_handler handler,
                         error* failure) {
  const auto operation = client::async_operation<>::open(*engine, std::move(done), failure);
  if (!handler) return void(operation->fail({client_errc::invalid_argument, "async_run requires a handler"}));
  if (options.concurrency == 0)
    return void(operation->fail({client_errc::invalid_argument, "async_run requires a concurrency of at least 1"}));
  run_operation::arguments given{
      engine, operation, {std::move(options.on_error), options.concurrency}, std::move(handler)};
  const auto loop = given.options.concurrency > 1 ? make_concurrent_run(std::move(given))
                                                  : std::make_shared<sequential_run>(std::move(given));
  if (error refusal = loop->start()) operation->fail(std::move(refusal));
}

}  // namespace kafka::async
