// SPDX-License-Identifier: Apache-2.0
#include "bench/program/stopwatch.hpp"

#include "bench/program/system/resources.hpp"

namespace kafka::bench {

std::chrono::steady_clock::time_point process_start() {
  static const auto start = std::chrono::steady_clock::now();
  return start;
}

double milliseconds_since_start() {
  return std::chrono::duration<double, std::milli>(std::chrono::steady_clock::now() - process_start()).count();
}

process_usage process_usage::now() {
  const cpu_time used = process_cpu_time();
  return {std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count(), used.user_seconds,
          used.system_seconds};
}

}  // namespace kafka::bench
