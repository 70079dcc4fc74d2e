// SPDX-License-Identifier: Apache-2.0
// Whether fetched batches belong to a log that has a later leader epoch; see epoch_probe.
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "fake/control.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::client {
namespace {

/// Offsets 0 to 2 have leader epoch 0, and 3 to 5 epoch 1. Node 1 leads, and node 2 is in the consumer's rack. One
/// batch fills the budget, so nothing is fetched between two calls of next().
class probing_reader : public test::consumer_fixture {
 public:
  probing_reader() : consumer_fixture(batch_by_batch(), racks()) {
    create_topic("t", 1, 2);
    for (const char* one : {"a", "b", "c"}) write("t", {one});
    cluster.state().set_leader(partition("t"), 1);
    for (const char* one : {"d", "e", "f"}) write("t", {one});
    REQUIRE(partition("t").leader_epoch == 1);
  }
  void start() {
    client.post(event::partitions_assigned{
        {{.partition = {"t", 0}, .from = position::at(0), .version = ++version, .probe = epoch_probe(1, 4)}}});
  }
  const fetched& next() {
    last_ = {};
    client.nudge();
    REQUIRE(client.run_until([this] {
      for (fetched& one : client.take(&actions::fetches)) {
        REQUIRE_FALSE(one.failure);
        if (one.batches.empty()) continue;
        REQUIRE(one.from_offset == offset_++);
        REQUIRE(last_.batches.empty());
        last_ = std::move(one);
      }
      return !last_.batches.empty();
    }));
    return last_;
  }
  void reject(broker_errc code, std::size_t times) {
    cluster.control(
        api_key::offset_for_leader_epoch,
        [code](fake::call&) -> fake::verdict { return fake_verdict{fake_verdict::kind::fail, code, {}}; }, times);
  }

 private:
  static consumer_config batch_by_batch() {
    consumer_config out;
    out.client_rack = "near";
    out.partition_fetch_bytes_max = 1;
    out.prefetch_bytes_max = 1;
    return out;
  }
  static fake_cluster_options racks() {
    fake_cluster_options out = test::nodes(2);
    out.racks = {"far", "near"};
    out.broker_configs = {{"replica.selector.class", "org.apache.kafka.common.replica.RackAwareReplicaSelector"}};
    return out;
  }

  fetched last_;
  std::int64_t offset_ = 0;
};

TEST_CASE_METHOD(probing_reader,
                 "a probe confirms its epoch for the leader's batches, and a follower is read after it") {
  start();
  for (int offset = 0; offset < 4; ++offset) {
    const fetched& one = next();
    CHECK(one.has_probed_epoch == true);
    CHECK(one.follower == -1);
  }
  CHECK(requests(api_key::offset_for_leader_epoch) == 1);
  CHECK(next().follower == 2);
}

TEST_CASE_METHOD(probing_reader, "after a leader change, a probe confirms its epoch only if the new log has it") {
  const bool has_epoch = GENERATE(true, false);
  start();
  REQUIRE(next().has_probed_epoch == true);
  cluster.state().elect_uncleanly(partition("t"), 2, has_epoch ? 4 : 2);
  CHECK(next().has_probed_epoch == has_epoch);
}

TEST_CASE_METHOD(probing_reader, "a probe that fails with a retriable error is repeated") {
  reject(broker_errc::not_leader_or_follower, 5);
  start();
  CHECK(next().has_probed_epoch == true);
}

TEST_CASE_METHOD(probing_reader, "a probe that the broker keeps rejecting confirms nothing, and reading continues") {
  reject(GENERATE(broker_errc::cluster_authorization_failed, broker_errc::unknown_server_error), 1000);
  start();
  CHECK(next().has_probed_epoch == false);
  CHECK(requests(api_key::offset_for_leader_epoch) <= 3);
}

}  // namespace
}  // namespace kafka::client
