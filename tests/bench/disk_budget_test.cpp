// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/disk_budget.hpp"

#include "support/catch.hpp"

namespace kafka::bench {
namespace {

log_directory disk_with(std::int32_t broker, std::int64_t free, const char* topic = "t") {
  return {.broker = broker, .total_bytes = 1'000'000, .free_bytes = free, .replicas = {{.partition = {topic, broker}}}};
}

const std::vector<run_topic> budgeted_topics{{"t", 2}};

TEST_CASE("a run may use half of the free space on the fullest disk that has its replicas") {
  disk_budget budget({}, budgeted_topics, {disk_with(0, 8000), disk_with(1, 1000), disk_with(2, 10, "other")});
  CHECK(budget.room(100) == 400);
  CHECK(budget.expected_room(100) == 900);
  CHECK(budget.limit_text(0) == "50% of the 1 kB that were free on broker 1");
  SECTION("what retention has freed is available again") {
    budget.update({disk_with(1, 1000)}, 400);
    CHECK(budget.room(450) == 450);
  }
  SECTION("what others have written counts") {
    budget.update({disk_with(1, 500)}, 0);
    CHECK(budget.room(0) == 0);
  }
  SECTION("a broker that stops reporting stays protected") {
    budget.update({disk_with(0, 8000), {.broker = 1}}, 400);
    CHECK(budget.room(450) == 50);
  }
}

TEST_CASE("only a search has a default budget if a broker does not report its space") {
  CHECK(disk_budget({}, budgeted_topics, {}).room(0) == 10e9);
  CHECK(disk_budget({}, budgeted_topics, {disk_with(0, INT64_MAX), disk_with(1, -1)}).room(0) == 10e9);
  CHECK(disk_budget({.pace = pace::fixed}, budgeted_topics, {}).room(0) > 1e30);
}

TEST_CASE("processes share a budget in bytes, which cannot fill a disk either") {
  const workload load{.disk_bytes = 5000, .processes = 2};
  CHECK(disk_budget(load, budgeted_topics, {}).room(0) == 2500);
  CHECK(disk_budget(load, budgeted_topics, {disk_with(0, 1000)}).room(0) == Approx(450));
}

}  // namespace
}  // namespace kafka::bench
