// SPDX-License-Identifier: Apache-2.0
#include "client/progress/partition_failover.hpp"

#include <algorithm>
#include <utility>

#include "client/progress/assigned_partition.hpp"

namespace kafka::client {

void partition_failover::enter_cluster(std::uint64_t number, error cause) {
  cluster_number_ = number;
  cause_ = std::move(cause);
  queried_.clear();
}

void partition_failover::leave_with_group(const topic_partition& where, const assigned_partition& one) {
  former_cluster_ = one.read_cluster;
  if (one.at.offset) interrupted_moves_[where] = {where, *one.at.offset, -1, cause_for(where)};
}

void partition_failover::resume(const topic_partition& where, assigned_partition& one) {
  if (auto interrupted = interrupted_moves_.extract(where)) one.at.unfinished_move = std::move(interrupted.mapped());
  if (!former_cluster_) return;
  // The rebalance listener may seek to offsets that it has saved. Those belong to the former cluster, even if the
  // listener already uses the new topic id.
  one.read_cluster = *former_cluster_;
  keep_former_log(one);
}

void partition_failover::keep_former_log(assigned_partition& one) {
  one.former_log = {one.read_cluster, one.users_topic_id()};
  has_unreported_ = true;
}

void partition_failover::on_queried(const topic_partition& where, std::int64_t offset) {
  constexpr std::size_t offsets_max = 16;  // a monitor may query forever without a poll
  const bool is_changing_log = has_unreported_ || former_cluster_;
  if (!is_changing_log) return;
  std::vector<std::int64_t>& offsets = queried_[where];
  if (offsets.size() == offsets_max) offsets.erase(offsets.begin());
  offsets.push_back(offset);
}

bool partition_failover::was_queried(const topic_partition& where, std::int64_t offset) const {
  const auto found = queried_.find(where);
  if (found == queried_.end()) return false;
  return std::ranges::count(found->second, offset) > 0;
}

void partition_failover::report(std::map<topic_partition, assigned_partition>& partitions) {
  if (!has_unreported_) return;
  has_unreported_ = false;
  for (auto& [where, one] : partitions) {
    if (one.at.offset) one.former_log.reset();
    if (one.former_log) has_unreported_ = true;
  }
  if (!has_unreported_) queried_.clear();
}

}  // namespace kafka::client
