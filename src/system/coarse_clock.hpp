// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>

namespace kafka::system {

/// How far coarse_now() is usually behind at most: the longest tick of Linux's timer.
inline constexpr std::chrono::milliseconds coarse_clock_lag{10};

/// A recent time of steady_clock, never a later one than its now(). On Linux, it is several times cheaper to read.
[[nodiscard]] std::chrono::steady_clock::time_point coarse_now() noexcept;

}  // namespace kafka::system
