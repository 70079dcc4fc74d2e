// SPDX-License-Identifier: Apache-2.0
#include "cli/session/interrupts.hpp"

#include <csignal>

#include "support/catch.hpp"
#include "unit/cli/pipes_and_signals.hpp"

namespace kafka::cli {
namespace {

TEST_CASE("the deadline for exiting after a signal is below the documented five seconds") {
  CHECK(kafka::cli::interrupts::process_patience < std::chrono::seconds(5));
}

TEST_CASE("a listener that sees a signal itself and leaves at once is still called, and no other") {
  [[maybe_unused]] const test::blocked_signals restored_afterwards;
  for (int attempt = 0; attempt < 50; ++attempt) {
    interrupts interrupted;
    int outer = 0;
    int inner = 0;
    {
      const interrupts::guard first(interrupted, [&] { ++outer; });
      {
        const interrupts::guard second(interrupted, [&] { ++inner; });
        REQUIRE(test::terminate_this_process());
        interrupted.wait();
      }
      REQUIRE(inner == 1);
    }
    REQUIRE(outer == 0);
    REQUIRE(interrupted.signal() == SIGTERM);
  }
}

TEST_CASE("after end_waiting, a timed wait returns at once and wait still waits for the signal") {
  [[maybe_unused]] const test::blocked_signals restored_afterwards;
  interrupts interrupted;
  interrupted.end_waiting();
  interrupted.wait_until(std::chrono::steady_clock::now() + std::chrono::hours(1));
  CHECK_FALSE(interrupted);
  std::thread sending([] { test::terminate_this_process(); });
  interrupted.wait();
  sending.join();
  CHECK(interrupted.signal() == SIGTERM);
}

TEST_CASE("a signal that comes again at once counts as the same one, a later one does not") {
  using namespace std::chrono_literals;
  const std::chrono::steady_clock::time_point first{1h};
  CHECK(interrupts::is_repetition(first, first));
  CHECK(interrupts::is_repetition(first, first + 499ms));
  CHECK_FALSE(interrupts::is_repetition(first, first + 500ms));
}

}  // namespace
}  // namespace kafka::cli
