// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <map>
#include <string>

#include <kafka/types.hpp>

#include "client/cluster/cluster_view.hpp"
#include "client/consume/assignment_change.hpp"
#include "group/offsets.hpp"

namespace kafka::client {

/// Tells which assigned partitions are newer than the group's reading of their topic, so that they can be read from
/// their beginning. Pure.
class topic_history {
 public:
  /// The subscription has changed: the group's offsets are requested again.
  void refresh() noexcept { is_requested_ = false; }
  /// Learns from the group's offsets how many partitions it has read. `is_needed`: whether to request that.
  void update(group::offsets& offsets, bool is_needed);
  /// Whether a response has ever arrived.
  [[nodiscard]] bool is_known() const noexcept { return is_known_; }

  /// The member has got a partition of this topic.
  void on_assigned(const std::string& topic, const cluster_view& view);
  /// Fills in `added_later`, `made_again` and the topic ids in `stored`.
  void classify(assignment_change& assigned, const cluster_view& view);

 private:
  /// Each topic as it was when this member first got partitions of it.
  struct first_seen {
    uuid id;
    std::size_t partitions = 0;
  };
  std::map<std::string, first_seen> topics_;
  /// How many partitions of each topic the group had read before this member joined or changed its subscription. Other
  /// members may start with a topic at the same time; offsets that they commit then do not make other partitions new
  /// ones.
  group::offsets::extent read_before_;
  bool is_requested_ = false;
  bool is_known_ = false;
};

}  // namespace kafka::client
