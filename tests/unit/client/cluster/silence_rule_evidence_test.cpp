// SPDX-License-Identifier: Apache-2.0
// What closes a connection, one condition at a time. tests/sim/outages has whole clients.
#include "client/cluster/outages/silence_rule.hpp"

#include "unit/client/cluster/watched_cluster.hpp"

namespace kafka::client {
namespace {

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
  pass(1s);
  const connection_id opening = fetch(1);
  handshake = 0s;
  CHECK(life_of(heartbeat()) == 2000);
  CHECK(is_open(opening));
  router::replies replies;
  routes.take_replies(replies);
  CHECK(replies.size() == 2);  // the lookups, while the fetch still waits
}

TEST_CASE_METHOD(silent_cluster, "a long join is no reason to leave another broker") {
  const connection_id idle = open(3, lane::fetch);
  list({1, 2});
  open(2, lane::control);
  join();
  CHECK(life_of(idle) == kept);
}

TEST_CASE_METHOD(silent_cluster, "a coordinator is not asked about itself, and both of its roles are looked up again") {
  look_up();
  const connection_id other = send(2, lane::control, protocol::find_coordinator_request{.key = "id", .key_type = 1});
  sockets[other].is_stalled = true;
  const connection_id own = open(1, lane::control);
  const connection_id id = heartbeat();
  heartbeat(3);
  pass(2s);
  refresh(1);
  CHECK(sockets[own].lookups == 0);
  sockets[other].is_stalled = false;
  list({2, 3});
  REQUIRE(life_of(id) != kept);
  for (const bool fails : {true, true, false})
    CHECK(static_cast<bool>(routes.silence().take_refusal({owner::group, 0, 1, lane::group, {}})) == fails);
}

TEST_CASE_METHOD(silent_cluster, "a lookup that keeps naming another coordinator is believed later each time") {
  for (const int least : {2000, 4000, 8000}) {
    coordinator.node_id = 1;
    look_up();
    coordinator.node_id = 3;
    CHECK(life_of(commit()) >= least);
    pass(5s);
  }
}

TEST_CASE_METHOD(silent_cluster, "leaving a silent leader causes no additional refresh") {
  const connection_id id = fetch(1, 0s);
  list({2, 3});
  pass(2s);
  refresh();
  CHECK_FALSE(is_open(id));
  CHECK(refreshes == 1);
}

TEST_CASE("evidence against one broker spares the bootstrap server at another, and an idle broker that is gone") {
  silent_cluster self(2);
  self.open(2, lane::calls);
  const connection_id bootstrap = self.open(-1, lane::group);
  const connection_id idle = self.open(3, lane::produce);
  self.list({2});
  CHECK(self.life_of(self.heartbeat()) == 2000);
  CHECK((self.is_open(bootstrap) && self.is_open(idle)));
}

TEST_CASE_METHOD(silent_cluster, "a broker that has only moved can still be probed") {
  listing.brokers[0].port = 4;
  const connection_id other = open(2, lane::control);
  REQUIRE(life_of(heartbeat()) == 2000);
  tell(other, net::event::closed{});
  const connection_id moved = open(1, lane::control);
  heartbeat(3);
  pass(2s);
  CHECK(sockets[moved].probes == 1);
  CHECK(probed().empty());
}

TEST_CASE_METHOD(silent_cluster, "a bootstrap server that was given up can still be probed") {
  const connection_id other = open(2, lane::control);
  list({2, 3});
  REQUIRE(life_of(heartbeat(-1)) == 2000);
  tell(other, net::event::closed{});
  pass(5s);
  const connection_id bootstrap = open(-1, lane::control);
  heartbeat(3);
  pass(2s);
  CHECK(sockets[bootstrap].probes == 1);
  CHECK(probed().empty());
}

TEST_CASE_METHOD(silent_cluster, "a request that waits for a connection to a broker that is gone fails") {
  open(2, lane::control);
  vanished = {1};
  list({2, 3});
  REQUIRE(life_of(commit()) == 2000);
  router::replies replies;
  routes.take_replies(replies);
  CHECK(replies.size() == 1);
}

TEST_CASE_METHOD(silent_cluster, "a broker of another cluster ends no other attempt for a probe") {
  tell(refresh(), net::event::closed{});
  listing.cluster_id = "other";
  heartbeat();
  handshake = 2s;
  pass(4s);
  CHECK(probed(true).size() == 2);
}

TEST_CASE_METHOD(silent_cluster, "a broker that was dropped does not confirm a leader") {
  const connection_id other = open(2, lane::control);
  list({1, 2});
  REQUIRE(life_of(heartbeat(3)) == 2000);
  for (int round = 0; round < 4; ++round, refresh(3)) read(10s);
  CHECK(sockets[other].probes > 1);
}

TEST_CASE_METHOD(silent_cluster, "a leader that stays unlisted is left later each time") {
  open(2, lane::control);
  list({2, 3});
  for (int time = 0; time < 6; ++time) REQUIRE_FALSE(read(100s));
  CHECK(read(100s));
}

TEST_CASE_METHOD(silent_cluster, "the suspect's own response does not end a round of probes") {
  sockets[open(2, lane::control)].is_stalled = true;
  heartbeat();
  pass(2500ms);
  refresh(1);
  pass(500ms);
  CHECK(probed().find('3') != std::string::npos);
}

TEST_CASE_METHOD(silent_cluster, "an unknown coordinator is not taken for the bootstrap server") {
  const connection_id other = open(2, lane::control);
  const connection_id id = heartbeat(-1);
  pass(3s);
  CHECK(sockets[other].lookups == 0);
  look_up();
  CHECK(is_open(id));
}

// --- evidence about the path

TEST_CASE_METHOD(silent_cluster, "an earlier connection for probes is replaced to prove the path") {
  const connection_id first = heartbeat();
  pass(2500ms);
  const std::int32_t used = std::stoi(probed());
  tell(first, net::event::closed{});
  const connection_id witness = open(used, lane::control);
  pass(5s);
  const connection_id id = fetch(used, 0s);
  stall_all();
  refresh(used);
  CHECK(life_of(id) <= 7000);
  CHECK_FALSE(is_open(witness));
}

TEST_CASE_METHOD(silent_cluster, "a connection that is newer than the silence does not clear the path") {
  const connection_id id = heartbeat();
  open(2, lane::control);
  stall_all();
  pass(1500ms);
  refresh(3);
  CHECK(life_of(id) <= 3500);
}

TEST_CASE_METHOD(silent_cluster, "the path's proof is one new connection to the witness's broker") {
  open(-1, lane::control);
  const connection_id id = heartbeat();
  stall_all();
  pass(3s);
  CHECK(std::ranges::count(probed(true), '1') == 1);
  CHECK(life_of(id) <= 4000);
  CHECK(std::ranges::count(probed(), '1') == 1);
  CHECK(log.ends_with("works; reconnecting"));
}

TEST_CASE_METHOD(silent_cluster, "a refresh that follows a commit does not time out before it") {
  const bool commits = GENERATE(false, true);
  const connection_id id = commits ? commit() : open(1, lane::control);
  stall_all();
  routes.submit({owner::metadata, ++last_request, 1, lane::control, {}, version_max, now + 5s}, now);
  settle();
  CHECK(sockets[id].requests.back().deadline == now + (commits ? 30s : 5s));
}

TEST_CASE_METHOD(silent_cluster, "a commit waits only while a refresh on its connection has no response") {
  const connection_id id = open(1, lane::control);
  open(2, lane::control);
  stall_all();
  SECTION("the refresh is on another connection") {
    routes.submit({owner::metadata, ++last_request, 2, lane::control, {}, version_max, now + 5s}, now);
    commit();
  }
  SECTION("the earlier request has the usual timeout") {
    refresh(1);
    commit();
  }
  SECTION("the refresh is on the same connection") {
    routes.submit({owner::metadata, ++last_request, 1, lane::control, {}, version_max, now + 5s}, now);
    commit();
    CHECK(sockets[id].requests.size() == 1);
    const bool is_complete = GENERATE(false, true);
    is_complete ? respond(id, listing) : tell(id, net::event::progress{1, 1000});
    settle();
  }
  CHECK(std::ranges::count(sockets[id].requests, api_key::offset_commit, &net::request::key) == 1);
}

TEST_CASE_METHOD(silent_cluster, "an attempt for a probe gives way to one that a request needs") {
  heartbeat();
  handshake = 9s;
  pass(2100ms);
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
  SECTION("a request for a producer id") {
    is_safe = GENERATE(false, true);
    protocol::init_producer_id_request request{.transactional_id = "t"};
    if (is_safe) request.transactional_id.reset();
    id = send(1, lane::group, request);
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
  const auto proofs = std::ranges::count(probed(), '2');
  const int later = life_of(id);
  CHECK(std::ranges::count(probed(), '2') == proofs);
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
  SECTION("the other one has a fetch that is just due") {
    id = fetch(1, 0s);
    fetch(2, 2s);
  }
  SECTION("a commit follows the other one's Metadata request") {
    id = fetch(1);
    sockets[open(2, lane::control)].is_stalled = true;
    refresh();
    commit(2);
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
  tell(open(3, lane::fetch), net::event::closed{});
  const connection_id fresh = open(1, lane::fetch);
  handshake = 9s;
  const connection_id opening = open(2, lane::fetch);
  CHECK(life_of(id) <= 3000);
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
