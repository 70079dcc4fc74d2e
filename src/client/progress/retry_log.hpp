// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include <kafka/error.hpp>

#include "base/time.hpp"

namespace kafka::client {

/// Decides which failures of a loop are logged. In an outage, each of thousands of waiting records is retried, and
/// their lines would bury all others. So retries get ten lines at once, and then one a second. Pure.
class retry_log {
 public:
  /// The line for this failure. That of a retry also counts those that had none.
  [[nodiscard]] std::optional<std::string> line_for(const error& failure, bool is_retried, steady_time now) {
    if (!is_retried) return failure.what();
    if (busy_until_ > now + (burst - 1) * interval) {
      ++left_out_;
      return std::nullopt;
    }
    busy_until_ = std::max(busy_until_, now) + interval;
    std::string line = failure.what();
    const std::uint64_t others = std::exchange(left_out_, 0);
    if (others > 0) line += " (" + std::to_string(others) + " other retries were not logged)";
    return line;
  }

 private:
  static constexpr int burst = 10;
  static constexpr std::chrono::seconds interval{1};

  /// Each line moves it on by `interval`.
  steady_time busy_until_{};
  std::uint64_t left_out_ = 0;
};

}  // namespace kafka::client
