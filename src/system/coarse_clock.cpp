// SPDX-License-Identifier: Apache-2.0
#include "system/coarse_clock.hpp"

#ifdef __linux__
#include <ctime>
#endif

namespace kafka::system {

std::chrono::steady_clock::time_point coarse_now() noexcept {
#ifdef __linux__
  // steady_clock is CLOCK_MONOTONIC. This is its value at the last timer tick.
  if (timespec now{}; ::clock_gettime(CLOCK_MONOTONIC_COARSE, &now) == 0) {
    return std::chrono::steady_clock::time_point(std::chrono::seconds(now.tv_sec) +
                                                 std::chrono::nanoseconds(now.tv_nsec));
  }
#endif
  return std::chrono::steady_clock::now();
}

}  // namespace kafka::system
