// SPDX-License-Identifier: Apache-2.0
#include "client/progress/shutdown_rule.hpp"

#include "support/catch.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

struct stopped_loop {
  consumer_config config;
  shutdown_state state{.stopped_at = steady_time() + 1h};

  [[nodiscard]] shutdown_step step_after(std::chrono::milliseconds time) const {
    return next_shutdown_step(config, state, state.stopped_at + time);
  }
};

TEST_CASE_METHOD(stopped_loop, "an ending loop waits for its handlers until stop_timeout") {
  CHECK(step_after(0ms) == shutdown_step::finish);
  state.has_running_handlers = true;
  state.mode = GENERATE(shutdown_mode::graceful, shutdown_mode::immediate);
  CHECK(step_after(24h) == shutdown_step::wait_for_handlers);
  config.stop_timeout = 5s;
  CHECK(step_after(4999ms) == shutdown_step::wait_for_handlers);
  CHECK(step_after(5s) == shutdown_step::cancel_handlers);
}

TEST_CASE_METHOD(stopped_loop, "an ending loop waits for a dead letter only for a limited time") {
  state.has_letters_in_flight = true;
  std::chrono::milliseconds limit = 2s;
  SECTION("by default") {}
  SECTION("with a short max.poll.interval.ms") {
    config.max_poll_interval = 2s;
    limit = 500ms;
  }
  SECTION("with a short stop_timeout") {
    config.stop_timeout = 300ms;
    limit = 300ms;
  }
  CHECK(step_after(limit - 1ms) == shutdown_step::wait_for_letters);
  CHECK(step_after(limit) == shutdown_step::finish);
}

TEST_CASE_METHOD(stopped_loop, "a cancelled loop and a closed consumer wait for no dead letter") {
  state.has_letters_in_flight = true;
  SECTION("cancelled") {
    state.mode = shutdown_mode::immediate;
  }
  SECTION("closed") {
    state.is_consumer_closed = true;
  }
  CHECK(step_after(0ms) == shutdown_step::finish);
}

}  // namespace
}  // namespace kafka::client
