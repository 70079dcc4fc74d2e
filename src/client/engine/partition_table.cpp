// SPDX-License-Identifier: Apache-2.0
#include "client/engine/partition_table.hpp"

#include <algorithm>

#include "group/own_metadata.hpp"

namespace kafka::client {

partition_state& partition_table::start(const topic_partition& where) {
  partition_state& made = states_[where] = {};
  made.version = made.course = next_version_++;
  made.moved_in = polls_;
  made.topic = std::make_shared<const std::string>(where.topic);
  return made;
}

bool partition_table::begin_assignment() {
  if (chosen_by_ == chooser::group) return false;
  chosen_by_ = chooser::application;
  ++choices_;
  whole_topics_ = 0;
  paused_early_.clear();
  states_.clear();
  subscribed_.reset();
  return true;
}

fetch_machine::assigned partition_table::assign(const topic_partition& where, position from) {
  partition_state& made = start(where);
  if (from.what() == position::kind::absolute) made.position = from.value();
  made.leader_epoch = from.leader_epoch();
  return {where, from, made.version};
}

std::uint64_t partition_table::assign_topics(position from) {
  whole_from_ = from;
  return whole_topics_ = next_version_++;
}

std::vector<fetch_machine::assigned> partition_table::add_found(const std::vector<whole_topics::found>& found,
                                                                std::uint64_t assignment, partitions& held) {
  std::vector<fetch_machine::assigned> out;
  if (assignment != whole_topics_) return out;
  const bool is_stored = whole_from_.is_stored() && !config_.group_id.empty();
  const bool is_time = whole_from_.what() == position::kind::timestamp;
  out.reserve(found.size());
  for (const auto& [where, is_new] : found) {
    // Nothing that is written to a new partition may be left out.
    out.push_back(assign(where, is_new && !is_stored && !is_time ? position::oldest() : whole_from_));
    out.back().is_new = is_new;
    if (paused_early_.erase(where) == 0) continue;
    states_[where].paused = true;
    held.push_back(where);
  }
  return out;
}

partition_state& partition_table::add(const topic_partition& where, const group::stored_offset& stored,
                                      std::uint64_t tenure) {
  partition_state& made = start(where);
  if (stored.offset >= 0) made.position = stored.offset;
  made.stored = stored.offset;
  made.leader_epoch = stored.leader_epoch;
  made.known_topic_id = stored.topic;
  if (group::is_own_metadata(stored.metadata)) made.stored_metadata = stored.metadata;
  made.tenure = tenure;
  return made;
}

bool partition_table::subscribe(const std::set<std::string>& topics) {
  if (chosen_by_ == chooser::application) return false;
  chosen_by_ = chooser::group;
  ++choices_;
  subscribed_ = topics.empty() ? std::nullopt : std::optional(topics);
  return true;
}

bool partition_table::unsubscribe() {
  const bool by_application = std::exchange(chosen_by_, chooser::nobody) == chooser::application;
  ++choices_;
  whole_topics_ = 0;
  subscribed_.emplace();
  if (by_application) states_.clear();
  return by_application;
}

partition_table::partitions partition_table::part_from_group() {
  partitions going;
  if (chosen_by_ != chooser::nobody) return going;
  begin_poll();
  going = all();
  parting_.insert(going.begin(), going.end());
  return going;
}

partition_table::partitions partition_table::take_going(partitions& going) {
  partitions known;
  std::erase_if(going, [&](const topic_partition& where) {
    partition_state* const one = find(where);
    const bool is_read = one && one->tenure != 0 && !std::exchange(one->is_going, true);
    if (parting_.erase(where) > 0 || is_read) known.push_back(where);
    return !is_read;
  });
  return known;
}

partition_table::partitions partition_table::give_up_all() {
  begin_poll();
  whole_topics_ = 0;
  partitions out = all();
  out.insert(out.end(), parting_.begin(), parting_.end());
  return out;
}

void partition_table::remove(const partitions& which) {
  for (const topic_partition& where : which) states_.erase(where);
}

void partition_table::mark_lost(const partitions& which) {
  for (const topic_partition& where : which) {
    if (partition_state* const one = find(where)) one->is_lost = one->tenure != 0;
  }
  ++choices_;  // so that no thread begins another record of them
}

partition_table::partitions partition_table::all() const {
  partitions out;
  out.reserve(states_.size());
  for (const auto& [where, one] : states_) out.push_back(where);
  return out;
}

partition_table::decision partition_table::decision_on(const topic_partition& where) const {
  const partition_state* const one = find(where);
  if (!one) return decision::deselected;
  if (one->is_lost) return decision::lost;
  if (one->course != one->polled_course) return decision::moved;
  return is_chosen(*one) ? decision::none : decision::held;
}

void partition_table::set_paused(const partitions& which, bool paused) {
  for (const topic_partition& where : which) {
    if (partition_state* const one = find(where)) {
      one->paused = paused;
    } else if (!paused) {
      paused_early_.erase(where);
    } else if (whole_topics_ != 0) {
      paused_early_.insert(where);
    }
  }
  ++choices_;
}

partition_table::partitions partition_table::set_held(const partitions& which, bool held) {
  partitions out;
  for (const topic_partition& where : which) {
    partition_state* const one = find(where);
    if (one && std::exchange(one->held, held) != held && !one->paused) out.push_back(where);
  }
  return out;
}

partition_state* partition_table::seek(const topic_partition& where, position to, const beyond_ptr* rest) {
  partition_state* const one = find(where);
  if (!one) return nullptr;
  one->course = renew(*one);
  ++choices_;
  const bool is_offset = to.what() == position::kind::absolute;
  move(*one, is_offset ? std::optional(to.value()) : std::nullopt, to.leader_epoch());
  one->reported_end = -1;
  one->known_topic_id = one->users_topic_id();
  one->topic_id = is_offset ? one->known_topic_id : uuid{};
  one->stored_metadata.clear();
  one->beyond = rest ? *rest : nullptr;
  return one;
}

void partition_table::restart(partition_state& one) {
  partition_state fresh;
  fresh.version = one.version;
  fresh.moved_in = polls_;
  fresh.topic = std::move(one.topic);
  fresh.paused = one.paused;
  fresh.course = one.course;
  fresh.polled_course = one.polled_course;
  fresh.tenure = one.tenure;
  fresh.topic_id = one.users_topic_id();  // until a poll reports the new one
  fresh.store_first = config_.commit_first_position && !config_.group_id.empty();
  one = std::move(fresh);
}

void partition_table::move(partition_state& one, std::optional<std::int64_t> to,
                           std::int32_t leader_epoch) const noexcept {
  if (std::exchange(one.moved_in, polls_) != polls_) one.before = one.position;
  one.position = to;
  one.leader_epoch = leader_epoch;
}

void partition_table::learn(partition_state& one, const fetched& from) const {
  if (from.high_watermark >= 0) one.end_offset = from.high_watermark;
  if (from.last_stable_offset >= 0) one.stable_end = from.last_stable_offset;
  if (!from.failure) {
    if (!one.position) move(one, from.from_offset, one.leader_epoch);
    if (one.topic_id.is_zero()) one.topic_id = from.topic_id;
  }
  if (!from.stored_metadata.empty()) {
    one.stored = from.from_offset;
    one.stored_metadata = from.stored_metadata;
  }
  if (one.stored_metadata.empty() || from.topic_id.is_zero()) return;
  if (auto read =
          read_handled(one.stored_metadata, {config_.group_id, from.topic_id, from.partition.partition, one.stored})) {
    one.beyond = std::make_shared<const handled_beyond>(std::move(*read));
  }
  one.stored_metadata.clear();
}

std::optional<std::int64_t> partition_table::lag_of(const partition_state& one) const {
  const auto& end = config_.read_committed ? one.stable_end : one.end_offset;
  if (!end || !one.position) return std::nullopt;
  return std::max<std::int64_t>(*end - *one.position, 0);
}

bool partition_table::pass(partition_state& one, const fetched& empty) {
  move(one, empty.next_offset, empty.next_epoch);
  const bool is_new = config_.on_partition_end && is_at_new_end(one);
  has_new_end_ = has_new_end_ || is_new;
  return is_new;
}

std::vector<std::pair<topic_partition, std::int64_t>> partition_table::take_new_ends() {
  std::vector<std::pair<topic_partition, std::int64_t>> out;
  has_new_end_ = false;
  for (auto& [where, one] : states_) {
    if (!is_at_new_end(one)) continue;
    one.reported_end = *one.position;
    out.emplace_back(where, one.reported_end);
  }
  return out;
}

partition_table::positions partition_table::returned(bool only_stored) const {
  positions out;
  for (const auto& [where, one] : states_) {
    if (one.position && (!only_stored || one.stored >= 0)) out[where] = stored_at(where, one, *one.position);
  }
  return out;
}

partition_table::positions partition_table::processed(const partitions& which) const {
  positions out;
  for (const topic_partition& where : which) {
    const partition_state* const one = find(where);
    if (!one) continue;
    const std::optional<std::int64_t>& end = one->moved_in == polls_ ? one->before : one->position;
    if (!end) continue;
    // Until the leader has responded, the topic may be another one than the stored offset was meant for.
    if (*end == one->stored && !one->end_offset) continue;
    out[where] = stored_at(where, *one, *end);
  }
  return out;
}

group::stored_offset partition_table::stored_at(const topic_partition& where, const partition_state& one,
                                                std::int64_t offset) const {
  group::stored_offset out{offset, one.leader_epoch, {}, one.topic_id};
  if (one.beyond && offset < one.beyond->end()) {
    out.metadata = text_of(*one.beyond, {config_.group_id, one.topic_id, where.partition, offset});
  } else if (offset == one.stored && group::is_own_metadata(one.stored_metadata)) {
    out.metadata = one.stored_metadata;
  }
  return out;
}

tenures partition_table::tenures_of(positions& what) const {
  tenures out;
  for (auto& [where, offset] : what) {
    const partition_state* const one = find(where);
    if (!one) continue;
    out[where] = one->tenure;
    offset.topic = one->topic_id;
  }
  return out;
}

}  // namespace kafka::client
