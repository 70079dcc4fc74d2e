// SPDX-License-Identifier: Apache-2.0
#include "client/engine/wakeup_flag.hpp"

#include <linux/futex.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <climits>

namespace kafka::client {

void wakeup_flag::wake() noexcept {
  static_assert(std::atomic<int>::is_always_lock_free);
  if (state_.exchange(set) != awaited) return;
  const int before = errno;
  ::syscall(SYS_futex, &state_, FUTEX_WAKE_PRIVATE, INT_MAX);
  errno = before;
}

bool wakeup_flag::wait_until(steady_time until) noexcept {
  for (;;) {
    int seen = clear;
    state_.compare_exchange_strong(seen, awaited);
    if (seen == set && state_.compare_exchange_strong(seen, clear)) return true;
    const steady_time now = std::chrono::steady_clock::now();
    if (now >= until) return false;
    const std::chrono::nanoseconds left = std::min<steady_time::duration>(until - now, std::chrono::hours(24));
    // The kernel's layout, which on 32-bit systems need not be that of the C library's timespec.
    const struct {
      long seconds;
      long nanoseconds;
    } timeout{static_cast<long>(left.count() / std::nano::den), static_cast<long>(left.count() % std::nano::den)};
    ::syscall(SYS_futex, &state_, FUTEX_WAIT_PRIVATE, awaited, &timeout);
  }
}

}  // namespace kafka::client
