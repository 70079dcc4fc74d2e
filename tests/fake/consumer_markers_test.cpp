// SPDX-License-Identifier: Apache-2.0
// What the loops commit around offsets that have no record, such as the markers of transactions.
#include <atomic>
#include <stdexcept>
#include <stop_token>
#include <string>
#include <vector>

#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>

#include "fake/group_cluster.hpp"
#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

/// Offset 0 has a record, and offset 1 the marker of its transaction, in a later leader epoch.
struct marker_fixture : group_cluster {
  marker_fixture() : group_cluster(1) {
    producer writer({.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = "writer"});
    writer.init_transactions();
    writer.begin();
    writer.send({.topic = "t", .value = "before"});
    REQUIRE_FALSE(writer.flush());
    cluster.move_leader("t", 0, cluster.leader("t", 0));
    writer.commit();
    REQUIRE(until([&] { return cluster.end_offset("t", 0) == 2; }));
  }
};

TEST_CASE_METHOD(marker_fixture, "a loop that fails after a marker of a new leader commits no sign of a truncation") {
  const std::string loop = GENERATE("run", "run_batches", "run_parallel");
  CAPTURE(loop);
  cluster.append("t", 0, {{.value = "after"}});
  consumer_config config = settings();
  config.poll_records_max = 1;
  consumer first = member(config);
  const auto handle = [](const record_view& record) {
    if (record.offset() == 2) throw std::runtime_error("failed");
  };
  const auto handle_batch = [&](const records& batch) { handle(*batch.begin()); };
  if (loop == "run") REQUIRE_THROWS(first.run(handle));
  if (loop == "run_batches") REQUIRE_THROWS(first.run_batches(handle_batch));
  if (loop == "run_parallel") REQUIRE_THROWS(first.run_parallel(2, handle));
  REQUIRE_FALSE(first.close());

  config.offset_reset = offset_reset::none;  // makes a truncation an error
  consumer second = member(config);
  records found;
  REQUIRE(until([&] { return !(found = second.poll(100ms)).empty(); }));
  CHECK((*found.begin()).offset() == 2);
}

TEST_CASE_METHOD(marker_fixture, "run_parallel keeps a commit after a marker if it stops during a rebalance") {
  cluster.create_topic("revoked");
  cluster.append("revoked", 0, {{.value = "slow"}});
  consumer_config config = settings(group_protocol::consumer);
  config.auto_commit_interval = 10ms;
  consumer reader(config);
  reader.subscribe({"t", "revoked"});
  consumer other(config);
  std::stop_source stop;
  std::atomic<bool> went_as_planned = false;
  const auto handle = [&](const record_view& record) {
    if (record.topic() != "revoked") return;
    went_as_planned = until([&] { return stored() == 2; });
    other.subscribe({"revoked"});
    (void)other.poll(1s);  // the loop begins to wait for this handler
    stop.request_stop();
    cluster.append("t", 0, {{.value = "after"}});
    (void)other.poll(1s);
  };
  reader.run_parallel(2, handle, stop.get_token());
  REQUIRE(went_as_planned);
  CHECK(reader.position_of({"t", 0}) == 2);
  REQUIRE_FALSE(reader.close());
  CHECK(stored() == 2);
}

}  // namespace
}  // namespace kafka
