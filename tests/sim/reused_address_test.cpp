// SPDX-License-Identifier: Apache-2.0
// Addresses that pass to another broker or cluster. Through the whole pure client, in virtual time.
#include <kafka/admin_calls.hpp>

#include "sim/share_world.hpp"
#include "support/client_fixtures.hpp"
#include "support/simulated_member.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;
using strings = std::vector<std::string>;

/// The node at the bootstrap address of the fixtures, and another one.
constexpr std::int32_t bootstrap_node = 1;
constexpr std::int32_t second_node = 2;

/// Another cluster with the topic `t`, at the addresses of the nodes from `first` on. It must outlive the clients.
struct foreign_cluster : test::cluster_fixture {
  foreign_cluster(const std::string& version, std::int32_t first, std::int32_t count = 1)
      : cluster_fixture({.nodes = count,
                         .port = static_cast<std::uint16_t>(9091 + first),
                         .broker_version = version,
                         .cluster_id = "foreign"}) {
    create_topic("t");
  }
  /// Whether it was asked anything but who it is.
  [[nodiscard]] bool was_used() const {
    return cluster.requests().size() != requests(api_key::api_versions) + requests(api_key::metadata);
  }
};

/// The node leaves, but the others list it and elect no leaders for a while, as they do until its session has expired.
void replace_node(test::simulated_network& network, std::int32_t node, foreign_cluster& other,
                  const std::function<void()>& meanwhile) {
  fake::cluster& own = network.cluster();
  for (const fake::node_state& one : own.state().nodes()) own.state().hold_metadata(one.id);
  own.stop_node(node);
  auto& partitions = own.state().find_topic("t")->partitions;
  for (fake::partition_state& one : partitions) own.state().set_leader(one, -1);
  network.add_cluster(other.cluster);
  network.pump();
  meanwhile();
  network.run_for(4s);
  for (const fake::node_state& one : own.state().nodes()) own.state().hold_metadata(one.id, false);
  for (fake::partition_state& one : partitions) own.state().set_leader(one, 3);
  REQUIRE(other.requests(api_key::api_versions) > 0);
}

TEST_CASE("records stay in their cluster and do not fail when another cluster takes over their leader's address") {
  const std::string version = GENERATE("2.1", "3.9", "4.4");
  const std::int32_t leaving = GENERATE(bootstrap_node, second_node);
  const bool was_connected = GENERATE(false, true);
  CAPTURE(version, leaving, was_connected);
  foreign_cluster other(version, leaving);
  test::producer_fixture self({}, 3, version);
  self.create_topic("t", 2, 3);
  self.cluster.state().set_leader(self.partition("t", 0), leaving);
  self.cluster.state().set_leader(self.partition("t", 1), was_connected ? leaving : 3);
  self.send("t", "before", 1);
  REQUIRE(self.run_until_completed(1));
  self.client.run_for(500ms);
  replace_node(self.client.network(), leaving, other, [&] { self.send("t", "after"); });
  REQUIRE(self.run_until_completed(2, 5s));
  CHECK_FALSE(self.done[1].failure);
  CHECK(self.values("t") == strings{"after"});
  CHECK_FALSE(other.was_used());
}

/// Requires a login as alice.
fake_cluster_options guarded(fake_cluster_options options, const char* password) {
  options.security.protocol = security_protocol::sasl_plaintext;
  options.security.users = {{"alice", password}};
  return options;
}

/// A consumer that has logged in, and has read from the second node.
struct guarded_reader : test::consumer_fixture {
  explicit guarded_reader(const std::string& release) : consumer_fixture({}, guarded(test::nodes(3, release), "own")) {
    client.log_in_with({.mechanism = "PLAIN", .username = "alice", .password = "own"});
    create_topic("t", 1, 3);
    cluster.state().set_leader(partition("t"), second_node);
    write("t", {"a"});
    assign("t", position::oldest());
    REQUIRE(run_until_received(1));
  }
};

fake_cluster_options guarded_stranger(const std::string& version, const char* password) {
  return guarded({.nodes = 1, .port = 9091 + second_node, .broker_version = version, .cluster_id = "foreign"},
                 password);
}

TEST_CASE("a client that logs in sends no request to another cluster that accepts its credentials") {
  const std::string version = GENERATE("3.9", "4.4");
  CAPTURE(version);
  test::cluster_fixture other(guarded_stranger(version, "own"));
  guarded_reader self(version);
  for (const fake::node_state& one : self.cluster.state().nodes()) self.cluster.state().hold_metadata(one.id);
  self.cluster.stop_node(second_node);
  self.cluster.state().set_leader(self.partition("t"), -1);
  self.client.network().add_cluster(other.cluster);
  self.client.nudge();
  self.client.run_for(4s);
  CHECK(other.cluster.state().login_count() > 0);
  CHECK(other.requests(api_key::fetch) == 0);
}

TEST_CASE("a client that logs in sends no request to another broker of its cluster at its leader's address") {
  guarded_reader self("4.4");
  self.cluster.state().hold_metadata(bootstrap_node);
  self.cluster.swap_addresses(second_node, 3);
  self.write("t", {"b"});
  self.client.run_for(2s);
  self.cluster.state().hold_metadata(bootstrap_node, false);
  REQUIRE(self.run_until_received(2, 10s));
  CHECK(std::ranges::none_of(self.cluster.requests(),
                             [](const recorded_request& one) { return one.key == api_key::fetch && one.node == 3; }));
}

TEST_CASE("a producer finds the next leader when a cluster that rejects its login takes over the leader's address") {
  test::cluster_fixture other(guarded_stranger("4.4", "foreign"));
  test::producer_fixture self({}, 3, "4.4");
  self.create_topic("t", 1, 3);
  self.cluster.state().set_leader(self.partition("t"), second_node);
  self.send("t", "before");
  REQUIRE(self.run_until_completed(1));
  self.client.run_for(1s);
  // Only for new connections, because the fixture's cluster has no SASL.
  self.client.log_in_with({.mechanism = "PLAIN", .username = "alice", .password = "own"});
  self.cluster.stop_node(second_node);
  self.client.network().add_cluster(other.cluster);
  self.client.nudge();
  self.client.run_for(1s);
  self.send("t", "waits");
  self.client.run_for(2s);
  REQUIRE(other.requests(api_key::sasl_authenticate) > 0);
  CHECK(self.completed().size() == 1);
  CHECK(self.core.view().find("t", 0)->leader == self.partition("t").leader);
}

TEST_CASE("a cluster that reports a placeholder for its id at first is not taken for another one later") {
  test::producer_fixture self({}, 1, "3.9");
  self.create_topic("t");
  self.create_topic("u");
  const auto placeholder = self.cluster.control(api_key::metadata, [](auto&) {
    return fake::verdict::edited<protocol::metadata_response>(
        [](protocol::metadata_response& response) { response.cluster_id = "redpanda.initializing"; });
  });
  self.send("t", "before");
  REQUIRE(self.run_until_completed(1));
  self.cluster.remove_control(placeholder);
  const std::size_t opened = self.client.opened();
  self.send("u", "after");
  REQUIRE(self.run_until_completed(2));
  CHECK(self.client.opened() == opened);
}

TEST_CASE("no record fails when two brokers of a cluster exchange their addresses") {
  test::producer_fixture self({}, 3, GENERATE("3.9", "4.4"));
  self.create_topic("t", 1, 3);
  self.cluster.state().set_leader(self.partition("t"), second_node);
  self.send("t", "before");
  REQUIRE(self.run_until_completed(1));
  self.cluster.swap_addresses(second_node, 3);
  self.client.nudge();
  self.send("t", "after");
  REQUIRE(self.run_until_completed(2, 5s));
  CHECK_FALSE(self.done[1].failure);
  CHECK(self.values("t") == strings{"before", "after"});
}

TEST_CASE("a transaction commits after another cluster has taken over its coordinator's address") {
  const std::string version = GENERATE("3.9", "4.4");
  foreign_cluster other(version, second_node);
  test::producer_fixture self({.transactional_id = "id"}, 3, version);
  self.create_topic("t", 1, 3);
  self.cluster.state().set_coordinator("id", second_node);
  REQUIRE_FALSE(self.transact(transaction_call::init{}));
  REQUIRE_FALSE(self.transact(transaction_call::begin{}));
  self.send("t", "a");
  REQUIRE(self.run_until_completed(1));
  self.cluster.stop_node(second_node);
  self.client.network().add_cluster(other.cluster);
  self.client.nudge();
  CHECK_FALSE(self.transact(test::commit));
  CHECK(self.committed_values("t") == strings{"a"});
  CHECK(other.requests(api_key::api_versions) > 0);
  CHECK_FALSE(other.was_used());
}

TEST_CASE("a consumer sees neither errors nor records of another cluster at its leader's address") {
  const std::string version = GENERATE("2.1", "3.9", "4.4");
  const std::int32_t leaving = GENERATE(bootstrap_node, second_node);
  foreign_cluster other(version, leaving);
  test::consumer_fixture self({}, test::nodes(3, version));
  self.create_topic("t", 1, 3);
  self.cluster.state().set_leader(self.partition("t"), leaving);
  self.write("t", {"a"});
  self.assign("t", position::oldest());
  REQUIRE(self.run_until_received(1));
  replace_node(self.client.network(), leaving, other, [&] { self.write("t", {"b"}); });
  REQUIRE(self.run_until_received(2, 5s));
  CHECK(self.received == strings{"a", "b"});
  CHECK(self.failures.empty());
  CHECK_FALSE(other.was_used());
}

TEST_CASE("a group member keeps its partitions when another cluster takes over its coordinator's address") {
  const std::string version = GENERATE("4.3", "4.4");
  const group_protocol protocol = GENERATE(group_protocol::classic, group_protocol::consumer);
  foreign_cluster other(version, second_node);
  test::cluster_fixture own(3, version);
  own.create_topic("t", 1, 3);
  own.cluster.state().set_coordinator("g", second_node);
  test::simulated_network network(own.cluster);
  consumer_config config{.group_id = "g"};
  config.group_protocol = protocol;
  test::simulated_member member(network, config, 1, "member");
  member.subscribe({"t"});
  const auto run = [&](std::chrono::seconds time) {
    for (auto left = 10 * time.count(); left > 0; --left) {
      member.poll();
      network.run_for(100ms);
      member.service();
    }
  };
  run(10s);
  REQUIRE(member.owned().size() == 1);
  replace_node(network, second_node, other, [&] { run(6s); });
  run(60s);
  CHECK(member.owned().size() == 1);
  CHECK(member.losses().empty());
  CHECK_FALSE(member.failure());
  CHECK_FALSE(other.was_used());
}

TEST_CASE("a share consumer continues when another cluster takes over its leader's address") {
  foreign_cluster other(GENERATE("4.3", "4.4"), second_node);
  test::share_world world(3);
  world.cluster.state().set_leader(world.partition("t"), second_node);
  world.fill(1);
  test::share_user user(world);
  REQUIRE(user.drain(6s).size() == 1);
  replace_node(world.network, second_node, other, [&] { world.fill(1); });
  CHECK(user.drain() == std::vector<std::int64_t>{1});
  CHECK_FALSE(user.refusal);
  CHECK_FALSE(other.was_used());
}

TEST_CASE("an admin client stays with its cluster when another one takes over the bootstrap address") {
  const std::string version = GENERATE("3.9", "4.4");
  foreign_cluster other(version, bootstrap_node);
  test::admin_fixture self(3);
  const std::string own = self.get(admin_calls::describe_cluster()).cluster_id;
  self.cluster.stop_node(bootstrap_node);
  self.client.network().add_cluster(other.cluster);
  self.client.nudge();
  for (int call = 0; call < 5; ++call) {
    CHECK(self.get(admin_calls::describe_cluster()).cluster_id == own);
    for (const std::int32_t node : {second_node, 3}) self.cluster.drop_connections(node);
    self.client.run_for(1s);
  }
  CHECK(other.requests(api_key::api_versions) > 0);
  CHECK_FALSE(other.was_used());
}

TEST_CASE("a producer continues with the cluster that has replaced its own behind the bootstrap address") {
  const std::string version = GENERATE("2.1", "3.9", "4.4");
  const std::int32_t successors = GENERATE(1, 3);
  const auto outage = GENERATE(0s, 20s);
  CAPTURE(version, successors, outage.count());
  foreign_cluster other(version, bootstrap_node, successors);
  test::producer_fixture self({}, 3, version);
  self.create_topic("t", 1, 3);
  self.cluster.state().set_leader(self.partition("t"), second_node);
  self.send("t", "before");
  REQUIRE(self.run_until_completed(1));
  for (const std::int32_t node : {1, 2, 3}) self.cluster.stop_node(node);
  self.client.nudge();
  self.send("t", "after");
  self.client.run_for(outage);
  self.client.network().add_cluster(other.cluster);
  REQUIRE(self.run_until_completed(2, 4s));
  CHECK_FALSE(self.done[1].failure);
  CHECK(other.values("t") == strings{"after"});
  CHECK(self.core.brokers().cluster_id() == "foreign");
}

TEST_CASE("a producer that has lost no connection verifies a broker that it first needs long after its start") {
  foreign_cluster other("3.9", second_node);
  other.create_topic("u");
  test::producer_fixture self({}, 3, "3.9");
  self.create_topic("t", 1, 3);
  self.create_topic("u", 1, 3);
  self.cluster.state().set_leader(self.partition("t"), bootstrap_node);
  self.cluster.state().set_leader(self.partition("u"), second_node);
  self.send("t", "a");
  REQUIRE(self.run_until_completed(1));
  self.client.run_for(20s);
  replace_node(self.client.network(), second_node, other, [&] { self.send("u", "b"); });
  REQUIRE(self.run_until_completed(2));
  CHECK(self.values("u") == strings{"b"});
  CHECK_FALSE(other.was_used());
}

TEST_CASE("a client that starts sends no request to verify its brokers, and one that reconnects only before 4.4") {
  const std::string version = GENERATE("3.9", "4.4");
  test::producer_fixture self({}, 3, version);
  self.client.set_round_trip(GENERATE(0ms, 200ms));
  self.create_topic("t", 1, 3);
  self.cluster.state().set_leader(self.partition("t"), second_node);
  const auto checks = [&] {
    return std::ranges::count_if(self.cluster.requests(), [](const recorded_request& one) {
      return one.key == api_key::metadata && one.node == second_node;
    });
  };
  self.send("t", "a");
  REQUIRE(self.run_until_completed(1));
  CHECK(checks() == 0);
  self.cluster.drop_connections(second_node);
  self.client.nudge();
  self.send("t", "b");
  REQUIRE(self.run_until_completed(2));
  CHECK(checks() == (version == "4.4" ? 0 : 1));
}

}  // namespace
}  // namespace kafka::client
