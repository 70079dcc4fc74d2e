// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/fetch_size.hpp"

#include <algorithm>

#include "base/backoff.hpp"
#include "support/catch.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

constexpr std::int32_t response_limit = 50 << 20;

/// Reads from a broker that, like Kafka, fills each limit with the beginning of a batch that does not fit.
struct cutting_broker {
  double bytes_per_second = 0;
  std::chrono::milliseconds round_trip{};
  /// Sizes are random between these.
  std::size_t batch_min = 0;
  std::size_t batch_max = 0;
  std::int32_t bytes_min = 1;
  fetch_size size = {};
  random_source random{1};

  /// The part of the link that complete batches use.
  double read(int responses) {
    std::size_t useful = 0;
    std::chrono::duration<double> time{};
    for (int count = 0; count < responses; ++count) {
      const auto limit = static_cast<std::size_t>(size.limit(bytes_min, response_limit));
      const auto per_partition = static_cast<std::size_t>(size.in_whole_batches(1 << 20));
      std::size_t sent = 0;
      std::size_t largest = 0;
      for (std::size_t next = batch(); sent == 0 || sent + next <= limit; next = batch()) {
        const std::size_t room = std::max(next, std::min(per_partition, limit - sent));
        for (std::size_t used = next; used <= room; next = batch(), used += next) {
          useful += next;
          largest = std::max(largest, next);
        }
        sent += room;
      }
      const auto transfer = std::chrono::round<steady_time::duration>(
          std::chrono::duration<double>(static_cast<double>(sent) / bytes_per_second));
      size.on_response({{sent, round_trip, transfer}, largest, round_trip, limit});
      time += round_trip + transfer;
    }
    return static_cast<double>(useful) / bytes_per_second / time.count();
  }
  std::size_t batch() { return batch_min + random.size_below(batch_max - batch_min + 1); }
};

TEST_CASE("fetches use 90 percent of a slow link although the broker cuts off batches") {
  const double rate = GENERATE(32e3, 125e3, 1250e3);
  const auto round_trip = GENERATE(1ms, 20ms, 100ms);
  const std::size_t batch = GENERATE(1000U, 16'000U, 100'000U, 400'000U, 600'000U, 1'000'000U);
  const std::size_t smallest = batch * GENERATE(100U, 99U) / 100;
  CAPTURE(rate, round_trip.count(), batch, smallest);
  cutting_broker broker{rate, round_trip, smallest, batch};
  CHECK(broker.read(200) >= 0.9);
}

TEST_CASE("fetches use 90 percent of a link of 1 Mbit per second with batches of varying sizes") {
  const auto round_trip = GENERATE(1ms, 20ms, 100ms);
  const std::size_t batch = GENERATE(1000U, 16'000U, 100'000U, 400'000U, 1'000'000U);
  CAPTURE(round_trip.count(), batch);
  cutting_broker broker{125e3, round_trip, batch / 4, batch};
  CHECK(broker.read(200) >= 0.9);
}

TEST_CASE("fetches of at least fetch.min.bytes end with a whole batch on a slow link") {
  cutting_broker broker{125e3, 20ms, 300'000, 300'000, 500'000};
  CHECK(broker.read(200) >= 0.9);
  CHECK(broker.size.limit(broker.bytes_min, response_limit) == 600'000);
}

TEST_CASE("a large response that arrives at once lifts the limit, but a small one may have been a burst") {
  const auto [bytes, limit] =
      GENERATE(std::pair{1U << 10U, 256 << 10}, std::pair{32U << 10U, 1 << 20}, std::pair{256U << 10U, response_limit});
  fetch_size size;
  size.on_response({{bytes, 1ms, 0ms}});
  CHECK(size.limit(1, response_limit) == limit);
}

TEST_CASE("fetches reach their limit after two responses on a fast link, even if the broker is distant or slow") {
  cutting_broker broker{1e9, GENERATE(1ms, 300ms, 10'000ms), 16'000, 16'000};
  broker.read(2);
  CHECK(broker.size.limit(1, response_limit) == response_limit);
  broker.size.on_response({{100, 500ms, 0ms}});
  CHECK(broker.size.limit(1, response_limit) == response_limit);
}

TEST_CASE("fetches shrink to two seconds when the link slows down, but stay within the configured bounds") {
  cutting_broker broker{1e9, 1ms, 1000, 1000};
  broker.read(3);
  broker.bytes_per_second = 100e3;
  broker.read(1);
  CHECK(broker.size.limit(1, response_limit) == Approx(200'000).margin(10));
  CHECK(broker.size.limit(500'000, response_limit) == 500'000);
  CHECK(broker.size.limit(500'000, 1000) == 1000);
}

TEST_CASE("fetches grow with the time that a broker needs for its backlog, but not with its waits for new records") {
  const bool has_backlog = GENERATE(false, true);
  fetch_size size;
  size.on_response({{100, 1ms, 0ms}});
  for (int count = 0; count < 3; ++count)
    size.on_response({{256'000, 500ms, 1s}, 0, has_backlog ? std::optional(500ms) : std::nullopt});
  CHECK(size.limit(1, response_limit) == (has_backlog ? 1'024'000 : 512'000));
  CHECK(size.idle_time() == (has_backlog ? 500ms : 1ms));
}

TEST_CASE("two short pauses in a backlog do not count as idle time, but a part of one long wait does") {
  fetch_size size;
  for (const auto wait : {1ms, 40ms, 40ms}) size.on_response({{256'000, wait, 1ms}, 0, wait});
  CHECK(size.idle_time() == 1ms);
  for (const auto wait : {1ms, 500ms}) size.on_response({{256'000, wait, 1ms}, 0, wait});
  CHECK(size.idle_time() == 100ms);
}

TEST_CASE("one response that is cut short only doubles the limit, and a full or last one restores it") {
  fetch_size size;
  const auto first = static_cast<std::size_t>(size.limit(1, response_limit));
  size.on_response({{100, 1ms, 0ms}, 0, 1ms, first, true});
  CHECK(size.inflation() == 2);
  size.on_response(GENERATE(false, true) ? fetch_size::response{{2 * first, 1ms, 4s}, 0, 1ms, 2 * first}
                                         : fetch_size::response{{100, 1ms, 0ms}, 0, 1ms});
  CHECK(static_cast<std::size_t>(size.limit(1, response_limit)) == first);
}

TEST_CASE("slow responses that end at segments raise the limit only if a partition got nothing") {
  const bool starves = GENERATE(false, true);
  fetch_size size;
  for (int count = 0; count < 3; ++count) {
    const auto limit = static_cast<std::size_t>(size.limit(1, response_limit));
    size.on_response({{64'000, 1ms, 1500ms}, 0, 1ms, limit, true, starves});
  }
  CHECK((size.inflation() > 1) == starves);
}

}  // namespace
}  // namespace kafka::client
