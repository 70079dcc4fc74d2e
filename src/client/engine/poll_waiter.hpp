// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <mutex>
#include <stop_token>

#include "base/time.hpp"
#include "system/wakeup_flag.hpp"

namespace kafka::client {

/// Lets a thread in wait(), or a callback of on_ready(), wait until there is something to poll. Owns the lock of the
/// engine that derives from it. The waiter calls has_ready() and registers under that lock. Code that adds something
/// under the lock calls wake_waiter() after releasing it. So no wakeup is lost, and the woken thread does not block on
/// a lock that its waker still holds.
class poll_waiter {
 public:
  poll_waiter(const poll_waiter&) = delete;
  poll_waiter& operator=(const poll_waiter&) = delete;

  /// Returns true when a poll may have something to return, or when keep_alive_interval() has passed and the caller
  /// must poll again anyway. Returns false after wakeup(), at `until`, or when `interrupted` returns true, which is
  /// checked after each nudge(). With `until` = steady_time::min(), it only checks and does not wait.
  bool wait(steady_time until, const std::function<bool()>& interrupted = {});
  enum class ending : std::uint8_t { over, late, interrupted };
  /// Waits until `is_over` returns true, which is checked after each nudge(). The wait is interrupted by `stop`, and by
  /// any wakeup() since the caller has read `wakeups` from wakeups(). Such a wakeup() also ends the next wait(): a
  /// rebalance listener may have called wait_for() inside a poll, which would otherwise continue to wait.
  [[nodiscard]] ending wait_for(const std::function<bool()>& is_over, std::uint32_t wakeups, steady_time until,
                                const std::stop_token& stop);
  /// Calls `again` once, on any thread, as soon as a poll may have something to return, or after wakeup_ready(). If
  /// that is already the case, `again` is called inside this function.
  void on_ready(std::function<void()> again);
  /// How often a waiting poll runs again, to stay within max.poll.interval.ms and to make automatic commits on time.
  [[nodiscard]] std::chrono::milliseconds keep_alive_interval() const noexcept { return keep_alive_interval_; }

  /// Interrupts the current or the next wait for records, and a current wait_for(). Async-signal-safe.
  void wakeup() noexcept;
  /// Like wakeup(), but also calls a callback that waits in on_ready(). Callable from any thread, but not from a signal
  /// handler.
  void wakeup_ready() {
    wakeup();
    wake_waiter();
  }
  [[nodiscard]] std::uint32_t wakeups() const noexcept { return wakeups_; }
  /// Returns and clears the flag that wakeup() sets.
  [[nodiscard]] bool take_wakeup() noexcept { return woken_.exchange(false); }
  /// Makes a waiting thread check its condition again. Async-signal-safe.
  void nudge() noexcept { wakeup_flag_.wake(); }

  /// Ends the running loop of consumer::run, and makes later loops end at once. Async-signal-safe.
  void stop_loops() noexcept {
    loops_stopped_.store(true);
    nudge();
  }
  [[nodiscard]] bool loops_stopped() const noexcept { return loops_stopped_.load(std::memory_order_relaxed); }
  /// Records that the user has destroyed the consumer, perhaps from a listener or handler that runs inside a poll or
  /// loop. That poll or loop ends soon. It does not throw because of the destruction, and calls no more user code.
  void abandon() noexcept {
    abandoned_.store(true);
    stop_loops();
  }
  [[nodiscard]] bool is_abandoned() const noexcept { return abandoned_.load(std::memory_order_relaxed); }
  [[nodiscard]] bool is_closed() const noexcept { return closed_; }

 protected:
  explicit poll_waiter(std::chrono::milliseconds keep_alive_interval) : keep_alive_interval_(keep_alive_interval) {}
  ~poll_waiter() = default;

  /// Whether a poll has something to return or to do. Called with the lock held.
  [[nodiscard]] virtual bool has_ready() = 0;
  /// Wakes the waiting thread or callback if it has a reason to continue. The caller must not hold the lock.
  void wake_waiter();
  /// Marks the consumer as closed, so that waits for records end at once. Call it with the lock held, and wake_waiter()
  /// afterwards.
  void close() noexcept { closed_ = true; }
  [[nodiscard]] std::unique_lock<std::mutex> lock() const { return std::unique_lock(mutex_); }
  /// Calls `function` with the lock held.
  template <class Function>
  auto locked(const Function& function) const {
    const std::lock_guard guard(mutex_);
    return function();
  }
  [[nodiscard]] bool is_woken() const noexcept { return woken_.load(std::memory_order_relaxed); }

 private:
  const std::chrono::milliseconds keep_alive_interval_;
  system::wakeup_flag wakeup_flag_;
  std::atomic<bool> woken_{false};
  std::atomic<bool> loops_stopped_{false};
  std::atomic<bool> abandoned_{false};
  std::atomic<bool> closed_{false};
  std::atomic<std::uint32_t> wakeups_{0};
  static_assert(std::atomic<std::uint32_t>::is_always_lock_free, "a signal handler increments it");

  mutable std::mutex mutex_;  // guards what follows, and the queues and partition state of the derived engine
  bool listening_ = false;    // a thread is in wait()
  std::function<void()> again_;
};

}  // namespace kafka::client
