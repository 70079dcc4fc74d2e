// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>

namespace kafka::test {

/// The first moment of a test that advances time by itself.
inline constexpr std::chrono::steady_clock::time_point start{std::chrono::hours(1)};

}  // namespace kafka::test
