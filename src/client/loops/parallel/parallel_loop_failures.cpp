// SPDX-License-Identifier: Apache-2.0
// The records of a parallel loop that wait for their retry or their dead letter. They stay in the key_schedule as
// failed.
#include <new>
#include <utility>

#include "client/loops/parallel/parallel_loop.hpp"

namespace kafka::client {

unfinished_outcome parallel_loop::apply_failure_policy(ticket one, const record_view& record,
                                                       const std::exception_ptr& thrown, const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  const failure_count count = count_of(one, record);
  lock.unlock();
  return control_.on_unfinished(record, thrown, stop, count, one);
}

failure_count parallel_loop::count_of(ticket one, const record_view& record) const {
  if (const failed_record* const before = failed_.find(one)) return before->count();
  if (paused_failures_.empty()) return {};
  const auto paused = paused_failures_.find(record.to_topic_partition());
  if (paused == paused_failures_.end()) return {};
  return paused->second.count_of(record, engine_.seek_version_of(paused->first), after({}));
}

void parallel_loop::on_unfinished(ticket one, unfinished_outcome&& outcome, batches& spent) try {
  if (outcome.fatal) fail(outcome.fatal, &tasks_[one].record);
  // The polling thread may have seen the letter's acknowledgement before this call, and found no record for it.
  if (outcome.waiting && outcome.waiting->has_acknowledged_letter()) return finish(one, spent);

  const bool is_still_scheduled = schedule_.fail(one);
  if (!is_still_scheduled) return release(one, spent);
  if (!outcome.waiting) return;
  wakeup_requested_ = true;
  failed_.add(one, std::move(*outcome.waiting));
} catch (const std::bad_alloc&) {
  fail(std::current_exception());
}

void parallel_loop::resume_failed_records() {
  if (!control_.has_policy()) return;
  batches spent;
  const std::lock_guard lock(mutex_);
  for (const auto& letter : control_.take_acknowledged_letters()) {
    // A seek may have dropped the record, and another one may have its ticket by now.
    const failed_record* const waiting = failed_.find(letter->ticket);
    if (!waiting) continue;
    if (waiting->letter() != letter.get()) continue;
    schedule_.finish_failed(letter->ticket);
    release(letter->ticket, spent);
  }
  const steady_time now = after({});
  while (const std::optional<ticket> due = failed_.take_due(now)) schedule_.retry(*due);
  wake_handlers();
}

bool parallel_loop::has_acknowledged_letter(const partition_state& state) const {
  for (const auto& [one, waiting] : failed_) {
    if (schedule_.queue_of(one) != state.queue) continue;
    if (waiting.has_acknowledged_letter()) return true;
  }
  return false;
}

}  // namespace kafka::client
