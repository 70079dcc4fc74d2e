// SPDX-License-Identifier: Apache-2.0
// Slow nodes and slow links over TCP. An overloaded machine only makes things later, so the limits are lower bounds.
// tests/sim/slow_cluster_test.cpp has the exact times.
#include <chrono>
#include <cstddef>
#include <kafka/fake_cluster.hpp>
#include <stdexcept>
#include <string>
#include <vector>

#include "fake/fake_cluster_requests.hpp"
#include "fake/fake_cluster_wire.hpp"
#include "fake/tcp_server.hpp"
#include "protocol/messages/api_versions.hpp"
#include "protocol/messages/metadata.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

/// A connection that can read part of a response.
class partial_connection : public wire_connection {
 public:
  using wire_connection::wire_connection;

  /// Reads at most this many bytes of a response, and drops them.
  std::size_t read_some(std::size_t bytes) {
    std::vector<std::byte> room(bytes);
    return receive_bytes(room);
  }
};

std::size_t fetched_bytes(wire_connection& client) {
  const auto response = client.take<protocol::fetch_response>();
  return response.responses.at(0).partitions.at(0).records.value_or(shared_bytes()).size();
}

TEST_CASE("with a service time, pipelined requests take one service time each") {
  fake_cluster cluster;
  const uuid topic = cluster.create_topic("t");
  cluster.set_service_time(api_key::produce, 20ms);
  wire_connection client(cluster.port(1));
  const auto before = steady_clock::now();
  for (int count = 0; count < 5; ++count) client.send(producing(topic, "value"));
  for (int count = 1; count <= 5; ++count) {
    CHECK(code_of(client.take<protocol::produce_response>()) == broker_errc::none);
    CHECK(steady_clock::now() - before >= count * 20ms);
  }
}

TEST_CASE("a service time delays neither other nodes, other APIs nor other connections, and zero removes it") {
  fake_cluster cluster({.nodes = 2});
  cluster.set_service_time(api_key::metadata, 1h, 2);
  wire_connection held(cluster.port(2));
  held.send(protocol::metadata_request{});
  CHECK(wire_connection(cluster.port(1)).ask(protocol::metadata_request{}).brokers.size() == 2);
  CHECK(wire_connection(cluster.port(2)).ask(protocol::api_versions_request{}, 0).error_code == 0);
  cluster.set_service_time(api_key::metadata, 0ms);
  CHECK(wire_connection(cluster.port(2)).ask(protocol::metadata_request{}).brokers.size() == 2);
}

TEST_CASE("with a latency, requests are applied while their responses wait, and zero removes it") {
  fake_cluster cluster;
  const uuid topic = cluster.create_topic("t");
  cluster.set_latency(api_key::produce, 1h, 1h);
  wire_connection held(cluster.port(1));
  for (int count = 0; count < 5; ++count) held.send(producing(topic, "value"));
  while (cluster.records("t", 0).size() < 5) {
  }
  cluster.set_latency(api_key::produce, 0ms, 0ms);
  CHECK(code_of(wire_connection(cluster.port(1)).ask(producing(topic, "value"))) == broker_errc::none);
}

TEST_CASE("a delayed response arrives before the node closes, and one for a client that has left is dropped") {
  fake_cluster cluster({.delay = GENERATE(0ms, 2ms)});
  cluster.set_latency(30ms, 40ms);
  wire_connection(cluster.port(1)).send(protocol::metadata_request{});
  wire_connection client(cluster.port(1));
  const auto before = steady_clock::now();
  client.send(protocol::metadata_request{});
  while (cluster.requests().size() < 2) {
  }
  cluster.drop_connections(1);
  CHECK(client.take<protocol::metadata_response>().brokers.size() == 1);
  CHECK(steady_clock::now() - before >= 30ms);
  CHECK(client.is_closed_now());
  CHECK(wire_connection(cluster.port(1)).ask(protocol::metadata_request{}).brokers.size() == 1);
}

TEST_CASE("a bandwidth limits both directions, also of a connection that was open before") {
  const auto delay = GENERATE(0ms, 2ms);
  fake_cluster cluster({.delay = delay});
  const uuid topic = cluster.create_topic("t");
  wire_connection client(cluster.port(1));
  (void)client.ask(protocol::metadata_request{});
  cluster.set_bandwidth(1'000'000);
  const std::string value(100'000, 'x');
  const auto before = steady_clock::now();
  CHECK(code_of(client.ask(producing(topic, value))) == broker_errc::none);
  const auto written = steady_clock::now();
  CHECK(written - before >= 100ms);
  client.send(fetching(topic, 0, 0ms));
  CHECK(fetched_bytes(client) > value.size());
  CHECK(steady_clock::now() - written >= 100ms);
  CHECK(cluster.records("t", 0).at(0).value == value);
}

TEST_CASE("a response that fills the socket buffers when a bandwidth is set arrives complete") {
  fake_cluster cluster;
  const uuid topic = cluster.create_topic("t");
  constexpr std::size_t size = 20'000'000;
  cluster.append("t", 0, {{.value = std::string(size, 'x')}});
  wire_connection client(cluster.port(1));
  client.send(fetching(topic, 0, 0ms));
  while (cluster.requests().empty()) {
  }
  cluster.set_bandwidth(1'000'000'000);
  CHECK(fetched_bytes(client) > size);
  CHECK(client.ask(protocol::metadata_request{}).brokers.size() == 1);
}

TEST_CASE("all nodes share the link of a cluster") {
  fake_cluster cluster({.nodes = 2});
  const uuid topic = cluster.create_topic("t");
  cluster.set_bandwidth(1'000'000);
  wire_connection first(cluster.port(1));
  wire_connection second(cluster.port(2));
  const auto request = producing(topic, std::string(50'000, 'x'));
  const auto before = steady_clock::now();
  first.send(request);
  second.send(request);
  (void)first.take<protocol::produce_response>();
  (void)second.take<protocol::produce_response>();
  CHECK(steady_clock::now() - before >= 100ms);
}

TEST_CASE("a response on a slow link begins to arrive at once, spares other nodes, and speeds up without the limit") {
  fake_cluster cluster({.nodes = 2});
  const uuid topic = cluster.create_topic("t");
  cluster.move_leader("t", 0, 2);
  constexpr std::size_t size = 5'000'000;  // more than an hour
  cluster.append("t", 0, {{.value = std::string(size, 'x')}});
  cluster.set_bandwidth(1000, 2);
  partial_connection slow(cluster.port(2));
  const auto before = steady_clock::now();
  slow.send(fetching(topic, 0, 0ms));
  std::size_t received = slow.read_some(size);
  REQUIRE(received > 0);
  CHECK(received * 1ms <= steady_clock::now() - before);

  (void)wire_connection(cluster.port(1)).ask(producing(topic, std::string(500'000, 'x')));
  cluster.set_bandwidth(0, 2);
  while (received < size) {
    const std::size_t count = slow.read_some(size);
    if (count == 0) FAIL("the response has stalled");
    received += count;
  }
}

TEST_CASE("a service time or latency out of range and an unknown node are rejected") {
  fake_cluster cluster;
  CHECK_THROWS_AS(cluster.set_service_time(api_key::produce, -1ms), std::invalid_argument);
  CHECK_THROWS_AS(cluster.set_service_time(api_key::produce, 61min), std::invalid_argument);
  CHECK_THROWS_AS(cluster.set_service_time(api_key::produce, 1ms, 2), std::invalid_argument);
  CHECK_THROWS_AS(cluster.set_bandwidth(1000, 2), std::invalid_argument);
  CHECK_THROWS_AS(cluster.set_latency(-1ms, 1ms), std::invalid_argument);
  CHECK_THROWS_AS(cluster.set_latency(2ms, 1ms), std::invalid_argument);
  CHECK_THROWS_AS(cluster.set_latency(api_key::produce, 1ms, 61min), std::invalid_argument);
  CHECK_THROWS_AS(cluster.set_latency(api_key::produce, 1ms, 1ms, 2), std::invalid_argument);
}

TEST_CASE("after nodes swap addresses, the port of a stopped node leads to the other node") {
  fake::tcp_server server({.nodes = 2});
  const std::uint16_t first_port = server.port(1);
  const std::uint16_t second_port = server.port(2);
  wire_connection earlier(second_port);
  (void)earlier.ask(protocol::metadata_request{});
  server.run([](fake::cluster& core, instant) { core.stop_node(1); });
  server.swap_addresses(1, 2);
  CHECK(earlier.is_closed_now());
  CHECK(server.port(2) == first_port);
  CHECK_FALSE(wire_connection(second_port).connected());
  const auto brokers = wire_connection(first_port).ask(protocol::metadata_request{}).brokers;
  REQUIRE(brokers.size() == 1);
  CHECK(brokers[0].node_id == 2);
  CHECK(brokers[0].port == first_port);
}

}  // namespace
}  // namespace kafka
