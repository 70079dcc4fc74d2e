// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/admin/reassignment_plan.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "base/backoff.hpp"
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
    partition.replicas = each;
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

TEST_CASE("plans are balanced, complete and free of duplicates for any initial placement") {
  random_source random(7);
  const auto below = [&](std::uint64_t limit) { return static_cast<std::size_t>(random.below(limit)); };
  for (int round = 0; round < 300; ++round) {
    const std::size_t brokers = 2 + below(6);
    const std::size_t factor = 1 + below(brokers);
    std::vector<std::vector<std::int32_t>> before;
    for (std::size_t count = 1 + below(30); before.size() < count;) {
      std::vector<std::int32_t> all;
      for (std::int32_t id = 1; id <= 9; ++id) all.push_back(id);
      std::rotate(all.begin(), all.begin() + static_cast<long>(below(9)), all.end());
      all.resize(1 + below(3));
      before.push_back(all);
    }
    const std::vector<topic_description> topics{topic_with("t", before)};
    std::map<std::int32_t, std::size_t> loads;
    for (const replica_placement& each :
         plan_reassignment(topics, brokers_with_racks(std::vector<std::string>(brokers)), factor)) {
      REQUIRE(std::set<std::int32_t>(each.replicas->begin(), each.replicas->end()).size() == factor);
      for (const std::int32_t id : *each.replicas) {
        REQUIRE(static_cast<std::size_t>(id) <= brokers);
        ++loads[id];
      }
    }
    for (const auto& [id, load] : loads) CHECK(load <= (before.size() * factor + brokers - 1) / brokers + 1);
  }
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
