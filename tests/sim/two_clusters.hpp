// SPDX-License-Identifier: Apache-2.0
// The failovers of the producer simulations: a second cluster that takes over the bootstrap address, and other
// producers on both.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/backoff.hpp"
#include "protocol/records/record_batch_writer.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::test {

/// An idempotent producer that writes directly to the logs of a topic, as their leaders would for its requests.
class other_producer {
 public:
  static constexpr char prefix = '#';

  void write(cluster_fixture& on, const std::string& topic, std::int32_t index, std::int32_t count, instant now) {
    if (id_ < 0) id_ = on.cluster.state().next_producer_id();
    std::int32_t& sequence = sequences_[index];
    protocol::record_batch_writer writer(on.pool);
    std::vector<std::string> values;
    for (std::int32_t at = 0; at < count; ++at) {
      values.push_back(prefix + std::to_string(sequence + at));
      REQUIRE(writer.append(now.wall.time_since_epoch().count(), nullptr, values.back(), {}));
    }
    protocol::sealed_batch sealed;
    REQUIRE_FALSE(writer.seal({.producer = {id_, 0, sequence, false}}, sealed));
    fake::partition_state& to = on.partition(topic, index);
    const auto judgement = to.producers.judge(sealed.header(), false);
    if (judgement.code != broker_errc::none) return;
    if (!judgement.known)
      on.cluster.state().append(*on.cluster.state().find_topic(topic), to, sealed.bytes().span(), now);
    sequence += count;
    acknowledged[index].insert(acknowledged[index].end(), values.begin(), values.end());
  }

  /// By partition.
  std::map<std::int32_t, std::vector<std::string>> acknowledged;

 private:
  std::int64_t id_ = -1;
  std::map<std::int32_t, std::int32_t> sequences_;
};

/// A base class before the client's fixture, because the second cluster must outlive the client. Both clusters assign
/// producer ids from the same first number.
class two_clusters {
 public:
  static constexpr std::size_t clusters = 2;

  /// `events` decides everything about the second cluster. Half of the seeds have no failovers.
  two_clusters(random_source events, std::int32_t node_count, const std::vector<const char*>& versions)
      : events_(events), has_failovers_(events_.below(2) == 0), second_(draw(node_count, versions)) {}

  [[nodiscard]] bool has_failovers() const noexcept { return has_failovers_; }
  [[nodiscard]] cluster_fixture& side(std::size_t index) { return index == 0 ? *first_ : second_; }
  [[nodiscard]] cluster_fixture& active_side() { return side(active); }
  [[nodiscard]] std::uint64_t event_below(std::uint64_t bound) { return events_.below(bound); }

  /// Gives the second cluster the topics of the first, and keeps it stopped.
  void stand_by(cluster_fixture& first, simulated_network& network, const std::vector<std::string>& topics) {
    first_ = &first;
    for (const std::string& name : topics) {
      const auto& partitions = first.cluster.state().find_topic(name)->partitions;
      second_.create_topic(name, static_cast<std::int32_t>(partitions.size()),
                           static_cast<std::int16_t>(partitions.front().replicas.size()));
    }
    set_running(second_, false);
    network.add_cluster(second_.cluster);
  }
  /// Stops the active cluster and starts the other one.
  void fail_over() {
    set_running(active_side(), false);
    active = 1 - active;
    set_running(active_side(), true);
    ++failovers;
  }
  /// Another producer of the active cluster may write to the topic.
  void let_others_write(const std::string& topic, instant now) {
    if (failovers == 0 || event_below(2) == 0) return;
    const auto index = event_below(active_side().cluster.state().find_topic(topic)->partitions.size());
    const auto count = 1 + event_below(4);
    others[active].write(active_side(), topic, static_cast<std::int32_t>(index), static_cast<std::int32_t>(count), now);
  }
  static void set_running(cluster_fixture& on, bool running) {
    for (const fake::node_state& one : on.cluster.state().nodes())
      running ? on.cluster.start_node(one.id) : on.cluster.stop_node(one.id);
    // A node that starts before the last in-sync replica of a partition does not join it by itself.
    for (const auto& [name, topic] : on.cluster.state().topics()) {
      for (const fake::partition_state& one : topic.partitions)
        if (running) on.cluster.state().set_in_sync(on.partition(name, one.index), one.replicas);
    }
  }

  std::size_t active = 0;
  int failovers = 0;
  std::array<other_producer, clusters> others;

 private:
  cluster_fixture draw(std::int32_t node_count, const std::vector<const char*>& versions) {
    fake_cluster_options options = nodes(node_count, versions[events_.size_below(versions.size())]);
    options.cluster_id = "second";
    if (events_.below(3) != 0) options.seed = 2;  // otherwise its topics have the ids of the first cluster's
    return cluster_fixture(options);
  }

  random_source events_;
  bool has_failovers_;
  cluster_fixture* first_ = nullptr;
  cluster_fixture second_;
};

}  // namespace kafka::test
