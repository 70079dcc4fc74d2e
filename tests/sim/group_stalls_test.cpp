// SPDX-License-Identifier: Apache-2.0
// A member that does not get into its group, or gets nothing there, says so once, with the group and the last answer.
// One that only waits for others reports no error. With each protocol.
#include <algorithm>
#include <memory>
#include <vector>

#include "fake/control.hpp"
#include "support/client_fixtures.hpp"
#include "support/simulated_member.hpp"

namespace kafka::test {
namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;

/// Members of the group `billing`, which all poll ten times a second.
class patient_group : public cluster_fixture {
 public:
  explicit patient_group(group_protocol protocol) : cluster_fixture(options()), network(cluster) {
    config.group_id = "billing";
    config.group_protocol = protocol;
    create_topic("t", 2);
  }
  static fake_cluster_options options() {
    fake_cluster_options out = nodes(1);
    out.broker_configs = {{"group.initial.rebalance.delay.ms", "0"}};
    return out;
  }
  simulated_member& add_member() {
    members.push_back(std::make_unique<simulated_member>(network, config, 30 + members.size(), "m"));
    members.back()->subscribe({"t"});
    return *members.back();
  }
  void pass(std::chrono::milliseconds duration, const simulated_member* silent = nullptr) {
    for (const steady_time end = network.now().steady + duration; network.now().steady < end;) {
      (void)network.run_until(
          [&] {
            for (const auto& one : members) one->service();
            return false;
          },
          100ms);
      for (const auto& one : members) {
        if (one.get() != silent) one->poll();
      }
    }
  }
  static std::vector<error> reported(simulated_member& member) {
    std::vector<error> out;
    for (const auto& one : member.process().take(&client::actions::outages)) {
      if (one.why) out.push_back(one.why);
    }
    return out;
  }

  consumer_config config;
  simulated_network network;
  std::vector<std::unique_ptr<simulated_member>> members;
};

fake::control_function failing(broker_errc code) {
  return [code](fake::call&) { return fake_verdict{fake_verdict::kind::fail, code, {}}; };
}
fake::verdict unanswered(fake::call&) {
  return fake_verdict{fake_verdict::kind::swallow, {}, {}};
}
fake::verdict assigning_nothing(fake::call& one) {
  if (one.header().key == api_key::sync_group) {
    return fake::verdict::edited<protocol::sync_group_response>([](auto& response) { response.assignment = {}; });
  }
  return fake::verdict::edited<protocol::consumer_group_heartbeat_response>([](auto& response) {
    if (response.assignment) response.assignment->topic_partitions.clear();
  });
}

struct obstacle {
  group_protocol protocol;
  api_key key;
  fake::control_function answer;
  std::string cause;
  /// Whether the member gets its partitions as soon as the answers are good again.
  bool is_passing = true;
};

std::vector<obstacle> obstacles() {
  constexpr auto classic = group_protocol::classic;
  constexpr auto modern = group_protocol::consumer;
  return {
      {classic, api_key::join_group, failing(broker_errc::rebalance_in_progress), "REBALANCE_IN_PROGRESS"},
      {classic, api_key::join_group, failing(broker_errc::unknown_member_id), "UNKNOWN_MEMBER_ID"},
      {classic, api_key::join_group, unanswered, "JoinGroup to 127.0.0.1:9092 (id 1) has received no response"},
      {classic, api_key::sync_group, failing(broker_errc::rebalance_in_progress), "REBALANCE_IN_PROGRESS"},
      {classic, api_key::sync_group, unanswered, "SyncGroup to 127.0.0.1:9092 (id 1) has received no response"},
      {classic, api_key::sync_group, assigning_nothing, "no member is assigned t-0", false},
      {classic, api_key::find_coordinator, unanswered, "FindCoordinator"},
      {classic, api_key::offset_fetch, unanswered, "OffsetFetch to 127.0.0.1:9092 (id 1) has received no response"},
      {modern, api_key::consumer_group_heartbeat, unanswered, "ConsumerGroupHeartbeat to 127.0.0.1:9092"},
      {modern, api_key::consumer_group_heartbeat, failing(broker_errc::unknown_member_id), "UNKNOWN_MEMBER_ID"},
      {modern, api_key::consumer_group_heartbeat, assigning_nothing, "no member is assigned t-0", false},
      {modern, api_key::find_coordinator, unanswered, "FindCoordinator"},
      {modern, api_key::offset_fetch, unanswered, "OffsetFetch to 127.0.0.1:9092 (id 1) has received no response"},
  };
}

TEST_CASE(
    "a member that cannot make progress reports that once within ten seconds, with its group and the last response") {
  for (const obstacle& one : obstacles()) {
    CAPTURE(static_cast<int>(one.protocol), to_string(one.key), one.cause);
    patient_group self(one.protocol);
    self.cluster.control(one.key, one.answer);
    simulated_member& member = self.add_member();
    self.pass(10s);
    const std::vector<error> reported = patient_group::reported(member);
    REQUIRE(reported.size() == 1);
    CHECK_THAT(reported[0].message(), Contains("billing") && Contains(one.cause));
    self.pass(30s);
    CHECK(patient_group::reported(member).empty());
    self.cluster.remove_all_controls();
    self.pass(330s);
    if (one.is_passing) CHECK(member.reading().size() == 2);
    // The request that hung when the answers became good again is an outage of its own.
    if (one.key != api_key::find_coordinator) CHECK(patient_group::reported(member).empty());
  }
}

TEST_CASE("a member without partitions is not stalled while other members own them all") {
  patient_group self(GENERATE(group_protocol::classic, group_protocol::consumer));
  for (int count = 0; count < 4; ++count) (void)self.add_member();
  self.pass(10min);
  for (const auto& one : self.members) CHECK(patient_group::reported(*one).empty());
  CHECK(self.requests(api_key::describe_groups) + self.requests(api_key::consumer_group_describe) < 40);
}

TEST_CASE("a member that waits for another member to join reports no error") {
  patient_group self(group_protocol::classic);
  const simulated_member& slow = self.add_member();
  self.pass(5s);
  simulated_member& second = self.add_member();
  self.pass(60s, &slow);  // does not give up its partitions
  CHECK(second.reading().empty());
  CHECK(patient_group::reported(second).empty());
  self.pass(20s);
  CHECK(second.reading().size() == 1);
}

TEST_CASE("a member that waits for another member logs that once, and has no stall from then on") {
  patient_group self(group_protocol::classic);
  const simulated_member& slow = self.add_member();
  self.pass(5s);
  simulated_member& second = self.add_member();
  self.pass(10s, &slow);
  CHECK(second.process().take(&client::actions::stalls).back().empty());
  self.pass(40s, &slow);
  REQUIRE(second.reading().empty());
  CHECK(second.process().take(&client::actions::stalls).empty());
  const auto names_cause = [](const std::string& line) { return line.find("waiting for other") != std::string::npos; };
  CHECK(std::ranges::count_if(second.process().log(), names_cause) == 1);
}

}  // namespace
}  // namespace kafka::test
