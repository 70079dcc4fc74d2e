// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "client/consume/consume_messages.hpp"

namespace kafka::client {

struct assigned_partition;

/// Follows partitions into another log, after a failover or the recreation of their topic, until the application has
/// been told. Part of partition_table.
class partition_failover {
 public:
  /// See action::replace_cluster. leave_with_group() or partition_table::carry_over must follow for each partition.
  void enter_cluster(std::uint64_t number, error cause);
  [[nodiscard]] std::uint64_t cluster_number() const noexcept { return cluster_number_; }
  [[nodiscard]] error cause_for(const topic_partition& where) const { return cause_.with_partition(where); }

  /// The group takes this partition away. If it comes back at another offset, that is reported as a move.
  void leave_with_group(const topic_partition& where, const assigned_partition& one);
  /// The same for an unfinished move to a recreated topic. A failover before it is the real cause.
  void interrupt(const position_move& move) { interrupted_moves_.try_emplace(move.partition, move); }
  /// The group assigns this partition in the present cluster.
  void resume(const topic_partition& where, assigned_partition& one);
  /// That assignment is complete. Partitions that come later were read by others meanwhile.
  void on_assignment() noexcept {
    interrupted_moves_.clear();
    former_cluster_.reset();
  }

  /// Until report(), the application's offsets belong to the log that it has read before.
  void keep_former_log(assigned_partition& one);
  /// The present cluster has returned this offset to the application, so it does not belong to a former log.
  void on_queried(const topic_partition& where, std::int64_t offset);
  [[nodiscard]] bool was_queried(const topic_partition& where, std::int64_t offset) const;
  /// A poll is telling the application the positions that are known.
  void report(std::map<topic_partition, assigned_partition>& partitions);

 private:
  std::uint64_t cluster_number_ = 0;
  error cause_;
  /// Whether a partition may have a former_log.
  bool has_unreported_ = false;
  /// Until the next assignment: the moves of the partitions that the group has taken away, and their cluster.
  std::map<topic_partition, position_move> interrupted_moves_;
  std::optional<std::uint64_t> former_cluster_;
  std::map<topic_partition, std::vector<std::int64_t>> queried_;
};

}  // namespace kafka::client
