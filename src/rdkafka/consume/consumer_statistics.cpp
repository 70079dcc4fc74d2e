// SPDX-License-Identifier: Apache-2.0
// What a consumer reports for the statistics.
#include <utility>

#include "rdkafka/cluster/cluster_client.hpp"
#include "rdkafka/consume/reading.hpp"

namespace kafka::rdkafka {

namespace {

partition_statistics statistics_of_partition(const read_partition& from) {
  const auto [stored, stored_epoch] = from.progress->stored();
  const char* const state = from.high < 0 ? "offset-wait" : "active";
  return {.partition = from.where.partition,
          .broker = from.broker,
          .leader = from.leader.leader,
          .leader_epoch = from.leader.leader_epoch,
          .messages = from.messages,
          .bytes = from.bytes,
          .is_assigned = from.is_assigned,
          .fetch_state = from.is_assigned ? state : "none",
          .queued_messages = static_cast<std::int64_t>(from.progress->queued.load()),
          .queued_bytes = static_cast<std::int64_t>(from.progress->queued_bytes.load()),
          .query_offset = from.begin,
          .next_offset = from.fetched_to,
          .app_offset = from.progress->position().offset,
          .stored_offset = stored,
          .stored_epoch = stored_epoch,
          .committed_offset = from.committed,
          .committed_epoch = from.committed_epoch,
          .eof_offset = from.end,
          .low_offset = from.low,
          .high_offset = from.high,
          .stable_offset = from.stable};
}

}  // namespace

role_statistics reading::describe() {
  snapshot now = state();
  role_statistics out;
  std::size_t assigned_by_group = 0;
  for (const read_partition& one : now.partitions) {
    out.topics[one.where.topic].partitions.push_back(statistics_of_partition(one));
    if (one.is_assigned) ++(one.is_simple ? out.simple_partitions : assigned_by_group);
  }
  if (has_group_) {
    out.group = {.state = brokers_of(client_).has_connection() ? "up" : "query-coord",
                 .join_state = now.join_state,
                 .rebalances = now.rebalances,
                 .rebalanced_at = now.rebalanced_at,
                 .rebalance_reason = std::move(now.rebalance_reason),
                 .assignment_size = assigned_by_group};
  }
  return out;
}

}  // namespace kafka::rdkafka
