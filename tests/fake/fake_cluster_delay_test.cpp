// SPDX-License-Identifier: Apache-2.0
// The fake cluster at a distance. An overloaded machine only makes things later, so most limits are lower bounds.
#include <chrono>
#include <cstdint>
#include <future>
#include <kafka/fake_cluster.hpp>
#include <memory>
#include <stdexcept>
#include <string>

#include "fake/fake_cluster_requests.hpp"
#include "fake/fake_cluster_wire.hpp"
#include "protocol/messages/metadata.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

constexpr auto round_trip = 40ms;

/// Becomes ready when the cluster has received `count` requests of this API.
std::future<void> arrival_of(fake_cluster& cluster, api_key key, int count = 1) {
  const auto arrived = std::make_shared<std::promise<void>>();
  cluster.control(key, [arrived, count](fake_request& request) mutable {
    if (--count == 0) arrived->set_value();
    return request.pass();
  });
  return arrived->get_future();
}

TEST_CASE("with a delay, connecting takes a round trip, and a request takes half of one in each direction") {
  fake_cluster cluster({.delay = round_trip});
  const auto connecting = steady_clock::now();
  wire_connection client(cluster.port(1));
  (void)client.ask(protocol::metadata_request{});
  const auto sending = steady_clock::now();
  (void)client.ask(protocol::metadata_request{});
  const auto received = steady_clock::now();

  const auto requests = cluster.requests();
  REQUIRE(requests.size() == 2);
  CHECK(requests[0].arrived - connecting >= round_trip * 3 / 2);
  CHECK(requests[1].arrived - sending >= round_trip / 2);
  CHECK(received - requests[1].arrived >= round_trip / 2);
}

TEST_CASE("with a delay, requests in flight overlap and keep their order") {
  fake_cluster cluster({.delay = round_trip});
  const uuid topic = cluster.create_topic("t");
  wire_connection client(cluster.port(1));
  constexpr int count = 3000;  // one after the other, they would take a minute in each direction
  const auto before = steady_clock::now();
  for (int number = 0; number < count; ++number) client.send(producing(topic, std::to_string(number)));
  for (int number = 0; number < count; ++number) {
    REQUIRE(client.take<protocol::produce_response>().responses.at(0).partition_responses.at(0).base_offset == number);
  }
  CHECK(steady_clock::now() - before < count * round_trip / 4);
  for (const fake_record& record : cluster.records("t", 0)) REQUIRE(record.value == std::to_string(record.offset));
}

TEST_CASE("with a delay, a waiting fetch holds up the next request, and gets a new record half a round trip later") {
  fake_cluster cluster({.delay = round_trip});
  const uuid topic = cluster.create_topic("t");
  auto fetch_arrived = arrival_of(cluster, api_key::fetch);
  wire_connection client(cluster.port(1));
  client.send(fetching(topic, 0, 60s));
  client.send(producing(topic, "second"));
  REQUIRE(fetch_arrived.wait_for(30s) == std::future_status::ready);
  (void)wire_connection(cluster.port(1)).ask(protocol::metadata_request{});
  CHECK(cluster.end_offset("t", 0) == 0);

  const auto appending = steady_clock::now();
  cluster.append("t", 0, {{.value = "first"}});
  CHECK_FALSE(client.take<protocol::fetch_response>().responses.at(0).partitions.at(0).records->empty());
  CHECK(steady_clock::now() - appending >= round_trip / 2);
  CHECK(client.take<protocol::produce_response>().responses.at(0).partition_responses.at(0).base_offset == 1);
}

TEST_CASE("with a delay, a request that is in flight when its client disconnects is still applied") {
  fake_cluster cluster({.delay = round_trip});
  const uuid topic = cluster.create_topic("t");
  auto arrived = arrival_of(cluster, api_key::produce);
  wire_connection(cluster.port(1)).send(producing(topic, "last words"));
  REQUIRE(arrived.wait_for(30s) == std::future_status::ready);
  CHECK(cluster.end_offset("t", 0) == 1);
}

TEST_CASE("with a delay, a stopped node's responses in flight arrive before the disconnect") {
  fake_cluster cluster({.delay = round_trip});
  auto arrived = arrival_of(cluster, api_key::metadata);
  wire_connection client(cluster.port(1));
  client.send(protocol::metadata_request{});
  REQUIRE(arrived.wait_for(30s) == std::future_status::ready);
  const auto stopping = steady_clock::now();
  cluster.stop_node(1);
  CHECK(client.take<protocol::metadata_response>().brokers.size() == 1);
  CHECK(client.is_closed_now());
  CHECK(steady_clock::now() - stopping >= round_trip / 2);
}

TEST_CASE("with a delay, a client that does not read stops its own requests and loses nothing") {
  fake_cluster cluster({.delay = 2ms});
  const uuid topic = cluster.create_topic("t");
  constexpr std::size_t size = 1'000'000;
  cluster.append("t", 0, {{.value = std::string(size, 'x')}});
  wire_connection slow(cluster.port(1));
  constexpr std::size_t count = 100;
  wire_connection quick(cluster.port(1));
  for (std::size_t number = 0; number < count; ++number) {
    slow.send(fetching(topic, 0, 0ms));
    // Keeps the fetches apart. The cluster handles those that arrive together before it sends any response.
    (void)quick.ask(protocol::metadata_request{});
  }
  CHECK(cluster.requests().size() - count < count / 2);
  for (std::size_t number = 0; number < count; ++number) {
    REQUIRE(slow.take<protocol::fetch_response>().responses.at(0).partitions.at(0).records->size() > size);
  }
}

TEST_CASE("a cluster with a delay ends without waiting for bytes in flight") {
  auto cluster = std::make_unique<fake_cluster>(fake_cluster_options{.delay = 1h});
  wire_connection client(cluster->port(1));
  client.send(protocol::metadata_request{});
  // Each call passes through the cluster's thread, which accepts and reads meanwhile.
  for (int count = 0; count < 10; ++count) CHECK(cluster->requests().empty());
  cluster.reset();
  CHECK(client.is_closed_now());
}

TEST_CASE("a delay that is negative or above one hour is rejected") {
  CHECK_THROWS_AS(fake_cluster({.delay = -1ms}), std::invalid_argument);
  CHECK_THROWS_AS(fake_cluster({.delay = 61min}), std::invalid_argument);
}

}  // namespace
}  // namespace kafka
