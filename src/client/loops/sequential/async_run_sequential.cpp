// SPDX-License-Identifier: Apache-2.0
// async::consumer::async_run without a concurrency: the loop of consumer::run, with a coroutine as its handler.
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <optional>
#include <utility>

#include "base/assertion.hpp"
#include "client/loops/async_run.hpp"
#include "client/loops/sequential/sequential_loop.hpp"

namespace kafka::async {

namespace {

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
  [[nodiscard]] bool has_next_record() const noexcept { return next_ != std::default_sentinel; }
  [[nodiscard]] bool is_shutting_down() const noexcept { return has_result() || must_stop(); }

  void advance() override {
    if (is_completed()) return;
    if (!has_coroutine() && !has_result()) process_records();
    end_if_abandoned();
    if (is_attached_ && is_shutting_down()) {
      if (continue_shutdown() != client::shutdown_step::finish) return;
    }
    if (has_coroutine()) return;
    if (engine_->loops_stopped()) end_successfully();
    if (!has_result()) return;

    next_ = {};
    detach();
    loop_.reset();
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
      next_ = {};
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
      loop_.emplace(*engine_, options_, control_, [this] { return strand_.running_in_this_thread(); });
      is_attached_ = true;
    }
    if (!has_next_record() || must_stop()) return poll();
    loop_->keep_alive();
    start_coroutine();
  } catch (...) {
    end_with(client::error_of_handler(std::current_exception()));
  }

  void poll() {
    next_ = {};
    if (!must_stop()) (void)engine_->take_wakeup();  // discard a wakeup(), which ends polls but not loops
    switch (loop_->poll(engine_->config().poll_records_max, [this] { return must_stop(); })) {
      case client::sequential_loop::poll_result::records:
        next_ = loop_->current().all().begin();
        start_coroutine();
        break;
      case client::sequential_loop::poll_result::nothing:
        wait_for_records(loop_->next_retry());
        break;
      case client::sequential_loop::poll_result::again:
        if (!must_stop()) wake();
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

  /// Calls the handler for each remaining record of the poll, but returns early when it is time to commit. The early
  /// return also lets other work of the executor run on this thread if the handler never suspends.
  boost::asio::awaitable<void> handle_records() {
    client::current_poll& polled = loop_->current();
    for (; has_next_record() && !must_stop(); ++next_) {
      if (!polled.receive(*next_)) continue;
      // A handler must not inherit what an earlier one has set.
      co_await boost::asio::this_coro::throw_if_cancelled(true);
      co_await boost::asio::this_coro::reset_cancellation_state();
      std::exception_ptr thrown;
      try {
        co_await handler_(*next_, polled.stop());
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
      polled.on_handler_ended(thrown);
      if (polled.is_keep_alive_due()) {
        polled.schedule_next_keep_alive();
        ++next_;
        break;
      }
    }
  }

  void on_coroutine_ended(const std::exception_ptr& thrown) {
    coroutine_ = coroutine_state::none;
    if (thrown) end_with(thrown, has_next_record() ? &*next_ : nullptr);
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

  std::optional<client::sequential_loop> loop_;
  /// `loop_` exists, and uses the engine.
  bool is_attached_ = false;
  /// The record that is being handled, or else the next record to handle.
  records::iterator next_;
  coroutine_state coroutine_ = coroutine_state::none;
  boost::asio::cancellation_signal cancel_;
};

}  // namespace

std::shared_ptr<run_operation> make_sequential_run(run_operation::arguments&& given) {
  return std::make_shared<sequential_run>(std::move(given));
}

}  // namespace kafka::async
