// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>

#include <kafka/async_share_consumer.hpp>

#include "client/async/async_operation.hpp"
#include "client/engine/share_engine.hpp"
#include "client/progress/loop_options.hpp"

namespace kafka::client {

/// Starts the loop of async::share_consumer::async_run. The caller must have called share_engine::begin_poll(), which
/// the loop ends before it completes `done`.
void start_async_share_loop(std::shared_ptr<share_engine> engine, std::shared_ptr<async_operation<>> done,
                            loop_options options, async::share_consumer::any_handler handler);

}  // namespace kafka::client
