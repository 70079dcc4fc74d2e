// SPDX-License-Identifier: Apache-2.0
// The part of partition_table that takes partitions to another cluster. A mirror may have other offsets, so no position
// is kept: only the group's offset in the new cluster tells where to continue.
#include <utility>

#include "client/engine/partition_table.hpp"

namespace kafka::client {

void partition_table::enter_cluster(std::uint64_t number, error cause) {
  cluster_number_ = number;
  failover_cause_ = std::move(cause);
  former_positions_.emplace();
}

void partition_table::leave_with_group(const topic_partition& where, assigned_partition& one) {
  (void)renew(one);
  if (one.at.offset) former_positions_->emplace(where, *one.at.offset);
}

std::optional<fetch_start> partition_table::carry_over(const topic_partition& where, assigned_partition& one) {
  if (!one.at.offset) {
    if (one.failover == failover_stage::none) one.failover = failover_stage::unread;
    return std::nullopt;
  }
  const position_move move{where, *one.at.offset, -1, failover_cause_.with_partition(where)};
  const position from = one.uses_group ? position::stored() : position::oldest();
  one.former_topic_id = one.users_topic_id();
  (void)seek(where, from, nullptr);
  one.log = {};
  one.at.unfinished_move = move;
  one.failover = failover_stage::unreported;
  has_unreported_failover_ = true;
  return fetch_start{.partition = where, .from = from, .version = one.version, .otherwise = start_cause::failover};
}

void partition_table::report_positions() {
  has_unreported_failover_ = false;
  for (auto& [where, one] : states_) {
    if (one.failover != failover_stage::unreported) continue;
    if (one.at.offset) one.failover = failover_stage::unread;
    has_unreported_failover_ = has_unreported_failover_ || !one.at.offset;
  }
}

}  // namespace kafka::client
