// SPDX-License-Identifier: Apache-2.0
// The polling thread of run_parallel. consumer_workers_threads.cpp has the other threads.
#include "client/loops/parallel/consumer_workers.hpp"

#include <exception>

#include "client/runtime/thread_start.hpp"

namespace kafka::client {

namespace {

constexpr std::chrono::milliseconds look_interval{100};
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
  while (!wind_down(true)) wait(look_interval);
  {
    const std::lock_guard lock(mutex_);
    is_over_ = true;
    ready_.notify_all();
  }
  for (worker& each : workers_) {
    if (each.thread.joinable()) each.thread.join();
  }
  hand_back_all();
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
  while (goes_on()) {
    const polled result = step();
    if (result == polled::full) wait(look_interval);
    if (result == polled::nothing) wait(is_busy() ? look_interval : idle_interval, true);
  }
}

void consumer_workers::wait(std::chrono::milliseconds longest, bool for_records) {
  const bool is_ending = !goes_on() || engine_.is_leaving();  // look_by() is then soon
  const steady_time until = look_by(longest);
  const auto must_look = [&] {
    return must_look_.exchange(false) || (!is_ending && (!may_begin() || control_.signals()->has_news));
  };
  for_records ? void(engine_.wait(until, must_look)) : void(engine_.wait_for(must_look, engine_.wakeups(), until, {}));
}

void consumer_workers::give_up(const std::vector<topic_partition>& partitions, bool may_store) {
  // A callback has closed the consumer, which cannot be postponed.
  while (engine_.is_leaving() && !may_give_up(partitions, may_store)) wait(look_interval);
  parallel_loop::give_up(partitions, may_store);
}

}  // namespace kafka::client
