// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/consume/reading_timer.hpp"

#include "support/catch.hpp"

TEST_CASE("activity restarts the idle time but not the duration") {
  using namespace std::chrono_literals;
  const kafka::cli::reading_timer::time_point start;
  kafka::cli::reading_timer timer(10s, 3s, start);
  CHECK_FALSE(timer.is_idle(start + 2999ms));
  CHECK(timer.is_idle(start + 3s));
  timer.note_activity(start + 9s);
  CHECK_FALSE(timer.is_idle(start + 11s));
  CHECK_FALSE(timer.is_over(start + 9999ms));
  CHECK(timer.is_over(start + 10s));
}

TEST_CASE("a poll does not wait beyond the duration") {
  using namespace std::chrono_literals;
  const kafka::cli::reading_timer::time_point start;
  const kafka::cli::reading_timer timer(10s, std::nullopt, start);
  CHECK(timer.wait(1s, start) == 1s);
  CHECK(timer.wait(1s, start + 9700ms) == 300ms);
  CHECK(timer.wait(1s, start + 11s) == 0ms);
  CHECK_FALSE(timer.is_idle(start + 1000h));
}
