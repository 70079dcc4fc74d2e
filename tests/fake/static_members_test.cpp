// SPDX-License-Identifier: Apache-2.0
// Static members that restart with another subscription.
#include <array>
#include <optional>

#include "fake/group_cluster.hpp"
#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

TEST_CASE_METHOD(group_cluster, "a static member that restarts without a topic leaves it to the other member") {
  const std::string assignor = GENERATE("range", "cooperative-sticky", "");
  const std::size_t restarted = GENERATE(0U, 1U);  // one is the leader
  const bool by_pattern = GENERATE(false, true);
  const bool had_pattern = GENERATE(false, true);
  CAPTURE(assignor, restarted, by_pattern, had_pattern);
  cluster.create_topic("dropped", 6);
  std::array<std::optional<consumer>, 2> members;
  const auto start_member = [&](std::size_t index) -> consumer& {
    consumer_config config = settings(assignor.empty() ? group_protocol::consumer : group_protocol::classic);
    if (!assignor.empty()) config.assignors = assignor;
    config.group_instance_id = std::to_string(index);
    return members.at(index).emplace(config);
  };
  for (const std::size_t index : {0U, 1U})
    had_pattern ? start_member(index).subscribe_matching("t|dropped") : start_member(index).subscribe({"t", "dropped"});
  REQUIRE(until([&] {
    for (auto& one : members) (void)one->poll(10ms);
    return members[0]->assigned().size() == 4 && members[1]->assigned().size() == 4;
  }));

  REQUIRE_FALSE(members.at(restarted)->close());
  for (std::int32_t partition = 0; partition < 6; ++partition) cluster.append("dropped", partition, {{.value = "v"}});
  consumer& successor = start_member(restarted);
  by_pattern ? successor.subscribe_matching("t.*") : successor.subscribe({"t"});
  std::size_t count = 0;
  REQUIRE(until([&] {
    REQUIRE(successor.poll(10ms).empty());
    count += members.at(1 - restarted)->poll(10ms).size();
    return count == 6 && !successor.assigned().empty();
  }));
  for (const topic_partition& one : successor.assigned()) CHECK(one.topic == "t");
}

TEST_CASE_METHOD(group_cluster, "a static member joins with a heartbeat version that has no patterns") {
  consumer_config config = settings(group_protocol::consumer);
  config.group_instance_id = "one";
  config.connection.api_versions_max = "ConsumerGroupHeartbeat=0";
  consumer one = member(config);
  write(0, 1);
  CHECK(until([&] { return !one.poll(10ms).empty(); }));
}

}  // namespace
}  // namespace kafka
