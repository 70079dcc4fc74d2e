// SPDX-License-Identifier: Apache-2.0
// The part of partition_table that moves positions: by seeks, fetch results, failovers and recreated topics.
#include <algorithm>

#include "base/assertion.hpp"
#include "client/progress/partition_table.hpp"

namespace kafka::client {

// --- seeks

assigned_partition* partition_table::seek(const topic_partition& where, position to, const processed_ranges* rest) {
  assigned_partition* const one = find(where);
  if (!one) return nullptr;
  one->seek_version = renew(*one);
  ++change_count_;

  // A pending position_move, whose cause is a recreated topic or a failover, is still reported.
  std::optional<position_move> move = std::move(one->at.unfinished_move);
  one->at = {.leader_epoch = to.leader_epoch(),
             .last = position_state::event::moved,
             .unfinished_move = std::move(move),
             .wanted = to};
  one->log.known_topic_id = one->users_topic_id();
  if (to.what() == position::kind::absolute) {
    one->at.offset = to.value();
    one->log.topic_id = one->log.known_topic_id;
  } else {
    // A position that is not an offset, such as the beginning, is also valid in a recreated topic. So no poll needs to
    // return a pending topic_recreated error.
    one->log.topic_id = {};
    one->log.recreation = {};
  }
  note_if_at_end(where, *one);
  if (is_group_offset(where, to)) one->uses_group = true;

  if (rest) {
    resume_filter(*one, *rest, to.value());
  } else {
    drop_filter(*one);
    uncommitted_.insert(where);
  }
  return one;
}

bool partition_table::accept_seek(const topic_partition& where, assigned_partition& one, position to) {
  if (!one.former_log) return true;
  if (to.what() != position::kind::absolute) return true;
  if (failover_.was_queried(where, to.value())) {
    // The application has got this offset from the new log.
    one.former_log.reset();
    one.log.topic_id = one.log.new_topic_id;
    return true;
  }

  const bool is_failover = one.former_log->cluster != failover_.cluster_number();
  if (!is_failover) return false;
  const bool has_queued_move = std::ranges::count(moves_, where, &position_move::partition) > 0;
  if (has_queued_move) return false;

  if (!one.at.unfinished_move) one.begin_move(where, to.value(), failover_.cause_for(where));
  one.at.unfinished_move->from = to.value();
  if (one.at.offset) finish_move(one, *one.at.offset);
  return false;
}

void partition_table::on_looked_up(const positions& found) {
  for (const auto& [where, stored] : found) {
    looked_up_[where] = stored.offset;
    failover_.on_queried(where, stored.offset);
  }
}

bool partition_table::is_group_offset(const topic_partition& where, position from) const {
  if (from.is_stored()) return !config_.group_id.empty();
  if (from.what() != position::kind::absolute) return false;
  const auto found = looked_up_.find(where);
  return found != looked_up_.end() && found->second == from.value();
}

fetch_start partition_table::fetch_again(const topic_partition& where, assigned_partition& one) {
  position from = one.at.wanted;
  if (one.at.offset) from = position::at(*one.at.offset, one.at.leader_epoch);
  return {.partition = where, .from = from, .version = renew(one), .topic_id = one.log.topic_id};
}

// --- failovers and recreated topics

std::optional<fetch_start> partition_table::restart_after_failover(const topic_partition& where,
                                                                   assigned_partition& one, bool is_of_group) {
  if (is_of_group) {
    (void)renew(one);
    failover_.leave_with_group(where, one);
    return std::nullopt;
  }
  if (!one.at.offset) return std::nullopt;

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
  one.begin_move(where, one.at.offset.value_or(-1), why.failure);
  std::optional<position_move> move = std::move(one.at.unfinished_move);
  one.at = {.unfinished_move = std::move(move)};
}

void partition_table::finish_move(assigned_partition& one, std::int64_t to) {
  KAFKA_ASSERT(one.at.unfinished_move.has_value(), "a move begins before it is finished");
  position_move made = *std::exchange(one.at.unfinished_move, std::nullopt);
  made.to = to;
  // In a recreated topic, even the same offset is another record.
  if (made.from != to || made.cause == client_errc::topic_recreated) add_move(std::move(made));
}

void partition_table::add_move(position_move made) {
  ++moves_count_;
  if (config_.on_position_moved) {
    moves_.push_back(std::move(made));
  } else {
    unhandled_moves_.push_back(std::move(made));
    has_unhandled_moves_ = true;
  }
}

// --- fetch results

std::optional<fetch_start> partition_table::on_fetched(assigned_partition& one, const fetched& from) {
  if (from.high_watermark >= 0) one.log.end_offset = from.high_watermark;
  if (from.last_stable_offset >= 0) one.log.stable_end = from.last_stable_offset;
  one.log.gap_end = std::max(one.log.gap_end, from.gap_end);
  if (!from.failure) confirm_position(one, from);
  note_if_at_end(from.partition, one);

  if (!from.stored_metadata.empty()) {
    one.log.committed = from.from_offset;
    inherit_ranges(one, {from.from_offset, from.next_epoch, from.stored_metadata});
  } else if (from.is_stored && one.at.last == position_state::event::assigned) {
    one.at.group_offset = from.from_offset;
  }
  if (!one.log.filter) return std::nullopt;
  return check_filter(one, from);
}

void partition_table::confirm_position(assigned_partition& one, const fetched& from) {
  missing_.erase(from.partition);
  if (!one.at.offset) {
    if (needs_first_commit(one, from)) want_first_position(from.partition, log_state::first_commit::automatic);
    one.at.offset = from.from_offset;
  }
  // take_first_positions() has waited for this confirmation.
  if (!one.at.valid_in && one.log.first != log_state::first_commit::none) may_have_first_positions_ = true;
  one.at.valid_in = from.topic_id;
  if (one.log.topic_id.is_zero()) one.log.topic_id = from.topic_id;
  if (one.at.unfinished_move) finish_move(one, from.from_offset);
}

bool partition_table::needs_first_commit(const assigned_partition& one, const fetched& from) const {
  // For a member's partitions, the engine decides this at their assignment.
  if (one.is_assigned_by_group()) return false;
  if (one.at.last != position_state::event::assigned) return false;
  if (!one.at.wanted.is_stored()) return false;
  if (from.is_stored) return false;
  return skips_records(config_.offset_reset);
}

void partition_table::on_returned(assigned_partition& one, const fetched& result, bool has_records) {
  if (!result.topic_id.is_zero()) one.log.topic_id = result.topic_id;
  one.polled_seek_version = one.seek_version;
  one.former_log.reset();
  if (has_records) one.read_cluster = failover_.cluster_number();
  if (result.failure != client_errc::topic_recreated) return;

  one.at.progress = {};
  one.log.recreation = {};
  one.log.topic_id = one.log.new_topic_id;
  recreated_[*one.topic] = one.log.topic_id;
  restarted_[result.partition] = one.log.topic_id;
}

void partition_table::advance_position(assigned_partition& one, const fetched& result, progress_mark to) {
  if (result.moved_by && one.at.offset != to.offset) {
    const std::int64_t from = one.at.offset.value_or(-1);
    add_move({result.partition, from, to.offset, result.moved_by.with_partition(result.partition)});
  }
  if (to.offset < one.at.offset) one.at.progress.go_back_to(to);
  one.at.offset = to.offset;
  one.at.leader_epoch = to.leader_epoch;
  note_if_at_end(result.partition, one);
}

bool partition_table::skip_empty_result(assigned_partition& one, const fetched& empty) {
  advance_position(one, empty, {empty.next_offset, empty.next_epoch});
  if (empty.next_offset > empty.from_offset) one.log.has_passed_offsets = true;
  if (config_.on_partition_end && is_at_new_end(one)) {
    has_new_end_ = true;
    return true;
  }
  return has_moves();
}

// --- the end of a partition

std::optional<std::int64_t> partition_table::lag_at(const assigned_partition& one,
                                                    std::optional<std::int64_t> offset) const {
  const std::optional<std::int64_t>& end = readable_end(one);
  if (!end || !offset) return std::nullopt;
  return std::max<std::int64_t>(*end - *offset, 0);
}

read_state partition_table::read_state_of(const assigned_partition& one) const {
  const std::optional<progress_mark> processed = progress_of(one, progress_stage::processed);
  return {.processed = processed ? processed->offset : -1,
          .high_watermark = one.log.end_offset.value_or(-1),
          .readable_end = readable_end(one).value_or(-1),
          .gap_end = one.log.gap_end,
          .is_paused = one.paused};
}

std::vector<std::pair<topic_partition, std::int64_t>> partition_table::take_new_ends() {
  std::vector<std::pair<topic_partition, std::int64_t>> out;
  has_new_end_ = false;
  for (auto next = unreported_ends_.begin(); next != unreported_ends_.end();) {
    const auto where = next++;
    assigned_partition* const one = find(*where);
    if (one && is_at_new_end(*one)) {
      if (has_unprocessed(*one)) continue;
      out.emplace_back(*where, *one->at.offset);
      one->at.reported_end = *one->at.offset;
    }
    unreported_ends_.erase(where);
  }
  const auto is_missed = [&](const auto& one) {
    return is_at_new_end(one.second) && !unreported_ends_.contains(one.first);
  };
  KAFKA_ASSERT(std::ranges::none_of(states_, is_missed), "a partition that reaches its end is noted");
  return out;
}

}  // namespace kafka::client
