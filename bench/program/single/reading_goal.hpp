// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>

namespace kafka::bench {

/// The common goal of all readers of a topic: a number of records, or the end of each partition. Thread-safe.
class reading_goal {
 public:
  /// Without `records`, the goal is reached when every partition's position is at or after its end.
  reading_goal(std::optional<std::uint64_t> records, std::map<std::int32_t, std::int64_t> ends);

  /// To be called with the number of records that a reader received. Returns how many of them, from the first one on,
  /// still count.
  [[nodiscard]] std::size_t admit(std::size_t records);
  /// To be called with a partition's position after that. Not needed if is_counted().
  void set_position(std::int32_t partition, std::int64_t position);

  /// Stops all readers.
  void give_up() noexcept { reached_.store(true, std::memory_order_relaxed); }

  /// Whether the goal is a number of records.
  [[nodiscard]] bool is_counted() const noexcept { return wanted_.has_value(); }
  /// Whether the goal is reached or a reader gave up.
  [[nodiscard]] bool reached() const noexcept { return reached_.load(std::memory_order_relaxed); }
  [[nodiscard]] std::uint64_t admitted() const noexcept { return admitted_.load(std::memory_order_relaxed); }

 private:
  const std::optional<std::uint64_t> wanted_;
  std::atomic<std::uint64_t> admitted_{0};
  std::atomic<bool> reached_{false};
  std::mutex mutex_;
  std::map<std::int32_t, std::int64_t> open_;
};

}  // namespace kafka::bench
