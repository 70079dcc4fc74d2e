// SPDX-License-Identifier: Apache-2.0
#include "client/progress/key_schedule.hpp"

#include <algorithm>
#include <bit>
#include <functional>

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

key_schedule::line key_schedule::open(std::int64_t from, std::int32_t leader_epoch) {
  line out = static_cast<line>(lines_.size());
  if (free_lines_.empty()) {
    lines_.emplace_back();
  } else {
    out = free_lines_.back();
    free_lines_.pop_back();
  }
  lines_[out] = {};
  lines_[out].end = lines_[out].handled_end = from;
  lines_[out].leader_epoch = leader_epoch;
  return out;
}

void key_schedule::forget_from(line which, std::int64_t offset, std::vector<ticket>& dropped) {
  std::vector<ticket> going;
  for (ticket one = lines_[which].last; one != none && slots_[one].offset >= offset;) {
    slot& each = slots_[one];
    const ticket next = each.same_line.before;
    if (each.now == state::in_hand) {
      leave_line(each);
    } else {
      going.push_back(one);
    }
    one = next;
  }
  drop(going);
  dropped.insert(dropped.end(), going.begin(), going.end());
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

void key_schedule::drop_tail(line which, std::vector<ticket>& dropped) {
  std::vector<ticket> going;
  for (ticket one = lines_[which].last; one != none; one = slots_[one].same_line.before) {
    const slot& each = slots_[one];
    const bool is_begun = each.now == state::in_hand || each.now == state::failed;
    if (is_begun || each.offset < lines_[which].handled_end) break;
    going.push_back(one);
  }
  if (going.empty()) return;
  // The partition's queue now ends before the dropped records, as if they had never been added.
  lines_[which].end = slots_[going.back()].offset;
  lines_[which].leader_epoch = slots_[going.back()].epoch_before;
  drop(going);
  dropped.insert(dropped.end(), going.begin(), going.end());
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

void key_schedule::freeze(line which) {
  lines_[which].is_frozen = true;
  for (ticket one = lines_[which].first; one != none; one = slots_[one].same_line.after) {
    if (slots_[one].now != state::ready) continue;
    slots_[one].now = state::frozen;
    ++outdated_;
  }
}

void key_schedule::append_waiting(line which, std::vector<ticket>& out) const {
  for (ticket one = lines_[which].first; one != none; one = slots_[one].same_line.after) {
    if (slots_[one].now != state::in_hand) out.push_back(one);
  }
}

void key_schedule::make_ready(ticket one) {
  if (slots_[one].of != none && lines_[slots_[one].of].is_frozen) {
    slots_[one].now = state::frozen;
    return;
  }
  if (outdated_ > 0 && ready_.size() == ready_.capacity()) clean_ready();  // reserve() has not counted them
  slots_[one].now = state::ready;
  ready_.emplace_back(slots_[one].turn, one);
  std::push_heap(ready_.begin(), ready_.end(), std::greater<>());
}

std::size_t key_schedule::reserve(std::size_t more) {
  const std::size_t tickets = std::bit_ceil(slots_.size() + more - std::min(more, free_.size()));
  slots_.reserve(tickets);
  free_.reserve(tickets);
  ready_.reserve(tickets);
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
  made.turn = next_turn_++;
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
  if (ready() == 0) return none;
  if (outdated_ > 0) clean_ready();
  std::pop_heap(ready_.begin(), ready_.end(), std::greater<>());
  const ticket out = ready_.back().second;
  ready_.pop_back();
  put_in_hand(slots_[out]);
  return out;
}

key_schedule::ticket key_schedule::take_next(ticket after) {
  const ticket out = slots_[after].same_key.after;
  if (out == none || slots_[out].now != state::waiting || lines_[slots_[out].of].is_frozen) return none;
  put_in_hand(slots_[out]);
  return out;
}

void key_schedule::put_in_hand(slot& one) {
  one.now = state::in_hand;
  ++in_hand_;
  ++lines_[one.of].in_hand;
}

bool key_schedule::put_back(ticket one) {
  slot& each = slots_[one];
  --in_hand_;
  if (each.of == none) {
    remove(one);
    return false;
  }
  --lines_[each.of].in_hand;
  each.now = state::waiting;
  if (each.same_key.before == none) make_ready(one);
  return true;
}

void key_schedule::finish(ticket one) {
  const slot& each = slots_[one];
  --in_hand_;
  if (each.of != none) {
    partition& of = lines_[each.of];
    of.handled_end = std::max(of.handled_end, each.offset + 1);
    ++of.finished;
  }
  remove(one);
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
  return true;
}

void key_schedule::leave_line(slot& one) {
  if (one.of == none) return;
  partition& of = lines_[one.of];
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

void key_schedule::drop(const std::vector<ticket>& which) {
  // First mark them all, so that none of them becomes ready.
  for (const ticket one : which) outdated_ += std::exchange(slots_[one].now, state::free) == state::ready ? 1U : 0U;
  for (const ticket one : which) remove(one);
}

void key_schedule::clean_ready() {
  outdated_ = 0;
  std::erase_if(ready_, [this](const auto& one) {
    const slot& each = slots_[one.second];
    return each.turn != one.first || each.now != state::ready;
  });
  std::make_heap(ready_.begin(), ready_.end(), std::greater<>());
}

}  // namespace kafka::client
