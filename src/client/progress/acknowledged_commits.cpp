// SPDX-License-Identifier: Apache-2.0
// The part of partition_table that lets a commit leave out the offsets that the group already has.
//
// The core stores a partition's offsets in the order of their commits. So when the latest one is acknowledged, no other
// can follow it, whatever has become of the earlier ones. If the latest one fails, times out or is cancelled, nothing
// is known. A seek, a new assignment, a failover and a recreated topic replace the position_state, and so forget all.
#include <algorithm>
#include <cstddef>

#include "base/assertion.hpp"
#include "client/progress/commit_schedule.hpp"
#include "client/progress/partition_table.hpp"

namespace kafka::client {

void partition_table::on_commit_posted(operation_id commit, const positions& what) {
  if (!acknowledged_until_) return;
  for (const auto& [where, offset] : what) {
    assigned_partition* const one = find(where);
    if (!one) continue;
    one->at.last_commit = commit;
    one->at.acknowledged.reset();
  }
}

partition_table::positions partition_table::unacknowledged_offsets(steady_time now) {
  if (!acknowledged_until_ || now >= *acknowledged_until_) {
    acknowledged_until_ = now + commit_schedule::renewal_time;
    for (auto& [where, one] : *this) {
      one.at.last_commit = 0;
      one.at.acknowledged.reset();
    }
  }
  if (are_all_unsettled_) {
    unsettled_.reserve(states_.size());
    unsettled_.clear();
    for (auto next = states_.begin(); next != states_.end(); ++next) {
      next->second.is_settled = false;
      unsettled_.push_back(next);
    }
    are_all_unsettled_ = false;
  }
  const auto is_acknowledged = [this](const topic_partition& where, const assigned_partition& one) {
    const auto end = progress_of(one, progress_stage::received);
    if (!end || !one.at.acknowledged || one.is_lost) return false;
    group::stored_offset offset = offset_at(where, one, *end);
    name_log(one, offset);
    return offset == *one.at.acknowledged;
  };
  KAFKA_ASSERT(
      std::ranges::all_of(
          states_, [&](const auto& one) { return !one.second.is_settled || is_acknowledged(one.first, one.second); }),
      "a partition changes only after find()");

  positions out;
  for (std::size_t at = unsettled_.size(); at-- > 0;) {
    auto& [where, one] = *unsettled_[at];
    if (!is_acknowledged(where, one)) {
      add_offset(where, one, progress_stage::received, out);
      continue;
    }
    note_commit(one, *one.at.acknowledged);  // the application vouches for its records all the same
    if (has_unreceived(one) || one.at.progress.beyond) continue;  // these end with a round, which touches no partition
    one.is_settled = true;
    unsettled_[at] = unsettled_.back();
    unsettled_.pop_back();
  }
  for (auto next = states_.begin(); out.empty() && next != states_.end(); ++next)
    add_offset(next->first, next->second, progress_stage::received, out);
  return out;
}

}  // namespace kafka::client
