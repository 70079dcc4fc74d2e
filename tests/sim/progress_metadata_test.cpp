// SPDX-License-Identifier: Apache-2.0
// Whether clients keep working when a node reports outdated metadata, or an address leads to another broker.
#include "sim/progress_world.hpp"
#include "sim/seeds.hpp"

namespace kafka::test {
namespace {

/// A producer and a reader on three nodes, which meet one incident. Every partition has a running leader throughout.
class incident_world {
 public:
  explicit incident_world(std::uint64_t seed)
      : random(seed),
        version(any_of<std::string>(random, {"3.9", "4.3", "4.4", "4.4"})),
        victim(static_cast<std::int32_t>(1 + random.below(3))),
        other((victim + static_cast<std::int32_t>(random.below(2))) % 3 + 1),
        partitions_(any_of(random, {1, 3, 12})),
        kind_(version == "3.9" ? reader_kind::classic : static_cast<reader_kind>(random.below(3))),
        round_trip_(any_of(random, {0ms, 2ms, 30ms})),
        connection_{.metadata_max_age = any_of<milliseconds>(random, {1s, 5s, 5min})},
        foreign({.port = static_cast<std::uint16_t>(9091 + victim), .broker_version = version, .seed = 7}),
        world(3, partitions_, version) {
    world.next_seed = seed;
    world.cluster.state().set_leader(world.partition("t"), victim);
  }

  [[nodiscard]] std::string text() const {
    return "Kafka " + version + ", nodes " + std::to_string(victim) + " and " + std::to_string(other) + ", " +
           std::to_string(partitions_) + " partitions, " + name_of(kind_) + ", round trip " +
           std::to_string(round_trip_.count()) + " ms, metadata.max.age.ms " +
           std::to_string(connection_.metadata_max_age.count());
  }

  void judge(const std::function<void()>& incident) {
    timed_producer producer(world, {.connection = connection_});
    counting_reader reader(world, kind_, {.connection = connection_});
    std::string complaint;
    for (simulated_client* one : {&producer.client, &reader.client()}) {
      one->set_round_trip(round_trip_);
      one->on_storm([&](const std::string& what) { complaint = what; });
    }
    constexpr std::int32_t total = 100;
    const auto incident_at = static_cast<std::int32_t>(25 + random.below(10));
    for (std::int32_t count = 0; count < total; ++count) {
      if (count == incident_at) incident();
      if (!producer.send({"t", count % partitions_}, "value")) FAIL("the buffer is full");
      producer.run_for(250ms);
      reader.poll();
    }
    // The reader has no more time than the producer.
    const bool has_read_all = world.network.run_until([&] { return reader.has_read(total); }, patience);
    producer.finish();

    INFO(producer.first_failure);
    CHECK(producer.failed == 0);
    std::int64_t stored = 0;
    for (const fake::partition_state& one : world.topic().partitions) stored += one.log.end_offset();
    CHECK(stored == total);
    milliseconds longest{};
    for (const timed_producer::result& one : producer.written) longest = std::max(longest, one.wait);
    CHECK(longest.count() <= patience.count());
    INFO(reader.count << " records were read");
    CHECK(has_read_all);
    INFO(complaint);
    CHECK(complaint.empty());
  }

  /// Several reconnect and retry backoffs.
  static constexpr milliseconds patience = 10s;

  random_source random;
  std::string version;
  /// The victim leads partition 0.
  std::int32_t victim;
  std::int32_t other;

 private:
  std::int32_t partitions_;
  reader_kind kind_;
  milliseconds round_trip_;
  connection_config connection_;

 public:
  /// Its only node has the victim's address.
  fake::cluster foreign;
  progress_world world;
};

TEST_CASE("no record fails or stalls while one node reports a leader that has stopped", "[seeded]") {
  for (const std::uint64_t seed : seeds(30, {127, 223, 1490, 1520})) {
    incident_world tested(seed);
    INFO(again(seed) << '\n' << tested.text());
    tested.judge([&] {
      tested.world.cluster.state().hold_metadata(tested.other);
      tested.world.cluster.stop_node(tested.victim);
    });
  }
}

TEST_CASE("no record fails or stalls when another node of the cluster takes over an address", "[seeded]") {
  for (const std::uint64_t seed : seeds(20)) {
    incident_world tested(seed);
    const bool stops = tested.random.below(2) == 0;
    INFO(again(seed) << '\n' << tested.text() << (stops ? ", the first one stops" : ""));
    tested.judge([&] {
      if (stops) tested.world.cluster.stop_node(tested.victim);
      tested.world.cluster.swap_addresses(tested.victim, tested.other);
    });
  }
}

TEST_CASE("no record fails or goes astray when a node of a foreign cluster takes over an address", "[seeded]") {
  for (const std::uint64_t seed : seeds(20)) {
    incident_world tested(seed);
    const bool has_topic = tested.random.below(2) == 0;
    INFO(again(seed) << '\n' << tested.text() << (has_topic ? ", with the same topic" : ""));
    if (has_topic) REQUIRE_FALSE(tested.foreign.state().create_topic({.name = "t", .partitions = 12}, false));
    tested.judge([&] {
      tested.world.cluster.stop_node(tested.victim);
      tested.world.network.add_cluster(tested.foreign);
    });
  }
}

}  // namespace
}  // namespace kafka::test
