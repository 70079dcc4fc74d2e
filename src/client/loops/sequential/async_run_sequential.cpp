// SPDX-License-Identifier: Apache-2.0
// The loops of consumer::run, run_batches and catch_up, with a coroutine as their handler.
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <memory>
#include <optional>
#include <utility>

#include "base/assertion.hpp"
#include "client/loops/async_run.hpp"
#include "client/loops/sequential/batch_calls.hpp"
#include "client/loops/sequential/sequential_loop.hpp"

namespace kafka::async {

namespace {

/// The counterpart of client::batch_calls that makes one call for each record.
class record_calls {
 public:
  record_calls(const client::consumer_engine& engine, const client::loop_control&) : engine_(engine) {}

  [[nodiscard]] std::size_t records_max() const noexcept { return engine_.config().poll_records_max; }
  void begin(client::current_poll& poll) {
    poll_ = &poll;
    next_ = poll.all().begin();
  }
  [[nodiscard]] bool has_more() const noexcept { return next_ != std::default_sentinel; }
  [[nodiscard]] const record_view* next() {
    while (has_more()) {
      current_ = &*next_;
      ++next_;
      if (poll_->receive(*current_)) return current_;
    }
    return nullptr;
  }
  [[nodiscard]] const std::stop_token& stop() const noexcept { return poll_->stop(); }
  [[nodiscard]] const record_view* single_record() const noexcept { return current_; }
  void on_handler_ended(const std::exception_ptr& thrown) { poll_->on_handler_ended(thrown); }
  void end() noexcept {
    next_ = {};
    current_ = nullptr;
  }

 private:
  const client::consumer_engine& engine_;
  client::current_poll* poll_ = nullptr;
  records::iterator next_;
  const record_view* current_ = nullptr;
};

/// `Calls` divides the polls into calls of a `Handler`.
template <class Calls, class Handler>
class sequential_run final : public run_operation {
 public:
  /// `goal` may be null.
  sequential_run(arguments&& given, Handler handler, std::shared_ptr<client::loop_goal> goal)
      : run_operation(std::move(given)), handle_(std::move(handler)), goal_(std::move(goal)) {}

  [[nodiscard]] bool is_inside() const override { return strand_.running_in_this_thread() && is_attached_; }
  [[nodiscard]] error seek(const topic_partition& partition, position to) override {
    return engine_->seek(partition, to);
  }
  void close(std::function<void()> then) override {
    // Do not cancel the record handler if the close comes from the loop's strand: the handler may have called
    // async_close itself, and the cancellation would abort the close that it awaits.
    const bool cancels = !strand_.running_in_this_thread();
    const auto mode = cancels ? client::shutdown_mode::immediate : client::shutdown_mode::graceful;
    interrupt(closed(), mode, [this, cancels, then = std::move(then)] {
      detach();
      then();
      if (cancels) cancel_handlers();
    });
  }

 private:
  /// The state of the coroutine that calls the handler.
  enum class coroutine_state : std::uint8_t { none, running, cancelled };

  [[nodiscard]] bool has_coroutine() const noexcept { return coroutine_ != coroutine_state::none; }
  [[nodiscard]] bool has_reached_goal() const noexcept { return goal_ && goal_->is_reached(); }
  [[nodiscard]] bool must_end() const noexcept { return must_stop() || has_reached_goal(); }
  [[nodiscard]] bool is_shutting_down() const noexcept { return has_result() || must_end(); }

  void advance() override {
    if (is_completed()) return;
    if (!has_coroutine() && !has_result()) process_records();
    end_if_abandoned();
    if (is_attached_ && is_shutting_down()) {
      if (continue_shutdown() != client::shutdown_step::finish) return;
    }
    if (has_coroutine()) return;
    if (engine_->loops_stopped() || has_reached_goal()) end_successfully();
    if (!has_result()) return;

    calls_.end();
    detach();
    loop_.reset();
    handle_ = {};
    complete();
  }

  /// Arranges for the next advance(), unless the result is `finish`.
  [[nodiscard]] client::shutdown_step continue_shutdown() {
    control_.stop();
    if (has_coroutine()) {
      advance_by(control_.deadline());
      const client::shutdown_step step = control_.check_shutdown(requested_mode(), /*has_running_handlers=*/true);
      if (step == client::shutdown_step::cancel_handlers) on_stop_timeout();
      return step;
    }
    try {
      calls_.end();
      loop_->end_poll();
      const client::shutdown_step step = loop_->continue_shutdown(requested_mode());
      if (step == client::shutdown_step::finish) return step;
    } catch (...) {
      end_with(std::current_exception(), nullptr);
    }
    advance_by(client::after(client::sequential_loop::shutdown_interval));
    return client::shutdown_step::wait_for_letters;
  }

  /// Starts the handler on the remaining records of the last poll, or polls for more. An exception ends the loop.
  void process_records() try {
    if (!loop_) {
      const auto is_on_strand = [this] { return strand_.running_in_this_thread(); };
      loop_.emplace(*engine_, options_, control_, is_on_strand, goal_.get());
      is_attached_ = true;
    }
    if (!calls_.has_more() || must_stop()) return poll();
    loop_->keep_alive();
    start_coroutine();
  } catch (...) {
    end_with(client::error_of_handler(std::current_exception()));
  }

  void poll() {
    calls_.end();
    if (!must_end()) (void)engine_->take_wakeup();  // discard a wakeup(), which ends polls but not loops
    switch (loop_->poll(calls_.records_max(), [this] { return must_end(); })) {
      case client::sequential_loop::poll_result::records:
        calls_.begin(loop_->current());
        start_coroutine();
        break;
      case client::sequential_loop::poll_result::nothing:
        wait_for_records(loop_->next_retry());
        break;
      case client::sequential_loop::poll_result::again:
        if (!must_end()) wake();
        break;
    }
  }

  void start_coroutine() {
    KAFKA_ASSERT(!has_coroutine(), "a sequential loop runs one handler at a time");
    coroutine_ = coroutine_state::running;
    const auto on_end = [this, self = shared_from_this()](const std::exception_ptr& thrown) {
      // This is posted, because the coroutine still refers to the cancellation signal at this point.
      boost::asio::post(strand_, [this, self, thrown] { on_coroutine_ended(thrown); });
    };
    boost::asio::co_spawn(strand_, handle_records(), boost::asio::bind_cancellation_slot(cancel_.slot(), on_end));
  }

  /// Calls the handler for the remaining records of the poll, but returns early when it is time to commit. The early
  /// return also lets other work of the executor run on this thread if the handler never suspends.
  boost::asio::awaitable<void> handle_records() {
    client::current_poll& polled = loop_->current();
    while (!must_stop()) {
      const auto* const input = calls_.next();
      if (!input) break;
      // A handler must not inherit what an earlier one has set.
      co_await boost::asio::this_coro::throw_if_cancelled(true);
      co_await boost::asio::this_coro::reset_cancellation_state();
      std::exception_ptr thrown;
      try {
        co_await handle_(*input, calls_.stop());
      } catch (...) {
        thrown = std::current_exception();
      }
      // If the handler has awaited a token that is bound to another executor, the coroutine resumes on that executor.
      if (!strand_.running_in_this_thread()) {
        co_await boost::asio::this_coro::throw_if_cancelled(false);  // only the strand may look at a cancellation
        co_await boost::asio::post(strand_, boost::asio::use_awaitable);
      }
      // A handler that catches all exceptions also returns after its cancellation, with its work undone.
      if (coroutine_ == coroutine_state::cancelled) throw client::cancelled_by_user();
      calls_.on_handler_ended(thrown);
      if (polled.is_keep_alive_due()) {
        polled.schedule_next_keep_alive();
        break;
      }
    }
  }

  void on_coroutine_ended(const std::exception_ptr& thrown) {
    coroutine_ = coroutine_state::none;
    if (thrown) end_with(thrown, calls_.single_record());
    advance();
  }

  void cancel_handlers() override {
    if (coroutine_ != coroutine_state::running) return;
    coroutine_ = coroutine_state::cancelled;
    cancel_.emit(boost::asio::cancellation_type::terminal);
  }

  void detach() override {
    if (!is_attached_) return;
    is_attached_ = false;
    // The running handler may have committed its own record, which must not be taken back.
    if (has_coroutine()) engine_->confirm_commits();
    loop_->current().detach();
  }

  Handler handle_;
  const std::shared_ptr<client::loop_goal> goal_;
  std::optional<client::sequential_loop> loop_;
  /// `loop_` exists, and uses the engine.
  bool is_attached_ = false;
  Calls calls_{*engine_, control_};
  coroutine_state coroutine_ = coroutine_state::none;
  boost::asio::cancellation_signal cancel_;
};

}  // namespace

std::shared_ptr<run_operation> make_sequential_run(run_operation::arguments&& given) {
  return make_run_until(nullptr, std::move(given));
}

std::shared_ptr<run_operation> make_run_until(std::shared_ptr<client::loop_goal> goal,
                                              run_operation::arguments&& given) {
  using record_run = sequential_run<record_calls, consumer::any_handler>;
  consumer::any_handler handler = std::exchange(given.handler, {});
  given.takes_token = handler.takes_token();
  return std::make_shared<record_run>(std::move(given), std::move(handler), std::move(goal));
}

std::shared_ptr<run_operation> make_batch_run(consumer::batch_handler handler, run_operation::arguments&& given) {
  using batch_run = sequential_run<client::batch_calls, consumer::batch_handler>;
  given.takes_token = handler.takes_token();
  return std::make_shared<batch_run>(std::move(given), std::move(handler), nullptr);
}

}  // namespace kafka::async
