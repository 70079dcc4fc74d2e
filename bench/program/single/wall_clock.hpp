// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cerrno>
#include <chrono>
#include <cstdint>
#include <ctime>

namespace kafka::bench {

/// The wall clock, because it is the only one that programs in all languages can compare.
inline std::int64_t wall_ns() {
  return std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count();
}

/// The programs in bench/peers make the same system call.
inline void wait_until(std::int64_t time) {
  if (wall_ns() >= time) return;
  const timespec until{time / 1'000'000'000, time % 1'000'000'000};
  while (::clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &until, nullptr) == EINTR) continue;
}

}  // namespace kafka::bench
