// SPDX-License-Identifier: Apache-2.0
// When the producer sends a batch that is not full, in virtual time.
#include "support/client_fixtures.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

class lingering_producer : public test::producer_fixture {
 public:
  lingering_producer(producer_config settings, std::int32_t brokers, std::int32_t partitions)
      : producer_fixture(std::move(settings), brokers) {
    create_topic("t", partitions);
  }

  /// Sends one record to each of these partitions, with responses that take `round_trip`, and forgets the results.
  void warm_up(std::int32_t partitions, std::chrono::milliseconds round_trip = 0ms) {
    client.post(event::topic_wanted{"t"});
    client.set_cut_off(true);
    for (std::int32_t index = 0; index < partitions; ++index) send("t", "warm up", index, true);
    client.run_for(round_trip);
    client.set_cut_off(false);
    REQUIRE(run_until_completed(static_cast<std::size_t>(partitions)));
    done.clear();
  }

  /// How long each completed batch waited before it was sent.
  std::vector<std::chrono::milliseconds> waits() {
    std::vector<std::chrono::milliseconds> out;
    for (const completed_batch& one : completed())
      out.push_back(std::chrono::floor<std::chrono::milliseconds>(one.batch->first_sent_at - one.batch->opened_at));
    return out;
  }
};

TEST_CASE("when the linger time of a batch ends, its request takes all batches for that broker and no others") {
  lingering_producer tested({.linger = 50ms}, 2, 4);
  REQUIRE(tested.partition("t", 0).leader == tested.partition("t", 2).leader);
  REQUIRE(tested.partition("t", 0).leader != tested.partition("t", 1).leader);
  tested.warm_up(GENERATE(0, 4));
  const std::size_t before = tested.requests(api_key::produce);
  tested.send("t", "first", 0);
  tested.client.run_for(40ms);
  tested.send("t", "same broker", 2);
  tested.send("t", "other broker", 1);
  tested.client.run_for(10ms);
  CHECK(tested.requests(api_key::produce) == before + 1);
  CHECK(tested.waits() == std::vector{50ms, 10ms});
  tested.client.run_for(40ms);
  CHECK(tested.waits() == std::vector{50ms, 10ms, 50ms});
}

TEST_CASE("a full batch is sent without the batches that linger for its broker") {
  lingering_producer tested({.linger = 50ms, .batch_bytes_max = 1000}, 1, 2);
  tested.warm_up(2);
  tested.send("t", "lingers", 1);
  tested.send("t", std::string(600, 'x'), 0);
  tested.send("t", std::string(600, 'y'), 0);
  CHECK(tested.waits() == std::vector{0ms});
  tested.client.run_for(50ms);
  CHECK(tested.waits() == std::vector{0ms, 50ms, 50ms});
}

TEST_CASE("a batch waits for responses only if the distance of the broker does not explain the requests in flight") {
  const auto [round_trip, batches] = GENERATE(std::pair{0ms, 6U}, std::pair{50ms, 10U});
  lingering_producer tested({.idempotence = idempotence::off, .in_flight_max = 20}, 1, 1);
  tested.warm_up(1, round_trip);
  tested.client.set_round_trip(round_trip);
  for (int count = 0; count < 40; ++count) {
    tested.send("t", "steady");
    tested.client.run_for(tested.config.linger);
  }
  tested.client.run_for(round_trip);
  tested.completed();
  tested.done.clear();
  tested.client.set_cut_off(true);
  for (int count = 0; count < 10; ++count) {
    tested.send("t", "steady");
    tested.client.run_for(tested.config.linger);
  }
  tested.client.set_cut_off(false);
  REQUIRE(tested.client.run_until([&] { return tested.values("t").size() == 51; }));
  tested.client.run_for(round_trip);
  CHECK(tested.completed().size() == batches);
}

TEST_CASE("records of a partition that may send no more requests share one batch until a response arrives") {
  lingering_producer tested({.in_flight_max = 1}, 1, 1);
  tested.warm_up(1);
  tested.client.set_cut_off(true);
  for (int count = 0; count < 10; ++count) {
    tested.send("t", "steady");
    tested.client.run_for(tested.config.linger);
  }
  tested.client.set_cut_off(false);
  tested.client.nudge();
  REQUIRE(tested.completed().size() == 2);
  CHECK(tested.done[1].batch->record_count() == 9);
}

}  // namespace
}  // namespace kafka::client
