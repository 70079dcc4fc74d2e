// SPDX-License-Identifier: Apache-2.0
// Brokers with outdated metadata, and clusters whose leader epochs really go back. Through the whole pure client, in
// virtual time.
#include <kafka/admin_calls.hpp>

#include "sim/share_world.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;
using strings = std::vector<std::string>;

/// The client asks the first of these for metadata, because it is its bootstrap server.
constexpr std::int32_t lagging = 1;
constexpr std::int32_t former_leader = 2;
constexpr std::int32_t next_leader = 3;

void lead(test::cluster_fixture& self, std::int32_t node) {
  self.cluster.state().set_leader(self.partition("t"), node);
}

/// All brokers report this leader from now on.
void report_leader(test::cluster_fixture& self, std::int32_t leader, std::int32_t epoch) {
  self.cluster.control(api_key::metadata, [=](fake::call&) {
    return fake::verdict::edited<protocol::metadata_response>([=](protocol::metadata_response& response) {
      for (auto& topic : response.topics) {
        topic.partitions.at(0).leader_id = leader;
        topic.partitions.at(0).leader_epoch = epoch;
      }
    });
  });
}

std::size_t requests_to(const test::cluster_fixture& self, std::int32_t node, api_key key) {
  return static_cast<std::size_t>(std::ranges::count_if(
      self.cluster.requests(), [=](const recorded_request& one) { return one.key == key && one.node == node; }));
}

TEST_CASE("a producer finds the next leader although the broker that it asks never hears of it") {
  test::producer_fixture self({}, 3, GENERATE("2.1", "4.4"));
  self.create_topic("t", 1, 3);
  lead(self, former_leader);
  self.send("t", "a");
  REQUIRE(self.run_until_completed(1));
  self.cluster.state().hold_metadata(lagging);
  lead(self, next_leader);
  self.cluster.stop_node(former_leader);
  self.client.nudge();
  self.send("t", "b");
  REQUIRE(self.run_until_completed(2, 10s));
  CHECK(self.values("t") == strings{"a", "b"});
}

TEST_CASE("a consumer finds the next leader although the broker that it asks never hears of it") {
  test::consumer_fixture self({}, 3);
  self.create_topic("t", 1, 3);
  lead(self, former_leader);
  self.write("t", {"a"});
  self.assign("t", position::oldest());
  REQUIRE(self.run_until_received(1));
  self.cluster.state().hold_metadata(lagging);
  lead(self, next_leader);
  self.cluster.stop_node(former_leader);
  self.write("t", {"b"});
  REQUIRE(self.run_until_received(2, 10s));
  CHECK(self.failures.empty());
}

TEST_CASE("a producer finds its coordinator although the broker that it asks names one that is down") {
  test::producer_fixture self({.transactional_id = "id"}, 3);
  self.create_topic("t", 1, 3);
  self.client.post(event::topic_wanted{"t", never});
  const fake::node_state down = *self.cluster.state().find_node(former_leader);
  self.cluster.stop_node(former_leader);
  self.cluster.control(api_key::find_coordinator, [&](fake::call& one) -> fake::verdict {
    if (one.node() != lagging) return {};
    return fake::verdict::edited<protocol::find_coordinator_response>([&](auto& response) {
      response.node_id = down.id;
      response.port = down.port;
    });
  });
  CHECK_FALSE(self.transact(transaction_call::init{}, 20s));
}

TEST_CASE("a producer keeps the leader that serves it while all brokers report an older one") {
  test::producer_fixture self({}, 3);
  self.create_topic("t", 1, 3);
  lead(self, former_leader);
  lead(self, next_leader);
  self.send("t", "a");
  REQUIRE(self.run_until_completed(1));
  report_leader(self, former_leader, self.partition("t").leader_epoch - 1);
  for (std::size_t sent = 2; sent < 60; ++sent) {
    // Each failure is a reason to request metadata.
    self.cluster.control(api_key::produce, [](auto&) { return fake_verdict{fake_verdict::kind::drop_connection}; }, 1);
    self.send("t", "b");
    REQUIRE(self.run_until_completed(sent, 3s));
    self.client.run_for(2s);
  }
  CHECK(requests_to(self, former_leader, api_key::produce) == 0);
}

TEST_CASE("a consumer keeps the leader that serves it while all brokers report an older one") {
  test::consumer_fixture self({}, 3);
  self.create_topic("t", 1, 3);
  lead(self, former_leader);
  lead(self, next_leader);
  self.write("t", {"a"});
  self.assign("t", position::oldest());
  REQUIRE(self.run_until_received(1));
  report_leader(self, former_leader, self.partition("t").leader_epoch - 1);
  for (std::size_t written = 2; written < 60; ++written) {
    self.cluster.drop_connections(next_leader);
    self.write("t", {"b"});
    REQUIRE(self.run_until_received(written, 3s));
    self.client.run_for(2s);
  }
  CHECK(requests_to(self, former_leader, api_key::fetch) == 0);
}

TEST_CASE("a consumer that starts with metadata older than its position keeps the position") {
  test::consumer_fixture self({}, 3);
  self.create_topic("t", 1, 3);
  lead(self, lagging);
  self.write("t", {"a"});
  const std::int32_t former_epoch = self.partition("t").leader_epoch;
  self.cluster.state().hold_metadata(lagging);
  lead(self, next_leader);
  self.write("t", {"b", "c"});
  // The lagging broker takes itself for the leader, and has never heard of the next epoch.
  self.cluster.control(api_key::offset_for_leader_epoch, [&](fake::call& one) -> fake::verdict {
    if (one.node() != lagging) return {};
    const bool is_its =
        one.as<protocol::offset_for_leader_epoch_request>()->topics.at(0).partitions.at(0).current_leader_epoch ==
        former_epoch;
    return fake::verdict::edited<protocol::offset_for_leader_epoch_response>([is_its](auto& response) {
      auto& result = response.topics.at(0).partitions.at(0);
      result.error_code = static_cast<std::int16_t>(is_its ? broker_errc::none : broker_errc::unknown_leader_epoch);
      result.leader_epoch = -1;
      result.end_offset = -1;
    });
  });
  self.cluster.control(api_key::fetch, [](fake::call& one) -> fake::verdict {
    if (one.node() != lagging) return {};
    return fake::verdict::edited<protocol::fetch_response>([](protocol::fetch_response& response) {
      for (auto& topic : response.responses) {
        topic.partitions.at(0).error_code = static_cast<std::int16_t>(broker_errc::unknown_leader_epoch);
        topic.partitions.at(0).current_leader = {};
      }
    });
  });
  self.assign("t", position::at(2, self.partition("t").leader_epoch));
  REQUIRE(self.run_until_received(1, 2s));
  CHECK(self.received == strings{"c"});
}

TEST_CASE("a position with an epoch that no broker knows is reset after a few seconds") {
  test::consumer_fixture self({.offset_reset = offset_reset::earliest}, 3);
  self.create_topic("t", 1, 3);
  self.write("t", {"a"});
  self.assign("t", position::at(5, 20));
  REQUIRE(self.run_until_received(1, 8s));
  CHECK(self.failures.empty());
}

TEST_CASE("a consumer reads although a broker before 2.4 reports an old epoch with the current leader") {
  test::consumer_fixture self({}, test::nodes(3, "2.1"));
  self.create_topic("t", 1, 3);
  lead(self, former_leader);
  lead(self, next_leader);
  self.write("t", {"a"});
  report_leader(self, next_leader, self.partition("t").leader_epoch - 1);
  self.assign("t", position::oldest());
  CHECK(self.run_until_received(1, 2s));
}

TEST_CASE("offsets are listed although a broker before 2.4 reports an old epoch with the current leader") {
  test::admin_fixture self(3);
  for (const std::int32_t node : {1, 2, 3}) self.cluster.state().find_node(node)->version_caps[api_key::metadata] = 8;
  self.create_topic("t", 1, 3);
  lead(self, former_leader);
  lead(self, next_leader);
  report_leader(self, next_leader, self.partition("t").leader_epoch - 1);
  (void)self.call(admin_calls::list_offsets({{"t", 0, position::newest()}}, false), 2s);
  CHECK(self.requests(api_key::list_offsets) == 1);
}

TEST_CASE("a response without brokers, as from one that has just started, does not make a topic unknown") {
  test::producer_fixture self({}, 3);
  self.create_topic("t", 1, 3);
  self.send("t", "a");
  REQUIRE(self.run_until_completed(1));
  const auto starting = self.cluster.control(api_key::metadata, [](fake::call&) {
    return fake::verdict::edited<protocol::metadata_response>([](protocol::metadata_response& response) {
      response.brokers.clear();
      for (auto& topic : response.topics) {
        topic.error_code = static_cast<std::int16_t>(broker_errc::unknown_topic_or_partition);
        topic.partitions.clear();
      }
    });
  });
  self.create_topic("u");
  self.send("u", "b");
  self.client.run_for(3s);
  CHECK_FALSE(self.core.view().find("t")->failure);
  self.cluster.remove_control(starting);
  REQUIRE(self.run_until_completed(2, 3s));
  CHECK(self.values("u") == strings{"b"});
}

/// As after a restore from a backup.
void go_back(test::cluster_fixture& self, std::int32_t leader) {
  lead(self, leader);
  self.partition("t").leader_epoch = 2;
}

TEST_CASE("a producer follows a cluster whose leader epochs have gone back") {
  test::producer_fixture self({}, 3);
  self.create_topic("t", 1, 3);
  report_leader(self, next_leader, 20);
  lead(self, next_leader);
  self.send("t", "a");
  REQUIRE(self.run_until_completed(1));
  self.cluster.remove_all_controls();
  lead(self, former_leader);
  if (GENERATE(false, true)) self.cluster.stop_node(next_leader);
  self.send("t", "b");
  REQUIRE(self.run_until_completed(2, 8s));
  CHECK(self.values("t") == strings{"a", "b"});
}

TEST_CASE("a consumer follows a cluster whose leader epochs have gone back") {
  test::consumer_fixture self({}, 3);
  self.create_topic("t", 1, 3);
  self.write("t", {"a"});
  for (int change = 0; change < 10; ++change) lead(self, change % 2 == 0 ? former_leader : next_leader);
  self.assign("t", position::oldest());
  REQUIRE(self.run_until_received(1));
  go_back(self, GENERATE(former_leader, next_leader));
  self.client.run_for(1s);
  self.write("t", {"b"});
  REQUIRE(self.run_until_received(2, 8s));
}

TEST_CASE("a share consumer follows a cluster whose leader epochs have gone back") {
  test::share_world world(3);
  lead(world, next_leader);
  report_leader(world, next_leader, 20);
  world.fill(1);
  test::share_user user(world);
  REQUIRE(user.drain(6s).size() == 1);
  world.cluster.remove_all_controls();
  lead(world, former_leader);
  if (GENERATE(false, true)) world.cluster.stop_node(next_leader);
  world.fill(1);
  CHECK(user.drain() == std::vector<std::int64_t>{1});
}

}  // namespace
}  // namespace kafka::client
