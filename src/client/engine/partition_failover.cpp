// SPDX-License-Identifier: Apache-2.0
// The part of partition_table that takes partitions to another cluster. A mirror may have other offsets, so no position
// is kept: only the group's offset in the new cluster tells where to continue.
#include <algorithm>
#include <utility>

#include "client/engine/partition_table.hpp"

namespace kafka::client {

void partition_table::enter_cluster(std::uint64_t number, error cause) {
  cluster_number_ = number;
  failover_cause_ = std::move(cause);
}

void partition_table::ignore_seek(const topic_partition& where, assigned_partition& one, std::int64_t offset) {
  if (std::ranges::count(moves_, where, &position_move::partition) > 0) return;
  if (!one.at.unfinished_move) one.begin_move(where, offset, failover_cause_.with_partition(where));
  one.at.unfinished_move->from = offset;
  if (one.at.offset) finish_move(one, *one.at.offset);
}

void partition_table::on_looked_up(const positions& found) {
  for (const auto& [where, stored] : found) looked_up_[where] = stored.offset;
}

bool partition_table::is_group_offset(const topic_partition& where, position from) const {
  if (from.is_stored()) return !config_.group_id.empty();
  return from.what() == position::kind::absolute && looked_up_.contains(where) && looked_up_.at(where) == from.value();
}

void partition_table::leave_with_group(const topic_partition& where, assigned_partition& one) {
  (void)renew(one);
  former_cluster_ = one.read_cluster;
  if (one.at.offset) interrupted_moves_[where] = {where, *one.at.offset, -1, failover_cause_.with_partition(where)};
}

std::optional<fetch_start> partition_table::carry_over(const topic_partition& where, assigned_partition& one) {
  if (!one.at.offset) return std::nullopt;
  const position_move move{where, *one.at.offset, -1, failover_cause_.with_partition(where)};
  const position from = one.uses_group ? position::stored() : position::oldest();
  one.former_log = {one.read_cluster, one.users_topic_id()};
  (void)seek(where, from, nullptr);
  one.log = {};
  one.at.unfinished_move = move;
  has_unreported_failover_ = true;
  return fetch_start{.partition = where, .from = from, .version = one.version, .otherwise = start_cause::failover};
}

void partition_table::report_positions() {
  has_unreported_failover_ = false;
  for (auto& [where, one] : states_) {
    if (one.at.offset) one.former_log.reset();
    has_unreported_failover_ = has_unreported_failover_ || one.former_log;
  }
}

}  // namespace kafka::client
