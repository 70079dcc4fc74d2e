// SPDX-License-Identifier: Apache-2.0
// The polling thread of run_parallel. consumer_workers_threads.cpp has the other threads.
#include "client/loops/parallel/consumer_workers.hpp"

#include <exception>

#include "client/runtime/thread_start.hpp"

namespace kafka::client {

namespace {

constexpr std::chrono::milliseconds busy_interval{100};
constexpr std::chrono::milliseconds idle_interval{1000};
/// Enough ready records for quick handlers, until the polling thread has woken and polled.
constexpr std::size_t ready_reserve = 4000;

}  // namespace

consumer_workers::consumer_workers(consumer_engine& engine, const record_handler& handler, const loop_options& options,
                                   loop_control& control)
    : parallel_loop(engine, options, control, 2 * unfinished_max * options.concurrency,
                    2 * options.concurrency + ready_reserve),
      handler_(handler),
      scope_(engine, *this, style::parallel, control.signals()) {
  const std::lock_guard lock(mutex_);  // a commit callback may already ask for the progress
  for (std::size_t count = 0; count < handlers_max_; ++count) workers_.emplace_back();
  engine_.set_load(0);
}

void consumer_workers::run() {
  try {
    poll_records();
  } catch (...) {
    const std::lock_guard lock(mutex_);
    fail(std::current_exception());
  }
  while (continue_shutdown(shutdown_mode::graceful) != shutdown_step::finish) wait(busy_interval);
  {
    const std::lock_guard lock(mutex_);
    is_over_ = true;
    ready_.notify_all();
  }
  for (worker& each : workers_) {
    if (each.thread.joinable()) each.thread.join();
  }
  finish_shutdown();
  if (thrown_) std::rethrow_exception(thrown_);
}

void consumer_workers::poll_records() {
  begin();
  for (worker& each : workers_) {
    const auto body = [this, &each] {
      begin_thread(engine_.config().connection, "worker");
      work(each);
    };
    each.thread = system::thread(body, system::thread::signals::inherited);
  }
  while (is_running()) {
    const poll_result result = step();
    if (result == poll_result::full) wait(busy_interval);
    if (result == poll_result::nothing) wait(has_pending_work() ? busy_interval : idle_interval, true);
  }
}

void consumer_workers::wait(std::chrono::milliseconds longest, bool for_records) {
  const bool is_ending = !is_running() || engine_.is_leaving();
  const steady_time until = next_step_at(longest);
  const auto must_step = [&] {
    if (must_step_.exchange(false)) return true;
    // These would be true all the time, and `until` is soon anyway.
    if (is_ending) return false;
    return !may_start_handler() || control_.signals()->has_results;
  };
  if (for_records) {
    (void)engine_.wait(until, must_step);
  } else {
    (void)engine_.wait_for(must_step, engine_.wakeups(), until, {});
  }
}

void consumer_workers::give_up(const std::vector<topic_partition>& partitions, bool may_commit) {
  // A callback has closed the consumer, which cannot be postponed.
  while (engine_.is_leaving() && prepare_revocation(partitions, may_commit) != revocation_step::give_up)
    wait(busy_interval);
  parallel_loop::give_up(partitions, may_commit);
}

}  // namespace kafka::client
