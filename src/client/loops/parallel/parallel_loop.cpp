// SPDX-License-Identifier: Apache-2.0
// What a parallel loop stores, and how partitions and the whole end. parallel_loop_reading.cpp has what it does with
// records, and parallel_loop_failures.cpp with those that fail.
#include "client/loops/parallel/parallel_loop.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace kafka::client {

namespace {

using namespace std::chrono_literals;

constexpr auto store_interval = 100ms;
/// What is handled beyond a position that stays is stored less often.
constexpr auto metadata_interval = 1000ms;
/// How often the loop looks whether the handlers and letters that it waits for have ended.
constexpr auto ending_interval = 10ms;

}  // namespace

void parallel_loop::begin() {
  errors_.begin();
  choices_ = engine_.choices();
}

parallel_loop::polled parallel_loop::step() {
  heed_choices(true);
  errors_.report(control_);
  resume_waiting();
  if (has_lost_) return engine_.keep_alive(), polled::full;
  store_handled();
  share_room();
  return goes_on() ? poll() : polled::again;
}

steady_time parallel_loop::look_by(std::chrono::milliseconds longest) {
  if (going_since_ != never || !goes_on()) return after(std::min(longest, ending_interval));
  const std::lock_guard lock(mutex_);
  return std::min(after(longest), retries_.empty() ? never : retries_.begin()->first);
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

bool parallel_loop::may_give_up(const std::vector<topic_partition>& partitions, bool may_store) {
  const steady_time now = std::chrono::steady_clock::now();
  going_ = partitions;
  going_since_ = std::min(going_since_, now);
  has_lost_ = !may_store;  // also if a loss has overtaken the revocation
  engine_.set_suspended(partitions, true);
  batches spent;
  const std::lock_guard lock(mutex_);
  gather(spent);
  bool is_idle = !is_handling(partitions);
  for (const topic_partition& where : partitions) {
    const auto found = readings_.find(where);
    if (found == readings_.end()) continue;
    schedule_.freeze(found->second.number);
    is_idle = is_idle && schedule_.in_hand(found->second.number) == 0;
  }
  wake_handlers();
  // The group counts a member out that takes longer than max_poll_interval for this. Then all of it would be repeated.
  const auto longest = engine_.config().max_poll_interval;
  if (now >= deadline_after(going_since_, longest - longest / 3)) return true;
  return is_idle && (has_lost_ || !control_.awaits_letters(going_since_, &partitions));
}

void parallel_loop::give_up(const std::vector<topic_partition>& partitions, bool /*may_store*/) {
  resume_waiting();
  for (const topic_partition& where : partitions) {
    batches spent;
    const std::lock_guard lock(mutex_);
    paused_failures_.erase(where);
    const auto found = readings_.find(where);
    if (found == readings_.end()) continue;
    collect(spent);
    advance(where, found->second);
    forget(found, spent);
    wake_handlers();
  }
  // Those that the application has assigned itself in the meantime stay.
  for (const topic_partition& where : going_) {
    if (const auto found = readings_.find(where); found != readings_.end()) hand_back(found);
  }
  engine_.set_suspended(std::exchange(going_, {}), false);
  going_since_ = never;
  has_lost_ = false;
}

bool parallel_loop::wind_down(bool awaits_letters) try {
  control_.stop();
  batches spent;
  std::unique_lock lock(mutex_);
  gather(spent);
  const bool is_idle = schedule_.in_hand() == 0;
  lock.unlock();
  const bool is_over =
      is_idle && !(awaits_letters && control_.awaits_letters(control_.signals()->stopped_at(), nullptr));
  errors_.report(control_);
  if (is_over) return true;
  engine_.keep_alive();
  heed_choices(true);
  resume_waiting();
  if (!has_lost_) store_handled();
  return false;
} catch (...) {
  const std::lock_guard lock(mutex_);
  fail(std::current_exception());
  return false;
}

void parallel_loop::hand_back_all() {
  resume_waiting();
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
    if (made == partition_change::none && std::exchange(one.is_parting, false)) schedule_.freeze(one.number, false);
    const bool is_idle = schedule_.in_hand(one.number) == 0;  // only then it is known where to go on
    one.idle_since = one.is_parting && is_idle ? std::min(one.idle_since, after({})) : never;
    const bool is_done = one.is_parting && is_idle && !awaits_letters_of(where, one);
    parts_ = parts_ || (one.is_parting && !is_done);
    lock.unlock();
    next = is_done ? set_aside(next) : std::next(next);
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
