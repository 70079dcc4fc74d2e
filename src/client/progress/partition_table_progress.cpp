// SPDX-License-Identifier: Apache-2.0
// The part of partition_table that tracks which records the application has received and processed.
#include <algorithm>
#include <utility>

#include "client/progress/partition_table.hpp"

namespace kafka::client {

namespace {

/// Makes the backlog include the records from `first` on.
void extend_backlog(partition_progress::backlog& backlog, progress_mark first, std::uint64_t round) noexcept {
  const bool has_them = backlog.round == round && backlog.from.offset <= first.offset;
  if (!has_them) backlog = {first, round};
}

/// The backlog that begins at `first`; an empty one without that.
partition_progress::backlog backlog_from(std::optional<progress_mark> first, std::uint64_t round) noexcept {
  if (!first) return {};
  return {*first, round};
}

}  // namespace

void partition_table::on_read(assigned_partition& one, progress_mark first) {
  // A commit needs the epoch of the record before its offset, which the position has.
  if (one.at.offset == first.offset && one.at.leader_epoch >= 0) first.leader_epoch = one.at.leader_epoch;

  partition_progress& progress = one.at.progress;
  const bool is_truncated = first.offset < one.at.offset;
  if (!has_unprocessed(one) || is_truncated) {
    progress.committed.reset();
    progress.beyond.reset();
  }
  if (is_truncated) progress.go_back_to(first);
  progress.first_read = std::min(progress.first_read, first.offset);

  extend_backlog(progress.unreceived, first, received_round_);
  // A record that is not received is not processed either.
  if (!has_unprocessed(one)) first = progress.unreceived.from;
  extend_backlog(progress.unprocessed, first, processed_round_);
  one.at.last = position_state::event::moved;
  may_have_unreceived_ = true;
}

bool partition_table::advance(const topic_partition& where, std::uint64_t seek_version, progress_report report) {
  assigned_partition* const one = find(where);
  if (!one) return false;
  if (one->seek_version != seek_version) return true;
  if (!has_unprocessed(*one)) return true;

  partition_progress& progress = one->at.progress;
  const bool is_truncated = report.processed && report.processed->offset < progress.unprocessed.from.offset;
  if (is_truncated) progress.committed.reset();
  progress.unreceived = backlog_from(report.received, received_round_);
  progress.unprocessed = backlog_from(report.processed, processed_round_);
  progress.beyond = std::move(report.beyond);
  if (report.needs_commit) uncommitted_.insert(where);
  return true;
}

void partition_table::withdraw(const partitions& which) {
  for (const topic_partition& where : which) {
    assigned_partition* const one = find(where);
    if (!one) continue;
    if (!has_unprocessed(*one)) continue;
    if (const auto end = progress_of(*one, progress_stage::processed))
      one->at.progress.unreceived = {*end, received_round_};
  }
}

void partition_table::confirm_commits() {
  for (auto& [where, one] : states_) {
    if (has_unprocessed(one)) one.at.progress.unprocessed.from = *progress_of(one, progress_stage::processed);
  }
}

assigned_partition* partition_table::rewind(const topic_partition& where) {
  assigned_partition* const one = find(where);
  if (!one) return nullptr;
  partition_progress& progress = one->at.progress;
  progress_mark to;
  if (has_unprocessed(*one)) {
    to = progress.unprocessed.from;
  } else if (has_unreceived(*one)) {
    to = progress.unreceived.from;
  } else {
    return nullptr;
  }
  // If a handler has committed its record and then thrown, the record will be read again. The next commit must then
  // move the committed offset back.
  if (progress.committed && progress.committed->offset > to.offset) uncommitted_.insert(where);

  processed_ranges to_skip;
  if (progress.beyond) {
    to_skip = *progress.beyond;
  } else if (one->log.filter) {
    to_skip = one->log.filter->handled();
  }

  // The seek resets the progress, but open polls still hold back commits for their records before the new position.
  partition_progress kept{.open_polls = std::move(progress.open_polls),
                          .latest_commit = progress.latest_commit,
                          .first_read = progress.first_read};
  kept.go_back_to(to);
  (void)seek(where, position::at(to.offset, to.leader_epoch), &to_skip);
  one->at.progress = std::move(kept);
  return one;
}

void partition_table::keep_committed(assigned_partition& one, const group::stored_offset& offset) const {
  partition_progress& progress = one.at.progress;
  const progress_mark committed{offset.offset, offset.leader_epoch};
  // A commit beyond the position says nothing about records that have not been read.
  progress.latest_commit = committed;
  if (offset.offset > one.at.offset) progress.latest_commit = {one.at.offset.value_or(-1), one.at.leader_epoch};
  if (!has_unprocessed(one)) return;

  const std::optional<progress_mark> received = progress_of(one, progress_stage::received);
  if (!received) {
    progress.committed.reset();
    return;
  }
  if (offset.offset <= received->offset) {
    progress.committed = committed;
    return;
  }
  // One poll can span a truncation. A higher offset with an older leader epoch is from before the truncation, and does
  // not show that the records after the truncation are processed.
  const bool is_from_older_epoch = offset.leader_epoch >= 0 && offset.leader_epoch < received->leader_epoch;
  if (!is_from_older_epoch) progress.committed = received;
}

std::optional<progress_mark> partition_table::progress_of(const assigned_partition& one, progress_stage stage) const {
  const std::optional<progress_mark> end = progress_by_polls(one, stage);
  const partition_progress& progress = one.at.progress;
  if (!end) return std::nullopt;
  if (stage != progress_stage::processed) return end;
  if (progress.open_polls.empty()) return end;

  const progress_mark first_open = later_of(progress.open_polls.begin()->second, progress.latest_commit);
  if (first_open.offset < end->offset) return first_open;
  return end;
}

std::optional<progress_mark> partition_table::progress_by_polls(const assigned_partition& one,
                                                                progress_stage stage) const {
  const partition_progress& progress = one.at.progress;
  if (stage == progress_stage::processed && has_unprocessed(one)) {
    if (!progress.committed) return progress.unprocessed.from;
    return later_of(progress.unprocessed.from, *progress.committed);
  }
  if (has_unreceived(one)) return progress.unreceived.from;
  if (!one.at.offset) return std::nullopt;
  return progress_mark{*one.at.offset, one.at.leader_epoch};
}

}  // namespace kafka::client
