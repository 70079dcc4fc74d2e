// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <memory>

#include "system/wakeup_pipe.hpp"

namespace kafka::system {

/// Wakes the one waiting thread, even from a signal handler, where a condition variable must not be used. A wake-up
/// that nobody waits for is kept for the next wait. Several wake-ups count as one.
///
/// Except on Linux, it needs a resource of the system, and the constructor throws kafka::error if it gets none.
class wakeup_flag {
 public:
  /// Async-signal-safe; leaves errno unchanged.
  void wake() noexcept;
  /// True after wake(), false if `until` came first.
  [[nodiscard]] bool wait_until(std::chrono::steady_clock::time_point until) noexcept;

 private:
  static constexpr int clear = 0;
  static constexpr int awaited = 1;
  static constexpr int set = 2;

  /// Returns after unblock(), also after one that came first, or after `timeout`. May return earlier.
  void block(std::chrono::nanoseconds timeout) noexcept;
  void unblock() noexcept;

  std::atomic<int> state_{clear};
#if defined(_WIN32)
  static std::shared_ptr<void> make_event();
  std::shared_ptr<void> event_ = make_event();
#elif !defined(__linux__)
  wakeup_pipe pipe_;
#endif
};

}  // namespace kafka::system
