// SPDX-License-Identifier: Apache-2.0
#include "client/progress/revocation_rule.hpp"

#include "support/catch.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

struct revoked_partition {
  consumer_config config;
  revocation_state state{.since = steady_time() + 1h};

  [[nodiscard]] revocation_step step_after(std::chrono::milliseconds time) const {
    return next_revocation_step(config, state, state.since + time);
  }
};

TEST_CASE_METHOD(revoked_partition, "a revocation waits for handlers for two thirds of max.poll.interval.ms") {
  CHECK(step_after(0ms) == revocation_step::give_up);
  config.max_poll_interval = 30s;
  state.has_running_handlers = true;
  state.may_commit = GENERATE(true, false);
  CHECK(step_after(19'999ms) == revocation_step::wait_for_handlers);
  CHECK(step_after(20s) == revocation_step::give_up);
}

TEST_CASE_METHOD(revoked_partition, "a revocation waits for a dead letter only while its record can be committed") {
  state.has_letters_in_flight = true;
  CHECK(step_after(1999ms) == revocation_step::wait_for_letters);
  CHECK(step_after(2s) == revocation_step::give_up);
  SECTION("the partition is lost") {
    state.may_commit = false;
  }
  SECTION("the consumer is closed") {
    state.is_consumer_closed = true;
  }
  SECTION("stop_timeout has expired") {
    config.stop_timeout = 1s;
    state.stopped_at = state.since - 1s;
  }
  CHECK(step_after(0ms) == revocation_step::give_up);
}

}  // namespace
}  // namespace kafka::client
