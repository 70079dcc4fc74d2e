// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <kafka/consumer.hpp>
#include <kafka/record.hpp>

#include "client/engine/consumer_engine.hpp"
#include "client/loops/sequential/loop_goal.hpp"
#include "client/progress/loop_options.hpp"

namespace kafka::client {

/// consumer::run and run_batches. They end when a stop is requested or an exception ends the loop. With a
/// `goal`, the first is consumer::catch_up.
void run_records(consumer_engine& engine, const loop_handler<void, const record_view&>& handler,
                 const loop_options& options, loop_goal* goal = nullptr);
void run_batches(consumer_engine& engine, const loop_handler<void, const records&>& handler,
                 const loop_options& options);

}  // namespace kafka::client
