// SPDX-License-Identifier: Apache-2.0
// A connection names the broker that it is meant for, so that another one at the same address is not taken for it.
#include "client/cluster/broker_directory.hpp"
#include "support/catch.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

struct known_cluster {
  broker_directory directory{{}, {{-1, "bootstrap", 1, {}}}, 7};
  network_actions out;
  steady_time now{1h};

  known_cluster() {
    directory.update({{5, "a", 2, {}}}, out);
    directory.belongs_to("cluster");
  }

  action::open_connection opened(std::int32_t node_id) {
    REQUIRE(directory.acquire(node_id, lane::control, now, out) == broker_directory::state::connecting);
    return out.open.back();
  }
};

TEST_CASE_METHOD(known_cluster,
                 "connections carry the cluster id and node id from the metadata, except those to bootstrap servers") {
  const auto broker = opened(5);
  CHECK(broker.cluster_id == "cluster");
  CHECK(broker.node_id == 5);
  const auto bootstrap = opened(-1);
  CHECK(bootstrap.cluster_id.empty());
  CHECK(bootstrap.node_id == -1);
}

TEST_CASE("no cluster id or node id is sent when the check is disabled") {
  broker_directory directory({.check_cluster = false}, {{-1, "bootstrap", 1, {}}}, 7);
  network_actions out;
  directory.update({{5, "a", 2, {}}}, out);
  directory.belongs_to("cluster");
  REQUIRE(directory.acquire(5, lane::control, steady_time{1h}, out) == broker_directory::state::connecting);
  const auto& opened = out.open.back();
  CHECK(opened.cluster_id.empty());
  CHECK(opened.node_id == -1);
}

TEST_CASE_METHOD(known_cluster, "the client rebootstraps after a different broker responds at a known address") {
  const auto broker = opened(5);
  REQUIRE(directory.choose(lane::control, now) == 5);
  REQUIRE(directory.closed(broker.connection, error(broker_errc::rebootstrap_required), now, out));
  now += 1min;
  CHECK(directory.choose(lane::control, now) == -1);
  directory.update({{5, "b", 3, {}}}, out);
  CHECK(directory.choose(lane::control, now) == 5);
  CHECK(opened(5).host == "b");
}

}  // namespace
}  // namespace kafka::client
