// SPDX-License-Identifier: Apache-2.0
#include "bench/program/single/arrivals.hpp"

#include <chrono>
#include <cmath>

#include "support/catch.hpp"

namespace kafka::bench {
namespace {

using namespace std::chrono_literals;

TEST_CASE("arrivals have the given rate and exponentially distributed gaps") {
  arrivals schedule(1000, 0ns, 1);
  constexpr int count = 100'000;
  std::chrono::nanoseconds last{};
  int long_gaps = 0;
  for (int number = 0; number < count; ++number) {
    const auto next = schedule.next_time();
    if (next - last > 1ms) ++long_gaps;
    last = next;
  }
  CHECK(std::chrono::abs(last - 100s) < 1s);
  CHECK(std::abs(long_gaps - count / std::exp(1.0)) < 500);
}

TEST_CASE("a tick rounds each arrival up without changing the rate") {
  arrivals exact(20'000, 0ns, 7);
  arrivals rounded(20'000, 1ms, 7);
  for (int number = 0; number < 1000; ++number) {
    REQUIRE(rounded.next_time() == std::chrono::ceil<std::chrono::milliseconds>(exact.next_time()));
  }
}

TEST_CASE("arrivals draw the published sequence of SplitMix64, as the programs of the peers do") {
  arrivals keys(1, 0ns, 0);
  CHECK(keys.next_key() == 0xe220a8397b1dcdafU);
  CHECK(keys.next_key() == 0x6e789e6aa1b965f4U);
}

}  // namespace
}  // namespace kafka::bench
