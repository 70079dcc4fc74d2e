// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>

#include "base/time.hpp"
#include "io/loop.hpp"

namespace kafka::client {

/// An event loop and the thread that runs it: its own thread or, while that has stepped aside, a caller that waits for
/// a result.
///
/// A caller that sends one record, waits for its result and then sends the next needs no second thread. Waking that
/// thread, and being woken by it, takes longer than everything else that a client does for a record. So the thread
/// steps aside when such a caller has received its result and nothing else is in flight. It returns at once when
/// somebody posts work, and soon in any case: without calls, a loop is unattended for `patience` at most.
class runtime_loop {
 public:
  static constexpr std::chrono::milliseconds patience{1};

  [[nodiscard]] const io::executor_ptr& executor() const noexcept { return events_.executor(); }
  /// Whether the calling thread is in a handler of this loop.
  [[nodiscard]] bool inside() const noexcept { return executor()->inside(); }

  /// The work of the thread. Returns after end(), when no work is left. `is_quiet` tells whether nothing is in flight
  /// and nothing is due within `patience`; it is called by the thread that runs the loop.
  void run(std::function<bool()> is_quiet);
  /// Any thread.
  void end() { events_.end(); }
  [[nodiscard]] bool has_ended() const { return events_.has_ended(); }

  /// Call it inside the loop: a caller that waited has just received its result, and will soon call again.
  void expect_call() noexcept { expecting_.store(true, std::memory_order_relaxed); }
  /// Makes sure that a thread runs the loop. Call it after each post from outside the loop. Any thread.
  void attend();

  /// If the thread has stepped aside: calls `begin`, which may post, and, if that returns true, runs the loop until
  /// `over` returns true or until `until`. `over` is called after each handler. Returns false if nothing was begun. Any
  /// thread.
  bool run_here(const std::function<bool()>& begin, const std::function<bool()>& over, steady_time until = never);

 private:
  enum class runner : std::uint8_t { thread, thread_leaving, nobody, caller };

  void step_aside();
  void leave();

  std::function<bool()> is_quiet_;
  io::loop events_;
  std::atomic<bool> expecting_{false};

  std::mutex mutex_;  // guards everything below; runner_ is also read without it
  std::condition_variable back_;
  std::atomic<runner> runner_{runner::thread};
  bool called_back_ = false;
  bool slow_turn_ = false;  // the thread waits for the caller to leave
  std::uint64_t turns_ = 0;
};

}  // namespace kafka::client
