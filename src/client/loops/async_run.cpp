// SPDX-License-Identifier: Apache-2.0
#include "client/loops/async_run.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <chrono>
#include <string>
#include <utility>

#include "base/assertion.hpp"

namespace kafka::async {

run_operation::run_operation(arguments&& given)
    : engine_(std::move(given.engine)),
      options_(std::move(given.options)),
      handler_(std::move(given.handler)),
      control_(*engine_, {}, handler_.takes_token() || given.takes_token, given.letter_sender),
      strand_(boost::asio::make_strand(executor_of(*engine_))),
      owner_(strand_, never),
      next_advance_(strand_),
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
  done_.on_cancel([weak = weak_from_this()](boost::asio::cancellation_type how) {
    if (const auto self = weak.lock()) self->on_cancelled(how);
  });
  owner_.async_wait([self = shared_from_this()](const boost::system::error_code&) {});
  wake();
  return {};
}

// --- requests from any thread

void run_operation::wake() {
  if (engine_->loops_stopped()) control_.stop();
  boost::asio::post(strand_, [self = shared_from_this()] { self->advance(); });
}

void run_operation::on_cancelled(boost::asio::cancellation_type how) {
  using type = boost::asio::cancellation_type;
  if ((how & type::terminal) == type::none) {
    interrupt(client::cancelled_by_user(), client::shutdown_mode::graceful, [] {});
  } else {
    interrupt(client::cancelled_by_user(), client::shutdown_mode::immediate, [this] { cancel_handlers(); });
  }
}

void run_operation::interrupt(error why, client::shutdown_mode mode, std::function<void()> then) {
  // This is set before the strand gets the request, so that the handler gets no further record meanwhile.
  if (mode == client::shutdown_mode::immediate) {
    interruption_ = interruption::immediate;
  } else {
    interruption before = interruption::none;
    interruption_.compare_exchange_strong(before, interruption::graceful);
  }
  boost::asio::post(strand_, [self = shared_from_this(), why = std::move(why), then = std::move(then)] {
    self->end_with(why);
    then();
    self->advance();
  });
  control_.stop();
}

// --- the result

void run_operation::end_with(error why) {
  if (has_result()) return;
  phase_ = phase::ending;
  result_ = std::move(why);
}

void run_operation::end_with(const std::exception_ptr& thrown, const record_view* record) {
  if (engine_->is_abandoned()) return end_with(closed());
  error why = client::error_of_handler(thrown);
  if (record) {
    const std::string partition = to_string(record->to_topic_partition());
    why = why.with_context("offset " + std::to_string(record->offset()) + " of " + partition);
  }
  end_with(std::move(why));
}

void run_operation::end_successfully() {
  if (interruption_ == interruption::none) end_with(error());
}

void run_operation::end_if_abandoned() {
  if (!engine_->is_abandoned()) return;
  end_with(closed());
  cancel_handlers();
}

void run_operation::on_stop_timeout() {
  end_successfully();
  detach();
  cancel_handlers();
}

void run_operation::complete() {
  KAFKA_ASSERT(phase_ == phase::ending, "a loop completes once, and with a result");
  phase_ = phase::completed;
  {
    client::pending_poll& pending = engine_->async_poll();
    const std::lock_guard lock(pending.mutex);
    pending.loop.reset();
  }
  // Destroy the user's callbacks first, so that nothing they have captured outlives the operation.
  handler_ = {};
  options_.on_error = nullptr;
  done_.complete(std::move(result_));
  next_advance_.cancel();
  owner_.cancel();
}

// --- waiting

void run_operation::advance_by(steady_time when) {
  next_advance_.expires_at(when);
  next_advance_.async_wait([self = shared_from_this()](const boost::system::error_code& cancelled) {
    if (!cancelled) self->advance();
  });
}

void run_operation::wait_for_records(steady_time by) {
  const auto longest = std::min(engine_->keep_alive_interval(), std::chrono::milliseconds(1000));
  advance_by(std::min(by, client::after(longest)));
  engine_->on_ready([weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->wake();
  });
}

}  // namespace kafka::async
