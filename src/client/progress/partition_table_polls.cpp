// SPDX-License-Identifier: Apache-2.0
// The part of partition_table that follows the application's iteration of polled records. A poll that is not iterated
// to its end stays open: no automatic commit passes its remaining records, and once it is destroyed, they are read
// again.
#include <algorithm>

#include "client/progress/partition_table.hpp"
#include "protocol/records/iteration_mark.hpp"

namespace kafka::client {

namespace {

/// An application may keep any number of polls open, so each poll looks at only so many of them, in turns.
constexpr std::size_t checked_polls_max = 8;

/// The first record of a partition that the application can no longer reach in this poll, if it has destroyed it.
std::optional<std::int64_t> first_abandoned(const open_poll& poll, const topic_partition& where) {
  if (!poll.mark) return std::nullopt;
  if (!poll.mark->is_destroyed()) return std::nullopt;
  if (poll.mark->is_finished()) return std::nullopt;
  const auto rest = poll.mark->firsts_after(poll.mark->reached());
  const auto found = rest.find(where);
  if (found == rest.end()) return std::nullopt;
  return found->second.offset;
}

/// Whether a consumer that closes must commit none of these records, although no iteration over them has ended early.
bool is_unprocessed_at_close(const iteration_mark& mark) noexcept {
  // Records that were only counted are processed once the application asks for more, but not if it closes.
  if (!mark.has_begun()) return true;
  // The iteration may only have collected them, for a write that has then thrown.
  return mark.is_finished() && mark.was_unwound();
}

}  // namespace

void partition_table::hand_out(records& polled) {
  if (!polled.empty()) last_poll_ = {iteration_mark::attach_to(polled), received_round_};
  mark_received();
}

bool partition_table::is_last_poll_unfinished() const noexcept {
  return last_poll_.mark && !last_poll_.mark->is_finished();
}

bool partition_table::has_open_polls() const noexcept {
  return !open_polls_.empty() || is_last_poll_unfinished();
}

void partition_table::mark_processed(next_step next) {
  const bool has_last_poll = last_poll_.mark != nullptr;
  if (next == next_step::close && has_last_poll && is_unprocessed_at_close(*last_poll_.mark)) {
    withdraw(all());
  } else if (is_last_poll_unfinished()) {
    keep_last_poll_open();
  }
  last_poll_.mark.reset();
  ++processed_round_;

  std::size_t count = open_polls_.size();
  if (next == next_step::poll) count = std::min(count, checked_polls_max);
  for (; count > 0; --count) {
    const bool stays_open = update_open_poll(open_polls_.front(), next);
    if (stays_open) {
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
    if (!one) continue;
    if (!has_unprocessed(*one)) continue;  // it was moved or assigned again since the poll
    poll.partitions.push_back(where);
    one->at.progress.open_polls[poll.round] = {first.offset, first.leader_epoch};
  }
}

bool partition_table::update_open_poll(open_poll& poll, next_step next) {
  const iteration_mark& mark = *poll.mark;
  const bool is_over = mark.is_destroyed() || next == next_step::loop;
  const std::size_t passed = mark.passed();
  if (!is_over && passed == poll.passed) {
    if (mark.is_finished()) return false;
    return !poll.partitions.empty();
  }
  // Its entries stay in the partitions, so that the last commit stays before all its records.
  if (next == next_step::close && is_unprocessed_at_close(mark)) return false;
  poll.passed = passed;

  const bool is_read_again = is_over && next != next_step::close;
  // The record at which an iteration has stopped is not returned again. That would repeat it for ever to a program that
  // takes only the first record of each poll, or that catches the exception of a bad one.
  const std::size_t done = is_read_again ? mark.reached() : passed;
  std::map<topic_partition, iteration_mark::place> rest;
  if (mark.has_begun()) rest = mark.firsts_after(done);

  enum class poll_state : std::uint8_t { open, closed };
  const auto update_partition = [&](const topic_partition& where) {
    assigned_partition* const one = find(where);
    if (!one) return poll_state::closed;
    partition_progress& progress = one->at.progress;
    const auto open = progress.open_polls.find(poll.round);
    if (open == progress.open_polls.end()) return poll_state::closed;  // it was moved since
    const auto found = rest.find(where);
    if (found == rest.end()) {
      progress.open_polls.erase(open);
      return poll_state::closed;
    }

    const progress_mark first = later_of({found->second.offset, found->second.leader_epoch}, progress.latest_commit);
    if (!is_read_again) {
      open->second = first;
      return poll_state::open;
    }
    progress.open_polls.erase(open);
    mark_unreceived_from(*one, first);
    return poll_state::closed;
  };
  std::erase_if(poll.partitions,
                [&](const topic_partition& where) { return update_partition(where) == poll_state::closed; });
  if (is_over) return false;
  return !poll.partitions.empty();
}

void partition_table::mark_unreceived_from(assigned_partition& one, progress_mark first) {
  std::optional<std::int64_t> next_to_receive = one.at.offset;
  if (has_unreceived(one)) next_to_receive = one.at.progress.unreceived.from.offset;
  if (first.offset >= next_to_receive) return;
  one.at.progress.unreceived = {first, received_round_};
  may_have_unreceived_ = true;
}

std::optional<std::int64_t> partition_table::first_unreached(const topic_partition& where,
                                                             const assigned_partition& one) const {
  std::optional<std::int64_t> out;
  const auto include = [&](const open_poll& poll) {
    const std::optional<std::int64_t> first = first_abandoned(poll, where);
    if (!first) return;
    const std::int64_t uncommitted = std::max(*first, one.at.progress.latest_commit.offset);
    out = std::min(out.value_or(INT64_MAX), uncommitted);
  };
  if (has_unprocessed(one)) include(last_poll_);
  std::size_t checked = 0;
  for (const open_poll& poll : open_polls_) {
    if (++checked > checked_polls_max) break;
    if (one.at.progress.open_polls.contains(poll.round)) include(poll);
  }
  return out;
}

}  // namespace kafka::client
