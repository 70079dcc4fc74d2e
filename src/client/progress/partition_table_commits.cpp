// SPDX-License-Identifier: Apache-2.0
// The part of partition_table that knows which offsets a commit gets, and what has become of commits.
#include <algorithm>
#include <utility>

#include "client/progress/partition_table.hpp"
#include "group/own_metadata.hpp"

namespace kafka::client {

// --- the offsets to commit

bool partition_table::add_offset(const topic_partition& where, const assigned_partition& one, progress_stage stage,
                                 positions& out) const {
  const std::optional<progress_mark> end = progress_of(one, stage);
  if (!end) return false;
  if (!counts_as_deleted(where)) out[where] = offset_at(where, one, *end);
  return true;
}

group::stored_offset partition_table::offset_at(const topic_partition& where, const assigned_partition& one,
                                                progress_mark end) const {
  const progress_place place{config_.group_id, one.log.topic_id, where.partition, end.offset};
  std::string metadata;
  if (has_unprocessed(one) && one.at.progress.beyond) {
    metadata = text_of(*one.at.progress.beyond, place);
  } else if (one.log.filter) {
    metadata = one.log.filter->metadata_for(place);
  }
  return {end.offset, end.leader_epoch, std::move(metadata), one.topic_id_for(end.offset)};
}

partition_table::positions partition_table::offsets_of(const partitions& which, progress_stage stage) const {
  positions out;
  for (const topic_partition& where : which) {
    if (const assigned_partition* const one = find(where)) add_offset(where, *one, stage, out);
  }
  return out;
}

bool partition_table::may_commit_automatically(const assigned_partition& one) const {
  // Do not repeat the committed offset before the leader has responded: the topic may have been recreated since that
  // offset was committed.
  if (one.at.offset == one.log.committed && !one.log.end_offset) return false;

  // Do not commit a default start position while the application may still choose another one. Otherwise a consumer
  // that only assigns partitions, such as a lag monitor, would set the start offset of its group.
  if (!one.at.wanted.is_stored()) return true;
  if (!is_provisional(one)) return true;
  if (one.at.last == position_state::event::moved) return true;
  const bool was_polled = one.polled_seek_version != 0;
  return was_polled;
}

partition_table::positions partition_table::processed(const partitions& which, bool only_committed) const {
  positions out;
  for (const topic_partition& where : which) {
    const assigned_partition* const one = find(where);
    if (!one) continue;
    if (only_committed && one->log.committed < 0) continue;
    if (may_commit_automatically(*one)) add_offset(where, *one, progress_stage::processed, out);
  }
  return out;
}

partition_table::positions partition_table::take_uncommitted(bool skips_provisional) {
  positions out;
  for (auto next = uncommitted_.begin(); next != uncommitted_.end();) {
    const auto where = next++;
    if (const assigned_partition* const one = find(*where)) {
      if (skips_provisional && is_provisional(*one)) continue;
      const bool has_position = add_offset(*where, *one, progress_stage::processed, out);
      if (!has_position) continue;
    }
    uncommitted_.erase(where);
  }
  return out;
}

void partition_table::set_log_id(const assigned_partition& one, group::stored_offset& offset) const {
  // After a seek, the caller may still know the topic of its offset, while the new position has none yet.
  if (const uuid& id = one.topic_id_for(offset.offset); !id.is_zero()) offset.topic = id;
  offset.cluster = offset.offset == one.at.offset ? failover_.cluster_number() : one.read_cluster;
}

ownership_ids partition_table::ownership_ids_of(positions& what) const {
  ownership_ids out;
  for (auto& [where, offset] : what) {
    const assigned_partition* const one = find(where);
    offset.cluster = failover_.cluster_number();
    if (!one) continue;
    out[where] = one->ownership_id;
    set_log_id(*one, offset);
  }
  return out;
}

// --- commits that keep an offset from expiring

std::set<topic_partition> partition_table::awaiting_renewal() const {
  std::set<topic_partition> out;
  for (const auto& [where, one] : states_) {
    if (one.at.group_offset) out.insert(where);
  }
  return out;
}

partition_table::positions partition_table::confirm_renewals(const std::set<topic_partition>& which,
                                                             const positions& found) {
  positions out;
  for (const topic_partition& where : which) {
    assigned_partition* const one = find(where);
    if (!one) continue;
    const auto committed = found.find(where);
    const bool is_unchanged = committed != found.end() && committed->second.offset == one->at.group_offset;
    if (is_unchanged) {
      out.insert(*committed);
    } else {
      one->at.group_offset.reset();
    }
  }
  return out;
}

// --- commits of start positions

void partition_table::want_first_position(const topic_partition& where, log_state::first_commit when) {
  if (!config_.commit_first_position) return;
  if (config_.group_id.empty()) return;
  assigned_partition* const one = find(where);
  if (!one) return;
  one->log.first = std::max(one->log.first, when);
  may_have_first_positions_ = true;
}

partition_table::positions partition_table::take_first_positions(bool commits_automatically) {
  using enum log_state::first_commit;
  positions out;
  if (!may_have_first_positions_) return out;
  may_have_first_positions_ = false;

  const log_state::first_commit least = commits_automatically ? automatic : always;
  for (auto& [where, one] : states_) {
    if (one.log.first < least) continue;
    if (!one.at.valid_in) continue;
    if (one.is_lost) continue;
    if (is_provisional(one)) {
      may_have_first_positions_ = true;
      continue;
    }
    // The position of a partition that was added to its topic may not be known yet. Offset 0 is then committed for now,
    // and the earliest offset once it is known.
    const auto [offset, epoch] = progress_of(one, progress_stage::processed).value_or(progress_mark());
    out[where] = {offset, epoch, {}, *one.at.valid_in, failover_.cluster_number()};
    one.log.has_sent_first = true;
    if (one.at.offset) {
      one.log.first = none;
    } else {
      one.at.valid_in.reset();
    }
  }
  return out;
}

// --- commits in progress

void partition_table::note_commit(assigned_partition& one, const group::stored_offset& offset) const {
  // This commit makes one of the start position unnecessary, unless its offset may belong to the former log.
  if (!one.is_changing_log()) one.log.first = log_state::first_commit::none;
  one.uses_group = !config_.group_id.empty();
  one.at.group_offset.reset();
  keep_committed(one, offset);
  if (one.log.ranges_commit || group::is_own_metadata(offset.metadata)) one.log.ranges_commit = offset;
}

partition_table::positions partition_table::on_commit_requested(const positions& what) {
  positions before;
  for (const auto& [where, offset] : what) {
    assigned_partition* const one = find(where);
    if (!one) continue;
    if (one->log.ranges_commit) before[where] = *one->log.ranges_commit;
    note_commit(*one, offset);
  }
  return before;
}

void partition_table::on_commit_cancelled(const positions& what, const positions& before) {
  for (const auto& [where, offset] : before) {
    assigned_partition* const one = find(where);
    if (!one) continue;
    const bool is_latest_commit = one->log.ranges_commit == what.at(where);
    if (is_latest_commit) one->log.ranges_commit = offset;
  }
}

bool partition_table::on_committed(const positions& what, operation_id commit) {
  bool has_progress = false;
  for (const auto& [where, offset] : what) {
    assigned_partition* const one = find(where);
    if (!one) {
      has_progress = true;
      continue;
    }
    if (commit != 0 && one->at.last_commit == commit) one->at.acknowledged = offset;
    const bool is_renewal = one->at.group_offset == offset.offset;
    if (is_renewal) continue;

    has_progress = true;
    one->log.committed = offset.offset;
    const bool lists_records = group::is_own_metadata(offset.metadata);
    if (one->log.ranges_commit == offset && !lists_records) one->log.ranges_commit.reset();
  }
  return has_progress;
}

// --- deleted partitions

bool partition_table::counts_as_deleted(const topic_partition& where) const {
  const auto found = missing_.find(where);
  return found != missing_.end() && found->second == absence::deleted;
}

void partition_table::on_stalls(const std::vector<stall>& stalls) {
  std::map<topic_partition, absence> still_missing;
  for (const stall& one : stalls) {
    if (!is_unknown_topic(one.last_error)) continue;
    still_missing[one.partition] = counts_as_deleted(one.partition) ? absence::deleted : absence::not_in_metadata;
  }
  missing_ = std::move(still_missing);
}

void partition_table::on_commit_failed(const error& why) {
  if (!is_unknown_topic(why)) return;
  if (!why.partition()) return;
  // The error names only the first partition that was rejected, so mark all missing partitions of its topic as deleted.
  for (auto& [where, state] : missing_) {
    if (where.topic == why.partition()->topic) state = absence::deleted;
  }
}

}  // namespace kafka::client
