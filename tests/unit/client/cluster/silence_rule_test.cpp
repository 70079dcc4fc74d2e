// SPDX-License-Identifier: Apache-2.0
// The single conditions of the rule. tests/sim/outages has whole clients.
#include "client/cluster/silence_rule.hpp"

#include "unit/client/cluster/watched_cluster.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

struct silent_cluster : watched_cluster {
  using watched_cluster::watched_cluster;

  connection_id heartbeat(std::int32_t node_id = 1) {
    return send(node_id, lane::group, protocol::heartbeat_request());
  }
  connection_id commit(std::int32_t node_id = 1) {
    return send(node_id, lane::control, protocol::offset_commit_request());
  }
  connection_id join() { return send(1, lane::group, protocol::join_group_request(), 5min); }
  connection_id fetch(std::int32_t node_id, std::chrono::milliseconds wait = 500ms) {
    version_max = 12;
    const connection_id id = send(node_id, lane::fetch, protocol::fetch_request(), wait);
    version_max = 3;
    return id;
  }
  connection_id produce(bool expects_response = true) {
    return send(1, lane::produce, protocol::produce_request{.topic_data = {{.name = "t"}}}, {}, expects_response);
  }
  connection_id refresh(std::int32_t node_id = 2) { return send(node_id, lane::control, protocol::metadata_request()); }
  connection_id look_up(const char* key = "g") {
    return send(2, lane::control, protocol::find_coordinator_request{.key = key});
  }
  /// Broker 1 responds to fetches, until that connection is closed. Returns whether it is still open.
  bool read(std::chrono::seconds time, std::size_t record_bytes = 0, std::chrono::milliseconds wait = 500ms) {
    protocol::fetch_response response;
    const std::vector<std::byte> bytes(record_bytes);
    response.responses.emplace_back().partitions.emplace_back().records = shared_bytes::copy_of(bytes);
    for (const steady_time end = now + time; now < end;) {
      const connection_id id = fetch(1, wait);
      pass(wait);
      if (!is_open(id)) return false;
      respond(id, response);
    }
    return true;
  }
  /// The milliseconds until the rule closes a connection; a minute at most.
  int life_of(connection_id id) {
    int time = 0;
    for (; is_open(id) && time < kept; time += 100) pass(100ms);
    return time;
  }

  static constexpr int kept = 60'000;
};

// --- suspects

TEST_CASE_METHOD(silent_cluster, "a broker gets no probe while no response is overdue") {
  const connection_id other = open(2, lane::control);
  SECTION("a fetch may wait, and so may the request after it") {
    const connection_id id = fetch(1, 20s);
    send(1, lane::fetch, protocol::list_offsets_request());
    respond(id, protocol::fetch_response());
  }
  SECTION("a record needs no response") {
    produce(false);
  }
  SECTION("a quota pauses the connection") {
    heartbeat();
    respond(heartbeat(), protocol::heartbeat_response{.throttle_time_ms = 20'000});
  }
  SECTION("a response keeps arriving") {
    const connection_id id = heartbeat();
    for (int second = 0; second < 10; ++second, pass(1s)) tell(id, net::event::progress{});
    respond(id, protocol::heartbeat_response());
  }
  SECTION("a coordinator responds to other requests during a rebalance") {
    const connection_id id = join();
    read(20s, 1);
    respond(id, protocol::join_group_response());
  }
  SECTION("a bootstrap server or a telemetry connection hangs") {
    vanished = {balancer, 1};
    open(-1, lane::control);
    open(1, lane::telemetry);
  }
  SECTION("a connection waits for a token") {
    vanished = {1};
    routes.directory().login_awaited({client_errc::connect_failed, "no token yet"}, false, now);
    open(1, lane::group);
  }
  pass(15s);
  CHECK(sockets[other].probes + refreshes == 0);
}

TEST_CASE_METHOD(silent_cluster, "a silent leader causes a refresh every two seconds, which goes to another broker") {
  open(1, lane::control);
  const connection_id id = produce();
  pass(2s);
  CHECK(probed().empty());
  CHECK(routes.directory().choose(lane::control, now) != 1);
  pass(28s);
  CHECK(refreshes == 15);
  tell(id, net::event::closed{});
  routes.directory().ready(open(1, lane::control), {}, out);
  pass(3s);
  CHECK(routes.directory().choose(lane::control, now) == 1);
}

TEST_CASE_METHOD(silent_cluster, "the time that a connection took delays suspicion, except of a leader") {
  handshake = 3s;
  const connection_id other = open(2, lane::control);
  open(1, lane::group);
  open(1, lane::produce);
  pass(3s);
  const bool is_leader = GENERATE(false, true);
  is_leader ? produce() : heartbeat();
  pass(is_leader ? 1900ms : 4900ms);
  CHECK(sockets[other].probes + refreshes == 0);
  pass(100ms);
  CHECK(sockets[other].probes + refreshes != 0);
}

TEST_CASE_METHOD(silent_cluster, "only a leader whose fetches stay empty is left when the cluster has dropped it") {
  const connection_id other = open(2, lane::control);
  SECTION("it has records") {
    list({2, 3});
    CHECK(read(60s, 1));
    CHECK(sockets[other].probes == 0);
  }
  SECTION("it has none") {
    list({2, 3});
    CHECK_FALSE(read(30s));
    CHECK(refreshes == 1);
  }
  SECTION("it is no longer read") {
    read(10s);
    pass(60s);
    respond(heartbeat(3), protocol::heartbeat_response());
    pass(5s);
    CHECK(sockets[other].probes == 0);
  }
  SECTION("other Metadata responses confirm it, unless they are its own") {
    const std::int32_t source = GENERATE(-1, 1, 2);
    for (int round = 0; round < 6; ++round, refresh(source)) read(10s);
    CHECK((sockets[other].probes == 0) == (source == 2));
  }
  SECTION("its fetches are too few for a probe") {
    read(50s, 0, 5s);
    CHECK(sockets[other].probes == 0);
  }
}

TEST_CASE_METHOD(silent_cluster, "a join or handshake is overdue although other brokers respond") {
  const connection_id other = open(2, lane::control);
  const bool joins = GENERATE(false, true);
  if (joins) join();
  vanished = {1};
  open(1, lane::group);
  for (int second = 0; second < (joins ? 6 : 2); ++second, pass(1s)) refresh(3);
  CHECK(sockets[other].probes == 1);
}

TEST_CASE_METHOD(silent_cluster, "a connection that the directory closes is no longer watched") {
  open(1, lane::control);
  routes.directory().close_all_but_telemetry(out);
  (void)routes.directory().acquire(2, lane::control, now, out);
  routes.flush(now);
  routes.flush(now);
  CHECK(routes.silence().links().size() == 1);
}

TEST_CASE_METHOD(silent_cluster, "an idle reader does not probe a bootstrap server, which may be its leader") {
  const bool is_alone = GENERATE(false, true);
  if (is_alone) routes.directory().update({{1, "host", 1, {}}}, out);
  const connection_id bootstrap = open(-1, lane::control);
  read(200s);
  CHECK(sockets[bootstrap].probes == 0);
  CHECK(probed().size() == (is_alone ? 0 : 1));
}

TEST_CASE("a bootstrap server at the suspect's address gets no probe") {
  silent_cluster self(1);
  self.open(-1, lane::control);
  self.heartbeat();
  self.pass(2s);
  CHECK(self.probed().size() == 1);
}

// --- probes

TEST_CASE_METHOD(silent_cluster, "a probe without a response is repeated elsewhere, on a new connection if necessary") {
  const connection_id working = open(1, lane::produce);
  sockets[open(2, lane::control)].is_stalled = true;
  const bool has_third = GENERATE(false, true);
  const bool has_path = GENERATE(false, true);
  if (has_third) sockets[open(3, lane::control)].is_stalled = true;
  heartbeat();
  pass(1500ms);
  if (has_path) tell(working, net::event::progress{});
  pass(1500ms);
  CHECK(probed().size() == (!has_path ? 2 : has_third ? 0 : 1));
  CHECK(probed().find('9') == std::string::npos);
}

TEST_CASE_METHOD(silent_cluster, "of several connections for probes, the first to another broker that responds stays") {
  heartbeat();
  handshake = 2s;
  pass(3s);
  REQUIRE(probed(true).size() == 3);
  const bool is_first_slow = GENERATE(false, true);
  if (is_first_slow) vanished = {2, 3};
  pass(is_first_slow ? 2s : 1s);
  CHECK(probed(true).size() == (is_first_slow ? 3 : 1));
  pass(1s);
  routes.silence().close_own_connections();
  settle();
  CHECK(probed(true).empty());
}

TEST_CASE_METHOD(silent_cluster, "a late response stops new connections for probes, and a late handshake does not") {
  const connection_id other = open(2, lane::control);
  const bool is_handshake = GENERATE(false, true);
  if (is_handshake) handshake = 3s;
  const connection_id id = is_handshake ? open(1, lane::group) : heartbeat();
  pass(3s);
  if (!is_handshake) respond(id, protocol::heartbeat_response());
  tell(other, net::event::closed{});
  heartbeat();
  pass(25s);
  CHECK(probed().empty() != is_handshake);
}

TEST_CASE_METHOD(silent_cluster, "after a rejected login, only an overdue response is worth another one") {
  read(1s);
  rejects_logins = true;
  read(100s);
  CHECK(probed().size() == 1);
  fetch(1);
  pass(4s);
  CHECK(probed().size() > 1);
}

TEST_CASE_METHOD(silent_cluster, "a probe uses no connection on which it might wait or cost much") {
  connection_id unfit = 0;
  SECTION("it leads to the suspect") {
    unfit = open(1, lane::control);
  }
  SECTION("it is for records") {
    unfit = open(2, lane::produce);
  }
  SECTION("its fetch may wait long") {
    unfit = fetch(2, 20s);
  }
  SECTION("another request is in flight") {
    unfit = send(2, lane::control, protocol::list_offsets_request(), 2500ms);
  }
  SECTION("a request follows its fetch") {
    unfit = fetch(2, 2500ms);
    send(2, lane::fetch, protocol::list_offsets_request());
  }
  SECTION("its fetch is late") {
    unfit = fetch(2, 1s);
  }
  SECTION("a quota pauses it") {
    respond(unfit = heartbeat(2), protocol::heartbeat_response{.throttle_time_ms = 9000});
  }
  SECTION("its broker would list all topics") {
    metadata_version_max = 0;
    unfit = open(2, lane::control);
  }
  heartbeat();
  produce(false);
  pass(1500ms);
  tell(open(1, lane::produce), net::event::progress{});  // so the path works
  pass(500ms);
  CHECK(sockets[unfit].probes == 0);
  CHECK(probed().size() == 1);
}

TEST_CASE_METHOD(silent_cluster, "a probe may follow a short fetch, and times out after any request that follows it") {
  const connection_id other = fetch(2, 2500ms);
  heartbeat();
  pass(2s);
  REQUIRE(sockets[other].probes == 1);
  CHECK(sockets[other].requests.back().deadline > now + 60s);
  CHECK(probed().empty());
}

TEST_CASE_METHOD(silent_cluster, "probes take turns among the open connections, and prefer those of brokers") {
  const connection_id bootstrap = open(-1, lane::control);
  const connection_id second = open(2, lane::control);
  const connection_id third = open(3, lane::control);
  heartbeat();
  pass(20s);
  CHECK(std::abs(sockets[second].probes - sockets[third].probes) <= 1);
  CHECK(sockets[second].probes >= 3);
  CHECK(sockets[second].probes <= 5);
  CHECK(sockets[bootstrap].probes + refreshes == 0);
  CHECK(probed().empty());
}

TEST_CASE_METHOD(silent_cluster, "a bootstrap server is probed at first, and later only if there is no other broker") {
  const bool is_alone = GENERATE(false, true);
  if (is_alone) routes.directory().update({{1, "host", 1, {}}}, out);
  const connection_id bootstrap = open(-1, lane::control);
  heartbeat();
  pass(5s);
  CHECK(probed().empty());
  pass(15s);
  CHECK(probed().size() == (is_alone ? 0 : 1));
  CHECK((sockets[bootstrap].probes > 3) == is_alone);
}

TEST_CASE_METHOD(silent_cluster, "one connection serves all probes, and is closed a minute after the last") {
  const connection_id id = heartbeat();
  pass(100s);
  respond(id, protocol::heartbeat_response());
  pass(55s);
  CHECK(probed().size() == 1);
  CHECK(probed(true).size() == 1);
  pass(6s);
  CHECK(probed(true).empty());
}

TEST_CASE_METHOD(silent_cluster, "the connection for probes makes room if its broker rejects another one") {
  heartbeat();
  pass(2s);
  const std::int32_t used = std::stoi(probed());
  tell(open(used, lane::fetch), net::event::closed{client_errc::connection_lost});
  handshake = 1s;
  for (const std::int32_t node_id : {5 - used, used}) {
    tell(open(node_id, lane::fetch), net::event::closed{client_errc::connection_lost});
    settle();
    CHECK(probed(true).empty() == (node_id == used));
  }
}

TEST_CASE_METHOD(silent_cluster, "probes reach the bootstrap server if all brokers have moved") {
  const connection_id id = join();
  vanished = {1, 2, 3};
  for (auto& one : listing.brokers) one.port += 3;
  CHECK(life_of(id) <= 10'000);
  CHECK(routes.directory().address_of(2).port == 5);
}

TEST_CASE_METHOD(silent_cluster, "probes without a result become rare, and continue") {
  heartbeat();
  open(2, lane::control);
  vanished = {1, 2, 3, balancer};
  pass(40s);
  CHECK(probed().size() <= 14);
  stall_all();
  vanished = {};
  pass(20s);
  CHECK(std::ranges::any_of(sockets, [](const auto& one) { return one.second.is_probe && one.second.is_ready; }));
}

TEST_CASE_METHOD(silent_cluster, "no connection is opened for probes while that could do harm") {
  const connection_id id = heartbeat();
  SECTION("the other brokers enforce a quota") {
    for (const std::int32_t other : {2, 3}) routes.directory().throttled({other, lane::fetch}, now, now + 1min, out);
    routes.directory().set_bootstrap({}, out);
  }
  SECTION("a token is awaited") {
    routes.directory().login_awaited({client_errc::connect_failed, "no token"}, false, now);
  }
  SECTION("only handshakes wait, at all brokers") {
    tell(id, net::event::closed{});
    pass(1s);
    routes.directory().set_bootstrap({}, out);
    vanished = {1, 2, 3};
    for (const std::int32_t node_id : vanished) open(node_id, lane::fetch);
  }
  SECTION("a login was rejected") {
    rejects_logins = true;
    open(2, lane::fetch);
  }
  pass(29s);
  CHECK(probed().empty());
}

TEST_CASE_METHOD(silent_cluster, "two frozen brokers stop new connections for probes only in a cluster of three") {
  tell(open(3, lane::control), net::event::closed{});
  const bool is_large = GENERATE(false, true);
  if (is_large) routes.directory().learn({{4, "host", 4, {}}}, out);
  vanished = {1, 2};
  for (const std::int32_t node_id : vanished) tell(open(node_id, lane::control), net::event::accepted{});
  pass(5s);
  CHECK(probed().empty() != is_large);
}

// --- evidence about a broker

TEST_CASE_METHOD(silent_cluster, "metadata that proves nothing closes no connection") {
  refresh();
  const connection_id id = heartbeat();
  list({2, 3});
  SECTION("it lists the suspect") {
    list({1, 2, 3});
  }
  SECTION("it is of another cluster") {
    listing.cluster_id = "other";
  }
  SECTION("it has an error") {
    listing.error_code = 35;
  }
  SECTION("it lists no broker") {
    list({});
  }
  CHECK(life_of(id) == kept);
  CHECK(routes.directory().known().size() == 3);
}

TEST_CASE_METHOD(silent_cluster, "a broker's own metadata is no evidence for or against it") {
  const connection_id id = heartbeat();
  pass(3s);
  list({2, 3});
  refresh(1);
  CHECK(is_open(id));
  REQUIRE(life_of(id) <= 2000);
  list({1, 2, 3});
  const connection_id unlisted = refresh(1);
  const bool has_returned = GENERATE(false, true);
  if (has_returned) refresh(2);
  heartbeat(2);
  heartbeat(3);
  pass(1500ms);
  tell(unlisted, net::event::progress{});
  pass(600ms);
  CHECK((sockets[unlisted].probes != 0) == has_returned);
}

TEST_CASE_METHOD(silent_cluster, "the same evidence takes twice as long each time, for five minutes") {
  list({2, 3});
  CHECK(life_of(heartbeat()) == 2000);
  CHECK(life_of(heartbeat()) >= 4000);
  CHECK(life_of(heartbeat()) >= 8000);
  pass(301s);
  CHECK(life_of(heartbeat()) == 2000);
}

TEST_CASE_METHOD(silent_cluster, "a broker that is gone keeps its connections while it responds") {
  const connection_id idle = open(3, lane::fetch);
  list({2});
  CHECK(life_of(commit()) == 2000);
  CHECK(is_open(idle));
}

TEST_CASE_METHOD(silent_cluster, "a record without idempotence is resent only if its partition has another leader") {
  const connection_id id = produce();
  list({2, 3});
  pass(5s);
  CHECK(is_open(id));
  listing.topics = {{.name = "healthy"}, {.name = "idle", .partitions = {{.leader_id = -1, .replica_nodes = {1}}}}};
  refresh();
  CHECK(is_open(id));
  listing.topics.push_back({.name = "t"});
  auto& partitions = listing.topics.back().partitions;
  partitions = {{.leader_id = -1, .replica_nodes = {1, 2}}, {.leader_id = -1, .replica_nodes = {4}}};
  refresh();
  CHECK(is_open(id));
  partitions[0].leader_id = 2;
  refresh();
  CHECK_FALSE(is_open(id));
}

TEST_CASE_METHOD(silent_cluster, "a bootstrap server that may be a broker that is gone loses only what is harmless") {
  const connection_id writing = commit(-1);
  const connection_id reading = heartbeat(-1);
  pass(5s);
  CHECK(is_open(reading));
  list({2, 3});
  CHECK(life_of(reading) <= 4000);
  CHECK(is_open(writing));
}

TEST_CASE_METHOD(silent_cluster, "lookups avoid an idle bootstrap connection that may lead to an abandoned broker") {
  const connection_id idle = open(-1, lane::control);
  const connection_id writing = send(-1, lane::calls, protocol::offset_commit_request(), 1min);
  const bool is_source = GENERATE(false, true);
  list({2, 3});
  if (!is_source) refresh();
  CHECK(life_of(heartbeat()) == 2000);
  CHECK(is_open(idle) == is_source);
  CHECK(is_open(writing));
}

TEST_CASE_METHOD(silent_cluster, "a former coordinator loses only the connections for coordination") {
  look_up();
  const connection_id reading = fetch(1, 1min);
  const connection_id idle = open(1, lane::group);
  coordinator.node_id = 3;
  CHECK(life_of(commit()) == 2000);
  CHECK_FALSE(is_open(idle));
  CHECK(is_open(reading));
  CHECK(refreshes == 0);
  silence_rule& rule = routes.silence();
  CHECK_FALSE(rule.take_refusal({owner::fetcher, 0, 1, lane::fetch, {}}));
  CHECK_FALSE(rule.take_refusal({owner::group, 0, 3, lane::group, {}}));
  const outgoing next = GENERATE(false, true) ? outgoing{owner::group, 0, 1, lane::control, {}}
                                              : outgoing{owner::transaction, 0, 1, lane::group, {}};
  CHECK(rule.take_refusal(next));
  CHECK_FALSE(rule.take_refusal(next));
}

TEST_CASE_METHOD(silent_cluster, "a lookup that names no successor closes no connection") {
  look_up();
  const connection_id id = commit();
  pass(3s);
  SECTION("it names the same broker") {}
  SECTION("it fails") {
    coordinator = {.error_code = 15, .node_id = 3};
  }
  SECTION("it names none") {
    coordinator.node_id = -1;
  }
  SECTION("it is for another key") {
    coordinator.node_id = 3;
    look_up("other");
  }
  SECTION("it is an admin call") {
    sender = owner::admin;
    coordinator.node_id = 3;
    look_up();
    coordinator.node_id = 1;
  }
  CHECK(life_of(id) == kept);
}

TEST_CASE_METHOD(silent_cluster, "a coordinator is looked up only while it is overdue as such") {
  const connection_id other = look_up();
  open(1, lane::group);
  SECTION("another broker is overdue") {
    commit(3);
  }
  SECTION("a fetch is overdue") {
    fetch(1);
  }
  SECTION("the other broker enforces a quota") {
    commit();
    listing.throttle_time_ms = 100;
  }
  pass(10s);
  CHECK(sockets[other].probes != 0);
  CHECK(sockets[other].lookups == 0);
}

TEST_CASE("a connection for probes ends at a broker of another cluster, unless that check is off") {
  connection_config config;
  config.check_cluster = GENERATE(false, true);
  silent_cluster self(watched_cluster::balancer, config);
  const connection_id other = self.refresh(GENERATE(1, 2));
  self.listing.cluster_id = "other";
  self.list({2, 3});
  const connection_id id = self.heartbeat();
  self.pass(3s);
  CHECK(self.is_open(id) == config.check_cluster);
  if (config.check_cluster) CHECK((self.is_open(other) && self.probed(true).empty()));
}

TEST_CASE_METHOD(silent_cluster, "a failed lookup does not make the rule forget the coordinator") {
  look_up();
  coordinator = {.error_code = 15, .node_id = -1};
  look_up();
  coordinator = {.node_id = 3};
  handshake = 1min;
  const connection_id opening = fetch(1);
  handshake = 0s;
  CHECK(life_of(heartbeat()) == 2000);
  CHECK(is_open(opening));
  CHECK(routes.take_back(last_request - 1));  // the fetch still waits
}

TEST_CASE_METHOD(silent_cluster, "a long join is no reason to leave another broker") {
  const connection_id idle = open(3, lane::fetch);
  list({1, 2});
  join();
  CHECK(life_of(idle) == kept);
}

// --- evidence about the path

TEST_CASE_METHOD(silent_cluster, "the path's proof is one new connection to the witness's broker") {
  open(-1, lane::control);
  const connection_id id = heartbeat();
  stall_all();
  pass(3s);
  CHECK(std::ranges::count(probed(true), '1') == 1);
  CHECK(life_of(id) <= 4000);
  CHECK(std::ranges::count(probed(), '1') == 1);
}

TEST_CASE_METHOD(silent_cluster, "a refresh that follows a commit does not time out before it") {
  const bool commits = GENERATE(false, true);
  const connection_id id = commits ? commit() : open(1, lane::control);
  stall_all();
  routes.submit({owner::metadata, ++last_request, 1, lane::control, {}, version_max, now + 5s}, now);
  settle();
  CHECK(sockets[id].requests.back().deadline == now + (commits ? 30s : 5s));
}

TEST_CASE_METHOD(silent_cluster, "an attempt for a probe gives way to one that a request needs") {
  heartbeat();
  handshake = 9s;
  pass(2s);
  const std::int32_t used = std::stoi(probed());
  for (const std::int32_t node_id : {5 - used, used}) {
    open(node_id, lane::fetch);
    CHECK(probed(true).empty() == (node_id == used));
  }
}

TEST_CASE_METHOD(silent_cluster, "a join on a lost path stays overdue while new connections work") {
  const connection_id id = join();
  open(-1, lane::control);
  open(1, lane::control);
  stall_all();
  pass(6100ms);
  read(4s, 1);
  CHECK_FALSE(is_open(id));
}

TEST_CASE_METHOD(silent_cluster, "a lost path ends only the requests that can do no harm later") {
  const connection_id witness = open(2, lane::control);
  connection_id id = 0;
  bool is_safe = false;
  SECTION("a commit, even of a client with a producer id") {
    respond(send(3, lane::calls, protocol::init_producer_id_request()), protocol::init_producer_id_response());
    id = commit();
  }
  SECTION("a record") {
    is_safe = GENERATE(false, true);
    respond(send(3, lane::calls, protocol::init_producer_id_request()),
            protocol::init_producer_id_response{.error_code = is_safe ? std::int16_t{0} : std::int16_t{31}});
    id = produce();
  }
  SECTION("the end of a transaction") {
    is_safe = GENERATE(false, true);
    version_max = is_safe ? 5 : 4;
    id = send(1, lane::group, protocol::end_txn_request());
  }
  SECTION("a heartbeat of KIP-848") {
    is_safe = GENERATE(false, true);
    id = send(1, lane::group, protocol::consumer_group_heartbeat_request{.member_epoch = is_safe ? 1 : 0});
  }
  SECTION("the join of a static member") {
    is_safe = GENERATE(false, true);
    version_max = 5;
    id = send(1, lane::group,
              protocol::join_group_request{.member_id = is_safe ? "known" : "", .group_instance_id = "one"});
  }
  stall_all();
  CHECK(life_of(witness) <= 10'000);
  CHECK((life_of(id) != kept) == is_safe);
}

TEST_CASE_METHOD(silent_cluster, "after an outage, TCP gets as long again to deliver a join or records without acks") {
  const connection_id witness = heartbeat(2);
  const connection_id id = GENERATE(false, true) ? join() : produce(false);
  vanished = {1, 2, 3, balancer};
  pass(20s);
  stall_all();
  vanished = {};
  CHECK(life_of(witness) <= 15'000);
  const int later = life_of(id);
  CHECK(later >= 15'000);
  CHECK(later < kept);
}

TEST_CASE_METHOD(silent_cluster, "the path does not count as lost without a second connection that should be quick") {
  connection_id id = 0;
  SECTION("there is only one") {
    id = heartbeat();
  }
  SECTION("all may be slow") {
    id = fetch(1);
    send(2, lane::calls, protocol::list_offsets_request());
    commit(3);
    open(3, lane::produce);
  }
  SECTION("a quota pauses the other one") {
    id = fetch(1);
    heartbeat(2);
    respond(heartbeat(2), protocol::heartbeat_response{.throttle_time_ms = 90'000});
  }
  SECTION("only a handshake hangs besides") {
    id = fetch(1, 0s);
    handshake = 1s;
    open(2, lane::fetch);
    handshake = 0s;
  }
  SECTION("new connections are slow too") {
    id = heartbeat();
    open(2, lane::control);
    handshake = 1500ms;
  }
  stall_all();
  CHECK(life_of(id) == kept);
}

TEST_CASE_METHOD(silent_cluster, "a sign of life on an old connection clears the path") {
  const connection_id id = heartbeat();
  const connection_id witness = open(2, lane::control);
  stall_all();
  pass(3500ms);
  SECTION("a response") {
    sockets[witness].is_stalled = false;
  }
  SECTION("the broker closes it") {
    tell(witness, net::event::closed{client_errc::connection_lost});
  }
  CHECK(life_of(id) == kept);
}

TEST_CASE_METHOD(silent_cluster, "a lost path spares new and paused connections") {
  const connection_id id = heartbeat();
  const connection_id paused = heartbeat(3);
  respond(paused, protocol::heartbeat_response{.throttle_time_ms = 90'000});
  const connection_id witness = open(2, lane::control);
  stall_all();
  pass(3500ms);
  tell(witness, net::event::closed{client_errc::request_timed_out});
  const connection_id fresh = open(1, lane::fetch);
  handshake = 9s;
  const connection_id opening = open(2, lane::fetch);
  CHECK(life_of(id) <= 4000);
  CHECK((is_open(paused) && is_open(fresh) && is_open(opening)));
}

TEST_CASE_METHOD(silent_cluster, "a witness at a load balancer does not end a join") {
  const connection_id witness = open(-1, lane::control);
  const connection_id id = join();
  stall_all();
  CHECK(life_of(witness) <= 10'000);
  CHECK(life_of(id) == kept);
}

}  // namespace
}  // namespace kafka::client
