// SPDX-License-Identifier: Apache-2.0
// The polling thread of run_parallel: what it stores, and how partitions and the whole end.
// consumer_workers_reading.cpp has what it does with records, consumer_workers_threads.cpp the other threads.
#include "client/loops/consumer_workers.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "client/runtime/thread_start.hpp"

namespace kafka::client {

namespace {

using namespace std::chrono_literals;

constexpr auto store_interval = 100ms;
/// What is handled beyond a position that stays is stored less often.
constexpr auto metadata_interval = 1000ms;
/// The time for closing gaps. The rest of the group waits meanwhile, or somebody who wants to stop.
constexpr std::chrono::milliseconds closing_time{5000};

}  // namespace

consumer_workers::consumer_workers(consumer_engine& engine, std::size_t threads, const record_handler& handler,
                                   std::stop_token stop, const loop_errors::error_handler& on_error)
    : engine_(engine),
      handler_(handler),
      stop_(std::move(stop)),
      errors_(engine, on_error),
      scope_(engine, *this, style::parallel) {
  const std::lock_guard lock(mutex_);  // a commit callback may already ask for the progress
  for (std::size_t count = 0; count < threads; ++count) workers_.emplace_back();
  engine_.set_load(0);
}

consumer_workers::~consumer_workers() {
  end();
}

void consumer_workers::run() {
  const std::stop_callback wake(stop_, [this] { engine_.nudge(); });
  errors_.begin();
  choices_ = engine_.choices();
  for (worker& each : workers_) {
    const auto body = [this, &each] {
      begin_thread(engine_.config().connection, "worker");
      work(each);
    };
    each.thread = system::thread(body, system::thread::signals::inherited);
  }
  while (goes_on()) {
    heed_choices(true);
    store_handled();
    share_room();
    if (goes_on()) poll();
  }
  end();
  if (thrown_) std::rethrow_exception(thrown_);
}

// --- storing ---------------------------------------------------------------------------------------------------------

processed_ranges consumer_workers::beyond(const topic_partition& where, const reading& one) const {
  const processed_ranges earlier = engine_.beyond(where);
  processed_ranges out = schedule_.beyond(one.number, earlier.end());
  out.extend(earlier, schedule_.end(one.number));
  return out;
}

bool consumer_workers::has_advanced(const reading& one) const {
  return schedule_.position_of(one.number).offset != one.stored || schedule_.finished(one.number) != one.stored_count;
}

void consumer_workers::advance(const topic_partition& where, reading& one) {
  const key_schedule::position at = schedule_.position_of(one.number);
  progress_report now{.needs_commit = has_advanced(one)};
  // Only the polling thread knows that no records are on their way from the engine to the schedule.
  if (std::this_thread::get_id() == polling_thread_ && at.offset >= one.polled_end) {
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

void consumer_workers::report_progress() {
  batches spent;
  const std::lock_guard lock(mutex_);
  for (worker& each : workers_) report(each, spent);
  wake_threads();
  for (auto& [where, one] : readings_) {
    if (has_advanced(one)) advance(where, one);
  }
}

void consumer_workers::store_handled() {
  const steady_time now = std::chrono::steady_clock::now();
  if (now < store_at_) return;
  store_at_ = now + store_interval;
  batches spent;
  {
    const std::lock_guard lock(mutex_);
    gather(spent);  // also so that no record waits for long behind another that was taken with it
    wake_threads();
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

void consumer_workers::await(steady_time until, bool serves, const std::function<bool()>& is_over) {
  ++awaited_;
  for (;;) {
    batches spent;
    {
      std::unique_lock lock(mutex_);
      for (worker& each : workers_) report(each, spent);
      if (is_over()) break;
      const steady_time now = std::chrono::steady_clock::now();
      if (now >= until) break;
      polling_wakeup_.wait_until(lock, std::min<steady_time>(until, now + store_interval));
    }
    spent.clear();
    if (!goes_on()) begin_closing();  // or nobody would close the gaps
    if (serves) engine_.keep_alive();
    heed_choices(serves);
    if (serves) store_handled();
  }
  --awaited_;
}

void consumer_workers::begin_closing() {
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
  ready_.notify_all();
}

void consumer_workers::give_up(const std::vector<topic_partition>& partitions, bool may_store) {
  if (!goes_on()) begin_closing();
  const auto longest = engine_.config().max_poll_interval;
  // The group counts a member out that takes longer than max_poll_interval for this. Then all of it would be repeated.
  const steady_time last_moment = after(longest - longest / 3);
  const auto each_going = [&](const auto& what) {
    for (const topic_partition& where : partitions) {
      if (const auto found = readings_.find(where); found != readings_.end()) what(found);
    }
  };
  const auto all_going = [&](const auto& is_true) {
    bool out = true;
    each_going([&](const auto& one) { out = out && is_true(one->second.number); });
    return out;
  };
  batches spent;
  const auto freeze = [&] { each_going([&](const auto& one) { schedule_.freeze(one->second.number); }); };
  {
    const std::lock_guard lock(mutex_);
    gather(spent);
    std::vector<key_schedule::ticket> dropped;
    each_going([&](const auto& one) { schedule_.drop_tail(one->second.number, dropped); });
    release(dropped, spent);
    if (!may_store) freeze();
    wake_threads();
  }
  await(after(std::min(closing_time, longest / 4)), false, [&] {
    return schedule_.is_still() ||
           all_going([&](key_schedule::line one) { return !may_store || schedule_.of(one).records == 0; });
  });
  {
    const std::lock_guard lock(mutex_);
    gather(spent);
    freeze();
    wake_threads();
  }
  await(last_moment, false, [&] {
    return all_going([&](key_schedule::line one) { return schedule_.in_hand(one) == 0; }) && !is_handling(partitions);
  });
  {
    const std::lock_guard lock(mutex_);
    each_going([&](const auto& one) {
      advance(one->first, one->second);
      forget(one, spent);
    });
    wake_threads();
  }
}

consumer_workers::readings::iterator consumer_workers::forget(readings::iterator which, batches& spent) {
  gather(spent);  // or a thread would begin what it has taken of it
  std::vector<key_schedule::ticket> dropped;
  schedule_.close(which->second.number, dropped);
  release(dropped, spent);
  if (which->second.is_suspended) engine_.set_suspended({which->first}, false);
  return readings_.erase(which);
}

consumer_workers::readings::iterator consumer_workers::hand_back(readings::iterator which) {
  batches spent;
  const std::lock_guard lock(mutex_);
  advance(which->first, which->second);
  engine_.rewind(which->first);
  return forget(which, spent);
}

void consumer_workers::heed_choices(bool serves) {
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
  ready_.notify_all();
}

void consumer_workers::drop_replaced() {
  batches spent;
  const std::lock_guard lock(mutex_);
  for (auto next = readings_.begin(); next != readings_.end();) {
    next = next->second.topic != engine_.topic_of(next->first) ? forget(next, spent) : std::next(next);
  }
  wake_threads();
}

void consumer_workers::end() {
  begin_closing();
  const bool closes_gaps = !engine_.is_abandoned() && !engine_.is_closed();
  if (closes_gaps) {
    await(after(std::min(closing_time, engine_.config().max_poll_interval / 4)), true,
          [this] { return schedule_.is_still(); });
  }
  {
    batches spent;
    const std::lock_guard lock(mutex_);
    gather(spent);
    for (const auto& [where, one] : readings_) schedule_.freeze(one.number);
  }
  await(never, true, [this] { return schedule_.is_still(); });
  {
    const std::lock_guard lock(mutex_);
    is_over_ = true;
    ready_.notify_all();
  }
  for (worker& each : workers_) {
    if (each.thread.joinable()) each.thread.join();
  }
  heed_choices(false);
  for (auto next = readings_.begin(); next != readings_.end();) next = hand_back(next);
}

}  // namespace kafka::client
