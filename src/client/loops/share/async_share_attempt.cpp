// SPDX-License-Identifier: Apache-2.0
#include "client/loops/share/async_share_attempt.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/dispatch.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <boost/asio/this_coro.hpp>
#include <kafka/async.hpp>
#include <memory>
#include <stop_token>

#include "client/engine/client_base.hpp"

namespace kafka::client {

namespace {

/// Must run on a strand of its own, because the result comes from any thread.
boost::asio::awaitable<error> await_letter(share_attempt& attempt, const share_loop_stop& stop) {
  struct result_slot {
    /// Never expires. Cancelling it resumes the coroutine.
    boost::asio::steady_timer timer;
    error result = {};
  };
  const boost::asio::any_io_executor strand = co_await boost::asio::this_coro::executor;
  const auto slot = std::make_shared<result_slot>(result_slot{{strand, never}});
  // The write may outlive the execution context, and so must not keep the timer alive.
  const auto resume = [weak = std::weak_ptr(slot)](const error& result) {
    const auto alive = weak.lock();
    if (!alive) return;
    boost::asio::post(alive->timer.get_executor(), [alive, result] {
      alive->result = result;
      alive->timer.cancel();
    });
  };
  const letter_wait wait(attempt, stop, resume);
  boost::system::error_code ignored;
  co_await slot->timer.async_wait(boost::asio::redirect_error(boost::asio::use_awaitable, ignored));
  co_return slot->result;
}

}  // namespace

boost::asio::awaitable<void> await_attempt(share_attempt& attempt, const async::share_consumer::any_handler& handler,
                                           const share_loop_stop& stop, const std::atomic<bool>& is_cancelled) {
  const std::stop_token& token = stop.token_for(attempt.record());
  std::exception_ptr thrown;
  try {
    if (attempt.needs_handler()) co_await handler(attempt.record(), token);
  } catch (...) {
    thrown = std::current_exception();
  }

  // The handler may have ended on another executor. Its record is acknowledged right there, because a cancellation or
  // close during the way back would release a record that has been processed.
  if (handler.takes_token() && token.stop_requested()) {
    // The handler may have returned early, or thrown because of its token.
    attempt.on_handler_ended(nullptr, true);
  } else if (is_cancelled) {
    // A handler that catches all exceptions also returns after its cancellation, with its work undone.
    if (!thrown) thrown = std::make_exception_ptr(cancelled_by_user());
    attempt.on_handler_ended(thrown, true);
  } else {
    attempt.on_handler_ended(thrown);
  }
  if (!attempt.needs_letter()) co_return;

  // A cancellation must not end the wait for the letter. Only the coroutine's own executor may change that state.
  co_await boost::asio::this_coro::throw_if_cancelled(false);
  co_await boost::asio::dispatch(boost::asio::use_awaitable);
  co_await boost::asio::this_coro::reset_cancellation_state(boost::asio::disable_cancellation());
  const boost::asio::any_io_executor strand = boost::asio::make_strand(co_await boost::asio::this_coro::executor);
  const error result = co_await boost::asio::co_spawn(strand, await_letter(attempt, stop), boost::asio::use_awaitable);
  attempt.on_letter_ended(result, std::chrono::steady_clock::now());
}

}  // namespace kafka::client
