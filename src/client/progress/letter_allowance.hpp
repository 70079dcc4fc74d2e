// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/failure_policy.hpp>
#include <kafka/metrics.hpp>
#include <kafka/types.hpp>

#include "base/time.hpp"

namespace kafka::client {

/// How many dead letters a consumer may still write on a guess, and which partitions wait because it has none left;
/// see failure_policy::letter_allowance. Thread-safe; its lock comes after all others.
class letter_allowance {
 public:
  /// A loop keeps this with a record that is held back. Its partition counts as stalled while any copy exists.
  using hold = std::shared_ptr<const void>;

  explicit letter_allowance(const failure_policy& policy) noexcept;

  /// Gives back one letter for each of these records. While no letter is missing, it only reads one value.
  void on_processed(std::size_t count = 1) noexcept {
    if (taken_.load(std::memory_order_relaxed) > 0) give_back(count);
  }
  /// Returns false if no letter is left.
  [[nodiscard]] bool take(steady_time now);

  /// For a record that take() has refused. `cause` is its failure.
  [[nodiscard]] hold hold_back(const topic_partition& where, const error& cause, steady_time now);
  [[nodiscard]] std::vector<stall> stalls(steady_time now) const;
  /// The error to log about the records that are held back, if one is due.
  [[nodiscard]] std::optional<std::string> take_log_line();

 private:
  struct held_partition {
    steady_time since;
    error last_error;
  };

  void give_back(std::size_t count) noexcept;
  /// With the lock.
  void refill(steady_time now) noexcept;

  /// Negative: no limit.
  const std::int32_t limit_;
  const std::chrono::milliseconds refill_interval_;

  mutable std::mutex mutex_;
  /// Changed only with the lock, as is `has_log_line_`.
  std::atomic<std::int64_t> taken_{0};
  /// The time up to which letters were given back.
  steady_time refilled_at_{};
  std::map<topic_partition, std::weak_ptr<held_partition>> held_;
  std::atomic<bool> has_log_line_{false};
  std::string log_line_;
  steady_time may_log_at_ = steady_time::min();
};

}  // namespace kafka::client
