// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/rate_search.hpp"

#include <algorithm>

#include "support/catch.hpp"

namespace kafka::bench {
namespace {

/// Rates above `limit` are rejected, and so is step number `hiccup`. At most `capacity` gets through.
std::pair<double, int> search_on(double limit, double capacity, int hiccup = -1) {
  rate_search search(1000);
  int steps = 0;
  for (; search.next(); ++steps)
    search.report(*search.next() <= limit && steps != hiccup, std::min(*search.next(), capacity));
  return {search.best(), steps};
}

TEST_CASE("a search ends within 6 percent of the limit, whether throughput or latency sets it") {
  for (double limit = 2; limit < 1e8; limit *= 1.37) {
    for (const double capacity : {limit * 0.8, limit, limit * 1.3, limit * 100}) {
      INFO(limit << " of " << capacity);
      const auto [best, steps] = search_on(limit, capacity);
      REQUIRE(best <= limit);
      REQUIRE(best >= limit / 1.06);
      REQUIRE(steps <= 22);
    }
  }
}

TEST_CASE("one disturbed step does not keep a search far below the limit") {
  CHECK(search_on(1e6, 1e6, 2).first >= 1e6 / 1.06);
}

TEST_CASE("measurements that fail find a lower limit within a tenth, even if hardly anything got through") {
  for (const double limit : {990.0, 800.0, 600.0, 300.0}) {
    for (const double reached : {limit, 1.0}) {
      rate_confirmation rates(1000);
      double best = 0;
      for (; rates.next(); rates.report(*rates.next() <= limit, reached)) {
        if (*rates.next() <= limit) best = *rates.next();
      }
      CHECK(best >= limit / 1.1);
    }
  }
}

TEST_CASE("a search ends without a rate if none is acceptable") {
  const auto [best, steps] = search_on(0, 1e6);
  CHECK(best == 0);
  CHECK(steps <= 6);
}

}  // namespace
}  // namespace kafka::bench
