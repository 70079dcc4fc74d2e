// SPDX-License-Identifier: Apache-2.0
#include "client/progress/partition_table.hpp"

#include <algorithm>
#include <iterator>

#include "base/assertion.hpp"
#include "group/own_metadata.hpp"

namespace kafka::client {

namespace {

using removal = log_state::removal;

/// Call it when reading starts at `committed`. If the commit's metadata lists records that run_parallel has processed,
/// sets up the filter that skips them.
void inherit_ranges(assigned_partition& one, const group::stored_offset& committed) {
  if (!group::is_own_metadata(committed.metadata)) return;
  one.log.filter.emplace(committed.metadata, committed.offset);
  one.log.ranges_commit = committed;
}

/// Stops skipping records that the group has already processed, and notes that their list must be removed from the
/// commit metadata.
void drop_filter(assigned_partition& one) {
  one.log.filter.reset();
  if (one.log.ranges_removal == removal::none) one.log.ranges_removal = removal::needed;
}

/// Appends the records of `whole` that the filter does not skip to `out`, with one chunk for each consecutive sequence.
/// Returns how many records the filter has skipped.
std::size_t append_unhandled(record_chunk whole, skip_filter& filter, std::vector<record_chunk>& out) {
  std::size_t skipped = 0;
  bool is_in_run = false;
  protocol::record_cursor next = whole.cursor;
  for (std::size_t index = 0; index < whole.count; ++index) {
    const protocol::record_cursor here = next;
    protocol::record_ref record;
    if (!next.next(record)) break;
    if (filter.skips(record.offset, whole.leader_epoch, record.key)) {
      ++skipped;
      is_in_run = false;
      continue;
    }
    if (!std::exchange(is_in_run, true)) {
      out.push_back(whole);
      out.back().cursor = here;
      out.back().count = 0;
      whole.fetched_bytes = 0;
    }
    ++out.back().count;
  }
  return skipped;
}

}  // namespace

assigned_partition& partition_table::start(const topic_partition& where) {
  unsettle_all();
  assigned_partition& made = states_[where] = {};
  made.version = made.seek_version = next_version_++;
  made.read_cluster = failover_.cluster_number();
  note_choice(made);
  made.topic = std::make_shared<const std::string>(where.topic);
  return made;
}

bool partition_table::begin_assignment(const std::set<topic_partition>& kept) {
  if (chosen_by_ == chooser::group) return false;
  chosen_by_ = chooser::application;
  ++choices_;
  whole_topics_ = 0;
  paused_early_.clear();
  unsettle_all();
  std::erase_if(states_, [&](const auto& one) { return !kept.contains(one.first); });
  for (auto& [where, one] : states_) one.paused = one.is_held = false;
  uncommitted_.clear();
  subscribed_.reset();
  return true;
}

fetch_start partition_table::assign(const topic_partition& where, position from) {
  const assigned_partition* const before = find(where);  // librdkafka's API seeks by assigning the partition again
  const bool uses_group = (before && before->uses_group) || is_group_offset(where, from);
  assigned_partition& made = start(where);
  made.uses_group = uses_group;
  made.at.wanted = from;
  if (from.what() == position::kind::absolute) made.at.offset = from.value();
  made.at.leader_epoch = from.leader_epoch();
  if (!from.is_stored() && is_group_offset(where, from)) made.at.group_offset = from.value();
  return {where, from, made.version};
}

std::uint64_t partition_table::assign_topics(position from) {
  whole_from_ = from;
  whole_chosen_in_ = turn_;
  return whole_topics_ = next_version_++;
}

std::vector<fetch_start> partition_table::add_found(const std::vector<found_partition>& found, std::uint64_t assignment,
                                                    partitions& paused_early) {
  std::vector<fetch_start> out;
  if (assignment != whole_topics_) return out;
  const bool is_stored = whole_from_.is_stored() && !config_.group_id.empty();
  const bool is_time = whole_from_.what() == position::kind::timestamp;
  out.reserve(found.size());
  for (const auto& [where, is_new] : found) {
    if (states_.contains(where)) continue;  // kept from the last assignment
    // A partition that was added to its topic later starts at the earliest offset, so that none of its records are
    // missed. A start at a timestamp or at the committed offset still applies to it.
    out.push_back(assign(where, is_new && !is_stored && !is_time ? position::oldest() : whole_from_));
    states_[where].chosen_in = whole_chosen_in_;
    if (is_new && is_stored) out.back().otherwise = start_cause::found;
    if (paused_early_.erase(where) == 0) continue;
    states_[where].paused = true;
    paused_early.push_back(where);
  }
  return out;
}

assigned_partition& partition_table::add(const topic_partition& where, const group::stored_offset& stored,
                                         std::uint64_t ownership_id) {
  assigned_partition& made = start(where);
  if (stored.offset >= 0) made.at.offset = stored.offset;
  made.log.stored = stored.offset;
  made.at.leader_epoch = stored.leader_epoch;
  made.log.known_topic_id = stored.topic;
  inherit_ranges(made, stored);
  made.ownership_id = ownership_id;
  if (stored.cluster == failover_.cluster_number()) failover_.resume(where, made);
  if (made.at.unfinished_move && stored.offset >= 0) finish_move(made, stored.offset);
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
  unsettle_all();
  if (by_application) states_.clear();
  return by_application;
}

partition_table::partitions partition_table::part_from_group() {
  partitions going;
  if (chosen_by_ != chooser::nobody) return going;
  going = all();
  for (const auto& [where, one] : states_) {
    if (!one.is_going) parting_.insert(where);
  }
  return going;
}

partition_table::partitions partition_table::take_going(partitions& going) {
  partitions known;
  std::erase_if(going, [&](const topic_partition& where) {
    assigned_partition* const one = find(where);
    const bool is_read = one && one->ownership_id != 0 && !std::exchange(one->is_going, true);
    if (parting_.erase(where) > 0 || is_read) known.push_back(where);
    return !is_read;
  });
  return known;
}

partition_table::partitions partition_table::give_up_all() {
  whole_topics_ = 0;
  partitions out = all();
  out.insert(out.end(), parting_.begin(), parting_.end());
  return out;
}

void partition_table::remove(const partitions& which) {
  unsettle_all();
  for (const topic_partition& where : which) {
    const assigned_partition* const one = find(where);
    if (one && one->ownership_id != 0 && one->at.unfinished_move &&
        one->at.unfinished_move->cause == client_errc::topic_recreated)
      failover_.interrupt(*one->at.unfinished_move);
    states_.erase(where);
    uncommitted_.erase(where);
  }
}

void partition_table::mark_lost(const partitions& which) {
  for (const topic_partition& where : which) {
    if (assigned_partition* const one = find(where)) one->is_lost = one->ownership_id != 0;
  }
  ++choices_;  // makes the loops check their records, so that none of a lost partition is started
}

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
  return is_chosen(*one) ? partition_change::none : partition_change::paused;
}

void partition_table::set_paused(const partitions& which, bool paused) {
  for (const topic_partition& where : which) {
    if (assigned_partition* const one = find(where)) {
      one->paused = paused;
      one->is_held = false;
    } else if (!paused) {
      paused_early_.erase(where);
    } else if (whole_topics_ != 0) {
      paused_early_.insert(where);
    }
  }
  ++choices_;
}

partition_table::partitions partition_table::set_suspended(const partitions& which, bool suspended) {
  partitions out;
  for (const topic_partition& where : which) {
    assigned_partition* const one = find(where);
    if (one && std::exchange(one->suspended, suspended) != suspended && !one->paused) out.push_back(where);
  }
  return out;
}

assigned_partition* partition_table::seek(const topic_partition& where, position to, const processed_ranges* rest) {
  assigned_partition* const one = find(where);
  if (!one) return nullptr;
  one->seek_version = renew(*one);
  ++choices_;
  const bool is_offset = to.what() == position::kind::absolute;
  // A pending position_move, whose cause is a recreated topic or a failover, is still reported.
  std::optional<position_move> move = std::move(one->at.unfinished_move);
  one->at = {.offset = is_offset ? std::optional(to.value()) : std::nullopt,
             .leader_epoch = to.leader_epoch(),
             .last = position_state::event::moved,
             .unfinished_move = std::move(move),
             .wanted = to};
  note_if_at_end(where, *one);
  one->uses_group = one->uses_group || is_group_offset(where, to);
  one->log.known_topic_id = one->users_topic_id();
  one->log.topic_id = is_offset ? one->log.known_topic_id : uuid{};
  // A position that is not an offset, such as the beginning, is also valid in a recreated topic. So no poll needs to
  // return a pending topic_recreated error.
  if (!is_offset) one->log.recreation = {};
  if (!rest) {
    drop_filter(*one);
    uncommitted_.insert(where);
  } else if (one->log.filter || !rest->ranges.empty()) {
    if (!one->log.filter) one->log.filter.emplace(std::string(), to.value());
    one->log.filter->resume(*rest, to.value());
  }
  return one;
}

bool partition_table::admits_seek(const topic_partition& where, assigned_partition& one, position to) {
  if (!one.former_log || to.what() != position::kind::absolute) return true;
  if (failover_.was_queried(where, to.value())) {
    one.former_log.reset();
    one.log.topic_id = one.log.new_topic_id;
    return true;
  }
  const bool is_failover = one.former_log->cluster != failover_.cluster_number();
  if (!is_failover || std::ranges::count(moves_, where, &position_move::partition) > 0) return false;
  if (!one.at.unfinished_move) one.begin_move(where, to.value(), failover_.cause_for(where));
  one.at.unfinished_move->from = to.value();
  if (one.at.offset) finish_move(one, *one.at.offset);
  return false;
}

void partition_table::on_looked_up(const positions& found) {
  for (const auto& [where, stored] : found) failover_.on_queried(where, looked_up_[where] = stored.offset);
}

bool partition_table::is_group_offset(const topic_partition& where, position from) const {
  if (from.is_stored()) return !config_.group_id.empty();
  return from.what() == position::kind::absolute && looked_up_.contains(where) && looked_up_.at(where) == from.value();
}

std::optional<fetch_start> partition_table::carry_over(const topic_partition& where, assigned_partition& one,
                                                       bool is_of_group) {
  if (is_of_group) {
    (void)renew(one);
    failover_.leave_with_group(where, one);
  }
  if (is_of_group || !one.at.offset) return std::nullopt;
  const position_move move{where, *one.at.offset, -1, failover_.cause_for(where)};
  const position from = one.uses_group ? position::stored() : position::oldest();
  failover_.keep_former_log(one);
  (void)seek(where, from, nullptr);
  one.log = {};
  one.at.unfinished_move = move;
  return fetch_start{.partition = where, .from = from, .version = one.version, .otherwise = start_cause::failover};
}

void partition_table::restart(const topic_partition& where, assigned_partition& one, const fetched& why) {
  // `topic_id` remains the id of the old topic until a poll reports the recreation.
  one.log = {.topic_id = one.users_topic_id(), .recreation = why.failure, .new_topic_id = why.topic_id};
  want_first_position(where);
  const std::int64_t from = one.at.unfinished_move ? one.at.unfinished_move->from : one.at.offset.value_or(-1);
  one.at = {.unfinished_move = position_move{where, from, -1, why.failure}};
}

void partition_table::on_returned(assigned_partition& one, const fetched& result, bool has_records) {
  if (!result.topic_id.is_zero()) one.log.topic_id = result.topic_id;
  one.polled_seek_version = one.seek_version;
  one.former_log.reset();
  if (has_records) one.read_cluster = failover_.cluster_number();
  if (result.failure != client_errc::topic_recreated) return;
  one.at.progress = {};
  one.log.recreation = {};
  restarted_[result.partition] = recreated_[*one.topic] = one.log.topic_id = one.log.new_topic_id;
}

void partition_table::finish_move(assigned_partition& one, std::int64_t to) {
  position_move made = *std::exchange(one.at.unfinished_move, std::nullopt);
  made.to = to;
  if (made.from != to || made.cause == client_errc::topic_recreated) add_move(std::move(made));
}

void partition_table::add_move(position_move made) {
  ++moves_count_;
  (config_.on_position_moved ? moves_ : unhandled_moves_).push_back(std::move(made));
  has_unhandled_moves_ = !unhandled_moves_.empty();
}

void partition_table::move_through(assigned_partition& one, const fetched& result, progress_mark to) {
  if (result.moved_by && one.at.offset != to.offset)
    add_move(
        {result.partition, one.at.offset.value_or(-1), to.offset, result.moved_by.with_partition(result.partition)});
  if (to.offset < one.at.offset) one.at.progress.go_back_to(to);
  one.at.offset = to.offset;
  one.at.leader_epoch = to.leader_epoch;
  note_if_at_end(result.partition, one);
}

std::optional<fetch_start> partition_table::learn(assigned_partition& one, const fetched& from) {
  if (from.high_watermark >= 0) one.log.end_offset = from.high_watermark;
  if (from.last_stable_offset >= 0) one.log.stable_end = from.last_stable_offset;
  one.log.gap_end = std::max(one.log.gap_end, from.gap_end);
  if (!from.failure) {
    missing_.erase(from.partition);
    if (!one.at.offset) {
      const bool is_first =
          one.ownership_id == 0 && one.at.last == position_state::event::assigned && one.at.wanted.is_stored();
      if (is_first && !from.is_stored && skips_records(config_.offset_reset))
        want_first_position(from.partition, log_state::first_commit::automatic);
      one.at.offset = from.from_offset;
    }
    if (!one.at.valid_in && one.log.first != log_state::first_commit::none) may_have_first_positions_ = true;
    one.at.valid_in = from.topic_id;
    if (one.log.topic_id.is_zero()) one.log.topic_id = from.topic_id;
    if (one.at.unfinished_move) finish_move(one, from.from_offset);
  }
  note_if_at_end(from.partition, one);
  if (from.is_stored && from.stored_metadata.empty() && one.at.last == position_state::event::assigned)
    one.at.group_offset = from.from_offset;
  if (!from.stored_metadata.empty()) {
    one.log.stored = from.from_offset;
    inherit_ranges(one, {from.from_offset, from.next_epoch, from.stored_metadata});
  }
  if (!one.log.filter) return std::nullopt;
  const skip_filter::verdict verdict = one.log.filter->check(from, config_.group_id);
  if (verdict == skip_filter::verdict::needs_probe) {
    const epoch_probe probe = one.log.filter->probe();
    fetch_start again = fetch_again(from.partition, one);
    again.probe = probe;
    return again;
  }
  if (verdict == skip_filter::verdict::rejected) drop_filter(one);
  return std::nullopt;
}

std::optional<std::int64_t> partition_table::lag_at(const assigned_partition& one,
                                                    std::optional<std::int64_t> offset) const {
  const auto& end = config_.read_committed ? one.log.stable_end : one.log.end_offset;
  if (!end || !offset) return std::nullopt;
  return std::max<std::int64_t>(*end - *offset, 0);
}

bool partition_table::pass(assigned_partition& one, const fetched& empty) {
  move_through(one, empty, {empty.next_offset, empty.next_epoch});
  one.log.has_passed_offsets = one.log.has_passed_offsets || empty.next_offset > empty.from_offset;
  const bool is_new = config_.on_partition_end && is_at_new_end(one);
  has_new_end_ = has_new_end_ || is_new;
  return is_new || has_moves();
}

std::vector<std::pair<topic_partition, std::int64_t>> partition_table::take_new_ends() {
  std::vector<std::pair<topic_partition, std::int64_t>> out;
  has_new_end_ = false;
  std::erase_if(unreported_ends_, [&](const topic_partition& where) {
    assigned_partition* const one = find(where);
    if (!one || !is_at_new_end(*one)) return true;
    if (has_unprocessed(*one)) return false;
    out.emplace_back(where, *one->at.offset);
    one->at.reported_end = *one->at.offset;
    return true;
  });
  const auto is_missed = [&](const auto& one) {
    return is_at_new_end(one.second) && !unreported_ends_.contains(one.first);
  };
  KAFKA_ASSERT(std::ranges::none_of(states_, is_missed), "a partition that reaches its end is noted");
  return out;
}

bool partition_table::admits(const topic_partition& where, assigned_partition& one, bool skips, positions& removals) {
  if (!skips) drop_filter(one);
  if (std::exchange(one.log.ranges_removal, removal::none) == removal::none || !one.log.ranges_commit) return true;
  one.log.ranges_removal = removal::requested;
  group::stored_offset& without_ranges = removals[where] = *one.log.ranges_commit;
  if (group::is_own_metadata(without_ranges.metadata)) without_ranges.metadata.clear();
  return false;
}

void partition_table::end_removal(const topic_partition& where) {
  assigned_partition* const one = find(where);
  if (!one || one->log.ranges_removal != removal::requested) return;
  one->log.ranges_removal = removal::none;
  one->log.ranges_commit.reset();
}

std::size_t partition_table::skip_handled(const fetched& set, std::vector<record_chunk>& chunks, std::size_t first) {
  assigned_partition* const one = current(set);
  if (!one || !one->log.filter || !one->log.filter->reaches(one->at.offset.value_or(0))) return 0;
  const auto begin = chunks.begin() + static_cast<std::ptrdiff_t>(first);
  std::vector<record_chunk> opened(std::make_move_iterator(begin), std::make_move_iterator(chunks.end()));
  chunks.erase(begin, chunks.end());
  std::size_t skipped = 0;
  for (record_chunk& chunk : opened) skipped += append_unhandled(std::move(chunk), *one->log.filter, chunks);
  return skipped;
}

void partition_table::note_commit(assigned_partition& one, const group::stored_offset& offset) const {
  // This commit makes it unnecessary to commit the partition's start position. The exception is a failover or a
  // recreation of the topic that is still in progress: this offset may then belong to the former log.
  if (!one.log.recreation && !one.former_log && !one.at.unfinished_move) one.log.first = log_state::first_commit::none;
  one.uses_group = !config_.group_id.empty();
  one.at.group_offset.reset();
  keep_committed(one, offset);
  if (one.log.ranges_commit || group::is_own_metadata(offset.metadata)) one.log.ranges_commit = offset;
}

partition_table::positions partition_table::on_commit_requested(const positions& what) {
  positions before;
  for (const auto& [where, offset] : what) {
    assigned_partition* const one = find(where);
    if (one && one->log.ranges_commit) before[where] = *one->log.ranges_commit;
    if (one) note_commit(*one, offset);
  }
  return before;
}

void partition_table::on_commit_cancelled(const positions& what, const positions& before) {
  for (const auto& [where, offset] : before) {
    assigned_partition* const one = find(where);
    if (one && one->log.ranges_commit == what.at(where)) one->log.ranges_commit = offset;
  }
}

bool partition_table::on_committed(const positions& what, operation_id commit) {
  bool has_progress = false;
  for (const auto& [where, offset] : what) {
    assigned_partition* const one = find(where);
    if (one && commit != 0 && one->at.last_commit == commit) one->at.acknowledged = offset;
    if (one && one->at.group_offset == offset.offset) continue;
    has_progress = true;
    if (!one) continue;
    one->log.stored = offset.offset;
    if (one->log.ranges_commit == offset && !group::is_own_metadata(offset.metadata)) one->log.ranges_commit.reset();
  }
  return has_progress;
}

void partition_table::name_log(const assigned_partition& one, group::stored_offset& offset) const {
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
    name_log(*one, offset);
  }
  return out;
}

}  // namespace kafka::client
