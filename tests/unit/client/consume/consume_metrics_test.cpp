// SPDX-License-Identifier: Apache-2.0
#include "client/consume/consume_metrics.hpp"

#include "support/catch.hpp"
#include "unit/start_time.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

using test::start;

record_chunk chunk_of(const std::shared_ptr<const std::string>& topic, std::size_t count, std::size_t fetched_bytes) {
  record_chunk out;
  out.topic = topic;
  out.count = count;
  out.fetched_bytes = fetched_bytes;
  return out;
}

TEST_CASE("records are counted for each topic and for all, and a batch once, however many polls return it") {
  const auto a = std::make_shared<const std::string>("a");
  const auto b = std::make_shared<const std::string>("b");
  consume_metrics metrics;
  metrics.count({chunk_of(a, 3, 100), chunk_of(b, 2, 70), chunk_of(a, 5, 90)}, start);
  metrics.count({chunk_of(b, 4, 0)}, start);  // the rest of the former
  const consumer_metrics seen = metrics.snapshot();
  REQUIRE(seen.total.records == 14);
  REQUIRE(seen.total.batches == 3);
  REQUIRE(seen.total.bytes == 260);
  REQUIRE(seen.topics.size() == 2);
  REQUIRE(seen.topics.at("a").records == 8);
  REQUIRE(seen.topics.at("a").batches == 2);
  REQUIRE(seen.topics.at("b").records == 6);
  REQUIRE(seen.topics.at("b").bytes == 70);
  REQUIRE(seen.poll_records.count == 2);
  REQUIRE(seen.poll_records.min == 4);
  REQUIRE(seen.poll_records.max == 10);
}

TEST_CASE("handling takes from a poll that returned something until the next") {
  const auto topic = std::make_shared<const std::string>("a");
  consume_metrics metrics;
  metrics.begin_poll(start);
  metrics.count({chunk_of(topic, 1, 10)}, start + 1s);
  metrics.begin_poll(start + 4s);
  metrics.begin_poll(start + 9s);  // the one before returned nothing
  const summary seen = metrics.snapshot().handling_time_us;
  REQUIRE(seen.count == 1);
  REQUIRE(seen.sum == 3'000'000);
}

TEST_CASE("fetches are counted by broker, commits by their outcome, and generations once each") {
  consume_metrics metrics;
  metrics.count(observed_request{1, 1000, 2ms, false});
  metrics.count(observed_request{1, 0, 6ms, true, 250});
  metrics.count(observed_request{3, 0, 1ms, false, 40});
  metrics.count(observed_request{3, 7, 1ms, false, 30});
  metrics.count_commit(5ms, false);
  metrics.count_commit(9ms, true);
  for (const std::int32_t generation : {-1, 4, 4, -1, 5}) metrics.count_generation(generation);
  metrics.count_lost(2);
  const consumer_metrics seen = metrics.snapshot();
  REQUIRE(seen.brokers.size() == 2);
  REQUIRE(seen.brokers.at(1).requests == 2);
  REQUIRE(seen.brokers.at(1).requests_failed == 1);
  REQUIRE(seen.brokers.at(1).bytes_received == 1000);
  REQUIRE(seen.brokers.at(1).request_latency_us.max == 6000);
  REQUIRE(seen.brokers.at(1).throttle_ms == 250);
  REQUIRE(seen.brokers.at(3).throttle_ms == 70);
  REQUIRE(seen.brokers.at(3).bytes_received == 7);
  REQUIRE(seen.commits == 2);
  REQUIRE(seen.commits_failed == 1);
  REQUIRE(seen.commit_time_us.sum == 14'000);
  REQUIRE(seen.generations == 2);
  REQUIRE(seen.partitions_lost == 2);
}

}  // namespace
}  // namespace kafka::client
