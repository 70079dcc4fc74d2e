// SPDX-License-Identifier: Apache-2.0
// async::consumer::async_run: the loop of consumer::run, with a coroutine as its handler.
#include <atomic>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <kafka/async.hpp>
#include <optional>
#include <utility>

#include "client/async/async_operation.hpp"
#include "client/loops/consumer_loop.hpp"

namespace kafka::async {

namespace {

/// One async_run. Its strand acts as the consumer's polling thread. Once the loop has started, completion handlers on
/// the executor own this object, so it is destroyed at the latest with the execution context.
class run_operation final : public client::async_loop, public std::enable_shared_from_this<run_operation> {
 public:
  run_operation(std::shared_ptr<client::consumer_engine> engine, std::shared_ptr<client::async_operation<>> done,
                consumer::run_options options, consumer::record_handler handler)
      : engine_(std::move(engine)),
        options_(std::move(options)),
        handler_(std::move(handler)),
        strand_(boost::asio::make_strand(executor_of(*engine_))),
        owner_(strand_, never),
        pause_(strand_),
        done_(std::move(done)) {}

  /// Starts the loop, or returns the reason why it cannot start.
  [[nodiscard]] error start() {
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

  [[nodiscard]] bool is_inside() const override { return strand_.running_in_this_thread() && is_attached_; }
  void wake() override {
    boost::asio::post(strand_, [self = shared_from_this()] { self->advance(); });
  }
  void close(std::function<void()> then) override {
    // Do not cancel the record handler if the close comes from the loop's strand: the handler may have called
    // async_close itself, and the cancellation would abort the close that it awaits.
    interrupt(closed(), !strand_.running_in_this_thread(), std::move(then));
  }

 private:
  [[nodiscard]] static error closed() { return {client_errc::closed, "the consumer was closed"}; }

  /// Ends the loop with the result `why`. May be called on any thread. If `after_detaching` is set, the loop calls
  /// detach() without waiting for the record handler, and then calls `after_detaching`.
  void interrupt(error why, bool cancels_handler, std::function<void()> after_detaching) {
    is_interrupted_ = true;
    boost::asio::post(
        strand_, [self = shared_from_this(), why = std::move(why), cancels_handler, then = std::move(after_detaching)] {
          self->end_with(why);
          if (then) {
            self->detach();
            then();
          }
          if (cancels_handler) self->cancel_handler();
          self->advance();
        });
  }

  [[nodiscard]] bool must_stop() const noexcept {
    return is_interrupted_.load(std::memory_order_relaxed) || engine_->loops_stopped();
  }

  void advance() {
    if (is_over_) return;
    if (!is_handling_ && !is_ending_) work();
    if (engine_->is_abandoned()) {
      end_with(closed());
      cancel_handler();
    }
    if (is_handling_) return;
    // If interrupt() has been called, its posted function sets the result, so the loop must not report success first.
    if (engine_->loops_stopped() && !is_interrupted_) end_with({});
    if (is_ending_) complete();
  }

  /// Starts the handler on the remaining records of the last poll, or polls for more. An exception ends the loop.
  void work() try {
    if (!steps_) {
      steps_.emplace(*engine_, options_.on_error, [this] { return strand_.running_in_this_thread(); });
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
    // Poll again within a second even without records. That keeps max.poll.interval.ms from expiring, and only a poll
    // reports a failed commit.
    pause_.expires_after(std::min<std::chrono::milliseconds>(engine_->sign_interval(), std::chrono::seconds(1)));
    pause_.async_wait([self = shared_from_this()](const boost::system::error_code& stopped) {
      if (!stopped) self->advance();
    });
    engine_->on_ready([weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->wake();
    });
  }

  void start_handler() {
    is_handling_ = true;
    const auto on_end = [self = shared_from_this()](const std::exception_ptr& thrown) {
      // end_handler() is posted, because the coroutine still refers to the cancellation signal at this point.
      boost::asio::post(self->strand_, [self, thrown] { self->end_handler(thrown); });
    };
    boost::asio::co_spawn(strand_, handle_records(), boost::asio::bind_cancellation_slot(cancel_.slot(), on_end));
  }

  /// Calls the handler for each remaining record of the poll, but returns early when it is time to commit. The early
  /// return also lets other work of the executor run on this thread if the handler never suspends.
  boost::asio::awaitable<void> handle_records() {
    client::poll_in_hand& in_hand = steps_->in_hand();
    for (; next_ != std::default_sentinel && !must_stop(); ++next_) {
      if (!in_hand.receive(*next_)) continue;
      co_await handler_(*next_);
      // If the handler has awaited a token that is bound to another executor, the coroutine resumes on that executor.
      // Return to the loop's strand.
      if (!strand_.running_in_this_thread()) co_await boost::asio::post(strand_, boost::asio::use_awaitable);
      in_hand.finish();
      if (in_hand.is_sign_due()) {
        ++next_;
        break;
      }
    }
  }

  void end_handler(const std::exception_ptr& thrown) {
    is_handling_ = false;
    if (thrown) {
      error why = client::error_of_handler(thrown);
      if (next_ != std::default_sentinel) {
        why = why.with_context("offset " + std::to_string(next_->offset()) + " of " +
                               to_string(topic_partition{std::string(next_->topic()), next_->partition()}));
      }
      end_with(engine_->is_abandoned() ? closed() : std::move(why));
      detach();
    }
    advance();
  }

  /// Makes the loop end with the result `why`, unless an earlier call has already set a result.
  void end_with(error why) {
    if (!std::exchange(is_ending_, true)) outcome_ = std::move(why);
  }

  void cancel_handler() {
    if (is_handling_ && !std::exchange(has_cancelled_, true)) cancel_.emit(boost::asio::cancellation_type::terminal);
  }

  /// Ends the loop's use of the consumer_engine. A record counts as processed, and so gets committed, if the handler
  /// has returned for it, or if the running handler has committed it itself. The other polled records will be read
  /// again.
  void detach() {
    if (!std::exchange(is_attached_, false)) return;
    if (is_handling_) engine_->confirm_commits();
    steps_->in_hand().detach();
  }

  void complete() {
    is_over_ = true;
    next_ = {};
    if (is_attached_) steps_->end_poll();
    detach();
    steps_.reset();
    {
      client::pending_poll& pending = engine_->async_poll();
      const std::lock_guard lock(pending.mutex);
      pending.loop.reset();
    }
    // Destroy the user's callbacks first, so that nothing they have captured outlives the operation.
    handler_ = nullptr;
    options_.on_error = nullptr;
    done_->complete(std::move(outcome_));
    pause_.cancel();
    owner_.cancel();
  }

  const std::shared_ptr<client::consumer_engine> engine_;
  consumer::run_options options_;
  consumer::record_handler handler_;
  const boost::asio::strand<boost::asio::any_io_executor> strand_;
  /// A timer that never expires. Its pending wait keeps this object alive until complete() cancels the wait.
  boost::asio::steady_timer owner_;
  boost::asio::steady_timer pause_;
  const std::shared_ptr<client::async_operation<>> done_;
  /// Set as soon as a cancellation or a close is requested, before the strand processes the request, so that the
  /// handler gets no further record.
  std::atomic<bool> is_interrupted_{false};

  std::optional<client::loop_steps> steps_;
  /// The record that is being handled, or else the next record to handle.
  records::iterator next_;
  boost::asio::cancellation_signal cancel_;
  error outcome_;
  bool is_attached_ = false;
  bool is_handling_ = false;
  bool has_cancelled_ = false;
  bool is_ending_ = false;
  bool is_over_ = false;
};

}  // namespace

void consumer::start_run(const engine_ptr& engine, plain_handler done, run_options options, record_handler handler,
                         error* failure) {
  const auto operation = client::async_operation<>::open(*engine, std::move(done), failure);
  if (!handler) return void(operation->fail({client_errc::invalid_argument, "async_run requires a handler"}));
  const auto loop = std::make_shared<run_operation>(engine, operation, std::move(options), std::move(handler));
  if (error refusal = loop->start()) operation->fail(std::move(refusal));
}

}  // namespace kafka::async
