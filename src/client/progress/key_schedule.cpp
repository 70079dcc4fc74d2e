// SPDX-License-Identifier: Apache-2.0
#include "client/progress/key_schedule.hpp"

#include <algorithm>
#include <bit>
#include <utility>

namespace kafka::client {

// --- the table of keys -----------------------------------------------------------------------------------------------

std::size_t key_schedule::key_table::find(std::uint64_t key) const noexcept {
  std::size_t at = home(key);
  while (entries_[at].last != none && entries_[at].key != key) at = (at + 1) & (entries_.size() - 1);
  return at;
}

key_schedule::ticket& key_schedule::key_table::at(std::uint64_t key) {
  std::size_t place = find(key);
  if (entries_[place].last == none) {
    if (2 * ++count_ > entries_.size()) {
      grow();
      place = find(key);
    }
    entries_[place].key = key;
  }
  return entries_[place].last;
}

void key_schedule::key_table::erase(std::uint64_t key) {
  const std::size_t mask = entries_.size() - 1;
  std::size_t hole = find(key);
  --count_;
  // Later entries that a search would no longer reach across the hole move into the hole.
  for (std::size_t next = (hole + 1) & mask; entries_[next].last != none; next = (next + 1) & mask) {
    if (((next - home(entries_[next].key)) & mask) < ((next - hole) & mask)) continue;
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

key_schedule::line key_schedule::open(std::int64_t from, std::int32_t leader_epoch, bool is_stored) {
  line out = static_cast<line>(lines_.size());
  if (free_lines_.empty()) {
    lines_.emplace_back();
  } else {
    out = free_lines_.back();
    free_lines_.pop_back();
  }
  const line next_turn = lines_[out].next_turn;  // a closed partition stays in that queue until its turn
  lines_[out] = {};
  lines_[out].next_turn = next_turn;
  lines_[out].is_stored = is_stored;
  lines_[out].end = lines_[out].handled_end = from;
  lines_[out].leader_epoch = leader_epoch;
  return out;
}

void key_schedule::forget_from(line which, std::int64_t offset, std::vector<ticket>& dropped) {
  partition& of = lines_[which];
  of.ready = none;
  of.ready_count = 0;
  of.gaps_taken = of.gaps;
  // From the end, so that no record becomes ready that is about to be dropped.
  while (of.last != none && slots_[of.last].offset >= offset) {
    if (slots_[of.last].now == state::in_hand) {
      leave_line(slots_[of.last]);
    } else {
      dropped.push_back(of.last);
      remove(of.last);
    }
  }
  for (ticket one = of.first; one != none; one = slots_[one].same_line.after) {
    if (slots_[one].now == state::ready) make_ready(one);
  }
  offer(which);
}

void key_schedule::close(line which, std::vector<ticket>& dropped) {
  forget_from(which, 0, dropped);
  free_lines_.push_back(which);
}

void key_schedule::rewind(line which, std::int64_t offset, std::int32_t leader_epoch, std::vector<ticket>& dropped) {
  partition& of = lines_[which];
  if (offset >= of.end) return;
  forget_from(which, offset, dropped);
  if (leader_epoch < of.leader_epoch) of.log_begin = offset;
  of.log_begin = std::min(of.log_begin, offset);
  of.end = offset;
  of.leader_epoch = leader_epoch;
  of.handled_end = std::min(of.handled_end, offset);
}

key_schedule::position key_schedule::position_of(line which) const noexcept {
  const partition& of = lines_[which];
  if (of.first == none) return {of.end, of.leader_epoch};
  return {slots_[of.first].offset, slots_[of.first].epoch_before};
}

processed_ranges key_schedule::beyond(line which, std::int64_t skipped_end) const {
  const partition& of = lines_[which];
  processed_ranges out;
  out.leader_epoch = of.leader_epoch;
  if (of.first == none || slots_[of.first].offset < of.log_begin) return out;
  std::int64_t from = slots_[of.first].offset + 1;
  // The partition's next owner skips the ranges only if its log has their leader epoch. So a range that begins after
  // the last handled or skipped record (a mere gap in the offsets) is left out, and does not raise that epoch.
  const std::int64_t processed_end = std::max(of.handled_end, skipped_end);
  const auto add_range = [&](std::int64_t until, std::int32_t epoch) {
    if (from >= std::min(until, processed_end)) return;
    out.ranges.push_back({from, until});
    out.leader_epoch = epoch;
  };
  for (ticket one = slots_[of.first].same_line.after; one != none && from < processed_end;
       one = slots_[one].same_line.after) {
    add_range(slots_[one].offset, slots_[one].epoch_before);
    from = slots_[one].offset + 1;
  }
  add_range(of.end, of.leader_epoch);
  return out;
}

// --- records ---------------------------------------------------------------------------------------------------------

void key_schedule::append_waiting(line which, std::vector<ticket>& out) const {
  for (ticket one = lines_[which].first; one != none; one = slots_[one].same_line.after) {
    if (slots_[one].now != state::in_hand) out.push_back(one);
  }
}

key_schedule::ticket key_schedule::merge(ticket one, ticket other) noexcept {
  ticket root = none;
  ticket* place = &root;
  while (one != none && other != none) {
    if (slots_[other].offset < slots_[one].offset) std::swap(one, other);
    links& children = slots_[*place = one].heap;
    one = std::exchange(children.after, children.before);
    place = &children.before;
  }
  *place = std::min(one, other);
  return root;
}

void key_schedule::make_ready(ticket one) {
  slot& each = slots_[one];
  partition& of = lines_[each.of];
  each.now = state::ready;
  each.heap = {};
  // Records mostly become ready in order. They then form a chain, which costs nothing to extend or to shorten.
  if (of.ready_count++ > 0 && each.offset < slots_[of.last_ready].offset) {
    of.ready = merge(of.ready, one);
  } else {
    (of.ready == none ? of.ready : slots_[of.last_ready].heap.before) = one;
    of.last_ready = one;
  }
  offer(each.of);
}

void key_schedule::offer(line which) noexcept {
  partition& of = lines_[which];
  ready_ -= of.offered;
  ready_ += of.offered = of.ready != none && may_take(slots_[of.ready]) ? of.ready_count : 0;
  if (of.offered == 0 || of.next_turn != none) return;
  (first_turn_ == none ? first_turn_ : lines_[last_turn_].next_turn) = which;
  last_turn_ = of.next_turn = which;
}

int key_schedule::runs_added_by(const slot& one) const noexcept {
  const auto waits_at = [this](ticket other, std::int64_t offset) {
    return other != none && slots_[other].offset == offset && slots_[other].now != state::in_hand ? 1 : 0;
  };
  return waits_at(one.same_line.before, one.offset - 1) + waits_at(one.same_line.after, one.offset + 1) - 1;
}

bool key_schedule::may_take(const slot& one) const noexcept {
  const partition& of = lines_[one.of];
  if (of.is_frozen || of.runs < ranges_always_stored || !of.is_stored) return !of.is_frozen;
  const int added = runs_added_by(one);
  if (added <= 0 && one.gaps <= of.gaps_taken) return true;
  // Gaps in the offsets, such as transaction markers, are listed only up to the last handled record.
  const std::int64_t ranges = of.runs + added - (of.gaps - std::max(one.gaps, of.gaps_taken));
  return can_store(ranges, std::max(one.offset, of.handled_end) - slots_[of.first].offset);
}

std::size_t key_schedule::reserve(std::size_t more) {
  const std::size_t tickets = std::bit_ceil(slots_.size() + more - std::min(more, free_.size()));
  slots_.reserve(tickets);
  free_.reserve(tickets);
  last_of_key_.reserve(more);
  return tickets;
}

key_schedule::ticket key_schedule::add(line to, std::int64_t offset, std::int32_t leader_epoch, std::uint64_t key,
                                       std::uint32_t bytes) {
  ticket out = static_cast<ticket>(slots_.size());
  if (free_.empty()) {
    slots_.emplace_back();
  } else {
    out = free_.back();
    free_.pop_back();
  }
  partition& of = lines_[to];
  ticket& last_of_key = last_of_key_.at(key);
  slot& made = slots_[out];
  made.offset = offset;
  made.key = key;
  made.same_key = {last_of_key, none};
  made.same_line = {of.last, none};
  made.of = to;
  // The leader epoch to commit with this offset is normally that of the previous record. After a gap in the offsets,
  // that epoch may have ended inside the gap, and the pair would look like a truncation (KIP-320). The record's own
  // epoch is then used.
  made.epoch_before = offset > of.end ? leader_epoch : of.leader_epoch;
  made.bytes = bytes;
  made.now = state::waiting;
  made.gaps = of.gaps += offset > of.end ? 1U : 0U;
  of.runs -= runs_added_by(made);
  if (of.last != none) slots_[of.last].same_line.after = out;
  if (of.first == none) of.first = out;
  of.last = out;
  of.end = offset + 1;
  if (leader_epoch < of.leader_epoch) of.log_begin = offset;
  of.leader_epoch = leader_epoch;
  for (load* const sum : {&of.unfinished, &all_}) {
    ++sum->records;
    sum->bytes += bytes;
  }
  if (last_of_key == none) {
    make_ready(out);
  } else {
    slots_[last_of_key].same_key.after = out;
  }
  last_of_key = out;
  return out;
}

key_schedule::ticket key_schedule::take() {
  while (ready_ > 0) {
    const line which = first_turn_;
    partition& of = lines_[which];
    const line next = std::exchange(of.next_turn, none);
    first_turn_ = next == which ? none : next;
    if (of.offered == 0) continue;
    const ticket out = of.ready;
    of.ready = merge(slots_[out].heap.before, slots_[out].heap.after);
    --of.ready_count;
    put_in_hand(slots_[out]);
    prefetch_turns();
    return out;
  }
  return none;
}

void key_schedule::prefetch_turns() const noexcept {
  if (first_turn_ == last_turn_ || first_turn_ == none) return;
  const partition& next = lines_[first_turn_];
  if (const ticket later = lines_[next.next_turn].ready; later != none) system::prefetch_for_writing(&slots_[later]);
  if (next.ready == none) return;
  const slot& one = slots_[next.ready];
  last_of_key_.prefetch(one.key);
  if (one.same_line.after != none) system::prefetch_for_writing(&slots_[one.same_line.after]);
}

key_schedule::ticket key_schedule::take_next(ticket after) {
  const ticket out = slots_[after].same_key.after;
  if (out == none || slots_[out].now != state::waiting || !may_take(slots_[out])) return none;
  put_in_hand(slots_[out]);
  return out;
}

void key_schedule::put_in_hand(slot& one) {
  partition& of = lines_[one.of];
  of.runs += runs_added_by(one);
  of.gaps_taken = std::max(of.gaps_taken, one.gaps);
  one.now = state::in_hand;
  ++in_hand_;
  ++of.in_hand;
  offer(one.of);
}

bool key_schedule::put_back(ticket one) {
  if (!fail(one)) return false;
  slot& each = slots_[one];
  each.now = state::waiting;
  if (each.same_key.before == none) make_ready(one);
  return true;
}

void key_schedule::finish(ticket one) {
  const slot& each = slots_[one];
  --in_hand_;
  const line which = each.of;
  if (which != none) {
    partition& of = lines_[which];
    of.handled_end = std::max(of.handled_end, each.offset + 1);
    ++of.finished;
  }
  remove(one);
  if (which != none && lines_[which].offered < lines_[which].ready_count) offer(which);
}

bool key_schedule::fail(ticket one) {
  slot& each = slots_[one];
  --in_hand_;
  if (each.of == none) {
    remove(one);
    return false;
  }
  each.now = state::failed;
  --lines_[each.of].in_hand;
  lines_[each.of].runs -= runs_added_by(each);
  offer(each.of);
  return true;
}

void key_schedule::leave_line(slot& one) {
  if (one.of == none) return;
  partition& of = lines_[one.of];
  if (one.now != state::in_hand) of.runs += runs_added_by(one);
  const auto [before, after] = one.same_line;
  (before == none ? of.first : slots_[before].same_line.after) = after;
  (after == none ? of.last : slots_[after].same_line.before) = before;
  of.in_hand -= one.now == state::in_hand ? 1U : 0U;
  for (load* const sum : {&of.unfinished, &all_}) {
    --sum->records;
    sum->bytes -= one.bytes;
  }
  one.of = none;
}

void key_schedule::remove(ticket one) {
  slot& each = slots_[one];
  leave_line(each);
  const auto [before, after] = each.same_key;
  if (before != none) slots_[before].same_key.after = after;
  if (after != none) {
    slots_[after].same_key.before = before;
    if (before == none && slots_[after].now == state::waiting) make_ready(after);
  } else if (before != none) {
    last_of_key_.at(each.key) = before;
  } else {
    last_of_key_.erase(each.key);
  }
  each.now = state::free;
  free_.push_back(one);
}

}  // namespace kafka::client
