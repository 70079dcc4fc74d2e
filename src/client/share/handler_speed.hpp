// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "base/time.hpp"

namespace kafka::client {

/// Decides at how many brokers a loop may wait at once. Each of them may send a record while the workers are busy,
/// which is harmless only if a worker will soon be free. Pure; any thread may use it.
class handler_speed {
 public:
  /// Failed records count towards `spent` only.
  void learn(steady_time::duration spent, std::size_t succeeded) noexcept {
    const auto records = std::max<std::int64_t>(static_cast<std::int64_t>(succeeded), 1);
    if (spent > quick_record * records) {
      quick_records_missing_ = quick_records_after_slow;
      return;
    }
    std::size_t missing = quick_records_missing_;
    // No retry: if another worker has changed the value meanwhile, its measurement is as recent as this one.
    if (missing > 0) quick_records_missing_.compare_exchange_strong(missing, missing - std::min(missing, succeeded));
  }
  [[nodiscard]] bool is_quick() const noexcept { return quick_records_missing_ == 0; }
  /// For share_demand::brokers_max.
  [[nodiscard]] std::size_t brokers_max(std::size_t free_workers) const noexcept {
    return is_quick() ? SIZE_MAX : free_workers;
  }

 private:
  static constexpr std::chrono::milliseconds quick_record{100};
  static constexpr std::size_t quick_records_after_slow = 20;

  /// How many more records the handler must finish quickly before it counts as quick.
  std::atomic<std::size_t> quick_records_missing_{1};
};

}  // namespace kafka::client
