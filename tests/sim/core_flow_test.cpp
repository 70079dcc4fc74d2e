// SPDX-License-Identifier: Apache-2.0
// How many requests the producer sends to a slow broker, and whose batches they hold. In virtual time.
#include <algorithm>
#include <map>

#include "rdkafka/cluster/core_rules.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;
using std::chrono::milliseconds;

class slowed_producer : public test::producer_fixture {
 public:
  slowed_producer(producer_config settings, std::int32_t partitions, milliseconds service,
                  const produce_rules& rules = {})
      : producer_fixture(std::move(settings), 1, "4.3", rules), partitions_(partitions) {
    create_topic("t", partitions);
    cluster.control(api_key::produce,
                    [service](auto&) { return fake_verdict{fake_verdict::kind::delay, {}, service}; });
    client.post(event::topic_wanted{"t"});
  }

  /// Sends 50 records a second, to each partition in turn. Returns the longest wait of the batches that completed.
  milliseconds send_for(milliseconds time, bool urgent = false) {
    for (; time > 0ms; time -= 20ms) {
      send("t", "steady", next_++ % partitions_, urgent);
      client.run_for(20ms);
    }
    steady_time::duration longest{};
    for (const completed_batch& one : client.take(&actions::batches)) {
      REQUIRE_FALSE(one.failure);
      longest = std::max(longest, one.completed_at - one.batch->opened_at);
    }
    REQUIRE(longest > 0ms);
    return std::chrono::duration_cast<milliseconds>(longest);
  }

 private:
  std::int32_t partitions_;
  std::int32_t next_ = 0;
};

TEST_CASE("records wait for three requests of a slow broker at most, whatever the number of partitions") {
  const bool urgent = GENERATE(false, true);
  slowed_producer tested({}, GENERATE(1, 50, 500), 200ms);
  tested.send_for(3s, urgent);
  CHECK(tested.send_for(20s, urgent) <= 610ms);
}

TEST_CASE("batches do not pile up if a broker needs more than two percent of the delivery timeout per request") {
  slowed_producer tested({.delivery_timeout = 10s}, 1, 500ms);
  tested.send_for(15s);
  CHECK(tested.send_for(30s) <= 1510ms);
}

TEST_CASE("while thousands of small batches are in flight, each partition waits for its response") {
  const auto [rules, default_mebibytes] =
      GENERATE(std::pair(produce_rules{}, 32U), std::pair(rdkafka::fixed_produce_rules, 1024U));
  const auto [partitions, times_default, batches_of_each] =
      GENERATE(std::tuple(1000, 1U, 3), std::tuple(3200, 1U, 2), std::tuple(3200, 3U, 3));
  slowed_producer tested({.acks = acks::leader, .buffer_memory = (times_default * default_mebibytes) << 20U},
                         partitions, 100ms, rules);
  tested.client.run_for(1s);
  for (int round = 0; round < 3; ++round) {
    for (std::int32_t partition = 0; partition < partitions; ++partition) tested.send("t", "v", partition);
    tested.client.run_for(10ms);
  }
  tested.client.run_for(1s);
  CHECK(std::ssize(tested.completed()) == partitions * batches_of_each);
  CHECK(tested.values("t", partitions - 1).size() == 3);
}

TEST_CASE("partitions take turns if a request to a slow broker cannot hold a batch of each") {
  slowed_producer tested({.batch_bytes_max = 1000, .request_bytes_max = 2000}, 4, 200ms);
  for (std::int32_t partition = 0; partition < 4; ++partition) {
    for (int count = 0; count < 100; ++count) tested.send("t", std::string(800, 'x'), partition);
  }
  tested.client.run_for(20s);
  std::map<std::int32_t, int> written;
  for (const completed_batch& one : tested.completed()) ++written[one.batch->partition.partition];
  for (std::int32_t partition = 0; partition < 4; ++partition) CHECK(written[partition] >= 20);
}

TEST_CASE("a record that expires while it waits for its turn names the broker, and is marked as not written") {
  slowed_producer tested({.delivery_timeout = 5s}, 6, 60s);
  for (std::int32_t partition = 0; partition < 6; ++partition) {
    tested.send("t", "v", partition);
    tested.client.run_for(10ms);
  }
  REQUIRE(tested.run_until_completed(6, 6s));
  CHECK(tested.done[5].failure.outcome() == write_outcome::not_written);
  CHECK_THAT(tested.done[5].failure.message(), Catch::Contains("broker 1 has not responded to an earlier request"));
}

}  // namespace
}  // namespace kafka::client
