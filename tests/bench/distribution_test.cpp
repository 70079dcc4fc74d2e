// SPDX-License-Identifier: Apache-2.0
#include "bench/program/result/distribution.hpp"

#include <algorithm>
#include <random>
#include <vector>

#include "bench/program/histogram.hpp"
#include "support/catch.hpp"

namespace kafka::bench {
namespace {

TEST_CASE("merged distributions equal one of all values, whose percentiles are at most a 128th too high") {
  std::mt19937_64 random(1);
  std::vector<std::uint64_t> values(10'000);
  distribution all;
  distribution merged;
  const auto others = std::make_unique<histogram>();
  for (std::uint64_t& each : values) {
    each = random() >> (14 + random() % 50);  // up to two weeks
    all.add(each);
    each % 2 == 0 ? merged.add(each) : others->add(static_cast<std::int64_t>(each));
  }
  distribution second;
  others->for_each([&second](std::uint64_t highest, std::uint64_t times) { second.add(highest, times); });
  merged.merge(second);
  CHECK(merged == all);

  std::ranges::sort(values);
  for (const std::size_t rank : {5000U, 9900U, 9999U, 10'000U}) {
    const double exact = static_cast<double>(values[rank - 1]) / 1e9;
    const double share = static_cast<double>(rank) / 10'000;
    CHECK(all.seconds_at(share) >= exact);
    CHECK(all.seconds_at(share) <= exact * (1 + 1.0 / 128));
    CHECK(all.coarse().seconds_at(share) <= exact * (1 + 1.0 / 16));
  }
}

TEST_CASE("values that were expected and never added are above every percentile") {
  distribution some;
  some.add(1'000'000'000, 99);
  CHECK(some.seconds_at(0.99, 100) == 1);
  CHECK(!some.seconds_at(0.999, 100));
  CHECK(!distribution().seconds_at(0.5));
}

}  // namespace
}  // namespace kafka::bench
