// SPDX-License-Identifier: Apache-2.0
// The part of partition_table that tracks which records the application has received and processed.
#include "client/progress/partition_progress.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "client/progress/partition_table.hpp"
#include "protocol/records/iteration_mark.hpp"

namespace kafka::client {

namespace {

/// An application may keep any number of polls open, so each poll looks at only so many of them, in turns.
constexpr std::size_t followed_polls_max = 8;

progress_mark later_of(progress_mark one, progress_mark other) noexcept {
  return other.offset > one.offset ? other : one;
}

}  // namespace

void partition_table::on_read(assigned_partition& one, progress_mark first) {
  if (one.at.offset == first.offset && one.at.leader_epoch >= 0) first.leader_epoch = one.at.leader_epoch;
  partition_progress& progress = one.at.progress;
  const bool is_truncated = first.offset < one.at.offset;
  if (!has_unprocessed(one) || is_truncated) {
    progress.committed.reset();
    progress.beyond.reset();
  }
  if (is_truncated) progress.go_back_to(first);
  progress.first_read = std::min(progress.first_read, first.offset);
  const auto hold = [&](partition_progress::backlog& rest, std::uint64_t round) {
    if (rest.round != round || first.offset < rest.from.offset) rest = {first, round};
  };
  hold(progress.unreceived, received_round_);
  if (!has_unprocessed(one)) first = progress.unreceived.from;
  hold(progress.unprocessed, processed_round_);
  one.at.last = position_state::event::moved;
  may_have_unreceived_ = true;
}

void partition_table::hand_out(records& polled) {
  if (!polled.empty()) last_poll_ = {iteration_mark::attach_to(polled), received_round_};
  mark_received();
}

bool partition_table::has_open_polls() const noexcept {
  return !open_polls_.empty() || (last_poll_.mark && !last_poll_.mark->is_finished());
}

void partition_table::mark_processed(next_step next) {
  if (last_poll_.mark && !last_poll_.mark->is_finished()) {
    // Records that were only counted are processed once the application asks for more.
    const bool is_untouched = next == next_step::close && !last_poll_.mark->has_begun();
    is_untouched ? withdraw(all()) : keep_last_poll_open();
  }
  last_poll_.mark.reset();
  ++processed_round_;
  const std::size_t count = open_polls_.size();
  for (std::size_t left = next == next_step::poll ? std::min(count, followed_polls_max) : count; left > 0; --left) {
    if (follow(open_polls_.front(), next)) {
      open_polls_.splice(open_polls_.end(), open_polls_, open_polls_.begin());
    } else {
      open_polls_.pop_front();
    }
  }
}

void partition_table::keep_last_poll_open() {
  open_poll& poll = open_polls_.emplace_front(last_poll_);
  poll.passed = poll.mark->passed();
  for (const auto& [where, first] : poll.mark->firsts_after(poll.passed)) {
    assigned_partition* const one = find(where);
    if (!one || !has_unprocessed(*one)) continue;  // it was moved or assigned again since the poll
    poll.partitions.push_back(where);
    one->at.progress.unpassed[poll.round] = {first.offset, first.leader_epoch};
  }
}

bool partition_table::follow(open_poll& poll, next_step next) {
  const iteration_mark& mark = *poll.mark;
  const bool is_over = mark.is_destroyed() || next == next_step::loop;
  const std::size_t passed = mark.passed();
  if (!is_over && passed == poll.passed) return !poll.partitions.empty() && !mark.is_finished();
  if (next == next_step::close && !mark.has_begun()) return false;  // the commits stay before all its records
  poll.passed = passed;
  // The record at which a loop has stopped is not returned again. That would repeat it for ever to a program that takes
  // only the first record of each poll, or that catches the exception of a bad one.
  const bool is_read_again = is_over && next != next_step::close;
  std::map<topic_partition, iteration_mark::place> rest;
  if (mark.has_begun()) rest = mark.firsts_after(is_read_again ? mark.reached() : passed);
  std::erase_if(poll.partitions, [&](const topic_partition& where) {
    assigned_partition* const one = find(where);
    if (!one || one->at.progress.unpassed.erase(poll.round) == 0) return true;
    const auto found = rest.find(where);
    if (found == rest.end()) return true;
    partition_progress& progress = one->at.progress;
    const progress_mark first = later_of({found->second.offset, found->second.leader_epoch}, progress.vouched);
    if (!is_read_again) return progress.unpassed[poll.round] = first, false;
    if (first.offset < (has_unreceived(*one) ? progress.unreceived.from.offset : one->at.offset)) {
      progress.unreceived = {first, received_round_};
      may_have_unreceived_ = true;
    }
    return true;
  });
  return !is_over && !poll.partitions.empty();
}

std::optional<std::int64_t> partition_table::first_unreached(const topic_partition& where,
                                                             const assigned_partition& one) const {
  std::optional<std::int64_t> out;
  const auto look_at = [&](const open_poll& poll) {
    if (!poll.mark || !poll.mark->is_destroyed() || poll.mark->is_finished()) return;
    const auto rest = poll.mark->firsts_after(poll.mark->reached());
    if (const auto found = rest.find(where); found != rest.end())
      out = std::min(out.value_or(INT64_MAX), std::max(found->second.offset, one.at.progress.vouched.offset));
  };
  if (has_unprocessed(one)) look_at(last_poll_);
  std::size_t left = followed_polls_max;
  for (auto poll = open_polls_.begin(); poll != open_polls_.end() && left > 0; ++poll, --left) {
    if (one.at.progress.unpassed.contains(poll->round)) look_at(*poll);
  }
  return out;
}

bool partition_table::advance(const topic_partition& where, std::uint64_t seek_version, progress_report report) {
  assigned_partition* const one = find(where);
  if (!one || one->seek_version != seek_version || !has_unprocessed(*one)) return one != nullptr;
  const bool is_truncated = report.processed && report.processed->offset < one->at.progress.unprocessed.from.offset;
  if (is_truncated) one->at.progress.committed.reset();
  using backlog = partition_progress::backlog;
  one->at.progress.unreceived = report.received ? backlog{*report.received, received_round_} : backlog();
  one->at.progress.unprocessed = report.processed ? backlog{*report.processed, processed_round_} : backlog();
  one->at.progress.beyond = std::move(report.beyond);
  if (report.needs_commit) uncommitted_.insert(where);
  return true;
}

void partition_table::withdraw(const partitions& which) {
  for (const topic_partition& where : which) {
    assigned_partition* const one = find(where);
    if (!one || !has_unprocessed(*one)) continue;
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
  if (!one || (!has_unprocessed(*one) && !has_unreceived(*one))) return nullptr;
  partition_progress& progress = one->at.progress;
  const progress_mark to = has_unprocessed(*one) ? progress.unprocessed.from : progress.unreceived.from;
  // If a handler has committed its record and then thrown, the record will be read again. The next commit must then
  // move the committed offset back.
  if (progress.committed && progress.committed->offset > to.offset) uncommitted_.insert(where);
  const processed_ranges rest =
      progress.beyond.value_or(one->log.filter ? one->log.filter->handled() : processed_ranges());
  // Open polls still answer for their records before the new position.
  partition_progress kept{
      .unpassed = std::move(progress.unpassed), .vouched = progress.vouched, .first_read = progress.first_read};
  kept.go_back_to(to);
  (void)seek(where, position::at(to.offset, to.leader_epoch), &rest);
  one->at.progress = std::move(kept);
  return one;
}

void partition_table::keep_committed(assigned_partition& one, const group::stored_offset& offset) const {
  const bool is_ahead = offset.offset > one.at.offset;
  one.at.progress.vouched = is_ahead ? progress_mark{one.at.offset.value_or(-1), one.at.leader_epoch}
                                     : progress_mark{offset.offset, offset.leader_epoch};
  if (!has_unprocessed(one)) return;
  const auto received = progress_of(one, progress_stage::received);
  const bool is_received = received && offset.offset <= received->offset;
  // One poll can span a truncation. A higher offset with an older leader epoch is from before the truncation, and does
  // not show that the records after the truncation are processed.
  if (received && !is_received && offset.leader_epoch >= 0 && offset.leader_epoch < received->leader_epoch) return;
  one.at.progress.committed = is_received ? progress_mark{offset.offset, offset.leader_epoch} : received;
}

std::optional<progress_mark> partition_table::progress_of(const assigned_partition& one, progress_stage stage) const {
  const std::optional<progress_mark> end = progress_by_polls(one, stage);
  const partition_progress& progress = one.at.progress;
  if (!end || stage != progress_stage::processed || progress.unpassed.empty()) return end;
  const progress_mark first = later_of(progress.unpassed.begin()->second, progress.vouched);
  return first.offset < end->offset ? first : end;
}

std::optional<progress_mark> partition_table::progress_by_polls(const assigned_partition& one,
                                                                progress_stage stage) const {
  const partition_progress& progress = one.at.progress;
  if (stage == progress_stage::processed && has_unprocessed(one)) {
    const progress_mark& first = progress.unprocessed.from;
    return progress.committed && progress.committed->offset > first.offset ? *progress.committed : first;
  }
  if (has_unreceived(one)) return progress.unreceived.from;
  if (!one.at.offset) return std::nullopt;
  return progress_mark{*one.at.offset, one.at.leader_epoch};
}

bool partition_table::add_offset(const topic_partition& where, const assigned_partition& one, progress_stage stage,
                                 positions& out) const {
  const auto end = progress_of(one, stage);
  if (!end) return false;
  if (const auto missing = missing_.find(where); missing != missing_.end() && missing->second) return true;
  out[where] = offset_at(where, one, *end);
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

partition_table::positions partition_table::processed(const partitions& which, bool only_stored) const {
  positions out;
  for (const topic_partition& where : which) {
    const assigned_partition* const one = find(where);
    if (!one || (only_stored && one->log.stored < 0)) continue;
    // Do not commit a default start position while the application may still choose another one. Otherwise a consumer
    // that only assigns partitions, such as a lag monitor, would set the start offset of its group.
    const bool has_begun =
        !is_being_chosen(*one) || one->at.last == position_state::event::moved || one->polled_seek_version != 0;
    if (!has_begun && one->at.wanted.is_stored()) continue;
    // Do not repeat the committed offset before the leader has responded: the topic may have been recreated since that
    // offset was committed.
    if (one->at.offset == one->log.stored && !one->log.end_offset) continue;
    add_offset(where, *one, progress_stage::processed, out);
  }
  return out;
}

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
    if (committed != found.end() && committed->second.offset == one->at.group_offset) {
      out.insert(*committed);
    } else {
      one->at.group_offset.reset();
    }
  }
  return out;
}

void partition_table::want_first_position(const topic_partition& where, log_state::first_commit when) {
  assigned_partition* const one = find(where);
  if (!one || !config_.commit_first_position || config_.group_id.empty()) return;
  one->log.first = std::max(one->log.first, when);
  may_have_first_positions_ = true;
}

partition_table::positions partition_table::take_first_positions(bool commits_automatically) {
  using enum log_state::first_commit;
  positions out;
  if (!std::exchange(may_have_first_positions_, false)) return out;
  for (auto& [where, one] : states_) {
    if (one.log.first < (commits_automatically ? automatic : always) || !one.at.valid_in || one.is_lost) continue;
    if (is_being_chosen(one)) {
      may_have_first_positions_ = true;
      continue;
    }
    // The position of a partition that was added to its topic may not be known yet. Offset 0 is then committed for now,
    // and the earliest offset once it is known.
    const auto [offset, epoch] = progress_of(one, progress_stage::processed).value_or(progress_mark());
    out[where] = {offset, epoch, {}, *one.at.valid_in, failover_.cluster_number()};
    one.log.has_sent_first = true;
    if (one.at.offset) one.log.first = none;
    if (!one.at.offset) one.at.valid_in.reset();
  }
  return out;
}

void partition_table::on_stalls(const std::vector<stall>& stalls) {
  auto before = std::exchange(missing_, {});
  for (const stall& one : stalls) {
    if (is_unknown_topic(one.last_error)) missing_[one.partition] = before[one.partition];
  }
}

void partition_table::on_commit_failed(const error& why) {
  if (!is_unknown_topic(why) || !why.partition()) return;
  // The error names only the first partition that was rejected, so mark all missing partitions of its topic as deleted.
  for (auto& [where, is_deleted] : missing_) is_deleted = is_deleted || where.topic == why.partition()->topic;
}

partition_table::positions partition_table::take_uncommitted(bool waits_for_choices) {
  positions out;
  for (auto next = uncommitted_.begin(); next != uncommitted_.end();) {
    const assigned_partition* const one = find(*next);
    const bool waits = one && waits_for_choices && is_being_chosen(*one);
    const bool is_taken = !one || (!waits && add_offset(*next, *one, progress_stage::processed, out));
    next = is_taken ? uncommitted_.erase(next) : std::next(next);
  }
  return out;
}

}  // namespace kafka::client
