// SPDX-License-Identifier: Apache-2.0
#include "system/compiler.hpp"

#include <array>
#include <cstdint>
#include <limits>

#include "base/backoff.hpp"
#include "support/catch.hpp"

namespace kafka::system {
namespace {

constexpr std::int64_t lowest = std::numeric_limits<std::int64_t>::min();
constexpr std::int64_t highest = std::numeric_limits<std::int64_t>::max();

TEST_CASE("sums and differences overflow at the limits, with and without built-in functions") {
  std::int64_t result = 0;
  CHECK_FALSE(add_overflows(highest - 1, 1, result));
  CHECK(add_overflows(highest, 1, result));
  CHECK(result == lowest);
  CHECK_FALSE(subtract_overflows(-1, lowest, result));
  CHECK(subtract_overflows(0, lowest, result));

  constexpr std::array<std::int64_t, 7> edges = {lowest, lowest + 1, -1, 0, 1, highest - 1, highest};
  for (const std::int64_t left : edges) {
    for (const std::int64_t right : edges) {
      CAPTURE(left, right);
      std::int64_t other = 0;
      CHECK(portable::add_overflows(left, right, other) == add_overflows(left, right, result));
      CHECK(other == result);
      CHECK(portable::subtract_overflows(left, right, other) == subtract_overflows(left, right, result));
      CHECK(other == result);
    }
  }
}

TEST_CASE("the upper half of a product is the same with and without 128-bit integers") {
  constexpr std::uint64_t all = ~std::uint64_t{0};
  CHECK(portable::multiply_high(all, all) == all - 1);
  CHECK(portable::multiply_high(std::uint64_t{1} << 63U, 6) == 3);
  random_source random(1);
  for (int round = 0; round < 1000; ++round) {
    const std::uint64_t left = random.next();
    const std::uint64_t right = random.next();
    REQUIRE(portable::multiply_high(left, right) == multiply_high(left, right));
  }
}

}  // namespace
}  // namespace kafka::system
