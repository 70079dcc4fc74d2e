// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <thread>

#include <kafka/admin.hpp>

#include "behaviour/scene.hpp"

namespace kafka::test::behaviour {
namespace {

using listener_state = fleet::listeners::state;

void on_all(scene& at, void (fake_cluster::*action)(std::int32_t)) {
  for (int node = 1; node <= nodes; ++node) (at.cluster.*action)(node);
}

/// A proxy without its broker accepts connections, and never serves those.
void accept_silently(scene& at, millis time) {
  at.cluster.control(api_key::api_versions, [](fake_request& request) { return request.swallow(); });
  pass(time);
  at.cluster.remove_all_controls();
}

void restart_in_turn(scene& at) {
  for (int node = 1; node <= nodes; ++node) {
    at.cluster.stop_node(node);
    pass(3s);
    at.cluster.start_node(node);
    pass(1s);
  }
}

void drop_last_used(scene& at) {
  const auto order = [](const recorded_request& one) { return std::pair(one.key == api_key::metadata, one.arrived); };
  at.cluster.drop_connections(std::ranges::max(at.cluster.requests(), {}, order).node);
}

void restart_behind_proxy(scene& at) {
  on_all(at, &fake_cluster::drop_connections);
  accept_silently(at, 5s);
}

/// The brokers refuse connections for `refusal`, and then accept them silently for `silence`.
step restart_all(millis refusal, millis silence) {
  return [=](scene& at) {
    on_all(at, &fake_cluster::stop_node);
    pass(refusal);
    on_all(at, &fake_cluster::start_node);
    accept_silently(at, silence);
  };
}

step start_late(millis silence) {
  return [silence](scene& at) {
    at.net.break_bootstrap("127.0.0.1", 1, 0, {});
    std::thread(restart_all(3s, silence), std::ref(at)).detach();
    pass(1ms);
  };
}

step listeners_in(listener_state state, millis time) {
  return [=](scene& at) {
    at.net.listeners().set_state(state);
    pass(time);
    at.net.listeners().set_state(listener_state::running);
  };
}

void drop_syn_then_accept_silently(scene& at) {
  at.net.listeners().set_state(listener_state::stopped);
  listeners_in(listener_state::vanished, 2s)(at);
  accept_silently(at, 7s);
}

/// The coordinator freezes for good, and the cluster replaces it after a broker's session timeout.
void freeze_broker(scene& at) {
  for (int key = 0; key < 100; ++key)
    at.cluster.control(static_cast<api_key>(key),
                       [](fake_request& one) { return one.node() == 1 ? one.swallow() : one.pass(); });
  pass(9s);
  for (int partition = 0; partition < nodes; ++partition) at.cluster.set_replicas(topic, partition, {2, 3});
  at.cluster.set_coordinator(group, 2);
  at.cluster.set_listed(1, false);
  at.net.omit_first_server();  // other situations have a silent bootstrap server
}

/// Leaves two records of yesterday in each partition, and deletes two unread ones.
void apply_retention(scene& at) {
  at.is_last_partition_quiet = false;
  const millis wanted = at.wanted_age;
  if (wanted == 0ms) at.wanted_age = millis::max();  // `latest` wants whatever is written after its start
  at.write(4, 24h);
  at.wanted_age = wanted;
  for (int partition = 0; partition < nodes; ++partition)
    at.cluster.delete_records_before(topic, partition, at.cluster.end_offset(topic, partition) - 2);
}

/// An operator deletes the topic, and wants it back with more partitions than the brokers' default.
void recreate_larger(scene& at) {
  at.delete_topic();
  pass(4s);
  at.create_topic(2 * nodes);
  if (at.partitions == nodes) at.events.insert("blocks_creation");
}

/// As with a coordinator whose followers do not respond.
void fail_commits_slowly(scene& at) {
  at.cluster.control(api_key::offset_commit,
                     [](fake_request& one) { return one.fail(broker_errc::coordinator_not_available); });
  at.cluster.set_latency(api_key::offset_commit, 5s, 5s);
}

void accept_commits(scene& at) {
  at.cluster.remove_all_controls();
  at.cluster.set_latency(api_key::offset_commit, 0s, 0s);
}

/// Another client commits while a commit of the job is failing. In the end, it restores the offset.
void commit_meanwhile(scene& at) {
  const auto commit = [&](std::int64_t offset) {
    note_error(admin(at.config<admin_config>()).alter_group_offsets(group, {{{topic, 0}, offset}}).at(0).failure);
  };
  fail_commits_slowly(at);
  pass(13s);
  accept_commits(at);
  commit(1);
  pass(15s);
  if (at.cluster.committed_offset(group, topic, 0) != 1) at.events.insert("undoes_commit");
  commit(at.cluster.end_offset(topic, 0));
}

situation rejection(const char* name, unsigned kinds, api_key key, broker_errc code, millis time) {
  const auto reject = [=](scene& at) {
    at.cluster.control(key, [code](fake_request& request) { return request.fail(code); });
    pass(time);
    if (kinds != endless) at.cluster.remove_all_controls();
  };
  return {.name = name, .kinds = kinds, .trouble = reject};
}

situation start(const char* name, const step& before) {
  return {.name = name, .kinds = starts, .before_start = before, .timeout = 3min};
}

situation bootstrap(const char* name, const char* host, int servers, std::size_t broken, defect how) {
  return start(name, [=](scene& at) { at.net.break_bootstrap(host, servers, broken, how); });
}

situation outage(const char* name, unsigned kinds, const step& trouble) {
  return {.name = name, .kinds = kinds, .trouble = trouble, .timeout = 3min};
}

situation at_listeners(situation plain) {
  plain.before_start = [](scene& at) { at.net.listeners(); };
  return plain;
}

/// The longest default timeout is that of idle connections: nine minutes.
situation when_old(const char* name, unsigned kinds, const step& trouble) {
  return {.name = name, .kinds = kinds | minutes, .trouble = trouble, .age = 11min, .timeout = 3min};
}

}  // namespace

std::vector<situation> situations() {
  using enum defect;
  using enum broker_errc;
  const fake_cluster_options short_expiry{
      .broker_configs = {{"offsets.retention.minutes", "1"}, {"offsets.retention.check.interval.ms", "5000"}}};
  const step delete_topic = &scene::delete_topic;
  const auto create_later = [](scene& at) { pass(5s), at.create_topic(); };
  const auto recreate_topic = [=](scene& at) { at.delete_topic(), create_later(at); };
  const auto add_partition = [](scene& at) { at.cluster.add_partitions(topic, ++at.partitions); };
  const auto be_quiet = [](scene& at) { at.is_last_partition_quiet = true; };
  const auto end_quiet = [](scene& at) { at.is_last_partition_quiet = false; };
  return {
      {.name = "healthy"},
      {.name = "distant", .kinds = clusters, .options = {.delay = 150ms}},
      {.name = "kafka_2.8", .kinds = clusters, .options = {.broker_version = "2.8"}},
      {.name = "compressed_backlog", .kinds = backlogs, .options = {.compress_appended = true}},

      start("late_brokers", start_late(0s)),
      start("late_behind_proxy", start_late(5s)),
      start("slow_handshakes", [](scene& at) { at.net.listeners().limit({.handshake = 1500ms}); }),
      bootstrap("1_of_3_servers_refuses", "127.0.0.1", 3, 1, refuses),
      bootstrap("1_of_3_servers_off", "127.0.0.1", 3, 1, is_off),
      bootstrap("1_of_3_servers_silent", "127.0.0.1", 3, 1, is_silent),
      bootstrap("2_of_3_servers_silent", "127.0.0.1", 3, 2, is_silent),
      bootstrap("5_of_6_servers_refuse", "127.0.0.1", 6, 5, refuses),
      bootstrap("5_of_6_servers_off", "127.0.0.1", 6, 5, is_off),
      bootstrap("2_of_3_addresses_refuse", "kafka.test", 1, 2, refuses),
      bootstrap("2_of_3_addresses_off", "kafka.test", 1, 2, is_off),
      bootstrap("1_of_3_addresses_silent", "kafka.test", 1, 1, is_silent),
      bootstrap("all_addresses_silent", "kafka.test", 1, 3, is_silent),
      bootstrap("only_server_refuses", "127.0.0.1", 1, 1, refuses),
      bootstrap("repeated_address_refuses", "repeated.test", 1, 1, refuses),

      outage("rolling_restart", restarts, restart_in_turn),
      outage("dropped_connections", outages, [](scene& at) { drop_last_used(at), pass(4s), drop_last_used(at); }),
      outage("full_restart", outages, restart_all(5s, 0s)),
      outage("refusing_then_silent", outages, restart_all(2s, 3s)),
      outage("restart_behind_proxy", outages, restart_behind_proxy),
      outage("frozen_broker", outages, freeze_broker),
      at_listeners(outage("paused_cluster", outages, listeners_in(listener_state::paused, 15s))),
      at_listeners(outage("dropped_syn", outages, drop_syn_then_accept_silently)),

      {.name = "missing_topic", .kinds = topics, .before_start = delete_topic, .trouble = create_later},
      {.name = "deleted_topic", .kinds = topics, .trouble = [](scene& at) { at.delete_topic(), pass(5s); }},
      {.name = "recreated_topic", .kinds = topics, .trouble = recreate_topic},
      {.name = "recreated_larger", .kinds = topics, .trouble = recreate_larger},
      {.name = "deleted_for_good",
       .kinds = creation,
       .options = {.auto_create_topics = false},
       .trouble = delete_topic},
      {.name = "growing_topic", .kinds = offsets, .trouble = add_partition},
      {.name = "retention", .kinds = offsets, .while_stopped = apply_retention},
      {.name = "empty_partition", .kinds = offsets, .before_start = be_quiet, .while_stopped = end_quiet},
      {.name = "empty_then_retention", .kinds = offsets, .before_start = be_quiet, .while_stopped = apply_retention},
      {.name = "quiet_beyond_expiry",
       .kinds = expiry,
       .options = short_expiry,
       .trouble = [=](scene& at) { be_quiet(at), pass(75s); },
       .while_stopped = end_quiet},
      {.name = "second_member", .kinds = members, .trouble = [](scene& at) { at.run_second_member(13s); }},
      {.name = "second_committer", .kinds = idles | assigns, .trouble = commit_meanwhile},
      {.name = "commits_fail_slowly",
       .kinds = reads,
       .trouble = [](scene& at) { fail_commits_slowly(at), pass(13s), accept_commits(at); }},
      {.name = "commits_fail_at_close",
       .kinds = idles,
       .trouble = [](scene& at) { fail_commits_slowly(at), pass(13s); },
       .while_stopped = accept_commits},

      rejection("commits_denied", reads, api_key::offset_commit, group_authorization_failed, 13s),
      rejection("fetches_denied", reads, api_key::fetch, topic_authorization_failed, 13s),
      rejection("writes_denied", writes, api_key::produce, topic_authorization_failed, 13s),
      rejection("too_few_replicas", writes, api_key::produce, not_enough_replicas, 25s),
      rejection("never_enough_replicas", endless, api_key::produce, not_enough_replicas, 135s),

      when_old("old_rolling_restart", restarts, restart_in_turn),
      when_old("old_restart_behind_proxy", outages, restart_behind_proxy),
      when_old("old_recreated_topic", topics, recreate_topic),
      when_old("old_deleted_topic", creation, delete_topic),
  };
}

}  // namespace kafka::test::behaviour
