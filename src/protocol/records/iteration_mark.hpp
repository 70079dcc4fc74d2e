// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <vector>

#include <kafka/record.hpp>
#include <kafka/types.hpp>

#include "protocol/records/record_chunk.hpp"

namespace kafka::client {

/// How far the application has iterated one poll's `records`. The consumer shares it with them, so that it can ask
/// after they were destroyed. Thread-safe; its lock comes after all others.
class iteration_mark {
 public:
  struct place {
    std::int64_t offset = 0;
    std::int32_t leader_epoch = -1;
  };

  explicit iteration_mark(const records& of) noexcept
      : count_(of.size()), fewest_left_(2 * count_), chunks_(of.chunks_) {}

  /// Gives `polled` a mark, before anybody iterates it. Throws std::bad_alloc.
  [[nodiscard]] static std::shared_ptr<iteration_mark> attach_to(records& polled) {
    return polled.mark_ = std::make_shared<iteration_mark>(polled);
  }

  /// The number of records that an iterator has moved beyond.
  [[nodiscard]] std::size_t passed() const noexcept { return steps() / 2; }
  /// The same, with the record at which the iterator has stopped if that was read.
  [[nodiscard]] std::size_t reached() const noexcept { return (steps() + 1) / 2; }
  /// False while the records were at most counted, unless an exception has destroyed them before their iteration.
  [[nodiscard]] bool has_begun() const noexcept { return steps() > 0 || was_unwound(); }
  /// Whether an exception has destroyed the records.
  [[nodiscard]] bool was_unwound() const noexcept { return was_unwound_.load(std::memory_order_relaxed); }
  [[nodiscard]] bool is_finished() const noexcept { return passed() == count_; }
  /// Once this holds, the other values are final.
  [[nodiscard]] bool is_destroyed() const noexcept { return is_destroyed_.load(std::memory_order_acquire); }
  /// The first record of each partition, among all but the first `skipped` records. Empty if the records were destroyed
  /// while has_begun() was false.
  [[nodiscard]] std::map<topic_partition, place> firsts_after(std::size_t skipped) const;

 private:
  friend class kafka::records;
  [[nodiscard]] std::size_t steps() const noexcept { return 2 * count_ - fewest_left_.load(std::memory_order_relaxed); }
  /// The records are being destroyed. Takes their chunks if firsts_after() still needs them.
  void end(std::vector<record_chunk>& chunks) noexcept;

  const std::size_t count_;
  std::atomic<std::size_t> fewest_left_;
  const int exceptions_before_ = std::uncaught_exceptions();
  std::atomic<bool> was_unwound_{false};
  std::atomic<bool> is_destroyed_{false};
  mutable std::mutex mutex_;
  /// Owned by the records, and then by `kept_`. Moving a vector leaves its elements in place.
  std::span<const record_chunk> chunks_;
  std::vector<record_chunk> kept_;
};

}  // namespace kafka::client
