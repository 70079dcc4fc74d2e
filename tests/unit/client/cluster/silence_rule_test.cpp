// SPDX-License-Identifier: Apache-2.0
// Suspects and probes, one condition at a time. tests/sim/outages has whole clients.
#include "client/cluster/outages/silence_rule.hpp"

#include "unit/client/cluster/watched_cluster.hpp"

namespace kafka::client {
namespace {

// --- suspects

TEST_CASE_METHOD(silent_cluster, "a broker gets no probe while no response is overdue") {
  const connection_id other = open(2, lane::control);
  SECTION("a fetch may wait, and so may the request after it") {
    const connection_id id = fetch(1, 20s);
    send(1, lane::fetch, protocol::list_offsets_request());
    respond(id, protocol::fetch_response());
  }
  SECTION("it is for telemetry") {
    send(1, lane::telemetry, protocol::heartbeat_request());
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

TEST_CASE_METHOD(silent_cluster, "a request without a deadline becomes overdue too") {
  open(1, lane::group);
  routes.submit({sender, ++last_request, 1, lane::group, protocol::heartbeat_request()}, now);
  pass(2s);
  CHECK(probed().size() == 1);
}

TEST_CASE_METHOD(silent_cluster, "responses to probes do not keep a join from becoming overdue") {
  routes.directory().update({{1, "host", 1, {}}, {2, "host", 2, {}}}, out);
  heartbeat(2);
  pass(4s);
  const connection_id other = open(2, lane::control);
  join();
  pass(12s);
  CHECK(sockets[other].probes != 0);
}

TEST_CASE_METHOD(silent_cluster, "a leader that is cut off gets its turn among rare probes, however it is read") {
  open(3, lane::control);
  const std::int32_t gone = GENERATE(1, 2);
  const std::chrono::seconds wait(GENERATE(0, 8));
  list({3 - gone, 3});
  const std::array ids{open(1, lane::fetch), open(2, lane::fetch)};
  for (int turn = 0; turn < 40 && is_open(ids[0]) && is_open(ids[1]); ++turn) {
    for (const std::int32_t node_id : {1, 2}) fetch(node_id, wait);
    pass(wait);
    for (const connection_id id : ids) {
      if (is_open(id)) respond(id, protocol::fetch_response());
    }
    if (wait == 0s) pass(1500ms);
  }
  CHECK_FALSE(is_open(ids[gone == 1 ? 0 : 1]));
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
  CHECK(sockets.rbegin()->second.probes == (metadata_version_max == 0 ? 0 : 1));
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
  CHECK(routes.silence().deadline() == never);
}

TEST_CASE_METHOD(silent_cluster, "the connection for probes makes room if its broker rejects another one") {
  heartbeat();
  pass(2s);
  const std::int32_t used = std::stoi(probed());
  const connection_id needed = open(used, lane::produce);
  tell(open(used, lane::fetch), net::event::closed{client_errc::connection_lost});
  handshake = 1s;
  for (const std::int32_t node_id : {5 - used, used}) {
    tell(open(node_id, lane::fetch), net::event::closed{client_errc::connection_lost});
    settle();
    CHECK(probed(true).empty() == (node_id == used));
  }
  CHECK(is_open(needed));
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

TEST_CASE_METHOD(silent_cluster, "an attempt for a probe gets three seconds before it is replaced") {
  routes.directory().update({{1, "host", 1, {}}, {2, "host", 2, {}}}, out);
  routes.directory().set_bootstrap({}, out);
  heartbeat();
  vanished = {1, 2};
  pass(4900ms);
  CHECK(probed() == "2");
  pass(3s);
  CHECK(probed() == "22");
}

TEST_CASE_METHOD(silent_cluster, "a new suspicion is probed at once, although the last one ended without a response") {
  const connection_id id = heartbeat();
  handshake = 1h;
  pass(3500ms);
  tell(id, net::event::closed{});
  handshake = 0s;
  pass(70s);
  list({2, 3});
  CHECK(life_of(heartbeat()) == 2000);
}

TEST_CASE_METHOD(silent_cluster, "a response that is not to a probe leaves the awaited ones alone") {
  const connection_id id = heartbeat();
  protocol::encoded_message body;
  REQUIRE_FALSE(protocol::encode(protocol::metadata_response{.throttle_time_ms = 5}, metadata_version_max, body));
  for (const connection_id on : {id, open(2, lane::control), connection_id{99}})
    CHECK(routes.silence().on_answer(on, 77, body.flatten(), now) == 0ms);
  CHECK(routes.silence().links().front().requests.size() == 1);
}

TEST_CASE_METHOD(silent_cluster, "no step closes a connection that it opens, because that would stay open") {
  heartbeat();
  open(2, lane::control);
  stall_all();
  pass(2900ms);
  (void)routes.silence().check(now += 100ms);
  REQUIRE_FALSE(out.open.empty());
  (void)routes.directory().acquire(out.open.front().port, lane::fetch, now, out);
  routes.flush(now);
  CHECK(out.close.empty());
}

TEST_CASE_METHOD(silent_cluster, "the last attempt of a rejected client gets no company") {
  tell(open(1, lane::control), net::event::closed{});
  rejects_logins = true;
  open(1, lane::control);
  pass(1min);
  routes.directory().user_called(now);
  vanished = {1};
  open(1, lane::control);
  pass(10s);
  CHECK(probed().empty());
}

TEST_CASE_METHOD(silent_cluster, "the connection for probes outlasts a response on another connection") {
  heartbeat();
  pass(2s);
  const connection_id other = open(5 - std::stoi(probed()), lane::control);
  pass(2s);
  CHECK(sockets[other].probes == 1);
  CHECK(probed(true).size() == 1);
}

TEST_CASE_METHOD(silent_cluster, "a response from another broker ends all attempts for probes but that for the path") {
  heartbeat();
  open(1, lane::control);
  stall_all();
  vanished = {1, 2, 3, balancer};
  pass(3s);
  REQUIRE(probed(true).size() == 3);
  const std::int32_t first = GENERATE(1, 2);
  vanished.erase(first);
  pass(100ms);
  CHECK(probed(true).size() == (first == 1 ? 3 : 2));
  routes.silence().close_own_connections();
  settle();
  CHECK(probed(true).empty());
}

TEST_CASE_METHOD(silent_cluster, "paced probes also reach the bootstrap server") {
  const connection_id id = heartbeat();
  open(2, lane::control);
  vanished = {1, 2, 3, balancer};
  pass(40s);
  stall_all();
  vanished.erase(balancer);
  for (auto& one : listing.brokers) one.port += 3;
  CHECK(life_of(id) <= 15'000);
}

TEST_CASE_METHOD(silent_cluster, "probes survive the removal of the bootstrap server that they use") {
  heartbeat(-1);
  open(-1, lane::control);
  vanished = {1, 2, 3, balancer};
  pass(std::chrono::milliseconds(GENERATE(2500, 20'000)));
  const connection_id id = heartbeat();
  routes.directory().set_bootstrap({}, out);
  pass(10s);
  vanished = {1};
  list({2, 3});
  CHECK(life_of(id) <= 10'000);
}

TEST_CASE_METHOD(silent_cluster, "a response that is late because the client was suspended stops no probes") {
  const connection_id id = heartbeat();
  now += 3s;
  respond(id, protocol::heartbeat_response());
  heartbeat();
  pass(2s);
  CHECK(probed().size() == 1);
}

TEST_CASE_METHOD(silent_cluster, "a needed attempt ends neither another one nor a working connection for probes") {
  heartbeat();
  pass(2100ms);
  const std::int32_t used = std::stoi(probed());
  handshake = 1s;
  const connection_id first = open(used, lane::fetch);
  pass(100ms);
  open(used, lane::control);
  CHECK(is_open(first));
  CHECK(probed(true).size() == 1);
}

TEST_CASE_METHOD(silent_cluster, "a join that is newer than a doubt about the path does not prolong the probes") {
  const std::array silent{heartbeat(3), open(2, lane::control)};
  vanished = {2, 3};
  pass(2500ms);
  const connection_id other = open(-1, lane::control);
  join();
  read(10s, 1);
  for (const connection_id id : silent) tell(id, net::event::closed{client_errc::request_timed_out});
  read(5s, 1);
  const std::pair before(probed(), sockets[other].probes);
  read(15s, 1);
  CHECK(std::pair(probed(), sockets[other].probes) == before);
}

}  // namespace
}  // namespace kafka::client
