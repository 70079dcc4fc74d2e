// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include <kafka/types.hpp>

#include "client/cluster/cluster_view.hpp"
#include "client/consume/assignment_change.hpp"
#include "group/offsets.hpp"

namespace kafka::client {

/// Tells a group's first start in a topic from the later starts of partitions without a committed offset, which must
/// skip nothing. A start is a later one if the group had an offset for the topic before this consumer came to it, or if
/// this consumer has seen the partition appear. Pure.
class topic_history {
 public:
  /// The subscription has changed: its topics are not new, and ask() requests the group's offsets again.
  void refresh();
  /// Requests the topics for which the group has offsets. It does so only once until refresh(), because later responses
  /// would show the first positions of this very start.
  void ask(group::offsets& offsets);
  /// Takes the response to ask(), if it has arrived.
  void update(group::offsets& offsets);
  /// Whether a response to ask() has ever arrived.
  [[nodiscard]] bool is_known() const noexcept { return read_topics_.has_value(); }

  /// Records the partition counts of the subscribed topics. Waiting for an assignment would be too late, because the
  /// first partition that a member gets of a topic may be an added one.
  void observe(const std::set<std::string>& topics, const cluster_view& view);
  /// The member has got a partition of this topic.
  void on_assigned(const std::string& topic, const cluster_view& view);
  /// Call this after a failover to another cluster. Only the group's offsets in the new cluster show which records it
  /// has read there, so all partitions of the known topics count as added ones.
  void on_new_cluster() {
    for (auto& [name, first] : topics_) first.partitions = 0;
  }

  /// Why the group has no offset for this partition.
  [[nodiscard]] start_cause cause_of(const topic_partition& where, const cluster_view& view);
  /// Fills in `causes`, `appeared`, and the topic ids and cluster numbers in `stored`.
  void classify(assignment_change& assigned, const cluster_view& view);

 private:
  /// A topic as it was when this consumer first saw it.
  struct first_seen {
    uuid id;
    /// 0 if the topic has appeared later. No value while the metadata has not shown it.
    std::optional<std::size_t> partitions;
    bool was_assigned = false;

    [[nodiscard]] bool lacks(std::int32_t partition) const noexcept {
      return partitions && static_cast<std::size_t>(partition) >= *partitions;
    }
  };
  /// Records the topic, unless it was seen before.
  first_seen& see(const std::string& topic, const cluster_view& view);

  std::map<std::string, first_seen> topics_;
  std::optional<std::set<std::string>> read_topics_;
  std::uint64_t observed_version_ = 0;
  /// The metadata has shown all topics of the subscription, so any other one has appeared since.
  bool has_observed_all_ = false;
  bool is_requested_ = false;
};

}  // namespace kafka::client
