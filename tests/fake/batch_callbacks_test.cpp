// SPDX-License-Identifier: Apache-2.0
#include "client/produce/batch_callbacks.hpp"

#include "base/backoff.hpp"
#include "support/catch.hpp"
#include "support/heap_watch.hpp"

namespace kafka::client {
namespace {

TEST_CASE("the callbacks of a batch keep their order, indexes and timestamps across gaps and blocks") {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    random_source random(seed);
    batch_callbacks all;
    std::size_t right = 0;
    std::int32_t index = 0;
    timestamp_ms time = 0;
    const std::size_t count = random.size_below(seed < 10 ? 6 : 5000);
    for (std::size_t number = 0; number < count; ++number, ++index) {
      if (random.below(seed) == 0) ++index;
      if (random.below(seed) == 0) ++time;
      const auto check = [&right, number, wanted = delivery{0, index, time}](const delivery_result& result) {
        if (right == number && result.delivery() == wanted) ++right;
      };
      all.add(check, time, index);
    }
    all.for_each([](auto& done, timestamp_ms timestamp, std::int32_t at) { done(delivery{0, at, timestamp}); });
    CHECK(right == count);
    CHECK(all.size() == count);
  }
}

TEST_CASE("the callbacks of a large batch take at most 5 percent more memory than their own size") {
  constexpr std::int32_t count = 70'000;
  const support::heap_watch heap;
  batch_callbacks all;
  for (std::int32_t index = 0; index < count; ++index) all.add([](const delivery_result&) {}, index / 1000, index);
  CHECK(heap.peak() < sizeof(delivery_callback) * count / 20 * 21);
}

}  // namespace
}  // namespace kafka::client
