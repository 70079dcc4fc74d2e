// SPDX-License-Identifier: Apache-2.0
// What a parallel loop reports to the engine as processed, and when.
#include <utility>

#include "client/loops/parallel/parallel_loop.hpp"

namespace kafka::client {

namespace {

constexpr std::chrono::milliseconds commit_interval{100};
/// While a partition's offset stays, the records that are processed beyond it are committed less often.
constexpr std::chrono::milliseconds ranges_interval{1000};

}  // namespace

void parallel_loop::report_progress() {
  batches spent;
  const std::lock_guard lock(mutex_);
  collect_finished(spent);
  wake_handlers();
  for (auto& [where, state] : partitions_) {
    if (has_progress(state)) report_partition(where, state);
  }
}

void parallel_loop::report_progress_of(const std::vector<topic_partition>& partitions) {
  batches spent;
  const std::lock_guard lock(mutex_);
  collect_finished(spent);
  wake_handlers();
  for (const topic_partition& where : partitions) {
    const auto found = partitions_.find(where);
    if (found != partitions_.end() && has_progress(found->second)) report_partition(where, found->second);
  }
}

void parallel_loop::commit_if_due() {
  const steady_time now = std::chrono::steady_clock::now();
  if (now < commit_at_) return;
  commit_at_ = now + commit_interval;
  batches spent;
  {
    const std::lock_guard lock(mutex_);
    // This also frees the records that a thread has taken together with a slow one.
    reclaim_records(spent);
    wake_handlers();
    report_load();
    for (auto& [where, state] : partitions_) {
      if (is_report_due(state, now)) report_partition(where, state);
    }
  }
  engine_.commit_progress();
}

bool parallel_loop::has_progress(const partition_state& state) const {
  if (processed_position(state.queue).offset != state.reported_offset) return true;
  return schedule_.finished(state.queue) != state.reported_count;
}

bool parallel_loop::is_report_due(const partition_state& state, steady_time now) const {
  if (processed_position(state.queue).offset != state.reported_offset) return true;
  // Another thread has reported the last record, but could not say that it was the last.
  if (state.is_reported_unfinished && state.reported_offset >= state.polled_end) return true;
  if (now < state.report_ranges_at) return false;
  return has_progress(state);
}

void parallel_loop::report_partition(const topic_partition& where, partition_state& state) {
  const key_schedule::position first_unfinished = processed_position(state.queue);
  progress_report report{.needs_commit = has_progress(state)};
  // Only the polling thread knows that no records are on their way from the engine to the schedule.
  if (is_polling_thread() && first_unfinished.offset >= state.polled_end) {
    state.is_reported_unfinished = false;
  } else {
    // The records of running handlers do not count as received, because one handler's commit() would include them all.
    report.processed = progress_mark{first_unfinished.offset, first_unfinished.leader_epoch};
    report.received = report.processed;
    if (style_ != style::transactional) report.beyond = processed_beyond_offset(where, state);
  }
  state.reported_offset = first_unfinished.offset;
  state.reported_count = schedule_.finished(state.queue);
  state.report_ranges_at = after(ranges_interval);
  engine_.advance(where, state.seek_version, std::move(report));
}

processed_ranges parallel_loop::processed_beyond_offset(const topic_partition& where,
                                                        const partition_state& state) const {
  // The previous owner may have processed records that this loop has not reached yet.
  const processed_ranges inherited = engine_.beyond(where);
  processed_ranges out = schedule_.beyond(state.queue, inherited.end());
  out.extend(inherited, schedule_.end(state.queue));
  return out;
}

}  // namespace kafka::client
