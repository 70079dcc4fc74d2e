// SPDX-License-Identifier: Apache-2.0
// The part of partition_table that knows which partitions are assigned, paused and suspended.
#include "client/progress/partition_table.hpp"

#include <algorithm>

namespace kafka::client {

assigned_partition& partition_table::start(const topic_partition& where) {
  mark_all_dirty();
  assigned_partition& made = states_[where];
  made = {};
  made.version = next_version_++;
  made.seek_version = made.version;
  made.read_cluster = failover_.cluster_number();
  mark_provisional(made);
  made.topic = std::make_shared<const std::string>(where.topic);
  return made;
}

// --- manual assignment

bool partition_table::begin_assignment(const std::set<topic_partition>& kept) {
  if (chosen_by_ == chooser::group) return false;
  chosen_by_ = chooser::application;
  ++change_count_;
  whole_topics_ = 0;
  paused_early_.clear();
  mark_all_dirty();
  std::erase_if(states_, [&](const auto& one) { return !kept.contains(one.first); });
  for (auto& [where, one] : states_) {
    one.paused = false;
    one.is_paused_for_memory = false;
  }
  uncommitted_.clear();
  subscribed_.reset();
  return true;
}

fetch_start partition_table::assign(const topic_partition& where, position from) {
  const bool starts_at_group_offset = is_group_offset(where, from);
  // librdkafka's API seeks by assigning the partition again, which must not make it forget its group.
  const assigned_partition* const before = find(where);
  const bool has_used_group = before && before->uses_group;

  assigned_partition& made = start(where);
  made.uses_group = has_used_group || starts_at_group_offset;
  made.at.wanted = from;
  made.at.leader_epoch = from.leader_epoch();
  if (from.what() == position::kind::absolute) {
    made.at.offset = from.value();
    if (starts_at_group_offset) made.at.group_offset = from.value();
  }
  return {where, from, made.version};
}

std::uint64_t partition_table::assign_topics(position from) {
  whole_from_ = from;
  whole_provisional_in_ = confirmation_round_;
  whole_topics_ = next_version_++;
  return whole_topics_;
}

position partition_table::start_of_found(bool is_new) const {
  if (!is_new) return whole_from_;
  // A timestamp or the group's offset is also meaningful in a partition that was added later.
  if (whole_from_.what() == position::kind::timestamp) return whole_from_;
  if (whole_from_.is_stored() && !config_.group_id.empty()) return whole_from_;
  // Any other position could skip the first records of the new partition.
  return position::oldest();
}

std::vector<fetch_start> partition_table::add_found(const std::vector<found_partition>& found, std::uint64_t assignment,
                                                    partitions& paused_early) {
  std::vector<fetch_start> out;
  if (assignment != whole_topics_) return out;
  out.reserve(found.size());
  for (const auto& [where, is_new] : found) {
    if (states_.contains(where)) continue;  // kept from the last assignment
    fetch_start& added = out.emplace_back(assign(where, start_of_found(is_new)));
    if (is_new && added.from.is_stored()) added.otherwise = start_cause::found;

    assigned_partition& made = states_[where];
    made.provisional_in = whole_provisional_in_;
    made.paused = paused_early_.erase(where) > 0;
    if (made.paused) paused_early.push_back(where);
  }
  return out;
}

// --- subscriptions

assigned_partition& partition_table::add(const topic_partition& where, const group::stored_offset& stored,
                                         std::uint64_t ownership_id) {
  const bool has_offset = stored.offset >= 0;
  assigned_partition& made = start(where);
  if (has_offset) made.at.offset = stored.offset;
  made.at.leader_epoch = stored.leader_epoch;
  made.log.committed = stored.offset;
  made.log.known_topic_id = stored.topic;
  inherit_ranges(made, stored);
  made.ownership_id = ownership_id;
  if (stored.cluster == failover_.cluster_number()) failover_.resume(where, made);
  if (has_offset && made.at.unfinished_move) finish_move(made, stored.offset);
  return made;
}

bool partition_table::subscribe(const std::set<std::string>& topics) {
  if (chosen_by_ == chooser::application) return false;
  chosen_by_ = chooser::group;
  ++change_count_;
  if (topics.empty()) {
    subscribed_.reset();
  } else {
    subscribed_ = topics;
  }
  return true;
}

bool partition_table::lacks_subscribed_topic() const {
  if (chosen_by_ != chooser::group) return false;
  if (!subscribed_) return states_.empty();
  return std::ranges::any_of(*subscribed_, [this](const std::string& topic) {
    const auto first = states_.lower_bound({topic, 0});
    return first == states_.end() || first->first.topic != topic;
  });
}

bool partition_table::unsubscribe() {
  const bool was_manual = chosen_by_ == chooser::application;
  chosen_by_ = chooser::nobody;
  ++change_count_;
  whole_topics_ = 0;
  subscribed_.emplace();
  mark_all_dirty();
  if (was_manual) states_.clear();
  return was_manual;
}

// --- revocations

partition_table::partitions partition_table::detach_from_group() {
  if (chosen_by_ != chooser::nobody) return {};
  for (const auto& [where, one] : states_) {
    if (!one.is_revoked) unreported_revocations_.insert(where);
  }
  return all();
}

partition_table::partitions partition_table::begin_revocation(partitions& revoked) {
  partitions for_listener;
  partitions marked;
  for (const topic_partition& where : revoked) {
    bool must_report = unreported_revocations_.erase(where) > 0;
    assigned_partition* const one = find(where);
    if (one && one->is_revocable()) {
      one->is_revoked = true;
      marked.push_back(where);
      must_report = true;
    }
    if (must_report) for_listener.push_back(where);
  }
  revoked = std::move(marked);
  return for_listener;
}

partition_table::partitions partition_table::give_up_all() {
  whole_topics_ = 0;
  partitions out = all();
  out.insert(out.end(), unreported_revocations_.begin(), unreported_revocations_.end());
  return out;
}

void partition_table::remove(const partitions& which) {
  mark_all_dirty();
  for (const topic_partition& where : which) {
    uncommitted_.erase(where);
    const auto removed = states_.extract(where);
    if (!removed) continue;
    const assigned_partition& one = removed.mapped();
    if (!one.is_assigned_by_group()) continue;
    // The group may assign the partition again, and the application has yet to hear that its topic was recreated.
    const std::optional<position_move>& move = one.at.unfinished_move;
    if (move && move->cause == client_errc::topic_recreated) failover_.interrupt(*move);
  }
}

void partition_table::mark_lost(const partitions& which) {
  for (const topic_partition& where : which) {
    if (assigned_partition* const one = find(where)) one->is_lost = one->is_assigned_by_group();
  }
  ++change_count_;  // makes the loops check their records, so that none of a lost partition is started
}

// --- which partitions are read

partition_table::partitions partition_table::all() const {
  partitions out;
  out.reserve(states_.size());
  for (const auto& [where, one] : states_) out.push_back(where);
  return out;
}

partition_table::partition_change partition_table::change_since_poll(const topic_partition& where) const {
  const assigned_partition* const one = find(where);
  if (!one) return partition_change::deselected;
  if (one->is_lost) return partition_change::lost;
  if (one->seek_version != one->polled_seek_version) return partition_change::moved;
  if (!is_selected(*one)) return partition_change::paused;
  return partition_change::none;
}

void partition_table::set_paused(const partitions& which, bool paused) {
  for (const topic_partition& where : which) {
    if (assigned_partition* const one = find(where)) {
      one->paused = paused;
      one->is_paused_for_memory = false;
    } else if (!paused) {
      paused_early_.erase(where);
    } else if (reads_whole_topics()) {
      paused_early_.insert(where);
    }
  }
  ++change_count_;
}

partition_table::partitions partition_table::set_suspended(const partitions& which, bool suspended) {
  partitions out;
  for (const topic_partition& where : which) {
    assigned_partition* const one = find(where);
    if (!one) continue;
    if (one->suspended == suspended) continue;
    one->suspended = suspended;
    if (!one->paused) out.push_back(where);
  }
  return out;
}

}  // namespace kafka::client
