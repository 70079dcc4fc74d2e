// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <limits>
#include <mutex>

#include <kafka/producer.hpp>

namespace kafka::cli {

/// Counts delivered and failed records. `note` is called on the producer's thread, everything else on any thread.
class delivery_count {
 public:
  void note(const delivery_result& result) {
    if (result) {
      delivered_.fetch_add(1, std::memory_order_relaxed);
    } else {
      keep_failure(result.error(), 1, first_failed_none);
    }
  }

  void note(const delivery_batch& batch) {
    if (batch) {
      delivered_.fetch_add(batch.count(), std::memory_order_relaxed);
    } else {
      const auto numbers = batch.opaques();
      const auto least = std::min_element(numbers.begin(), numbers.end());
      keep_failure(batch.error(), batch.count(), least == numbers.end() ? first_failed_none : *least);
    }
    const std::lock_guard lock(mutex_);
    noted_.notify_all();
  }

  /// Waits until a batch has made finished() exceed `known`, but at most for `patience`.
  void wait_for_more(std::uint64_t known, std::chrono::milliseconds patience) const {
    std::unique_lock lock(mutex_);
    noted_.wait_for(lock, patience, [&] { return finished() > known; });
  }

  [[nodiscard]] std::uint64_t delivered() const noexcept { return delivered_.load(std::memory_order_relaxed); }
  [[nodiscard]] std::uint64_t failed() const noexcept { return failed_.load(std::memory_order_acquire); }
  [[nodiscard]] std::uint64_t finished() const noexcept { return delivered() + failed(); }
  /// The first failure; no error if there was none.
  [[nodiscard]] error first_failure() const {
    const std::lock_guard lock(mutex_);
    return first_;
  }
  /// The smallest message::opaque of the batch that failed first; first_failed_none if no batch failed.
  [[nodiscard]] std::uint64_t first_failed() const {
    const std::lock_guard lock(mutex_);
    return first_failed_;
  }
  static constexpr std::uint64_t first_failed_none = std::numeric_limits<std::uint64_t>::max();

 private:
  void keep_failure(const error& why, std::uint64_t count, std::uint64_t number) {
    const std::lock_guard lock(mutex_);
    if (failed() == 0) {
      first_ = why;
      first_failed_ = number;
    }
    failed_.fetch_add(count, std::memory_order_release);
  }

  std::atomic<std::uint64_t> delivered_{0};
  std::atomic<std::uint64_t> failed_{0};
  mutable std::mutex mutex_;
  mutable std::condition_variable noted_;
  error first_;
  std::uint64_t first_failed_ = first_failed_none;
};

}  // namespace kafka::cli
