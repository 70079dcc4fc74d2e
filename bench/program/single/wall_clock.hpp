// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <stop_token>

#include "bench/program/system/process.hpp"

namespace kafka::bench {

/// The wall clock, because it is the only one that programs in all languages can compare.
inline std::int64_t wall_ns() {
  return std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count();
}

inline std::int64_t ns_of(double seconds) {
  return static_cast<std::int64_t>(seconds * 1e9);
}

inline std::chrono::milliseconds ms_of(std::int64_t nanoseconds) {
  return std::chrono::ceil<std::chrono::milliseconds>(std::chrono::nanoseconds(nanoseconds));
}

/// Returns false if a stop is requested. It looks for that between sleeps, so that a short wait is one system call.
inline bool wait_until(std::int64_t time, const std::stop_token& stop) {
  constexpr std::int64_t longest_sleep = 200'000'000;
  for (std::int64_t now = 0; !stop.stop_requested() && (now = wall_ns()) < time;) {
    sleep_until_wall_time(std::min(time, now + longest_sleep));
  }
  return !stop.stop_requested();
}

}  // namespace kafka::bench
