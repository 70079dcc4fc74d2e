// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/admin/reassignment_plan.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "base/backoff.hpp"
#include "cli/commands/admin/plan_warnings.hpp"
#include "cli/text/usage_error.hpp"
#include "support/catch.hpp"

namespace kafka::cli {
namespace {

topic_description topic_with(const std::string& name, const std::vector<std::vector<std::int32_t>>& replicas) {
  topic_description out;
  out.name = name;
  for (const auto& each : replicas) {
    partition_description& partition = out.partitions.emplace_back();
    partition.partition = static_cast<std::int32_t>(out.partitions.size()) - 1;
    partition.replicas = partition.in_sync_replicas = each;
    partition.leader = each.front();
  }
  return out;
}

std::vector<node> brokers_with_racks(const std::vector<std::string>& racks) {
  std::vector<node> out;
  out.reserve(racks.size());
  for (const std::string& rack : racks)
    out.push_back(
        {static_cast<std::int32_t>(out.size()) + 1, "host", 9092, rack.empty() ? std::nullopt : std::optional(rack)});
  return out;
}

TEST_CASE("a plan moves nothing that is spread evenly") {
  const std::vector<topic_description> topics{topic_with("t", {{1, 2}, {2, 3}, {3, 1}})};
  CHECK(changes_of(plan_reassignment(topics, brokers_with_racks({"", "", ""}), 0), topics).empty());
}

TEST_CASE("a new broker gets its share of replicas without unnecessary moves") {
  const std::vector<topic_description> topics{topic_with("t", {{1}, {2}, {1}, {2}, {1}, {2}})};
  const auto changes = changes_of(plan_reassignment(topics, brokers_with_racks({"", "", ""}), 0), topics);
  REQUIRE(changes.size() == 2);
  for (const replica_placement& each : changes) CHECK(each.replicas == std::vector<std::int32_t>{3});
}

TEST_CASE("replicas of a partition go to different racks") {
  const std::vector<topic_description> topics{topic_with("t", {{1}, {2}, {3}, {4}})};
  for (const replica_placement& each : plan_reassignment(topics, brokers_with_racks({"a", "a", "b", "b"}), 2)) {
    REQUIRE(each.replicas->size() == 2);
    CHECK((each.replicas->at(0) <= 2) != (each.replicas->at(1) <= 2));
  }
}

/// As Kafka places them on the brokers from 1 to `brokers`.
topic_description topic_in_turns(std::size_t number, std::size_t partitions, std::size_t factor, std::size_t brokers) {
  std::vector<std::vector<std::int32_t>> replicas(partitions);
  for (std::size_t at = 0; at < partitions * factor; ++at)
    replicas[at / factor].push_back(static_cast<std::int32_t>(1 + (number + at / factor + at % factor) % brokers));
  return topic_with(std::to_string(number), replicas);
}

/// Returns how many replicas are copied.
std::size_t carry_out(const std::vector<replica_placement>& plan, std::vector<topic_description>& topics) {
  std::size_t copies = 0;
  std::size_t at = 0;
  for (topic_description& topic : topics) {
    for (partition_description& each : topic.partitions) {
      const std::vector<std::int32_t>& replicas = *plan.at(at++).replicas;
      for (const std::int32_t id : replicas) copies += std::ranges::count(each.replicas, id) == 0 ? 1U : 0U;
      each.replicas = each.in_sync_replicas = replicas;
    }
  }
  return copies;
}

/// The largest difference between two brokers, in any topic or in total. Counts the `first` replicas of each partition.
int unevenness(const std::vector<topic_description>& topics, std::size_t brokers, std::size_t first) {
  int largest = 0;
  std::vector<int> total(brokers);
  for (const topic_description& topic : topics) {
    std::vector<int> own(brokers);
    for (const partition_description& each : topic.partitions) {
      for (std::size_t at = 0; at < first; ++at) {
        for (auto* counts : {&own, &total}) ++counts->at(static_cast<std::size_t>(each.replicas.at(at) - 1));
      }
    }
    largest = std::max(largest, std::ranges::max(own) - std::ranges::min(own));
  }
  return std::max(largest, std::ranges::max(total) - std::ranges::min(total));
}

TEST_CASE(
    "a plan spreads replicas and leaders evenly over equal racks from any start, and a second one changes nothing") {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    CAPTURE(seed);
    random_source random(seed);
    const auto up_to = [&](std::uint64_t most) { return 1 + static_cast<std::size_t>(random.below(most)); };
    const std::size_t racks = up_to(4);
    std::vector<std::string> names(racks * up_to(4));
    for (std::size_t at = 0; racks > 1 && at < names.size(); ++at) names[at] = std::to_string(at % racks);
    const std::size_t factor = up_to(std::min<std::size_t>(5, names.size()));
    std::vector<topic_description> topics(up_to(8));
    for (std::size_t at = 0; at < topics.size(); ++at) {
      const auto [partitions, copies, brokers] = std::array{up_to(30), up_to(3), 2 + up_to(12)};
      topics[at] = topic_in_turns(at, partitions, copies, brokers);
    }
    const auto plan = plan_reassignment(topics, brokers_with_racks(names), factor);
    for (const replica_placement& each : plan) {
      REQUIRE(std::set<std::int32_t>(each.replicas->begin(), each.replicas->end()).size() == factor);
      std::vector<int> in_rack(racks);
      for (const std::int32_t id : *each.replicas) ++in_rack[static_cast<std::size_t>(id) % racks];
      REQUIRE(std::ranges::max(in_rack) - std::ranges::min(in_rack) <= 1);
    }
    carry_out(plan, topics);
    REQUIRE(unevenness(topics, names.size(), factor) <= 1);
    REQUIRE(unevenness(topics, names.size(), 1) <= 1);
    REQUIRE(changes_of(plan_reassignment(topics, brokers_with_racks(names), 0), topics).empty());
  }
}

TEST_CASE("a plan for 100000 partitions copies only the share of the added brokers") {
  std::vector<topic_description> topics(1000);
  for (std::size_t at = 0; at < topics.size(); ++at) topics[at] = topic_in_turns(at, 100, 3, 10);
  CHECK(carry_out(plan_reassignment(topics, brokers_with_racks(std::vector<std::string>(12)), 0), topics) == 50'000);
  CHECK(unevenness(topics, 12, 3) == 0);
  CHECK(unevenness(topics, 12, 1) == 1);
}

TEST_CASE("a broker that is named twice gets only one replica of a partition") {
  CHECK_THROWS_AS(plan_reassignment({topic_with("t", {{1}})}, {node{1}, node{1}}, 2), usage_error);
}

TEST_CASE("a higher replication factor appends replicas evenly, and keeps those of a broker that is down") {
  std::vector<topic_description> topics(252, topic_with("t", {{9, 1}}));
  std::map<std::vector<std::int32_t>, int> counts;
  for (const replica_placement& each :
       plan_replication_factor(topics, brokers_with_racks({"a", "a", "b", "b", "c"}), 3))
    ++counts[*each.replicas];
  CHECK(counts == decltype(counts){{{9, 1, 3}, 84}, {{9, 1, 4}, 84}, {{9, 1, 5}, 84}});
}

TEST_CASE("a lower replication factor keeps the leader, in-sync replicas and different racks") {
  std::vector<topic_description> topics{topic_with("t", {{1, 2, 3}, {1, 2, 3}, {3, 2, 1}})};
  topics[0].partitions[1].in_sync_replicas = topics[0].partitions[2].in_sync_replicas = std::vector{1, 2};
  const auto plan = plan_replication_factor(topics, brokers_with_racks({"a", "a", "b", "c"}), 2);
  CHECK(*plan.at(0).replicas == std::vector{1, 3});
  CHECK(*plan.at(1).replicas == std::vector{1, 2});
  CHECK(*plan.at(2).replicas == std::vector{2, 1});
}

TEST_CASE("a broker without a rack causes a warning only if another has one") {
  CHECK(rack_warnings(brokers_with_racks({"", ""})).empty());
  CHECK(rack_warnings(brokers_with_racks({"a", "b"})).empty());
  CHECK(rack_warnings(brokers_with_racks({"a", ""})).at(0).starts_with("broker 2 "));
}

TEST_CASE("starting a plan warns of fewer replicas, and of new ones on a broker that is down") {
  const auto warnings_for = [](const std::vector<std::int32_t>& replicas) {
    const topic_partition where{"t", 0};
    replicas_by_partition before;
    before[where] = {1, 9};
    return start_warnings({{where, replicas}}, before, brokers_with_racks({"", ""}));
  };
  CHECK(warnings_for({2, 9}).empty());
  CHECK(warnings_for({2}).at(0) == "the plan lowers the replication factor of t:0");
  CHECK(warnings_for({1, 3}).at(0).starts_with("broker 3 is not running"));
}

TEST_CASE("a plan is read as it was written, and other texts are refused") {
  const std::vector<replica_placement> plan{{{"a \"b\"", 0}, std::vector<std::int32_t>{1, 2}},
                                            {{"c", 7}, std::vector<std::int32_t>{3}}};
  const std::vector<replica_placement> read = parse_plan(plan_text(plan));
  REQUIRE(read.size() == 2);
  CHECK(read[0].partition == plan[0].partition);
  CHECK(read[0].replicas == plan[0].replicas);
  CHECK(read[1].partition == plan[1].partition);
  for (const char* wrong : {"", "[]", "{}", R"({"partitions":[]})", R"({"partitions":[{"topic":"t","partition":0}]})",
                            R"({"partitions":[{"topic":"t","partition":0,"replicas":[]}]})",
                            R"({"partitions":[{"topic":"t","partition":-1,"replicas":[1]}]})",
                            R"({"partitions":[{"topic":"t","partition":0,"replicas":["1"]}]})"}) {
    CAPTURE(wrong);
    CHECK_THROWS_AS(parse_plan(wrong), usage_error);
  }
}

TEST_CASE("more replicas than brokers are refused") {
  const std::vector<topic_description> topics{topic_with("t", {{1}})};
  CHECK_THROWS_AS(plan_reassignment(topics, brokers_with_racks({""}), 2), usage_error);
}

}  // namespace
}  // namespace kafka::cli
