// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>

#include "base/time.hpp"

namespace kafka::client {

/// Wakes one waiting thread, even from a signal handler, where a condition variable must not be used. A wake-up that
/// nobody waits for is kept for the next wait. Several wake-ups count as one.
class wakeup_flag {
 public:
  /// Async-signal-safe; leaves errno unchanged.
  void wake() noexcept;
  /// True after wake(), false if `until` came first.
  [[nodiscard]] bool wait_until(steady_time until) noexcept;

 private:
  static constexpr int clear = 0;
  static constexpr int awaited = 1;
  static constexpr int set = 2;

  std::atomic<int> state_{clear};
};

}  // namespace kafka::client
