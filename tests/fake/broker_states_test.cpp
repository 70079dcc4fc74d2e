// SPDX-License-Identifier: Apache-2.0
// The broker states in the metrics of each kind of client, over TCP against the fake cluster.
#include <kafka/fake_cluster.hpp>
#include <kafka/kafka.hpp>
#include <kafka/share_consumer.hpp>
#include <optional>

#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

// Each client keeps a request at broker 1 for as long as work() is called, which waits briefly.

struct producing {
  static constexpr api_key api = api_key::produce;
  explicit producing(const std::string& servers) : client({.bootstrap_servers = servers}) {}
  void work() {
    if (client.metrics().records_pending == 0) client.send({.topic = "t"}, detached);
    (void)client.flush(50ms);
  }
  std::optional<broker_state> state() const {
    const producer_metrics now = client.metrics();
    return now.brokers.contains(1) ? std::optional(now.brokers.at(1).state) : std::nullopt;
  }
  producer client;
};

struct consuming {
  static constexpr api_key api = api_key::fetch;
  explicit consuming(const std::string& servers) : client({.bootstrap_servers = servers}) {
    client.assign({{"t", 0, position::oldest()}});
  }
  void work() {
    error ignored;
    (void)client.poll(50ms, ignored);
  }
  std::optional<broker_state> state() const {
    const consumer_metrics now = client.metrics();
    return now.brokers.contains(1) ? std::optional(now.brokers.at(1).state) : std::nullopt;
  }
  consumer client;
};

struct sharing {
  static constexpr api_key api = api_key::share_fetch;
  explicit sharing(const std::string& servers) : client({.bootstrap_servers = servers, .group_id = "s"}) {
    client.subscribe({"t"});
  }
  void work() {
    error ignored;
    (void)client.poll(50ms, ignored);
  }
  std::optional<broker_state> state() const {
    const share_metrics now = client.metrics();
    return now.broker_states.contains(1) ? std::optional(now.broker_states.at(1)) : std::nullopt;
  }
  share_consumer client;
};

template <class Client>
bool reaches(Client& one, broker_state wanted) {
  const auto until = std::chrono::steady_clock::now() + 30s;
  while (one.state() != wanted && std::chrono::steady_clock::now() < until) one.work();
  return one.state() == wanted;
}

TEMPLATE_TEST_CASE("the metrics follow the state of a broker", "", producing, consuming, sharing) {
  fake_cluster cluster;
  cluster.create_topic("t");
  TestType one(cluster.bootstrap_servers());
  REQUIRE(reaches(one, broker_state::fine));
  SECTION("it is throttled during the pause of a quota") {
    cluster.throttle(TestType::api, 1s);
    CHECK(reaches(one, broker_state::throttled));
    cluster.throttle(TestType::api, {});
    CHECK(reaches(one, broker_state::fine));
  }
  SECTION("it is slow while it responds to checks, and unreachable once it hangs") {
    cluster.set_service_time(TestType::api, 1min);
    CHECK(reaches(one, broker_state::slow));
    for (const api_key api : {api_key::api_versions, api_key::metadata, api_key::share_group_heartbeat})
      cluster.set_service_time(api, 1min);
    CHECK(reaches(one, broker_state::unreachable));
  }
  SECTION("it is unreachable while it is stopped") {
    cluster.stop_node(1);
    CHECK(reaches(one, broker_state::unreachable));
    cluster.start_node(1);
    CHECK(reaches(one, broker_state::fine));
  }
  cluster.stop_node(1);
  (void)one.client.close(0ms);
}

TEMPLATE_TEST_CASE("a stopped broker is unreachable only until it has lost its replicas", "", producing, consuming,
                   sharing) {
  fake_cluster cluster({.nodes = 2});
  cluster.create_topic("t");
  cluster.set_replicas("t", 0, {1, 2});
  cluster.move_leader("t", 0, 1);
  cluster.set_coordinator("s", 2);
  TestType one(cluster.bootstrap_servers());
  REQUIRE(reaches(one, broker_state::fine));
  // So that it has a request in flight.
  cluster.set_service_time(TestType::api, 1min, 1);
  REQUIRE(reaches(one, broker_state::slow));
  const bool is_removed = GENERATE(false, true);
  cluster.set_service_time(api_key::metadata, 200ms, 2);  // so that the client sees both changes at once
  cluster.stop_node(1);
  if (is_removed) cluster.set_replicas("t", 0, {2});
  REQUIRE(reaches(one, broker_state::unreachable));
  cluster.set_service_time(TestType::api, 200ms, 2);
  for (int turn = 0; turn < 3; ++turn) (void)reaches(one, broker_state::fine);
  CHECK(one.state() == (is_removed ? broker_state::fine : broker_state::unreachable));
  cluster.stop_node(2);
  (void)one.client.close(0ms);
}

}  // namespace
}  // namespace kafka
