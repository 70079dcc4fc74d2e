// SPDX-License-Identifier: Apache-2.0
// Dead letters of share groups in coroutines.
#include "client/loops/share/async_share_dead_letters.hpp"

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
#include <utility>

#include "base/construct.hpp"
#include "client/engine/client_base.hpp"

namespace kafka::client {

namespace {

/// Runs on a strand of its own, because the write's result and the stop come from any thread.
boost::asio::awaitable<error> outcome_of_letter(share_attempt& attempt, std::stop_token overdue) {
  struct letter_wait {
    boost::asio::steady_timer timer;
    error outcome = {};
  };
  const boost::asio::any_io_executor strand = co_await boost::asio::this_coro::executor;
  const auto wait = std::make_shared<letter_wait>(letter_wait{{strand, never}});
  const auto end_with = [weak = std::weak_ptr(wait)](const error& outcome) {
    if (const auto alive = weak.lock()) {
      boost::asio::post(alive->timer.get_executor(), [alive, outcome] {
        if (alive->timer.cancel() > 0) alive->outcome = outcome;
      });
    }
  };
  attempt.write(std::chrono::steady_clock::now(), end_with);
  const std::stop_callback give_up(std::move(overdue), [&] { end_with(letter_too_late()); });
  boost::system::error_code ignored;
  co_await wait->timer.async_wait(boost::asio::redirect_error(boost::asio::use_awaitable, ignored));
  co_return wait->outcome;
}

}  // namespace

boost::asio::awaitable<void> await_attempt(share_attempt& attempt, const async::share_consumer::any_handler& handler,
                                           const ending_tokens& ending, const std::atomic<bool>* was_cancelled) {
  const std::stop_token& token = ending.for_handler(attempt.record());
  std::exception_ptr thrown;
  try {
    if (attempt.needs_handler()) co_await handler(attempt.record(), token);
  } catch (...) {
    thrown = std::current_exception();
  }
  // The handler may have ended on another executor, but only the coroutine's own may touch a cancellation. A loop's
  // flag is read at once, because a cancellation during the way back would release a record that has been processed.
  const bool throws = co_await boost::asio::this_coro::throw_if_cancelled();
  co_await boost::asio::this_coro::throw_if_cancelled(false);
  if (!was_cancelled) co_await boost::asio::dispatch(boost::asio::use_awaitable);
  co_await boost::asio::this_coro::throw_if_cancelled(throws);
  const boost::asio::cancellation_state state = co_await boost::asio::this_coro::cancellation_state;
  const bool is_cancelled =
      was_cancelled ? was_cancelled->load() : state.cancelled() != boost::asio::cancellation_type::none;
  // A handler that catches all exceptions also returns after its cancellation, with its work undone.
  if (is_cancelled && !thrown) thrown = std::make_exception_ptr(cancelled_by_user());
  const bool has_heard_stop = handler.takes_token() && token.stop_requested();
  if (has_heard_stop) thrown = nullptr;
  if (!attempt.needs_letter(std::move(thrown), is_cancelled || has_heard_stop)) co_return;
  co_await boost::asio::this_coro::throw_if_cancelled(false);
  co_await boost::asio::dispatch(boost::asio::use_awaitable);
  co_await boost::asio::this_coro::reset_cancellation_state(boost::asio::disable_cancellation());
  const boost::asio::any_io_executor strand = boost::asio::make_strand(co_await boost::asio::this_coro::executor);
  const error outcome =
      co_await boost::asio::co_spawn(strand, outcome_of_letter(attempt, ending.overdue), boost::asio::use_awaitable);
  attempt.on_written(outcome, std::chrono::steady_clock::now());
}

}  // namespace kafka::client
