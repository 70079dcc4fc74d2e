// SPDX-License-Identifier: Apache-2.0
#include "system/coarse_clock.hpp"

#include <chrono>

#include "support/catch.hpp"

namespace kafka::system {
namespace {

TEST_CASE("the coarse clock is never ahead of steady_clock, and catches up with it") {
  using std::chrono::steady_clock;
  const steady_clock::time_point begin = steady_clock::now();
  steady_clock::time_point coarse;
  steady_clock::time_point exact;
  do {
    coarse = coarse_now();
    exact = steady_clock::now();
  } while (coarse <= exact && coarse < begin && exact - begin < std::chrono::seconds(30));
  CHECK((coarse <= exact));
  CHECK((coarse >= begin));
}

}  // namespace
}  // namespace kafka::system
