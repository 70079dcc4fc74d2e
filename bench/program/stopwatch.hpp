// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>

#include "bench/program/system/resources.hpp"

namespace kafka::bench {

/// The time of the first call, which main makes when it begins.
[[nodiscard]] std::chrono::steady_clock::time_point process_start();

/// Milliseconds since main began.
[[nodiscard]] double milliseconds_since_start();

/// The resources that the whole process used, with all its threads.
struct process_usage {
  double seconds = 0;  ///< wall-clock time
  double cpu_user_seconds = 0;
  double cpu_system_seconds = 0;

  [[nodiscard]] static process_usage now();
  friend process_usage operator-(const process_usage& later, const process_usage& earlier) {
    return {later.seconds - earlier.seconds, later.cpu_user_seconds - earlier.cpu_user_seconds,
            later.cpu_system_seconds - earlier.cpu_system_seconds};
  }
};

}  // namespace kafka::bench
