// SPDX-License-Identifier: Apache-2.0
#include "cli/session/interrupts.hpp"

#include <csignal>

#include <unistd.h>

#include "support/catch.hpp"

namespace kafka::cli {
namespace {

TEST_CASE("a listener that sees a signal itself and leaves at once is still called, and no other") {
  ::sigset_t before;
  ::pthread_sigmask(SIG_SETMASK, nullptr, &before);
  for (int attempt = 0; attempt < 50; ++attempt) {
    interrupts interrupted;
    int outer = 0;
    int inner = 0;
    {
      const interrupts::guard first(interrupted, [&] { ++outer; });
      {
        const interrupts::guard second(interrupted, [&] { ++inner; });
        REQUIRE(::kill(::getpid(), SIGTERM) == 0);
        interrupted.wait();
      }
      REQUIRE(inner == 1);
    }
    REQUIRE(outer == 0);
    REQUIRE(interrupted.signal() == SIGTERM);
  }
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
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
