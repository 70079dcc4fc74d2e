// SPDX-License-Identifier: Apache-2.0
// Failures that close no connection, while each kind of request is in flight, and the harmless delays that resemble
// them. With --success, Catch2 prints each time from the cluster's recovery to the client's.
#include "sim/outage_world.hpp"

namespace kafka::test::outages {
namespace {

/// Kafka's broker.session.timeout.ms.
constexpr auto fencing_time = 9s;

struct trial {
  setup with;
  /// The failure begins when such a request reaches the victim.
  api_key key{};
  bool is_at_start = false;
  std::int32_t victim = 3;
};

std::vector<trial> trials() {
  using enum api_key;
  struct row {
    job does;
    std::vector<api_key> at_start;
    std::vector<api_key> later;
  };
  const std::vector<row> rows{
      {job::send, {api_versions, sasl_authenticate}, {produce}},
      {job::transact,
       {sasl_handshake, init_producer_id},
       {add_partitions_to_txn, produce, add_offsets_to_txn, txn_offset_commit, end_txn}},
      {job::read, {api_versions, list_offsets}, {fetch}},
      {job::classic, {sasl_authenticate, join_group, sync_group, offset_fetch}, {heartbeat, offset_commit, fetch}},
      {job::kip848, {consumer_group_heartbeat}, {consumer_group_heartbeat, offset_commit, fetch}},
      {job::share, {}, {share_group_heartbeat, share_fetch}},
      {job::admin, {api_versions}, {list_offsets, offset_commit}}};
  std::vector<trial> out;
  for (const row& one : rows) {
    for (const rule_set rules : {rule_set::native, rule_set::librdkafka}) {
      if (one.does == job::share && rules == rule_set::librdkafka) continue;
      const auto add = [&](api_key key, bool is_at_start) {
        const bool leads = key == produce || key == fetch || key == list_offsets || key == share_fetch ||
                           key == api_versions || one.does == job::send;
        out.push_back({{one.does, rules, leads ? 3 : 2, leads ? 2 : 3}, key, is_at_start});
      };
      for (const api_key key : one.at_start) add(key, true);
      for (const api_key key : one.later) {
        add(key, false);
        out.push_back({{one.does, rules, 1, 1}, key, false, 1});  // the client knows no other connection
      }
    }
  }
  return out;
}

void for_each_trial(const std::function<void(site&, const trial&)>& run) {
  constexpr std::array jobs{"send", "transact", "read", "classic", "kip848", "share", "admin"};
  for (const trial& one : trials()) {
    INFO(jobs.at(static_cast<std::size_t>(one.with.does))
         << ", " << to_string(one.key) << (one.is_at_start ? " at the start" : "") << " to node " << one.victim << ", "
         << rules_name(one.with.rules));
    site self(one.with);
    if (!one.is_at_start) self.work(12s);
    run(self, one);
  }
}

/// Runs until the trial's request arrives, calls `strike`, and then treats the request as `verdict` says.
void strike_at(site& self, const trial& one, const std::function<void()>& strike, fake_verdict verdict = {}) {
  bool has_struck = false;
  const auto control = self.cluster.control(one.key, [&](fake::call& call) -> fake::verdict {
    if (call.node() != one.victim || std::exchange(has_struck, true)) return {};
    strike();
    return verdict;
  });
  REQUIRE(self.work_until([&] { return has_struck; }, 20s));
  self.cluster.remove_control(control);
}

void control_node(site& self, std::int32_t node, const fake::control_function& decide) {
  for (std::int16_t key = 0; key < 90; ++key) {
    self.cluster.control(static_cast<api_key>(key),
                         [=](fake::call& call) { return call.node() == node ? decide(call) : fake::verdict(); });
  }
}

void fence(site& self, std::int32_t node) {
  self.work(fencing_time);
  self.cluster.state().find_node(node)->listed = false;
  self.give_roles(2, 2);
}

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

void check_unharmed(site& self) {
  CHECK(self.recovery() < 60);
  CHECK(self.failures + self.verdicts() == std::string_view());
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

TEST_CASE("outage: a client replaces forgotten connections within ten seconds") {
  for_each_trial([](site& self, const trial& one) {
    strike_at(self, one, [&] { self.process().forget_connections(); });
    self.process().forget_connections();  // also those that a starting client opened in the same instant
    check_recovery(self, 10);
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
    // Without a new address in the metadata, this looks like an outage that the connections survive. Requests that are
    // not harmless to repeat then wait for TCP, which may take as long again.
    const bool is_repeatable =
        one.with.does == job::read || (one.with.does == job::send && one.with.rules == rule_set::native);
    check_recovery(self, is_repeatable || (!keeps_names && one.victim == 3) ? 10 : 25);
  });
}

TEST_CASE("outage: a broker that is slow to respond to one request keeps its connections") {
  for_each_trial([](site& self, const trial& one) {
    strike_at(self, one, [] {}, {fake_verdict::kind::apply_then_delay, {}, 14s});
    self.work(15s);
    check_unharmed(self);
  });
}

TEST_CASE("outage: a broker whose pause the cluster tolerates keeps its connections") {
  for_each_trial([](site& self, const trial& one) {
    const auto pause = [&] {
      control_node(self, one.victim, [&self, end = self.now() + 8s](fake::call&) {
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - self.now());
        return left > 0ms ? fake_verdict{fake_verdict::kind::delay, {}, left} : fake_verdict();
      });
    };
    strike_at(self, one, pause, {fake_verdict::kind::delay, {}, 8s});
    self.work(15s);
    check_unharmed(self);
  });
}

TEST_CASE("outage: a broker that enforces a quota keeps its connections") {
  for_each_trial([](site& self, const trial& one) {
    strike_at(self, one, [&] { self.cluster.state().throttle(one.key, 8s); });
    self.work(20s);
    self.cluster.state().throttle(one.key, 0s);
    check_unharmed(self);
  });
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
