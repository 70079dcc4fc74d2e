// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <optional>
#include <stop_token>

#include "client/share/share_attempt.hpp"

namespace kafka::client {

/// Writes the attempt's dead letter and passes the result to it. Once `ending` is triggered, it waits for at most
/// `stop_timeout`. The caller must have disabled cancellation.
[[nodiscard]] boost::asio::awaitable<void> await_letter(share_attempt& attempt, std::stop_token ending = {},
                                                        std::optional<std::chrono::milliseconds> stop_timeout = {});

}  // namespace kafka::client
