// SPDX-License-Identifier: Apache-2.0
// Service times, latencies, bandwidths, lagging metadata and addresses that change hands, in virtual time.
#include "support/client_fixtures.hpp"
#include "unit/fake/script.hpp"

namespace kafka::fake {
namespace {

TEST_CASE("a service time passes for each request of a connection, before control functions see it") {
  script cluster({.nodes = 2});
  cluster.core.set_service_time(api_key::metadata, 200ms, 1);
  int seen = 0;
  cluster.core.control(api_key::metadata, [&](call& one) -> verdict { return seen += one.node() == 1, verdict(); });
  const auto pipelining = cluster.connect(1);
  const auto beside = cluster.connect(1);
  const auto elsewhere = cluster.connect(2);
  for (const auto client : {pipelining, pipelining, beside, elsewhere})
    cluster.send(client, protocol::metadata_request{});
  CHECK(cluster.answers(elsewhere) == 1);
  cluster.pass(199ms);
  CHECK(seen == 0);
  cluster.pass(1ms);
  CHECK(cluster.answers(beside) == 1);
  cluster.pass(199ms);
  CHECK(cluster.answers(pipelining) == 1);
  cluster.pass(1ms);
  CHECK(cluster.answers(pipelining) == 2);
}

TEST_CASE("a request whose client disconnects during the service time is still applied") {
  script cluster;
  const uuid id = cluster.create_topic("t");
  cluster.core.set_service_time(api_key::produce, 1s);
  const auto client = cluster.connect();
  cluster.send(client, produce_of("t", id, batch_of(1)));
  cluster.core.disconnect(client);
  CHECK(cluster.partition("t").log.end_offset() == 0);
  cluster.pass(1s);
  CHECK(cluster.partition("t").log.end_offset() == 1);
}

TEST_CASE("a fetch begins to wait for records after its service time") {
  script cluster;
  const uuid id = cluster.create_topic("t");
  cluster.core.set_service_time(api_key::fetch, 100ms);
  const auto client = cluster.connect();
  cluster.send(client, fetch_of("t", id, 0, 500ms));
  cluster.pass(599ms);
  CHECK(cluster.answers(client) == 0);
  cluster.pass(1ms);
  CHECK(cluster.answers(client) == 1);
}

TEST_CASE("with a latency, pipelined requests are applied at once and take one latency together") {
  script cluster;
  const uuid id = cluster.create_topic("t");
  cluster.core.set_latency(api_key::produce, {200ms, 200ms});
  const auto client = cluster.connect();
  for (int count = 0; count < 5; ++count) cluster.send(client, produce_of("t", id, batch_of(1)));
  CHECK(cluster.partition("t").log.end_offset() == 5);
  cluster.pass(199ms);
  CHECK(cluster.answers(client) == 0);
  cluster.pass(1ms);
  CHECK(cluster.answers(client) == 5);
}

TEST_CASE("the latency of an API is added to that of its node, and spares other APIs and nodes") {
  script cluster({.nodes = 2});
  cluster.core.set_latency(std::nullopt, {100ms, 100ms}, 1);
  cluster.core.set_latency(api_key::metadata, {50ms, 50ms}, 1);
  const auto with_both = cluster.connect(1);
  const auto other_api = cluster.connect(1);
  const auto other_node = cluster.connect(2);
  for (const auto client : {with_both, other_node}) cluster.send(client, protocol::metadata_request{});
  cluster.send(other_api, protocol::api_versions_request{}, 0);
  CHECK(cluster.answers(other_node) == 1);
  cluster.pass(100ms);
  CHECK(cluster.answers(other_api) == 1);
  cluster.pass(49ms);
  CHECK(cluster.answers(with_both) == 0);
  cluster.pass(1ms);
  CHECK(cluster.answers(with_both) == 1);
}

TEST_CASE("random latencies cover their range, including both ends") {
  script cluster;
  cluster.core.set_latency(std::nullopt, {3ms, 6ms});
  const auto client = cluster.connect();
  std::set<int> seen;
  for (std::size_t count = 0; count < 100; ++count) {
    cluster.send(client, protocol::metadata_request{});
    int waited = 0;
    for (; cluster.answers(client) == count && waited < 10; ++waited) cluster.pass(1ms);
    seen.insert(waited);
  }
  CHECK(seen == std::set{3, 4, 5, 6});
}

TEST_CASE("responses stay in order if latencies vary or are removed") {
  script cluster;
  constexpr std::int16_t version = protocol::metadata_request::api.stable_max;
  cluster.core.set_latency(std::nullopt, {0ms, 1s});
  const auto client = cluster.connect();
  for (std::int32_t number = 0; number < 50; ++number) {
    if (number == 40) cluster.core.set_latency(std::nullopt, {});
    cluster.send(client, protocol::metadata_request{}, version, number);
    cluster.pass(10ms);
  }
  CHECK(cluster.answers(client) < 40);
  cluster.pass(1s);
  for (std::int32_t number = 0; number < 50; ++number)
    (void)cluster.take<protocol::metadata_response>(client, version, number);
  cluster.send(client, protocol::metadata_request{});
  CHECK(cluster.answers(client) == 1);
}

TEST_CASE("the connection of a stopped node closes after the responses that a latency holds back") {
  script cluster;
  cluster.core.set_latency(std::nullopt, {100ms, 100ms});
  const auto waiting = cluster.connect();
  const auto idle = cluster.connect();
  cluster.send(waiting, protocol::metadata_request{});
  cluster.core.stop_node(1);
  cluster.pass(99ms);
  CHECK(cluster.is_closed(idle));
  CHECK_FALSE(cluster.is_closed(waiting));
  cluster.pass(1ms);
  CHECK(cluster.answers(waiting) == 1);
  CHECK(cluster.is_closed(waiting));
}

TEST_CASE("a node whose metadata is held reports the earlier nodes, leaders and topics until it is released") {
  script cluster({.nodes = 3});
  cluster.create_topic("t", 1, {}, 3);
  cluster_state& state = cluster.core.state();
  state.set_replicas(cluster.partition("t"), {1, 2, 3});
  state.set_leader(cluster.partition("t"), 1);
  const std::int32_t epoch = cluster.partition("t").leader_epoch;
  state.hold_metadata(3);
  cluster.create_topic("later");
  REQUIRE_FALSE(state.add_partitions("t", 2, std::nullopt, false));
  cluster.core.stop_node(1);
  const auto ask = [&](std::int32_t node) {
    return cluster.ask(cluster.connect(node), protocol::metadata_request{.topics = std::nullopt});
  };

  const auto held = ask(3);
  CHECK(held.brokers.size() == 3);
  REQUIRE(held.topics.size() == 1);
  REQUIRE(held.topics[0].partitions.size() == 1);
  CHECK(held.topics[0].partitions[0].leader_id == 1);
  CHECK(held.topics[0].partitions[0].leader_epoch == epoch);
  const std::int32_t current = GENERATE(2, 3);
  if (current == 3) state.hold_metadata(3, false);
  const auto fresh = ask(current);
  CHECK(fresh.brokers.size() == 2);
  REQUIRE(fresh.topics.size() == 2);
  REQUIRE(fresh.topics[1].partitions.size() == 2);
  CHECK(fresh.topics[1].partitions[0].leader_id == 2);
}

TEST_CASE("a simulated link carries a request and a response at its bandwidth, gradually") {
  const std::size_t bandwidth = GENERATE(125'000U, 1'000'000U);
  const std::string value(500'000, 'x');
  const std::chrono::milliseconds needed(value.size() * 1000 / bandwidth);
  const auto check = [&](test::simulated_client& client, const std::function<std::size_t()>& carried,
                         const std::function<bool()>& done) {
    client.run_for(needed / 2);
    CHECK(carried() > value.size() * 3 / 10);
    CHECK(carried() < value.size() * 6 / 10);
    client.run_for(needed / 2 - 1ms);
    CHECK_FALSE(done());
    CHECK(client.run_until(done, needed / 50 + 20ms));
  };
  SECTION("to the node") {
    test::producer_fixture tested;
    tested.create_topic("t");
    tested.client.set_bandwidth(bandwidth);
    tested.send("t", value, 0, true);
    check(tested.client, [&] { return tested.client.bytes_sent(); }, [&] { return !tested.completed().empty(); });
    CHECK(tested.values("t") == std::vector{value});
  }
  SECTION("to the client") {
    test::consumer_fixture tested;
    tested.create_topic("t");
    tested.write("t", {value});
    tested.client.set_bandwidth(bandwidth);
    tested.assign("t", position::at(0));
    check(
        tested.client, [&] { return tested.client.bytes_received(); },
        [&] { return tested.values_received() == std::vector{value}; });
  }
}

TEST_CASE("simulated nodes share the client's link unless they have their own") {
  const bool has_own = GENERATE(false, true);
  test::producer_fixture tested({}, 2);
  tested.create_topic("t", 2);
  tested.client.set_bandwidth(100'000);
  if (has_own) tested.client.set_bandwidth(100'000, 2);
  const steady_time before = tested.client.now().steady;
  for (const std::int32_t index : {0, 1}) tested.send("t", std::string(100'000, 'x'), index, true);
  for (const std::size_t count : {1U, 2U}) {
    REQUIRE(tested.run_until_completed(count));
    const auto taken = tested.client.now().steady - before;
    CHECK(taken > (has_own ? 900ms : 1900ms));
    CHECK(taken < (has_own ? 1100ms : 2100ms));
  }
}

TEST_CASE("a simulated connection reaches the node that has the address now, also in a foreign cluster") {
  fake::cluster foreign({.port = 9092, .seed = 7});
  test::admin_fixture tested(2);
  tested.client.network().add_cluster(foreign);
  tested.cluster.stop_node(1);
  const bool is_swapped = GENERATE(false, true);
  if (is_swapped) tested.cluster.swap_addresses(1, 2);
  tested.client.post(client::event::topic_wanted{"t"});
  tested.client.run_for(1s);
  CHECK(foreign.requests().empty() == is_swapped);
  CHECK(tested.cluster.requests().empty() != is_swapped);
}

}  // namespace
}  // namespace kafka::fake
