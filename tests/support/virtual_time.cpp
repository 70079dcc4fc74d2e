// SPDX-License-Identifier: Apache-2.0
// Runs each test case of the program in virtual time, unless it has the tag [real_time] or KAFKA_TEST_REAL_TIME is set.
// KAFKA_TEST_SEED chooses another order in which the threads run.
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <string>

#define CATCH_CONFIG_EXTERNAL_INTERFACES
#include "random/world/world.hpp"
#include "support/catch.hpp"

namespace kafka::test {
namespace {

#if __has_include(<catch2/catch_all.hpp>)
using listener = Catch::EventListenerBase;
#else
using listener = Catch::TestEventListenerBase;
#endif

/// The TIMEOUT of kafka_add_test, so that a test that would be too slow in real time fails here, too.
constexpr std::chrono::nanoseconds time_limit = std::chrono::minutes(5);

void report_hang() {
  std::fputs("The test has not ended after five minutes of virtual time.\n", stderr);
  std::abort();  // Catch2 then names the test and its last assertion
}

class virtual_time : public listener {
 public:
  using listener::listener;

  void testCaseStarting(const Catch::TestCaseInfo& test) override {
    is_virtual_ = !std::getenv("KAFKA_TEST_REAL_TIME") && test.tagsAsString().find("[real_time]") == std::string::npos;
    if (!is_virtual_) return;
    const char* const seed = std::getenv("KAFKA_TEST_SEED");
    world::enter(seed ? std::stoull(seed) : 1, world::threading::serial, time_limit.count(), report_hang);
    world::ensure_preemption();
  }

  void testCaseEnded(const Catch::TestCaseStats& result) override {
    if (!is_virtual_) return;
    // Detached threads get a second to end. After a failure, this may be Catch2's handler for a crash.
    if (result.totals.assertions.allOk()) world::pass_ns(1'000'000'000);
    world::leave();
  }

 private:
  bool is_virtual_ = false;
};

CATCH_REGISTER_LISTENER(virtual_time)

}  // namespace
}  // namespace kafka::test
