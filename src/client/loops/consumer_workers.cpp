// SPDX-License-Identifier: Apache-2.0
// The polling thread of run_parallel. consumer_workers_threads.cpp has the other threads.
#include "client/loops/consumer_workers.hpp"

#include <algorithm>

#include "client/runtime/thread_start.hpp"

namespace kafka::client {

namespace {

constexpr std::chrono::milliseconds look_interval{100};
constexpr std::chrono::milliseconds idle_interval{1000};

}  // namespace

consumer_workers::consumer_workers(consumer_engine& engine, const record_handler& handler, const loop_options& options)
    : parallel_loop(engine, options, 2 * unfinished_max * options.concurrency),
      handler_(handler),
      stop_(options.stop),
      scope_(engine, *this, style::parallel) {
  const std::lock_guard lock(mutex_);  // a commit callback may already ask for the progress
  for (std::size_t count = 0; count < handlers_max_; ++count) workers_.emplace_back();
  engine_.set_load(0);
}

consumer_workers::~consumer_workers() {
  end();
}

void consumer_workers::run() {
  const std::stop_callback wake(stop_, [this] { engine_.nudge(); });
  begin();
  for (worker& each : workers_) {
    const auto body = [this, &each] {
      begin_thread(engine_.config().connection, "worker");
      work(each);
    };
    each.thread = system::thread(body, system::thread::signals::inherited);
  }
  while (goes_on()) {
    if (step() != polled::nothing) continue;
    (void)engine_.wait(after(is_busy() ? look_interval : idle_interval),
                       [this] { return !goes_on() || must_look_.exchange(false) || engine_.choices() != choices_; });
  }
  end();
  if (thrown_) std::rethrow_exception(thrown_);
}

void consumer_workers::wait_for_room(std::unique_lock<std::mutex>& lock) {
  polling_wakeup_.wait_for(lock, look_interval, [this] { return room_below_ == 0 || !may_begin(); });
  room_below_ = 0;
}

void consumer_workers::await(wind_down waits, bool serves) {
  ++awaited_;
  for (;;) {
    batches spent;
    {
      std::unique_lock lock(mutex_);
      if (is_wound_down(waits, false, spent)) break;
      const steady_time until = waits.is_frozen ? waits.handlers_until : waits.gaps_until;
      polling_wakeup_.wait_until(lock, std::min(until, after(look_interval)));
    }
    spent.clear();
    if (!goes_on()) begin_closing();  // or nobody would close the gaps
    serves ? serve(true) : heed_choices(false);
  }
  --awaited_;
}

void consumer_workers::give_up(const std::vector<topic_partition>& partitions, bool may_store) {
  await(begin_handover(partitions, may_store), false);
  end_handover(partitions);
}

void consumer_workers::end() {
  await(begin_ending(), true);
  {
    const std::lock_guard lock(mutex_);
    is_over_ = true;
    ready_.notify_all();
  }
  for (worker& each : workers_) {
    if (each.thread.joinable()) each.thread.join();
  }
  hand_back_all();
}

}  // namespace kafka::client
