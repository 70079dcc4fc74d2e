// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "client/consume/consume_messages.hpp"

namespace kafka::client {

struct assigned_partition;

/// After a failover or the recreation of a topic, a partition has a different log with different offsets. This class
/// tracks such partitions until the application has been told. Part of partition_table.
class partition_failover {
 public:
  /// Call it when the consumer has failed over to the cluster with this `number`. Afterwards, call leave_with_group()
  /// or partition_table::restart_after_failover for each partition.
  void enter_cluster(std::uint64_t number, error cause);
  [[nodiscard]] std::uint64_t cluster_number() const noexcept { return cluster_number_; }
  [[nodiscard]] error cause_for(const topic_partition& where) const { return cause_.with_partition(where); }

  /// Call it for a partition that the member loses because of a failover. If the partition is assigned again at another
  /// offset, that is reported as a position_move.
  void leave_with_group(const topic_partition& where, const assigned_partition& one);
  /// Call it when the group revokes a partition whose position in a recreated topic is still being looked up. Keeps the
  /// position_move, so that it can be reported if the partition is assigned again. A move that a failover has left for
  /// the partition is not replaced, because the failover is the real cause.
  void interrupt(const position_move& move) { interrupted_moves_.try_emplace(move.partition, move); }
  /// Call it when the group assigns this partition in the current cluster. Restores the position_move that
  /// leave_with_group() or interrupt() has kept for the partition, if any.
  void resume(const topic_partition& where, assigned_partition& one);
  /// Call it after resume() has been called for all partitions of an assignment. The position_move objects of all other
  /// partitions are forgotten, because partitions that are assigned later have been read by other members in between.
  void on_assignment() noexcept {
    interrupted_moves_.clear();
    former_cluster_.reset();
  }

  /// Sets the partition's `former_log`. Until report(), the application's offsets are then taken to refer to the log
  /// from before the failover or the recreation of the topic.
  void keep_former_log(assigned_partition& one);
  /// Remembers that an offset lookup has returned this offset from the current cluster, so that a seek to it is not
  /// taken for an offset of the log from before the failover or the recreation of the topic.
  void on_queried(const topic_partition& where, std::int64_t offset);
  [[nodiscard]] bool was_queried(const topic_partition& where, std::int64_t offset) const;
  /// Call it when a poll reports new positions to the application. Clears `former_log` for each partition whose new
  /// position is known.
  void report(std::map<topic_partition, assigned_partition>& partitions);

 private:
  std::uint64_t cluster_number_ = 0;
  error cause_;
  /// Whether a partition may have a former_log.
  bool has_unreported_ = false;
  /// The unreported position_move of each partition that the group has taken away, and the number of the cluster from
  /// which those partitions were read. Both are kept until the next assignment.
  std::map<topic_partition, position_move> interrupted_moves_;
  std::optional<std::uint64_t> former_cluster_;
  std::map<topic_partition, std::vector<std::int64_t>> queried_;
};

}  // namespace kafka::client
