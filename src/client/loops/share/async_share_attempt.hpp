// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <boost/asio/awaitable.hpp>

#include <kafka/async_share_consumer.hpp>

#include "client/loops/share/share_loop_end.hpp"

namespace kafka::client {

/// Calls the handler, and writes the dead letter if one is needed. The results are in `attempt`. The loop sets
/// `is_cancelled` when it cancels this coroutine, because the handler may reset the cancellation state.
[[nodiscard]] boost::asio::awaitable<void> await_attempt(share_attempt& attempt,
                                                         const async::share_consumer::any_handler& handler,
                                                         const share_loop_stop& stop,
                                                         const std::atomic<bool>& is_cancelled);

}  // namespace kafka::client
