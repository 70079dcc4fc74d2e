// SPDX-License-Identifier: Apache-2.0
// Dead letters of share groups in coroutines.
#include "client/facade/async_share_dead_letters.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <boost/asio/this_coro.hpp>
#include <kafka/async.hpp>
#include <memory>
#include <utility>

#include "client/engine/client_base.hpp"
#include "client/loops/share_loop.hpp"

namespace kafka::client {

namespace {

/// Runs on a strand of its own, because the write's result and the stop come from any thread.
boost::asio::awaitable<error> outcome_of_letter(share_attempt& attempt, std::stop_token ending,
                                                std::optional<std::chrono::milliseconds> stop_timeout) {
  struct letter_wait {
    boost::asio::steady_timer timer;
    error outcome = letter_too_late();
  };
  const boost::asio::any_io_executor strand = co_await boost::asio::this_coro::executor;
  const auto wait = std::make_shared<letter_wait>(letter_wait{{strand, never}});
  const auto end_by = [weak = std::weak_ptr(wait)](steady_time until, const error& outcome) {
    if (const auto alive = weak.lock()) {
      boost::asio::post(alive->timer.get_executor(), [alive, until, outcome] {
        if (until >= alive->timer.expiry()) return;
        alive->outcome = outcome;
        alive->timer.expires_at(until);
      });
    }
  };
  attempt.write(std::chrono::steady_clock::now(), [end_by](const error& failure) { end_by(steady_time(), failure); });
  const std::stop_callback on_end(std::move(ending), [&] {
    if (stop_timeout) end_by(after(*stop_timeout), letter_too_late());
  });
  // Each change of the expiry cancels the wait.
  for (boost::system::error_code changed = boost::asio::error::operation_aborted; changed;)
    co_await wait->timer.async_wait(boost::asio::redirect_error(boost::asio::use_awaitable, changed));
  co_return wait->outcome;
}

// The arguments are passed by value, because the coroutine may outlive the function that starts it.
// NOLINTBEGIN(performance-unnecessary-value-param)
boost::asio::awaitable<void> handle_or_write(
    std::shared_ptr<const std::pair<share_rules, async::share_consumer::record_handler>> wrapped,
    acquired_record record) {
  // NOLINTEND(performance-unnecessary-value-param)
  share_attempt attempt(wrapped->first, record);
  std::exception_ptr thrown;
  try {
    if (attempt.needs_handler()) co_await wrapped->second(record);
  } catch (...) {
    thrown = std::current_exception();
  }
  const boost::asio::cancellation_state cancellation = co_await boost::asio::this_coro::cancellation_state;
  const bool is_cancelled = cancellation.cancelled() != boost::asio::cancellation_type::none;
  // As in the loop, a cancelled handler that returns has failed. On the last attempt, its record needs a letter.
  if (is_cancelled && !thrown) thrown = std::make_exception_ptr(cancelled_by_user());
  if (attempt.needs_letter(thrown, is_cancelled)) {
    co_await boost::asio::this_coro::reset_cancellation_state(boost::asio::disable_cancellation());
    co_await await_letter(attempt);
  }
  if (attempt.problem) std::rethrow_exception(attempt.problem);
}

}  // namespace

boost::asio::awaitable<void> await_letter(share_attempt& attempt, std::stop_token ending,
                                          std::optional<std::chrono::milliseconds> stop_timeout) {
  const boost::asio::any_io_executor strand = boost::asio::make_strand(co_await boost::asio::this_coro::executor);
  const error outcome = co_await boost::asio::co_spawn(
      strand, outcome_of_letter(attempt, std::move(ending), stop_timeout), boost::asio::use_awaitable);
  attempt.on_written(outcome, std::chrono::steady_clock::now());
}

}  // namespace kafka::client

namespace kafka::async {

share_consumer::record_handler with_dead_letters(producer& writer, dead_letter_options options,
                                                 share_consumer::record_handler handler) {
  const auto send = [&writer](const message& letter, client::letter_callback done) {
    const auto failure = std::make_shared<error>();
    writer.async_send(letter, *failure,
                      [failure, done = std::move(done)](boost::system::error_code, delivery) { done(*failure); });
  };
  client::share_rules rules = client::rules_of(std::move(options), static_cast<bool>(handler), {send});
  const auto wrapped = std::make_shared<const std::pair<client::share_rules, share_consumer::record_handler>>(
      std::move(rules), std::move(handler));
  return client::letter_handler<share_consumer::record_handler>{
      [wrapped](const acquired_record& record) { return client::handle_or_write(wrapped, record); },
      wrapped->first.stated_limit};
}

}  // namespace kafka::async
