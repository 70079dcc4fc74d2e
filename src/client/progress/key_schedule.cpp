// SPDX-License-Identifier: Apache-2.0
#include "client/progress/key_schedule.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "base/assertion.hpp"

namespace kafka::client {

// --- the table of keys -----------------------------------------------------------------------------------------------

std::size_t key_schedule::key_table::find(std::uint64_t key) const noexcept {
  std::size_t at = home(key);
  while (entries_[at].last != none && entries_[at].key != key) at = (at + 1) & (entries_.size() - 1);
  return at;
}

key_schedule::ticket& key_schedule::key_table::at(std::uint64_t key) {
  std::size_t place = find(key);
  if (entries_[place].last != none) return entries_[place].last;

  ++count_;
  if (2 * count_ > entries_.size()) {
    grow();
    place = find(key);
  }
  entries_[place].key = key;
  return entries_[place].last;
}

void key_schedule::key_table::erase(std::uint64_t key) {
  const std::size_t mask = entries_.size() - 1;
  std::size_t hole = find(key);
  --count_;
  // Later entries that a search would no longer reach across the hole move into the hole.
  for (std::size_t next = (hole + 1) & mask; entries_[next].last != none; next = (next + 1) & mask) {
    const std::size_t distance_from_home = (next - home(entries_[next].key)) & mask;
    const std::size_t distance_from_hole = (next - hole) & mask;
    if (distance_from_home < distance_from_hole) continue;
    entries_[hole] = entries_[next];
    hole = next;
  }
  entries_[hole].last = none;
}

void key_schedule::key_table::grow() {
  const std::vector<entry> before = std::exchange(entries_, std::vector<entry>(2 * entries_.size()));
  --shift_;
  for (const entry& one : before) {
    if (one.last != none) entries_[find(one.key)] = one;
  }
}

// --- partitions ------------------------------------------------------------------------------------------------------

key_schedule::queue_id key_schedule::open(std::int64_t from, std::int32_t leader_epoch, bool commits_ranges) {
  auto out = static_cast<queue_id>(queues_.size());
  if (free_queues_.empty()) {
    queues_.emplace_back();
  } else {
    out = free_queues_.back();
    free_queues_.pop_back();
  }
  partition& made = queues_[out];
  const queue_id next_turn = made.next_turn;  // a closed partition stays in line for take() until its turn
  made = {};
  made.next_turn = next_turn;
  made.commits_ranges = commits_ranges;
  made.end = from;
  made.handled_end = from;
  made.leader_epoch = leader_epoch;
  return out;
}

void key_schedule::forget_from(queue_id which, std::int64_t offset, std::vector<ticket>& dropped) {
  partition& of = queues_[which];
  // The heap cannot remove single records, so it is built again from those that remain.
  of.ready = none;
  of.ready_count = 0;
  of.gaps_taken = of.gaps;
  // This goes backwards, so that no record becomes ready that is about to be dropped.
  while (of.last != none && slots_[of.last].offset >= offset) {
    if (slots_[of.last].now == state::taken) {
      leave_queue(slots_[of.last]);
    } else {
      dropped.push_back(of.last);
      remove(of.last);
    }
  }
  for (ticket one = of.first; one != none; one = slots_[one].same_queue.after) {
    if (slots_[one].now == state::ready) make_ready(one);
  }
  update_available(which);
}

void key_schedule::close(queue_id which, std::vector<ticket>& dropped) {
  forget_from(which, 0, dropped);
  free_queues_.push_back(which);
}

void key_schedule::rewind(queue_id which, std::int64_t offset, std::int32_t leader_epoch,
                          std::vector<ticket>& dropped) {
  partition& of = queues_[which];
  if (offset >= of.end) return;
  forget_from(which, offset, dropped);
  if (leader_epoch < of.leader_epoch) of.log_begin = offset;
  of.log_begin = std::min(of.log_begin, offset);
  of.end = offset;
  of.leader_epoch = leader_epoch;
  of.handled_end = std::min(of.handled_end, offset);
}

key_schedule::position key_schedule::position_of(queue_id which) const noexcept {
  const partition& of = queues_[which];
  if (of.first == none) return {of.end, of.leader_epoch};
  return {slots_[of.first].offset, slots_[of.first].epoch_before};
}

processed_ranges key_schedule::beyond(queue_id which, std::int64_t skipped_end) const {
  const partition& of = queues_[which];
  processed_ranges out;
  out.leader_epoch = of.leader_epoch;
  if (of.first == none) return out;
  // The ranges would mix records of two logs.
  if (slots_[of.first].offset < of.log_begin) return out;

  std::int64_t from = slots_[of.first].offset + 1;
  // The partition's next owner skips the ranges only if its log has their leader epoch. So a range that begins after
  // the last handled or skipped record (a mere gap in the offsets) is left out, and does not raise that epoch.
  const std::int64_t processed_end = std::max(of.handled_end, skipped_end);
  const auto add_range = [&](std::int64_t until, std::int32_t epoch) {
    if (from >= std::min(until, processed_end)) return;
    out.ranges.push_back({from, until});
    out.leader_epoch = epoch;
  };
  for (ticket one = slots_[of.first].same_queue.after; one != none; one = slots_[one].same_queue.after) {
    if (from >= processed_end) break;
    add_range(slots_[one].offset, slots_[one].epoch_before);
    from = slots_[one].offset + 1;
  }
  add_range(of.end, of.leader_epoch);
  return out;
}

void key_schedule::append_waiting(queue_id which, std::vector<ticket>& out) const {
  for (ticket one = queues_[which].first; one != none; one = slots_[one].same_queue.after) {
    if (slots_[one].now != state::taken) out.push_back(one);
  }
}

// --- which records can be taken --------------------------------------------------------------------------------------

key_schedule::ticket key_schedule::merge(ticket one, ticket other) noexcept {
  ticket root = none;
  ticket* place = &root;
  while (one != none && other != none) {
    if (slots_[other].offset < slots_[one].offset) std::swap(one, other);
    // A skew heap stays balanced because each merge swaps the children on its path.
    slot& lower = slots_[one];
    *place = one;
    one = lower.right;
    lower.right = lower.left;
    place = &lower.left;
  }
  *place = std::min(one, other);  // `none` is the largest ticket
  return root;
}

void key_schedule::make_ready(ticket one) {
  slot& each = slots_[one];
  partition& of = queues_[each.queue];
  each.now = state::ready;
  each.left = none;
  each.right = none;
  if (of.ready_count == 0) {
    of.ready = one;
    of.last_ready = one;
  } else if (each.offset >= slots_[of.last_ready].offset) {
    // Records mostly become ready in order. They then form a chain, which costs nothing to extend or to shorten.
    slots_[of.last_ready].left = one;
    of.last_ready = one;
  } else {
    of.ready = merge(of.ready, one);
  }
  ++of.ready_count;
  update_available(each.queue);
}

void key_schedule::update_available(queue_id which) noexcept {
  partition& of = queues_[which];
  ready_ -= of.available;
  of.available = 0;
  if (of.ready == none) return;
  if (!may_take(slots_[of.ready])) return;
  of.available = of.ready_count;
  ready_ += of.available;

  const bool awaits_turn = of.next_turn != none;
  if (awaits_turn) return;
  if (first_turn_ == none) {
    first_turn_ = which;
  } else {
    queues_[last_turn_].next_turn = which;
  }
  of.next_turn = which;
  last_turn_ = which;
}

bool key_schedule::waits_at(ticket other, std::int64_t offset) const noexcept {
  if (other == none) return false;
  return slots_[other].offset == offset && slots_[other].now != state::taken;
}

int key_schedule::runs_added_by(const slot& one) const noexcept {
  // Taking a record removes a run that has only this record, shortens one at its end, and splits one in its middle.
  int added = -1;
  if (waits_at(one.same_queue.before, one.offset - 1)) ++added;
  if (waits_at(one.same_queue.after, one.offset + 1)) ++added;
  return added;
}

bool key_schedule::may_take(const slot& one) const noexcept {
  const partition& of = queues_[one.queue];
  if (of.is_frozen) return false;
  if (of.throttled != throttle::off) return of.throttled == throttle::first_only && &one == &slots_[of.first];
  if (of.runs < ranges_always_stored) return true;
  if (!of.commits_ranges) return true;
  return fits_into_commit(one);
}

bool key_schedule::fits_into_commit(const slot& one) const noexcept {
  const partition& of = queues_[one.queue];
  const int added = runs_added_by(one);
  const bool lengthens_list = added > 0 || one.gaps > of.gaps_taken;
  if (!lengthens_list) return true;

  // Gaps in the offsets, such as transaction markers, are listed only up to the last handled record.
  const std::uint32_t unlisted_gaps = of.gaps - std::max(one.gaps, of.gaps_taken);
  const std::int64_t ranges = of.runs + added - unlisted_gaps;
  const std::int64_t offsets = std::max(one.offset, of.handled_end) - slots_[of.first].offset;
  return can_store(ranges, offsets);
}

// --- adding records --------------------------------------------------------------------------------------------------

std::size_t key_schedule::reserve(std::size_t more) {
  const std::size_t tickets = std::bit_ceil(slots_.size() + more - std::min(more, free_.size()));
  slots_.reserve(tickets);
  free_.reserve(tickets);
  last_of_key_.reserve(more);
  return tickets;
}

key_schedule::ticket key_schedule::allocate_slot() {
  if (free_.empty()) {
    slots_.emplace_back();
    return static_cast<ticket>(slots_.size() - 1);
  }
  const ticket out = free_.back();
  free_.pop_back();
  return out;
}

key_schedule::ticket key_schedule::add(queue_id to, std::int64_t offset, std::int32_t leader_epoch, std::uint64_t key,
                                       std::uint32_t bytes) {
  const ticket out = allocate_slot();
  partition& of = queues_[to];
  ticket& last_of_key = last_of_key_.at(key);
  slot& made = slots_[out];
  made.offset = offset;
  made.key = key;
  made.same_key = {last_of_key, none};
  made.same_queue = {of.last, none};
  made.queue = to;
  made.epoch_before = of.leader_epoch;
  made.bytes = bytes;
  made.now = state::waiting;
  if (offset > of.end) {
    ++of.gaps;
    // The previous record's epoch may have ended inside the gap. Committed with this offset, it would look like a
    // truncation (KIP-320).
    made.epoch_before = leader_epoch;
  }
  made.gaps = of.gaps;

  of.runs -= runs_added_by(made);
  if (of.last == none) {
    of.first = out;
  } else {
    slots_[of.last].same_queue.after = out;
  }
  of.last = out;
  of.end = offset + 1;
  if (leader_epoch < of.leader_epoch) of.log_begin = offset;
  of.leader_epoch = leader_epoch;
  of.unfinished.add(bytes);
  all_.add(bytes);

  if (last_of_key == none) {
    make_ready(out);
  } else {
    slots_[last_of_key].same_key.after = out;
  }
  last_of_key = out;
  return out;
}

// --- taking records --------------------------------------------------------------------------------------------------

key_schedule::ticket key_schedule::take() {
  while (ready_ > 0) {
    KAFKA_ASSERT(first_turn_ != none, "a partition with available records awaits its turn");
    const queue_id which = first_turn_;
    partition& of = queues_[which];
    const bool is_last_in_line = of.next_turn == which;
    first_turn_ = is_last_in_line ? none : of.next_turn;
    of.next_turn = none;
    if (of.available == 0) continue;

    const ticket out = of.ready;
    of.ready = merge(slots_[out].left, slots_[out].right);
    --of.ready_count;
    mark_taken(slots_[out]);
    prefetch_turns();
    return out;
  }
  return none;
}

void key_schedule::prefetch_turns() const noexcept {
  if (first_turn_ == last_turn_) return;
  if (first_turn_ == none) return;
  const partition& next = queues_[first_turn_];
  prefetch_slot(queues_[next.next_turn].ready);
  if (next.ready == none) return;
  const slot& one = slots_[next.ready];
  last_of_key_.prefetch(one.key);
  prefetch_slot(one.same_queue.after);
  prefetch_slot(one.left);
  prefetch_slot(one.right);
}

key_schedule::ticket key_schedule::take_next(ticket after) {
  const ticket out = slots_[after].same_key.after;
  if (out == none) return none;
  if (slots_[out].now != state::waiting) return none;
  if (!may_take(slots_[out])) return none;
  mark_taken(slots_[out]);
  return out;
}

void key_schedule::mark_taken(slot& one) {
  partition& of = queues_[one.queue];
  of.runs += runs_added_by(one);
  of.gaps_taken = std::max(of.gaps_taken, one.gaps);
  one.now = state::taken;
  ++taken_;
  ++of.taken;
  update_available(one.queue);
}

// --- what becomes of taken records -----------------------------------------------------------------------------------

bool key_schedule::put_back(ticket one) {
  const bool is_in_queue = fail(one);
  if (!is_in_queue) return false;
  slot& each = slots_[one];
  each.now = state::waiting;
  if (each.same_key.before == none) make_ready(one);
  return true;
}

void key_schedule::finish(ticket one) {
  const slot& each = slots_[one];
  KAFKA_ASSERT(each.now == state::taken, "only a taken record is finished");
  --taken_;
  const queue_id which = each.queue;
  if (which == none) return remove(one);

  partition& of = queues_[which];
  of.handled_end = std::max(of.handled_end, each.offset + 1);
  ++of.finished;
  remove(one);
  // If the partition was held up by the size of its commit metadata, this record may have made room.
  if (of.available < of.ready_count) update_available(which);
}

bool key_schedule::fail(ticket one) {
  slot& each = slots_[one];
  KAFKA_ASSERT(each.now == state::taken, "only a taken record fails or is put back");
  --taken_;
  if (each.queue == none) {
    remove(one);
    return false;
  }
  partition& of = queues_[each.queue];
  each.now = state::failed;
  --of.taken;
  of.runs -= runs_added_by(each);
  update_available(each.queue);
  return true;
}

void key_schedule::retry(ticket one) {
  KAFKA_ASSERT(slots_[one].now == state::failed, "only a failed record is retried");
  make_ready(one);
}

void key_schedule::finish_failed(ticket one) {
  KAFKA_ASSERT(slots_[one].now == state::failed, "only a failed record has a dead letter");
  mark_taken(slots_[one]);
  finish(one);
}

// --- removing records ------------------------------------------------------------------------------------------------

void key_schedule::leave_queue(slot& one) {
  if (one.queue == none) return;
  partition& of = queues_[one.queue];
  if (one.now == state::taken) {
    --of.taken;
  } else {
    of.runs += runs_added_by(one);
  }

  const auto [before, after] = one.same_queue;
  if (before == none) {
    of.first = after;
  } else {
    slots_[before].same_queue.after = after;
  }
  if (after == none) {
    of.last = before;
  } else {
    slots_[after].same_queue.before = before;
  }
  of.unfinished.remove(one.bytes);
  all_.remove(one.bytes);
  one.queue = none;
}

void key_schedule::leave_key(const slot& one) {
  const auto [before, after] = one.same_key;
  if (before != none) slots_[before].same_key.after = after;
  if (after != none) {
    slots_[after].same_key.before = before;
    if (before == none && slots_[after].now == state::waiting) make_ready(after);
  } else if (before != none) {
    last_of_key_.at(one.key) = before;
  } else {
    last_of_key_.erase(one.key);
  }
}

void key_schedule::remove(ticket one) {
  slot& each = slots_[one];
  leave_queue(each);
  leave_key(each);
  each.now = state::free;
  free_.push_back(one);
}

}  // namespace kafka::client
