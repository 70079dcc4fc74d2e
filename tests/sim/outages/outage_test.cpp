// SPDX-License-Identifier: Apache-2.0
// Failures that close no connection, while each kind of request is in flight, and the harmless delays that resemble
// them. With --success, Catch2 prints each time from the cluster's recovery to the client's.
#include "sim/outage_trials.hpp"

namespace kafka::test::outages {
namespace {

/// The node keeps its old metadata and roles, and can complete no write.
void cut_off(site& self, std::int32_t node) {
  self.cluster.state().hold_metadata(node);
  for (const api_key key : {api_key::fetch, api_key::share_fetch}) self.cluster.set_service_time(key, 500ms, node);
  const std::int32_t port = self.cluster.state().find_node(node)->port;
  const bool coordinates = self.cluster.state().coordinator(fake::coordinator_type::group, "g") == node;
  control_node(self, node, [=](fake::call& call) -> fake::verdict {
    using enum api_key;
    const api_key key = call.header().key;
    if (key == fetch)
      return fake::verdict::answer(
          protocol::fetch_response{.session_id = call.as<protocol::fetch_request>()->session_id});
    if (key == share_fetch) return fake::verdict::answer(protocol::share_fetch_response());
    if (key == heartbeat) return fake::verdict::answer(protocol::heartbeat_response());
    if (key == find_coordinator && coordinates) {
      return fake::verdict::edited<protocol::find_coordinator_response>([=](auto& response) {
        for (auto& found : response.coordinators) std::tie(found.node_id, found.port) = std::tie(node, port);
        if (response.coordinators.empty()) std::tie(response.node_id, response.port) = std::tie(node, port);
      });
    }
    constexpr std::array writes{
        produce,           offset_commit, sync_group, init_producer_id, add_partitions_to_txn, add_offsets_to_txn,
        txn_offset_commit, end_txn};
    return fake_verdict{std::ranges::count(writes, key) != 0 ? fake_verdict::kind::swallow : fake_verdict::kind::pass};
  });
}

void check_recovery(site& self, double bound) {
  const double seconds = self.recovery();
  CHECK(seconds <= bound);
  CHECK(self.failures == std::string_view());
}

/// Without evidence that its broker was replaced, a write waits for its timeout, which a transaction may not survive.
void check_recovery_of_path(site& self, const trial& one, double bound) {
  const bool only_repeatable = one.with.does == job::read || (one.with.does == job::send && self.is_idempotent()) ||
                               (one.with.does == job::classic && one.is_at_start) || one.key == api_key::list_offsets;
  CHECK(self.recovery() <= (only_repeatable ? bound : 70));
  if (!self.may_expire()) CHECK(self.failures == std::string_view());
}

void check_unharmed(site& self) {
  CHECK(self.recovery() < 60);
  CHECK(self.failures == std::string_view());
  CHECK(self.process().abandoned() == 0);
  CHECK_FALSE(self.has_duplicates());
  if (self.member) CHECK(self.member->losses().empty());
}

TEST_CASE("outage: a client follows a vanished broker's successor within ten seconds") {
  for_each_trial([](site& self, const trial& one) {
    strike_at(self, one, [&] { self.process().set_reachable(one.victim, false); });
    fence(self, one.victim);
    check_recovery(self, 10);
  });
}

TEST_CASE("outage: a client follows a frozen broker's successor within ten seconds") {
  for_each_trial([](site& self, const trial& one) {
    const fake_verdict swallow{fake_verdict::kind::swallow};
    strike_at(self, one, [&] { control_node(self, one.victim, [=](fake::call&) { return swallow; }); }, swallow);
    fence(self, one.victim);
    check_recovery(self, 10);
  });
}

TEST_CASE("outage: a client leaves a broker that is cut off from its cluster within thirty seconds") {
  for_each_trial([](site& self, const trial& one) {
    // Empty fetches give the client no reason to warn within ten seconds.
    self.process().on_storm([](const std::string& what) { CHECK(what.starts_with("silence")); });
    strike_at(self, one, [&] { cut_off(self, one.victim); });
    fence(self, one.victim);
    check_recovery(self, 30);
  });
}

TEST_CASE("outage: a client leaves a silent coordinator that is still listed, and names the evidence") {
  for_each_trial([](site& self, const trial& one) {
    if (one.with.leader == one.victim || one.with.does == job::admin) return;
    strike_at(self, one, [&] { self.process().set_reachable(one.victim, false); });
    self.give_roles(2, 2);
    self.work(8s);
    check_recovery(self, 2);
    CHECK_THAT(self.verdicts(),
               Catch::Matchers::Contains("(id 3): the broker is not responding and broker 2 now coordinates g"));
  });
}

TEST_CASE("outage: a client soon replaces forgotten connections, unless they carry a write") {
  for_each_trial([](site& self, const trial& one) {
    strike_at(self, one, [&] { self.process().forget_connections(); });
    self.process().forget_connections();  // also those that a starting client opened in the same instant
    check_recovery_of_path(self, one, 12);
  });
}

TEST_CASE("outage: a client finds brokers that return silently under new addresses") {
  const bool keeps_names = GENERATE(false, true);
  CAPTURE(keeps_names);
  for_each_trial([=](site& self, const trial& one) {
    strike_at(self, one, [&] { self.set_network(false); });
    self.work(15s);
    self.process().forget_connections();
    self.set_network(true);
    for (const std::int32_t node : {2, 3}) self.cluster.state().find_node(node)->port += keeps_names ? 0 : 100;
    check_recovery_of_path(self, one, 30);
  });
}

TEST_CASE("outage: a broker that is slow to respond to one request loses no connection before a timeout") {
  for_each_trial([](site& self, const trial& one) {
    strike_at(self, one, [] {}, {fake_verdict::kind::apply_then_delay, {}, 14s});
    self.work(15s);
    check_unharmed(self);
  });
}

TEST_CASE("outage: a broker whose pause the cluster tolerates loses no connection before a timeout") {
  for_each_trial([](site& self, const trial& one) {
    strike_at(self, one, [&] { pause_node(self, one.victim, 8s); }, {fake_verdict::kind::delay, {}, 8s});
    self.work(15s);
    check_unharmed(self);
  });
}

TEST_CASE("outage: a broker that enforces a quota loses no connection before a timeout") {
  for_each_trial([](site& self, const trial& one) {
    strike_at(self, one, [&] { self.cluster.state().throttle(one.key, 8s); });
    self.work(20s);
    self.cluster.state().throttle(one.key, 0s);
    check_unharmed(self);
  });
}

TEST_CASE("outage: connections that stall while new ones work cause no duplicate, failure or rebalance") {
  for_each_trial([](site& self, const trial& one) {
    if (one.is_at_start) return;
    const std::int32_t generation = self.member ? self.member->generation() : 0;
    strike_at(self, one, [&] { stall_open_connections(self, 12s); }, {fake_verdict::kind::delay, {}, 12s});
    self.work(12s);
    check_recovery(self, 5);
    CHECK_FALSE(self.has_duplicates());
    if (self.member) CHECK(self.member->generation() == generation);
  });
}

TEST_CASE("outage: a commit after a stalled Metadata request is stored within seconds, and never rewinds the offset") {
  const job does = GENERATE(job::classic, job::kip848);
  const rule_set rules = GENERATE(rule_set::native, rule_set::librdkafka);
  CAPTURE(does, rules);
  site self({does, rules, 1, 1});
  self.work(12s);
  const auto committed = [&] { return self.cluster.state().offsets().find("g", {"t", 0})->offset; };
  self.answer(api_key::metadata, fake_verdict{fake_verdict::kind::delay, {}, 12'500ms}, 1);
  self.process().post(client::event::topic_wanted{"t", self.now() + 1s});
  self.work(2s);
  std::int64_t highest = committed();
  self.work(2s);
  REQUIRE(committed() == highest);  // the coordinator's connection has stalled
  CHECK(self.work_until([&] { return committed() > highest; }, 4s));
  const auto is_rewound = [&] {
    highest = std::max(highest, committed());
    return committed() < highest;
  };
  CHECK_FALSE(self.work_until(is_rewound, 15s));
}

TEST_CASE("outage: an idempotent producer whose first connection hangs after the handshake sends within seconds") {
  site self({job::send});
  self.answer(api_key::init_producer_id, fake_verdict{fake_verdict::kind::swallow}, 1);
  self.process().post(client::event::topic_wanted{"t", self.now() + 1min});  // as a first send does
  check_recovery(self, 7);
}

TEST_CASE("outage: a broker that was fenced during a pause does not undo a later change") {
  const trial one{{job::change}, api_key::incremental_alter_configs, false, 1};
  site self(one.with);
  self.work(1s);
  strike_at(self, one, [&] { pause_node(self, 1, 20s); }, {fake_verdict::kind::delay, {}, 20s});
  SECTION("nothing else happens") {}
  SECTION("the client closes the connection for another reason") {
    self.process().post(client::event::bootstrap_changed{{{-1, "127.0.0.1", 9093, {}}}, true});
  }
  SECTION("the timeout of another call closes the connection") {
    self.process().post(client::event::admin_call_started{
        site::ignored_call, client::admin_calls::describe_configs({{.name = "t"}}).operation, self.now() + 3s});
  }
  fence(self, 1);
  self.work(12s);
  check_recovery(self, 10);
}

TEST_CASE("outage: three frozen nodes get few connections in forty seconds") {
  site self({job::send, GENERATE(rule_set::native, rule_set::librdkafka)});
  self.work(12s);
  const std::size_t opened = self.process().opened();
  delay_requests(self, 1min, [](fake::call&) { return true; });
  self.work(40s);
  CHECK(self.process().opened() - opened <= 5);
}

TEST_CASE("outage: a short loss of the network causes no duplicate, failure or rebalance") {
  const int milliseconds = GENERATE(3'300, 6'500, 13'000);
  CAPTURE(milliseconds);
  for_each_trial([=](site& self, const trial& one) {
    if (one.is_at_start) return;
    const std::int32_t generation = self.member ? self.member->generation() : 0;
    strike_at(self, one, [&] { self.set_network(false); });
    self.work(std::chrono::milliseconds(milliseconds));
    self.set_network(true);
    check_recovery(self, 20);
    CHECK_FALSE(self.has_duplicates());
    if (self.member) CHECK(self.member->generation() == generation);
  });
}

TEST_CASE("outage: a share consumer keeps its acquired records through a short loss of the network") {
  const std::int32_t leader = GENERATE(1, 2, 3);
  const int seconds = GENERATE(range(8, 14));
  CAPTURE(leader, seconds);
  share_world world(3);
  world.set("share.record.lock.duration.ms", "60000");
  world.cluster.state().set_leader(world.partition("t"), leader);
  world.fill(1);
  share_user user(world);
  acquired_records held = user.poll();
  REQUIRE_FALSE(held.empty());
  for (const bool works : {false, true}) {
    for (const std::int32_t node : {1, 2, 3}) user.client.set_reachable(node, works);
    user.wait(std::chrono::seconds(seconds));
  }
  held.accept_all();
  CHECK(user.flush().empty());
  CHECK(user.drain().empty());
}

TEST_CASE("outage: a pause of the broker that a load balancer has chosen causes no duplicate") {
  const trial one{{job::send, rule_set::librdkafka}, api_key::produce};
  site self(one.with);
  self.cluster.state().find_node(1)->listed = false;  // so the bootstrap address is that of no broker
  self.work(12s);
  const fake_verdict slow{fake_verdict::kind::apply_then_delay, {}, 8s};
  self.answer(api_key::metadata, slow, 1);
  strike_at(self, one, [] {}, slow);
  check_recovery(self, 10);
  CHECK_FALSE(self.has_duplicates());
}

TEST_CASE("outage: a joining member leaves a silent cluster whose addresses have passed to another one") {
  fake_cluster_options other{.nodes = 3, .port = 9092, .cluster_id = "standby"};
  other.security.protocol = security_protocol::sasl_plaintext;
  other.security.users = {{"alice", "sesame"}};
  fake::cluster standby(other);
  const trial one{{job::classic}, api_key::join_group, true};
  site self(one.with);
  strike_at(self, one, [] {}, {fake_verdict::kind::swallow});
  self.work(1s);
  self.process().forget_connections();
  for (const std::int32_t node : {1, 2, 3}) self.cluster.stop_node(node);
  self.network.add_cluster(standby);
  const auto has_moved = [&] {
    return std::ranges::count(standby.requests(), api_key::find_coordinator, &recorded_request::key) != 0;
  };
  CHECK(self.work_until(has_moved, 15s));
}

TEST_CASE("outage: an idle consumer whose password was changed does not keep trying it") {
  site self({job::read, rule_set::native, 1, 1});
  self.is_idle = true;
  self.work(5s);
  self.process().log_in_with({.mechanism = "PLAIN", .username = "alice", .password = "outdated"});
  const std::size_t opened = self.process().opened();
  self.work(4min);
  CHECK(self.process().opened() - opened == 1);
  check_unharmed(self);
}

TEST_CASE("outage: a cluster that is slow to respond to everything gets few further logins") {
  const job does = GENERATE(job::send, job::transact, job::read, job::classic, job::admin);
  CAPTURE(does);
  site self({does});
  self.work(12s);
  const std::size_t opened = self.process().opened();
  self.cluster.set_latency(std::nullopt, {2s, 4s});
  self.work(2min);
  CHECK(self.process().opened() - opened <= 14);  // most follow Metadata requests that time out
  check_unharmed(self);
}

TEST_CASE("outage: a healthy client sends no probes, however far away its cluster is") {
  const job does = GENERATE(job::send, job::transact, job::read, job::classic, job::kip848);
  const int round_trip = GENERATE(0, 300, 900);
  CAPTURE(does, round_trip);
  site self({does});
  self.process().set_round_trip(std::chrono::milliseconds(round_trip));
  self.work(90s);
  check_unharmed(self);
  CHECK(std::ranges::count(self.cluster.requests(), 2, &recorded_request::node) == 0);
  CHECK(self.process().opened() <= (self.member ? 4U : 3U));
}

TEST_CASE("outage: an idle consumer spends less than a tenth of its traffic and one login on probes") {
  const job does = GENERATE(job::read, job::classic, job::share);
  const std::size_t rack_bytes = GENERATE(1U, 1000U);
  CAPTURE(does, rack_bytes);
  site self({does, rule_set::native, 1, 1});
  self.cluster.state().find_node(2)->rack = std::string(rack_bytes, 'r');
  self.is_idle = true;
  // A share consumer's lookups of its delivery limit are no probes, and too rare for the first sample.
  self.fail(api_key::describe_configs, broker_errc::group_authorization_failed);
  self.work(5s);
  const auto bytes_in = [&](std::chrono::seconds time) {
    const std::size_t before = self.process().bytes_sent() + self.process().bytes_received();
    self.work(time);
    return self.process().bytes_sent() + self.process().bytes_received() - before;
  };
  const std::size_t opened = self.process().opened();
  const std::size_t without_probes = bytes_in(12s);
  self.work(30s);
  self.cluster.clear_requests();
  CHECK(bytes_in(240s) <= 22 * without_probes);
  CHECK(11 * self.requests(api_key::metadata) <= self.cluster.requests().size());
  CHECK(self.process().opened() <= opened + 1);
}

TEST_CASE("outage: a member that waits for a long rebalance keeps its JoinGroup") {
  site self({job::classic, rule_set::native, 1, 1});
  const auto slow = fake_verdict{fake_verdict::kind::delay, {}, 40s};
  self.cluster.control(api_key::join_group, [=](fake::call&) { return slow; }, 1);
  self.work(39s);
  CHECK(self.requests(api_key::join_group) == 1);
  check_unharmed(self);
}

TEST_CASE("outage: a member reports the usual responses of a slow join as retriable") {
  site self({job::classic, rule_set::librdkafka});
  const broker_errc code = GENERATE(broker_errc::member_id_required, broker_errc::rebalance_in_progress);
  self.cluster.control(api_key::join_group, [=](fake::call&) { return fake_verdict{fake_verdict::kind::fail, code}; });
  self.work(15s);
  const auto reported = self.process().take(&client::actions::outages);
  REQUIRE(reported.size() == 1);
  CHECK(reported[0].why == code);
  CHECK(reported[0].why.retriable());  // librdkafka's API passes all others to the application
}

}  // namespace
}  // namespace kafka::test::outages
