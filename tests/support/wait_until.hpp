// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <functional>
#include <thread>

namespace kafka::test {

/// Returns whether `condition` became true within `timeout`. It is not called again after it has returned true.
inline bool wait_until(const std::function<bool()>& condition,
                       std::chrono::milliseconds timeout = std::chrono::seconds(30)) {
  using namespace std::chrono_literals;
  const auto begin = std::chrono::steady_clock::now();
  while (!condition()) {
    const auto waited = std::chrono::steady_clock::now() - begin;
    if (waited >= timeout) return false;
    // The pauses grow, so that a short wait ends promptly and a long one costs little.
    std::this_thread::sleep_for(std::clamp<std::chrono::nanoseconds>(waited / 4, 100us, 2ms));
  }
  return true;
}

}  // namespace kafka::test
