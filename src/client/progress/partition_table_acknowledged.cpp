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

void partition_table::expire_acknowledgements(steady_time now) {
  if (acknowledged_until_ && now < *acknowledged_until_) return;
  acknowledged_until_ = now + commit_schedule::renewal_time;
  mark_all_dirty();
  for (auto& [where, one] : states_) {
    one.at.last_commit = 0;
    one.at.acknowledged.reset();
  }
}

void partition_table::rebuild_dirty_list() {
  dirty_.reserve(states_.size());
  dirty_.clear();
  for (auto next = states_.begin(); next != states_.end(); ++next) {
    next->second.is_dirty = true;
    dirty_.push_back(next);
  }
  are_all_dirty_ = false;
}

bool partition_table::is_acknowledged(const topic_partition& where, const assigned_partition& one) const {
  if (!one.at.acknowledged) return false;
  if (one.is_lost) return false;
  const std::optional<progress_mark> end = progress_of(one, progress_stage::received);
  if (!end) return false;
  group::stored_offset offset = offset_at(where, one, *end);
  set_log_id(one, offset);
  return offset == *one.at.acknowledged;
}

partition_table::positions partition_table::unacknowledged_offsets(steady_time now) {
  expire_acknowledgements(now);
  if (are_all_dirty_) rebuild_dirty_list();
  const auto is_accounted_for = [this](const auto& one) {
    return one.second.is_dirty || is_acknowledged(one.first, one.second);
  };
  KAFKA_ASSERT(std::ranges::all_of(states_, is_accounted_for), "a partition changes only after find()");

  positions out;
  for (std::size_t index = dirty_.size(); index-- > 0;) {
    auto& [where, one] = *dirty_[index];
    if (!is_acknowledged(where, one)) {
      add_offset(where, one, progress_stage::received, out);
      continue;
    }
    // The application's commit() declares these records as processed, even though nothing is sent for them.
    note_commit(one, *one.at.acknowledged);
    // These two change with the table's round counters, without a find() that would mark the partition.
    if (has_unreceived(one)) continue;
    if (one.at.progress.beyond) continue;
    one.is_dirty = false;
    dirty_[index] = dirty_.back();
    dirty_.pop_back();
  }

  // Without any offset, no request would be sent, and the coordinator could not reject a removed member.
  for (const auto& [where, one] : states_) {
    if (!out.empty()) break;
    add_offset(where, one, progress_stage::received, out);
  }
  return out;
}

}  // namespace kafka::client
