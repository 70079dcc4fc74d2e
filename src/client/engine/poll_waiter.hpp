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

/// Waits for something to poll, and wakes who waits: one thread in wait(), or a callback of on_ready(). Has the lock of
/// its consumer_reader. Who waits calls has_ready() and registers under that lock; who has added something under it
/// calls wake_waiter() afterwards. So nobody misses anything, and no woken thread meets a lock that its waker still
/// holds.
class poll_waiter {
 public:
  poll_waiter(const poll_waiter&) = delete;
  poll_waiter& operator=(const poll_waiter&) = delete;

  /// Waits until a poll may have something or must be called again anyway, or until wakeup(), `until`, or a nudge()
  /// after which `interrupted` returns true. Returns false in the last three cases. steady_time::min() does not wait.
  bool wait(steady_time until, const std::function<bool()>& interrupted = {});
  enum class ending : std::uint8_t { over, late, interrupted };
  /// Waits until `is_over` returns true; it is called after each nudge(). Interrupted by `stop`, and by any wakeup()
  /// after the first `wakeups`. Such a wakeup() also ends the next wait for records: a rebalance listener may have made
  /// this call inside a poll, which would otherwise continue to wait.
  [[nodiscard]] ending wait_for(const std::function<bool()>& is_over, std::uint32_t wakeups, steady_time until,
                                const std::stop_token& stop);
  /// Calls `again`, once, on any thread, as soon as a poll may have something, or after wakeup_ready() (at once if that
  /// is so already).
  void on_ready(std::function<void()> again);
  /// How often a waiting poll runs again, so that the group sees that somebody polls, and positions are stored.
  [[nodiscard]] std::chrono::milliseconds sign_interval() const noexcept { return sign_interval_; }

  /// Async-signal-safe.
  void wakeup() noexcept;
  /// As wakeup(), for who waits with on_ready(). Any thread, but no signal handler.
  void wakeup_ready() {
    wakeup();
    wake_waiter();
  }
  [[nodiscard]] std::uint32_t wakeups() const noexcept { return wakeups_; }
  /// Whether wakeup() was called since a poll last ended for it.
  [[nodiscard]] bool take_wakeup() noexcept { return woken_.exchange(false); }
  /// Makes a waiting thread check its condition again. Async-signal-safe.
  void nudge() noexcept { wakeup_flag_.wake(); }

  /// Ends the loops of consumer::run, also later ones. Async-signal-safe.
  void stop_loops() noexcept {
    loops_stopped_.store(true);
    nudge();
  }
  [[nodiscard]] bool loops_stopped() const noexcept { return loops_stopped_.load(std::memory_order_relaxed); }
  /// The user has destroyed the consumer, perhaps inside a listener or handler that a call of it has called. That call
  /// ends soon, and neither throws because of this nor calls anything of the user again.
  void abandon() noexcept {
    abandoned_.store(true);
    stop_loops();
  }
  [[nodiscard]] bool is_abandoned() const noexcept { return abandoned_.load(std::memory_order_relaxed); }
  [[nodiscard]] bool is_closed() const noexcept { return closed_; }

 protected:
  explicit poll_waiter(std::chrono::milliseconds sign_interval) : sign_interval_(sign_interval) {}
  ~poll_waiter() = default;

  /// With the lock held: whether a poll has something to return or to do.
  [[nodiscard]] virtual bool has_ready() = 0;
  /// Wakes who waits if there is something. Without the lock.
  void wake_waiter();
  /// With the lock held: from now on, nobody waits any more. wake_waiter() must follow.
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
  const std::chrono::milliseconds sign_interval_;
  system::wakeup_flag wakeup_flag_;
  std::atomic<bool> woken_{false};
  std::atomic<bool> loops_stopped_{false};
  std::atomic<bool> abandoned_{false};
  std::atomic<bool> closed_{false};
  std::atomic<std::uint32_t> wakeups_{0};
  static_assert(std::atomic<std::uint32_t>::is_always_lock_free, "a signal handler increments it");

  mutable std::mutex mutex_;  // guards what follows, and the engine's table, queue and inbox
  bool listening_ = false;    // a thread is in wait()
  std::function<void()> again_;
};

}  // namespace kafka::client
