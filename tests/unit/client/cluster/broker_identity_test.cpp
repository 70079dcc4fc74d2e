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

TEST_CASE_METHOD(known_cluster, "metadata of another cluster is rejected after its connection has closed") {
  CHECK(directory.on_cluster_id(99, "other", 1ms, now, out) == broker_errc::rebootstrap_required);
  CHECK(directory.cluster_id() == "cluster");
}

TEST_CASE_METHOD(known_cluster, "a connection is verified unless none was lost and it is early or fetches by id") {
  const bool is_early = GENERATE(false, true);
  const bool by_id = GENERATE(false, true);
  const bool has_lost_one = GENERATE(false, true);
  const lane on = GENERATE(lane::fetch, lane::produce);
  directory.update({{5, "a", 2, {}}, {6, "b", 2, {}}}, out);
  if (by_id) directory.fetches_by_id();
  if (has_lost_one) directory.closed(opened(6).connection, client_errc::connect_failed, now, out);
  if (!is_early) now += 1s;
  REQUIRE_FALSE(directory.on_cluster_id(0, "cluster", 1ms, now, out));
  REQUIRE(directory.acquire(5, on, now, out) == broker_directory::state::connecting);
  const bool is_harmless = is_early || (by_id && on == lane::fetch);
  CHECK(out.open.back().verifies_cluster == (has_lost_one || !is_harmless));
}

TEST_CASE_METHOD(known_cluster, "a reused address closes only idle control connections, and only if it is a broker's") {
  directory.update({{5, "a", 2, {}}, {6, "b", 2, {}}}, out);
  const auto [reused, on, in_flight] =
      GENERATE(std::tuple(-1, lane::control, 0U), std::tuple(6, lane::control, 1U), std::tuple(6, lane::fetch, 0U));
  REQUIRE(directory.acquire(5, on, now, out) == broker_directory::state::connecting);
  const connection_id kept = out.open.back().connection;
  directory.ready(kept, {}, out);
  directory.ready_link(5, on).in_flight = in_flight;
  for (int attempt = 0; attempt < 2; ++attempt, now += 1min)
    directory.closed(opened(reused).connection, broker_errc::rebootstrap_required, now, out);
  CHECK(directory.find(kept));
}

TEST_CASE_METHOD(known_cluster, "a client that doubts its metadata connects to a broker that can respond") {
  directory.update({{5, "a", 2, {}}, {6, "b", 2, {}}, {7, "c", 2, {}}}, out);
  const auto lagging = opened(5).connection;
  directory.ready(lagging, {}, out);
  for (const int id : {6, 7}) directory.abandon(opened(id).connection, "unused", out);  // now 6 is next
  SECTION("backing off") {
    directory.closed(opened(6).connection, client_errc::connect_failed, now, out);
  }
  SECTION("silent") {
    directory.set_silent({6});
  }
  SECTION("throttled") {
    REQUIRE(directory.acquire(6, lane::fetch, now, out) == broker_directory::state::connecting);
    directory.throttled({6, lane::fetch}, now, now + 1s, out);
  }
  out.open.clear();
  directory.look_elsewhere(lagging, now, out);
  REQUIRE(out.open.size() == 1);
  CHECK(out.open[0].node_id == 7);
}

TEST_CASE("without check_cluster, metadata of another cluster is accepted") {
  broker_directory directory({.check_cluster = false}, {{-1, "bootstrap", 1, {}}}, 7);
  network_actions out;
  for (const char* id : {"cluster", "other"}) CHECK_FALSE(directory.on_cluster_id(0, id, 1ms, steady_time{1h}, out));
}

}  // namespace
}  // namespace kafka::client
