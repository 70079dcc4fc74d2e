// SPDX-License-Identifier: Apache-2.0
// The records of a parallel loop that wait for their retry or their dead letter. They stay in the key_schedule as
// failed.
#include <algorithm>
#include <new>
#include <utility>

#include "client/loops/parallel/parallel_loop.hpp"

namespace kafka::client {

setback parallel_loop::judge(key_schedule::ticket one, const record_view& record, const std::exception_ptr& thrown,
                             const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  const failure_count count = count_of(one, record);
  lock.unlock();
  return control_.judge(record, thrown, stop, count, one);
}

failure_count parallel_loop::count_of(key_schedule::ticket one, const record_view& record) const {
  if (const auto found = setbacks_.find(one); found != setbacks_.end()) return found->second.count;
  if (paused_failures_.empty()) return {};
  const auto paused = paused_failures_.find(record.to_topic_partition());
  if (paused == paused_failures_.end() || paused->second.seek_version != engine_.seek_version_of(paused->first))
    return {};
  const auto found = paused->second.records.find({record.offset(), record.timestamp()});
  if (found == paused->second.records.end()) return {};
  failure_count count = found->second.count;
  // After a short pause, the handler is called before the backoff has ended. That uses up no further attempt.
  if (after({}) < found->second.retry_at && count.attempts > 0) --count.attempts;
  return count;
}

bool parallel_loop::awaits_letters_of(const topic_partition& where, const reading& one) const {
  const std::vector<topic_partition> only{where};
  // A written letter counts until resume_waiting() has finished its record.
  return control_.awaits_letters(one.idle_since, &only) || std::ranges::any_of(setbacks_, [&](const auto& each) {
           const auto& [ticket, state] = each;
           return state.letter && state.letter->is_written && schedule_.line_of(ticket) == one.number;
         });
}

parallel_loop::readings::iterator parallel_loop::set_aside(readings::iterator which) {
  const topic_partition where = which->first;
  std::unique_lock lock(mutex_);
  paused_failures kept = std::move(paused_failures_[where]);
  paused_failures_.erase(where);
  if (kept.seek_version != which->second.seek_version) kept.records.clear();
  const std::int64_t first = schedule_.position_of(which->second.number).offset;
  std::erase_if(kept.records, [&](const auto& one) { return one.first.first < first; });
  for (const auto& [ticket, state] : setbacks_) {
    if (schedule_.line_of(ticket) != which->second.number) continue;
    const record_view& failed = tasks_[ticket].record;
    kept.records[{failed.offset(), failed.timestamp()}] = {state.count, state.letter ? steady_time() : state.retry_at};
  }
  lock.unlock();
  const auto next = hand_back(which);
  kept.seek_version = engine_.standing_of(where).seek_version;
  lock.lock();
  if (!kept.records.empty()) paused_failures_[where] = std::move(kept);
  return next;
}

void parallel_loop::set_back(key_schedule::ticket one, setback&& state, batches& spent) try {
  if (state.thrown) fail(state.thrown, &tasks_[one].record);
  // The polling thread may have seen the acknowledgement before this call.
  if (state.letter && state.letter->is_written) return finish(one, spent);
  if (!schedule_.fail(one)) return release(one, spent);
  if (!state.waits) return;
  needs_look_ = true;
  const setback& kept = setbacks_[one] = std::move(state);
  if (!kept.letter) retries_.emplace(kept.retry_at, one);
} catch (const std::bad_alloc&) {
  fail(std::current_exception());
}

void parallel_loop::forget_setback(key_schedule::ticket one) {
  if (const auto kept = setbacks_.extract(one)) retries_.erase({kept.mapped().retry_at, one});
}

void parallel_loop::resume_waiting() {
  if (!control_.has_policy()) return;
  batches spent;
  const std::lock_guard lock(mutex_);
  for (const auto& letter : control_.take_written()) {
    const auto found = setbacks_.find(letter->tag);
    if (found == setbacks_.end() || found->second.letter != letter) continue;  // it was dropped, as by a seek
    schedule_.give_up(letter->tag);
    release(letter->tag, spent);
  }
  for (const steady_time now = after({}); !retries_.empty() && retries_.begin()->first <= now;) {
    const key_schedule::ticket one = retries_.extract(retries_.begin()).value().second;
    setbacks_.at(one).waits.reset();
    schedule_.retry(one);
  }
  wake_handlers();
}

}  // namespace kafka::client
