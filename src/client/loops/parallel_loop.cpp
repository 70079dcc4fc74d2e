// SPDX-License-Identifier: Apache-2.0
// What a parallel loop stores, and how partitions and the whole end. parallel_loop_reading.cpp has what it does with
// records.
#include "client/loops/parallel_loop.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace kafka::client {

namespace {

using namespace std::chrono_literals;

constexpr auto store_interval = 100ms;
/// What is handled beyond a position that stays is stored less often.
constexpr auto metadata_interval = 1000ms;
/// The time for closing gaps. The rest of the group waits meanwhile, or somebody who wants to stop.
constexpr std::chrono::milliseconds closing_time{5000};

}  // namespace

void parallel_loop::begin() {
  errors_.begin();
  choices_ = engine_.choices();
}

parallel_loop::polled parallel_loop::step() {
  heed_choices(true);
  store_handled();
  share_room();
  return goes_on() ? poll() : polled::again;
}

void parallel_loop::serve(bool stores) {
  engine_.keep_alive();
  heed_choices(true);
  if (stores) store_handled();
}

bool parallel_loop::is_busy() {
  if (parts_ || std::ranges::any_of(readings_, [](const auto& one) { return one.second.is_open; })) return true;
  const std::lock_guard lock(mutex_);
  return schedule_.all().records > 0;
}

error parallel_loop::seek_in_handler(const record_view* own, const topic_partition& partition, position to) {
  const std::lock_guard lock(seek_mutex_);
  const bool is_offset = to.what() == position::kind::absolute;
  const bool retries = is_offset && is_record_of(own, partition) && to.value() <= own->offset();
  if (retries || !is_offset) {
    // Remember the first unfinished record before the seek. While the position of an earlier seek is being looked up,
    // offsets_of() returns nothing, and the entry that was saved for that seek remains.
    for (const auto& [where, first] : engine_.offsets_of({partition}, progress_stage::processed))
      unfinished_at_seek_.insert_or_assign(where, position::at(first.offset, first.leader_epoch));
  }
  if (is_offset) {
    const auto unfinished = unfinished_at_seek_.extract(partition);
    if (retries && unfinished && unfinished.mapped().value() < to.value()) to = unfinished.mapped();
  }
  return engine_.seek(partition, to);
}

void parallel_loop::report_load() {
  const std::size_t unfinished = schedule_.all().records;
  const std::size_t load = unfinished > busy_handlers() ? handlers_max_ : std::min(unfinished, handlers_max_);
  if (std::exchange(load_, load) != load)
    engine_.set_load(static_cast<double>(load) / static_cast<double>(handlers_max_));
}

stall parallel_loop::stall_of(const topic_partition& where, std::int64_t offset, steady_time::duration lasts) {
  const error why(client_errc::timed_out, "the handler has not returned from offset " + std::to_string(offset));
  return {where, std::chrono::floor<std::chrono::milliseconds>(lasts), why.with_partition(where)};
}

// --- storing ---------------------------------------------------------------------------------------------------------

processed_ranges parallel_loop::beyond(const topic_partition& where, const reading& one) const {
  const processed_ranges earlier = engine_.beyond(where);
  processed_ranges out = schedule_.beyond(one.number, earlier.end());
  out.extend(earlier, schedule_.end(one.number));
  return out;
}

bool parallel_loop::has_advanced(const reading& one) const {
  return schedule_.position_of(one.number).offset != one.stored || schedule_.finished(one.number) != one.stored_count;
}

void parallel_loop::advance(const topic_partition& where, reading& one) {
  const key_schedule::position at = schedule_.position_of(one.number);
  progress_report now{.needs_commit = has_advanced(one)};
  // Only the polling thread knows that no records are on their way from the engine to the schedule.
  if (is_polling_thread() && at.offset >= one.polled_end) {
    one.is_open = false;
  } else {
    // Running handlers do not count as received: a commit on one thread cannot vouch for the others.
    now.received = now.processed = progress_mark{at.offset, at.leader_epoch};
    now.beyond = beyond(where, one);
  }
  one.stored = at.offset;
  one.stored_count = schedule_.finished(one.number);
  one.store_metadata_at = after(metadata_interval);
  engine_.advance(where, one.seek_version, std::move(now));
}

void parallel_loop::report_progress() {
  batches spent;
  const std::lock_guard lock(mutex_);
  collect(spent);
  wake_handlers();
  for (auto& [where, one] : readings_) {
    if (has_advanced(one)) advance(where, one);
  }
}

void parallel_loop::store_handled() {
  const steady_time now = std::chrono::steady_clock::now();
  if (now < store_at_) return;
  store_at_ = now + store_interval;
  batches spent;
  {
    const std::lock_guard lock(mutex_);
    gather(spent);  // also so that no record waits for long behind another that was taken with it
    wake_handlers();
    report_load();
    for (auto& [where, one] : readings_) {
      const bool has_moved = schedule_.position_of(one.number).offset != one.stored;
      const bool has_more = schedule_.finished(one.number) != one.stored_count && now >= one.store_metadata_at;
      const bool is_finished = one.is_open && one.stored >= one.polled_end;
      if (has_moved || has_more || is_finished) advance(where, one);
    }
  }
  engine_.commit_progress();
}

// --- the end of partitions, and of all -------------------------------------------------------------------------------

void parallel_loop::begin_closing() {
  if (is_closing_) return;
  batches spent;
  const std::lock_guard lock(mutex_);
  gather(spent);
  for (const auto& [where, one] : readings_) {
    if (engine_.is_abandoned()) {
      schedule_.freeze(one.number);
      continue;
    }
    std::vector<key_schedule::ticket> dropped;
    schedule_.drop_tail(one.number, dropped);
    release(dropped, spent);
  }
  is_closing_ = true;
  resume_handlers();
}

parallel_loop::wind_down parallel_loop::begin_handover(const std::vector<topic_partition>& partitions, bool may_store) {
  if (!goes_on()) begin_closing();
  const auto longest = engine_.config().max_poll_interval;
  // The group counts a member out that takes longer than max_poll_interval for this. Then all of it would be repeated.
  wind_down out{partitions, after(std::min(closing_time, longest / 4)), after(longest - longest / 3)};
  batches spent;
  const std::lock_guard lock(mutex_);
  gather(spent);
  std::vector<key_schedule::ticket> dropped;
  for (const topic_partition& where : partitions) {
    if (const auto found = readings_.find(where); found != readings_.end())
      schedule_.drop_tail(found->second.number, dropped);
  }
  release(dropped, spent);
  if (!may_store) freeze(out, spent);
  wake_handlers();
  return out;
}

parallel_loop::wind_down parallel_loop::begin_ending() {
  begin_closing();
  const bool closes_gaps = !engine_.is_abandoned() && !engine_.is_closed();
  const auto time = std::min(closing_time, engine_.config().max_poll_interval / 4);
  return {std::nullopt, closes_gaps ? after(time) : steady_time()};
}

void parallel_loop::freeze(wind_down& waits, batches& spent) {
  if (std::exchange(waits.is_frozen, true)) return;
  gather(spent);
  if (!waits.partitions) {
    for (const auto& [where, one] : readings_) schedule_.freeze(one.number);
    return;
  }
  for (const topic_partition& where : *waits.partitions) {
    if (const auto found = readings_.find(where); found != readings_.end()) schedule_.freeze(found->second.number);
  }
  wake_handlers();
}

bool parallel_loop::is_wound_down(wind_down& waits, bool leaves_gaps, batches& spent) {
  collect(spent);
  if (leaves_gaps) freeze(waits, spent);
  const auto all_going = [&](const auto& is_true) {
    return waits.partitions && std::ranges::all_of(*waits.partitions, [&](const topic_partition& where) {
             const auto found = readings_.find(where);
             return found == readings_.end() || is_true(found->second.number);
           });
  };
  const steady_time now = std::chrono::steady_clock::now();
  const auto is_finished = [this](key_schedule::line one) { return schedule_.of(one).records == 0; };
  if (!waits.is_frozen && now < waits.gaps_until && !schedule_.is_still() && !all_going(is_finished)) return false;
  freeze(waits, spent);
  if (!waits.partitions) return schedule_.is_still();
  const auto is_idle = [this](key_schedule::line one) { return schedule_.in_hand(one) == 0; };
  return now >= waits.handlers_until || (all_going(is_idle) && !is_handling(*waits.partitions));
}

void parallel_loop::end_handover(const std::vector<topic_partition>& partitions) {
  batches spent;
  const std::lock_guard lock(mutex_);
  for (const topic_partition& where : partitions) {
    const auto found = readings_.find(where);
    if (found == readings_.end()) continue;
    advance(where, found->second);
    forget(found, spent);
  }
  wake_handlers();
}

void parallel_loop::hand_back_all() {
  heed_choices(false);
  for (auto next = readings_.begin(); next != readings_.end();) next = hand_back(next);
}

void parallel_loop::release(const std::vector<key_schedule::ticket>& dropped, batches& spent) {
  for (const key_schedule::ticket one : dropped) release(one, spent);
}

parallel_loop::readings::iterator parallel_loop::forget(readings::iterator which, batches& spent) {
  gather(spent);  // or a thread would begin what it has taken of it
  std::vector<key_schedule::ticket> dropped;
  schedule_.close(which->second.number, dropped);
  release(dropped, spent);
  if (which->second.is_suspended) engine_.set_suspended({which->first}, false);
  return readings_.erase(which);
}

parallel_loop::readings::iterator parallel_loop::hand_back(readings::iterator which) {
  batches spent;
  const std::lock_guard lock(mutex_);
  advance(which->first, which->second);
  engine_.rewind(which->first);
  return forget(which, spent);
}

void parallel_loop::heed_choices(bool serves) {
  using partition_change = consumer_engine::partition_change;
  const std::uint64_t choices = engine_.choices();
  if (choices == choices_ && !parts_) return;
  if (serves) engine_.keep_alive();  // partitions may be lost
  parts_ = false;
  for (auto next = readings_.begin(); next != readings_.end();) {
    auto& [where, one] = *next;
    const bool is_outdated = engine_.seek_version_of(where) != one.seek_version;
    const partition_change made = is_outdated ? partition_change::moved : engine_.change_since_poll(where);
    batches spent;
    std::unique_lock lock(mutex_);
    if (made == partition_change::lost) {
      gather(spent);
      schedule_.freeze(one.number);
      ++next;
      continue;
    }
    if (made == partition_change::moved || made == partition_change::deselected) {
      next = forget(next, spent);
      continue;
    }
    if (made == partition_change::paused && !std::exchange(one.is_parting, true)) {
      gather(spent);
      schedule_.freeze(one.number);
    }
    const bool is_done = one.is_parting && schedule_.in_hand(one.number) == 0;  // only then it is known where to go on
    parts_ = parts_ || (one.is_parting && !is_done);
    lock.unlock();
    next = is_done ? hand_back(next) : std::next(next);
  }
  engine_.commit_progress();
  const std::lock_guard lock(mutex_);
  choices_ = choices;
  resume_handlers();
}

void parallel_loop::drop_replaced() {
  batches spent;
  const std::lock_guard lock(mutex_);
  for (auto next = readings_.begin(); next != readings_.end();) {
    next = next->second.topic != engine_.topic_of(next->first) ? forget(next, spent) : std::next(next);
  }
  wake_handlers();
}

}  // namespace kafka::client
