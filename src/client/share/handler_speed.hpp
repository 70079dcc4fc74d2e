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
    if (spent > quick_record * std::max<std::int64_t>(static_cast<std::int64_t>(succeeded), 1)) {
      proof_needed_ = proof_after_slow;
    } else if (std::size_t needed = proof_needed_; needed > 0) {
      // If another worker has changed the value meanwhile, its news is as good.
      proof_needed_.compare_exchange_strong(needed, needed - std::min(needed, succeeded));
    }
  }
  /// For share_demand::brokers_max.
  [[nodiscard]] std::size_t brokers_max(std::size_t free_workers) const noexcept {
    return proof_needed_ == 0 ? SIZE_MAX : free_workers;
  }

 private:
  static constexpr std::chrono::milliseconds quick_record{100};
  static constexpr std::size_t proof_after_slow = 20;

  /// How many more records the handler must finish quickly before it counts as quick.
  std::atomic<std::size_t> proof_needed_{1};
};

}  // namespace kafka::client
