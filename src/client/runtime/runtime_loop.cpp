// SPDX-License-Identifier: Apache-2.0
#include "client/runtime/runtime_loop.hpp"

#include <utility>

namespace kafka::client {

namespace {

/// The loop that this thread runs in place of the loop's own thread. It will also run what it posts there meanwhile.
thread_local const runtime_loop* running_here = nullptr;

}  // namespace

void runtime_loop::run(std::function<bool()> is_quiet) {
  is_quiet_ = std::move(is_quiet);
  while (events_.run_one()) {
    if (expecting_.exchange(false, std::memory_order_relaxed) && is_quiet_()) step_aside();
  }
}

void runtime_loop::step_aside() {
  runner_.store(runner::thread_leaving);
  // Posts before this line did not call the thread back, so run their work. The event loop's own lock ensures that all
  // later posts do call it.
  const bool more = events_.poll();
  std::unique_lock lock(mutex_);
  if (!more && !called_back_) {
    runner_.store(runner::nobody);
    for (bool waiting = true; waiting;) {
      const std::uint64_t seen = turns_;
      back_.wait_for(lock, patience, [this] { return called_back_ && runner_ == runner::nobody; });
      waiting = runner_ != runner::nobody;
      // Callers come and go, so check again. One that stays notifies this thread when it leaves.
      if (!waiting || turns_ != seen) continue;
      slow_turn_ = true;
      back_.wait(lock, [this] { return runner_ == runner::nobody; });
      waiting = slow_turn_ = false;
    }
  }
  runner_.store(runner::thread);
  called_back_ = false;
}

void runtime_loop::attend() {
  if (runner_.load() == runner::thread || running_here == this) return;
  {
    const std::lock_guard lock(mutex_);
    if (runner_ == runner::thread) return;
    called_back_ = true;
  }
  back_.notify_one();
}

bool runtime_loop::run_here(const std::function<bool()>& begin, const std::function<bool()>& over, steady_time until) {
  if (runner_.load() != runner::nobody) return false;
  {
    const std::lock_guard lock(mutex_);
    if (runner_ != runner::nobody || called_back_) return false;
    runner_.store(runner::caller);
    ++turns_;
  }
  struct turn {
    runtime_loop& loop;
    const runtime_loop* before = std::exchange(running_here, &loop);
    ~turn() {
      running_here = before;
      loop.leave();
    }
  } const until_the_end{*this};
  if (!begin()) return false;
  while (!over() && events_.run_one(until)) {
  }
  return true;
}

void runtime_loop::leave() {
  const bool quiet = is_quiet_();
  bool wanted = false;
  {
    const std::lock_guard lock(mutex_);
    runner_.store(runner::nobody);
    if (!quiet) called_back_ = true;
    wanted = called_back_ || slow_turn_;
  }
  if (wanted) back_.notify_one();
}

}  // namespace kafka::client
