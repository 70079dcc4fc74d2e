// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include <kafka/error.hpp>

#include "base/time.hpp"

namespace kafka::client {

/// Builds the log lines about records that a producer drops. The first record is logged at once, and later ones are
/// summarized in one line per `interval`. Does no IO and reads no clock.
class drop_log {
 public:
  /// Counts a dropped record. Returns true if due_at() has changed.
  bool add(std::string_view topic, const error& why) {
    if (count_++ > 0) return false;
    first_ = "topic " + std::string(topic) + ": " + why.message();
    return true;
  }
  /// When to call take_line(); `never` if there is nothing to log.
  [[nodiscard]] steady_time due_at() const noexcept { return count_ > 0 ? quiet_until_ : never; }
  [[nodiscard]] std::string take_line(steady_time now) {
    quiet_until_ = now + interval;
    const std::uint64_t count = std::exchange(count_, 0);
    return "dropped " + std::to_string(count) + (count == 1 ? " record for " : " records, the first for ") + first_;
  }

 private:
  static constexpr std::chrono::seconds interval{10};

  std::uint64_t count_ = 0;
  std::string first_;
  steady_time quiet_until_ = steady_time::min();
};

}  // namespace kafka::client
