// SPDX-License-Identifier: Apache-2.0
// Events that look like a truncated log or a recreated topic to a consumer, and are neither.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>

#include "base/backoff.hpp"
#include "fake/cluster.hpp"
#include "fake/mirror.hpp"
#include "support/simulated_client.hpp"

namespace kafka::test {

/// What a seed draws of them for the topic `t`. Without draw(), nothing takes a random number.
struct cluster_events {
  static constexpr const char* client_rack = "near";
  static constexpr std::int32_t near_node = 2;
  /// Higher than any epoch of a simulated cluster.
  static constexpr std::int32_t foreign_epoch = 2000;

  void draw(random_source& random) {
    rebuilds = random.below(4) == 0 ? 1 + random.below(20) : 0;
    fails_over = random.below(4) == 0;
    has_copied_offsets = random.below(6) == 0;
  }
  [[nodiscard]] std::string text() const {
    return std::string("events:") + (rebuilds > 0 ? " rebuilds" : "") + (fails_over ? " failover" : "") +
           (has_copied_offsets ? " copied-offsets" : "");
  }

  [[nodiscard]] fake_cluster_options with_racks(fake_cluster_options options) const {
    if (rebuilds == 0) return options;
    options.racks = {"far", client_rack, "far"};
    options.broker_configs["replica.selector.class"] = "org.apache.kafka.common.replica.RackAwareReplicaSelector";
    return options;
  }
  /// So that the mirror never has the epochs of copied offsets. With one of its own, it could only report a truncation.
  void raise_epochs(fake::cluster_state& state) const {
    if (!fails_over) return;
    for (fake::partition_state& one : state.find_topic("t")->partitions) state.set_leader_epoch(one, foreign_epoch / 2);
  }
  /// The follower in the client's rack loses one of its logs, or catches up. False if nothing has happened. It takes
  /// only seconds, because a consumer cannot tell a follower that stands still from an idle partition.
  bool rebuild_sometimes(fake::cluster_state& state, random_source& random, steady_time now) {
    if (now >= rebuilt_at) {
      rebuilt_at = never;
      catch_up(state);
      return true;
    }
    if (rebuilds == 0 || random.below(100) >= rebuilds) return false;
    auto& partitions = state.find_topic("t")->partitions;
    fake::partition_state& one = partitions[random.size_below(partitions.size())];
    if (one.leader < 0 || one.leader == near_node) return false;
    const auto end = static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(one.log.end_offset()) + 1));
    state.rebuild_follower(one, near_node, end);
    rebuilt_at = std::min(rebuilt_at, now + std::chrono::milliseconds(random.below(3000)));
    return true;
  }
  static void catch_up(fake::cluster_state& state) {
    for (fake::partition_state& one : state.find_topic("t")->partitions) {
      if (one.rebuilding.contains(near_node)) state.rebuild_follower(one, near_node, -1);
    }
  }

  steady_time rebuilt_at = never;
  /// In percent of steps.
  std::uint64_t rebuilds = 0;
  bool fails_over = false;
  bool has_copied_offsets = false;
};

/// A second cluster with the same addresses. As a base class, it outlives the clients.
struct standby_cluster {
  explicit standby_cluster(fake_cluster_options options) : standby(of_mirror(std::move(options))) {}

  /// Mirrors the first cluster, stops it, and takes over its addresses.
  void fail_over(simulated_network& network) {
    fake::cluster& first = network.cluster();
    fake::write_to_mirror(fake::read_for_mirror(first.state()), standby.state(), network.now());
    for (const fake::node_state& one : first.state().nodes()) first.stop_node(one.id);
    network.add_cluster(standby);
    has_failed_over = true;
  }

  fake::cluster standby;
  bool has_failed_over = false;

 private:
  static fake_cluster_options of_mirror(fake_cluster_options options) {
    ++options.seed;
    options.default_replication_factor = static_cast<std::int16_t>(options.nodes);
    return options;
  }
};

}  // namespace kafka::test
