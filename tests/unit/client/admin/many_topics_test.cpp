// SPDX-License-Identifier: Apache-2.0
// Calls that name thousands of topics. A search through them would only compare, which nothing can count, so these
// tests use CPU time, with a margin of several times to either side.
#include <algorithm>
#include <cstring>
#include <ctime>
#include <functional>
#include <string>
#include <vector>

#include "group/offsets.hpp"
#include "unit/client/admin/group_world.hpp"

namespace kafka::client {
namespace {

/// By how much the cost of a topic grows with 40 times as many. `cpu_time` measures one call.
double growth_of(const std::function<std::clock_t(std::size_t)>& cpu_time) {
  constexpr std::size_t few = 500;
  constexpr std::size_t factor = 40;
  const std::clock_t small = cpu_time(few);
  if (small == 0) return 0;  // the clock of Windows is too coarse
  const std::clock_t large = std::min(cpu_time(few * factor), cpu_time(few * factor));
  return static_cast<double>(large) / static_cast<double>(small) / factor;
}

std::clock_t commit_by_ids(std::size_t topics) {
  group::offsets self(100ms, 1s, 1);
  group::offsets::positions what;
  protocol::offset_commit_response response;
  for (std::size_t number = 1; number <= topics; ++number) {
    auto& topic = response.topics.emplace_back();
    std::memcpy(topic.topic_id.bytes.data(), &number, sizeof number);
    topic.partitions.emplace_back();
    what[{std::to_string(number), 0}] = {.offset = 1, .topic = topic.topic_id};
  }
  const std::clock_t before = std::clock();
  self.commit(1, std::move(what), never);
  REQUIRE(self.next_commit({"g"}, {}, {}));
  (void)self.on_commit(&response, {}, "b:1", true, {});
  const std::clock_t took = std::clock() - before;
  CHECK_FALSE(self.take_committed().at(0).failure);
  return took;
}

std::clock_t alter_unknown_topics(std::size_t topics) {
  group_world world;
  std::vector<config_alteration> changes(topics, {{}, {{"retention.ms", "1"}}});
  for (std::size_t number = 0; number < topics; ++number)
    changes[number].resource.name = std::to_string(number + topics);
  const std::clock_t before = std::clock();
  const std::vector<config_result> results = world.get(admin_calls::alter_configs(std::move(changes), false));
  const std::clock_t took = std::clock() - before;
  CHECK(results.at(topics - 1).failure == broker_errc::unknown_topic_or_partition);
  return took;
}

TEST_CASE("the cost of a commit by topic ids is about linear in its topics") {
  CHECK(growth_of(commit_by_ids) < 5);
}

TEST_CASE("the cost of alter_configs is about linear in its resources") {
  CHECK(growth_of(alter_unknown_topics) < 5);
}

}  // namespace
}  // namespace kafka::client
