// SPDX-License-Identifier: Apache-2.0
// How many connections a group member keeps for seeks and offset queries.
#include <chrono>
#include <cstdint>
#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <vector>

#include "support/catch.hpp"
#include "support/wait_until.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

/// A member that has read one record from each of six leaders.
struct member_of_six_leaders {
  static constexpr std::int32_t nodes = 6;
  /// One for fetches from each leader, and two to the coordinator.
  static constexpr std::uint64_t needed = nodes + 2;

  member_of_six_leaders() {
    cluster.create_topic("t", nodes);
    for (std::int32_t partition = 0; partition < nodes; ++partition) {
      cluster.set_replicas("t", partition, {partition + 1});
      cluster.append("t", partition, {{.value = "v"}});
      partitions.push_back({"t", partition});
    }
    reader.subscribe({"t"});
    read_all();
    wait(11s);  // early connections end
    REQUIRE(open() == needed);
  }

  void read_all() {
    std::size_t count = 0;
    REQUIRE(test::wait_until([&] { return (count += reader.poll(100ms).size()) == partitions.size(); }));
  }
  void query_and_seek() {
    CHECK(reader.end_offsets(partitions).size() == partitions.size());
    for (const topic_partition& one : partitions) reader.seek(one, position::oldest());
    read_all();
  }
  void wait(std::chrono::milliseconds time) { REQUIRE(reader.poll(time).empty()); }
  [[nodiscard]] std::uint64_t created() const { return reader.metrics().connections.created; }
  [[nodiscard]] std::uint64_t open() const { return created() - reader.metrics().connections.closed; }

  fake_cluster cluster{{.nodes = nodes, .broker_configs = {{"group.initial.rebalance.delay.ms", "0"}}}};
  consumer reader{
      {.bootstrap_servers = cluster.bootstrap_servers(), .group_id = "g", .offset_reset = offset_reset::earliest}};
  std::vector<topic_partition> partitions;
};

TEST_CASE_METHOD(member_of_six_leaders,
                 "queries and seeks share one connection per leader, which ends when it is idle") {
  query_and_seek();
  CHECK(open() == needed + nodes);
  const std::uint64_t before = created();
  for (int turn = 0; turn < 2; ++turn) {
    wait(20s);
    query_and_seek();
  }
  CHECK(created() == before);
  wait(31s);
  CHECK(open() == needed);
}

TEST_CASE_METHOD(member_of_six_leaders, "queries and seeks at long intervals connect again only once") {
  query_and_seek();
  wait(31s);
  query_and_seek();
  const std::uint64_t before = created();
  wait(40s);
  query_and_seek();
  CHECK(created() == before);
}

TEST_CASE_METHOD(member_of_six_leaders, "a seek ends although each of the application's queries times out") {
  cluster.control(api_key::list_offsets, [](fake_request& one) { return one.delay(2s); });
  reader.seek(partitions.back(), position::oldest());
  std::size_t count = 0;
  for (int turn = 0; turn < 60 && count == 0; ++turn) {
    error failure;
    (void)reader.end_offsets({partitions.back()}, failure, 500ms);
    REQUIRE(failure == client_errc::timed_out);
    count = reader.poll(0ms).size();
  }
  CHECK(count == 1);
  cluster.remove_all_controls();
}

}  // namespace
}  // namespace kafka
