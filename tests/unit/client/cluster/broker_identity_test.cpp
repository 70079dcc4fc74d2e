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
    REQUIRE_FALSE(directory.on_cluster_id(0, "cluster", 1ms, now, out));
  }

  action::open_connection opened(std::int32_t node_id) {
    REQUIRE(directory.acquire(node_id, lane::control, now, out) == broker_directory::state::connecting);
    return out.open.back();
  }
};

TEST_CASE_METHOD(known_cluster, "connections carry the cluster id, and those to brokers also the node id") {
  const auto broker = opened(5);
  CHECK(broker.cluster_id == "cluster");
  CHECK(broker.node_id == 5);
  const auto bootstrap = opened(-1);
  CHECK(bootstrap.cluster_id == "cluster");
  CHECK(bootstrap.node_id == -1);
  CHECK(bootstrap.verifies_cluster);
}

TEST_CASE_METHOD(known_cluster, "metadata of another cluster is rejected on a connection that was taken on trust") {
  const auto broker = opened(5);
  REQUIRE_FALSE(broker.verifies_cluster);
  CHECK(directory.on_cluster_id(broker.connection, "other", 1ms, now, out) == broker_errc::rebootstrap_required);
  CHECK(directory.cluster_id() == "cluster");
}

TEST_CASE_METHOD(known_cluster, "the client follows a proxy that switches an open connection to another cluster") {
  const auto broker = opened(5);
  const auto bootstrap = opened(-1);
  REQUIRE_FALSE(directory.on_cluster_id(broker.connection, "cluster", 1ms, now, out));
  CHECK_FALSE(directory.on_cluster_id(broker.connection, "other", 1ms, now, out));
  CHECK(directory.cluster_id() == "other");
  CHECK(directory.find(broker.connection));
  CHECK_FALSE(directory.find(bootstrap.connection));
}

TEST_CASE_METHOD(known_cluster, "a bootstrap server may belong to any cluster after a broker has required that") {
  directory.start_anew(out);
  const auto bootstrap = opened(-1);
  CHECK(bootstrap.cluster_id.empty());
  CHECK_FALSE(directory.on_cluster_id(bootstrap.connection, "other", 1ms, now, out));
}

TEST_CASE_METHOD(known_cluster, "an open connection is replaced if its metadata keeps naming a reused address") {
  const auto bootstrap = opened(-1);
  directory.ready(bootstrap.connection, {}, out);
  for (const bool stays : {true, false}) {
    now += 1min;
    REQUIRE(directory.closed(opened(5).connection, error(broker_errc::rebootstrap_required), now, out));
    CHECK(directory.take_misrouting());
    CHECK(directory.find(bootstrap.connection).has_value() == stays);
  }
}

TEST_CASE("without rebootstrapping, a bootstrap server is asked only when the brokers were replaced") {
  broker_directory directory({.metadata_recovery = metadata_recovery::none}, {{-1, "bootstrap", 1, {}}}, 7);
  network_actions out;
  const steady_time now{1h};
  directory.update({{5, "a", 2, {}}}, out);
  REQUIRE(directory.acquire(5, lane::control, now, out) == broker_directory::state::connecting);
  const bool is_replaced = GENERATE(false, true);
  const error why = is_replaced ? error(broker_errc::rebootstrap_required) : error(client_errc::connect_failed);
  REQUIRE(directory.closed(out.open.back().connection, why, now, out));
  CHECK(directory.choose(lane::control, now + 1min) == (is_replaced ? -1 : 5));
}

TEST_CASE_METHOD(known_cluster, "outdated metadata neither moves nor removes a broker that is connected") {
  const auto broker = opened(5);
  directory.ready(broker.connection, {}, out);
  directory.update({{5, "former", 2, {}}, {6, "b", 2, {}}}, out, true);
  directory.update({{6, "b", 2, {}}}, out, true);
  CHECK(directory.find(broker.connection));
  CHECK(directory.address_of(5).host == "a");
  CHECK(directory.known() == std::vector<std::int32_t>{5, 6});
}

TEST_CASE("no cluster id or node id is sent when the check is disabled") {
  broker_directory directory({.check_cluster = false}, {{-1, "bootstrap", 1, {}}}, 7);
  network_actions out;
  directory.update({{5, "a", 2, {}}}, out);
  REQUIRE_FALSE(directory.on_cluster_id(0, "cluster", 1ms, steady_time{1h}, out));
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
