// SPDX-License-Identifier: Apache-2.0
// The steps of a parallel loop's polling thread, from the start to the shutdown.
#include "client/loops/parallel/parallel_loop.hpp"

#include <algorithm>
#include <string>

namespace kafka::client {

namespace {

/// How often a revocation or a shutdown checks whether its handlers and dead letters have ended.
constexpr std::chrono::milliseconds ending_interval{10};

}  // namespace

void parallel_loop::begin() {
  errors_.check_membership();
  applied_change_count_ = engine_.change_count();
}

parallel_loop::poll_result parallel_loop::step() {
  apply_partition_changes(rebalances::apply);
  errors_.report_handler_failures(control_);
  resume_failed_records();
  if (has_lost_partitions()) {
    // Nothing may be committed or polled until the handlers of these partitions have ended.
    engine_.keep_alive();
    return poll_result::full;
  }
  commit_if_due();
  if (is_compaction_due()) compact_memory();
  update_suspensions();
  if (!is_running()) return poll_result::again;
  return poll();
}

steady_time parallel_loop::next_step_at(std::chrono::milliseconds longest) {
  if (revocation_ || !is_running()) return after(std::min(longest, ending_interval));
  const std::lock_guard lock(mutex_);
  return std::min({after(longest), failed_.next_retry(), control_.next_report()});
}

bool parallel_loop::has_pending_work() {
  if (has_pending_pause_) return true;
  for (const auto& [where, state] : partitions_) {
    if (state.is_reported_unfinished) return true;
  }
  const std::lock_guard lock(mutex_);
  return schedule_.all().records > 0;
}

shutdown_step parallel_loop::continue_shutdown(shutdown_mode mode) {
  shutdown_step step = shutdown_step::wait_for_handlers;
  try {
    control_.stop();
    batches spent;
    std::unique_lock lock(mutex_);
    reclaim_records(spent);
    const bool has_running_handlers = schedule_.taken() > 0;
    lock.unlock();

    // The decision comes first, so that the report includes the failure of the last letter.
    step = control_.check_shutdown(mode, has_running_handlers);
    errors_.report_handler_failures(control_);
    if (step == shutdown_step::finish) return step;

    // The wait may be long, so the loop stays in its group and commits what finishes meanwhile.
    engine_.keep_alive();
    apply_partition_changes(rebalances::apply);
    resume_failed_records();
    if (!has_lost_partitions()) commit_if_due();
  } catch (...) {
    const std::lock_guard lock(mutex_);
    fail(std::current_exception());
    // The exception may have interrupted the reports, so one more round is needed.
    if (step == shutdown_step::finish) return shutdown_step::wait_for_letters;
  }
  return step;
}

void parallel_loop::finish_shutdown() {
  resume_failed_records();
  apply_partition_changes(rebalances::ignore);
  while (!partitions_.empty()) rewind_and_forget(partitions_.begin());
}

// --- metrics

void parallel_loop::report_load() {
  const std::size_t unfinished = schedule_.all().records;
  std::size_t load = std::min(unfinished, handlers_max_);
  if (unfinished > busy_handlers()) load = handlers_max_;
  if (load == load_) return;
  load_ = load;
  engine_.set_load(static_cast<double>(load) / static_cast<double>(handlers_max_));
}

stall parallel_loop::stall_of(const topic_partition& where, std::int64_t offset, steady_time::duration lasts) {
  const error why(client_errc::timed_out, "the handler has not returned from offset " + std::to_string(offset));
  return {where, std::chrono::floor<std::chrono::milliseconds>(lasts), why.with_partition(where)};
}

}  // namespace kafka::client
