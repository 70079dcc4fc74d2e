// SPDX-License-Identifier: Apache-2.0
// Each kind of request at which a failure can begin, and the failures.
#pragma once

#include "sim/outage_world.hpp"

namespace kafka::test::outages {

/// Kafka's broker.session.timeout.ms.
inline constexpr auto fencing_time = 9s;

struct trial {
  setup with;
  /// The failure begins when such a request reaches the victim.
  api_key key{};
  bool is_at_start = false;
  std::int32_t victim = 3;
};

inline std::vector<trial> trials() {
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

inline std::string describe(const trial& one) {
  constexpr std::array jobs{"send", "transact", "read", "classic", "kip848", "share", "admin", "change"};
  return std::string(jobs.at(static_cast<std::size_t>(one.with.does))) + ", " + std::string(to_string(one.key)) +
         (one.is_at_start ? " at the start" : "") + " to node " + std::to_string(one.victim) + ", " +
         rules_name(one.with.rules);
}

inline void for_each_trial(const std::function<void(site&, const trial&)>& run) {
  for (const trial& one : trials()) {
    INFO(describe(one));
    site self(one.with);
    if (!one.is_at_start) self.work(12s);
    run(self, one);
  }
}

/// Runs until the trial's request arrives, calls `strike`, and then treats the request as `verdict` says.
inline void strike_at(site& self, const trial& one, const std::function<void()>& strike, fake_verdict verdict = {}) {
  bool has_struck = false;
  const auto control = self.cluster.control(one.key, [&](fake::call& call) -> fake::verdict {
    if (call.node() != one.victim || std::exchange(has_struck, true)) return {};
    strike();
    return verdict;
  });
  REQUIRE(self.work_until([&] { return has_struck; }, 20s));
  self.cluster.remove_control(control);
}

inline void control_node(site& self, std::int32_t node, const fake::control_function& decide) {
  for (std::int16_t key = 0; key < 90; ++key) {
    self.cluster.control(static_cast<api_key>(key),
                         [=](fake::call& call) { return call.node() == node ? decide(call) : fake::verdict(); });
  }
}

inline void fence(site& self, std::int32_t node) {
  self.work(fencing_time);
  self.cluster.state().find_node(node)->listed = false;
  self.give_roles(2, 2);
}

/// For this time, the matching requests wait. They are then executed, even if their connection has ended.
inline void delay_requests(site& self, std::chrono::milliseconds time,
                           const std::function<bool(fake::call&)>& matches) {
  const auto decide = [&self, end = self.now() + time, matches](fake::call& call) -> fake::verdict {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - self.now());
    return left > 0ms && matches(call) ? fake_verdict{fake_verdict::kind::delay, {}, left} : fake_verdict();
  };
  for (const std::int32_t node : {1, 2, 3}) control_node(self, node, decide);
}

inline void pause_node(site& self, std::int32_t node, std::chrono::milliseconds time) {
  delay_requests(self, time, [node](fake::call& call) { return call.node() == node; });
}

/// As if their network threads were blocked, while new connections get other ones.
inline void stall_open_connections(site& self, std::chrono::milliseconds time) {
  const auto newest = std::ranges::max(self.cluster.requests(), {}, &recorded_request::connection).connection;
  delay_requests(self, time, [newest](fake::call& call) { return call.header().connection <= newest; });
}

}  // namespace kafka::test::outages
