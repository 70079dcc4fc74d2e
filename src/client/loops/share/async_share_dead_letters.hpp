// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <boost/asio/awaitable.hpp>

#include <kafka/async_share_consumer.hpp>

#include "client/loops/share/share_loop.hpp"

namespace kafka::client {

/// make_attempt() for coroutines. Cancellation does not end the wait for a dead letter. A loop sets `was_cancelled`
/// when it cancels the call, because the handler may have reset the cancellation state.
[[nodiscard]] boost::asio::awaitable<void> await_attempt(share_attempt& attempt,
                                                         const async::share_consumer::any_handler& handler,
                                                         const ending_tokens& ending,
                                                         const std::atomic<bool>* was_cancelled = nullptr);

}  // namespace kafka::client
