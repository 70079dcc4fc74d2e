// SPDX-License-Identifier: Apache-2.0
#include "system/coarse_clock.hpp"

#include <chrono>

#include "support/catch.hpp"

namespace kafka::system {
namespace {

TEST_CASE("the coarse clock is never ahead of steady_clock, and catches up with it") {
  using std::chrono::steady_clock;
  const steady_clock::time_point begin = steady_clock::now();
  for (steady_clock::time_point coarse = coarse_now();; coarse = coarse_now()) {
    const steady_clock::time_point exact = steady_clock::now();
    if (coarse > exact) FAIL("the coarse clock is ahead");
    if (coarse >= begin) break;
    if (exact - begin > std::chrono::seconds(30)) FAIL("the coarse clock stays behind");
  }
}

}  // namespace
}  // namespace kafka::system
