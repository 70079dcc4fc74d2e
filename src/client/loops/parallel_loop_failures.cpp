// SPDX-License-Identifier: Apache-2.0
// The records of a parallel loop that wait for their retry or their dead letter. They stay in the key_schedule as
// failed.
#include <new>
#include <utility>

#include "client/loops/parallel_loop.hpp"

namespace kafka::client {

setback parallel_loop::judge(key_schedule::ticket one, const record_view& record, const std::exception_ptr& thrown,
                             const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  const auto found = setbacks_.find(one);
  const failure_count count = found == setbacks_.end() ? failure_count() : found->second.count;
  lock.unlock();
  return control_.judge(record, thrown, stop, count, one);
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
