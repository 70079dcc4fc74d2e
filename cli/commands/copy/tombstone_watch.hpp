// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include <kafka/types.hpp>

namespace kafka::cli::copying {

/// Tells whether the reader of a compacted partition may have missed a tombstone. Compaction removes one without a
/// trace, but no sooner than delete.retention.ms after it has removed the key's earlier records. So gaps in the log
/// are harmless as long as the copy was current within that time. Pure.
class tombstone_watch {
 public:
  /// It takes two compactions to remove a tombstone, and a follower may look up the ends only every 30 seconds.
  static constexpr std::int64_t shortest_retention_ms = 60'000;

  /// For a partition that is not compacted.
  tombstone_watch() = default;
  /// The reader continues at the offset `next`.
  tombstone_watch(std::int64_t retention_ms, std::int64_t next, timestamp_ms current_at)
      : retention_ms_(std::max(retention_ms, shortest_retention_ms)), next_(next), current_at_(current_at) {}

  /// The copy has no key whose unread tombstone compaction had found before this time.
  [[nodiscard]] timestamp_ms current_at() const noexcept { return current_at_; }
  /// Whether a stored current_at() lags so much that it is worth a write of its own.
  [[nodiscard]] bool is_outdated(timestamp_ms stored) const noexcept {
    return current_at_ - stored > retention_ms_ / 8;
  }

  /// Whether it is unsafe to continue at `offset`. True only once. `last_gap_end` returns what tool_consumer's function
  /// of that name does, and is rarely called.
  template <class Lookup>
  [[nodiscard]] bool doubts(std::int64_t offset, timestamp_ms now, const Lookup& last_gap_end) {
    const bool skips_offsets = offset > next_;
    const bool is_behind = now - current_at_ > retention_ms_;
    if (has_doubted_ || !skips_offsets || !is_behind) return false;
    has_doubted_ = last_gap_end() > next_;
    return has_doubted_;
  }

  /// The log had not got beyond `offset` at this time.
  void note_end(std::int64_t offset, timestamp_ms time) noexcept {
    if (!end_ || offset <= next_) end_ = {offset, time};
    note_position(next_);
  }
  void note_position(std::int64_t offset) noexcept {
    next_ = std::max(next_, offset);
    if (!end_ || end_->first > next_) return;
    current_at_ = std::max(current_at_, end_->second);
    end_.reset();
  }
  /// Later records were written after this one, whose timestamp is believed unless it is in the future.
  void note_record(std::int64_t offset, timestamp_ms timestamp, timestamp_ms now) noexcept {
    if (timestamp <= now) current_at_ = std::max(current_at_, timestamp);
    note_position(offset + 1);
  }

 private:
  std::int64_t retention_ms_ = INT64_MAX;
  std::int64_t next_ = 0;
  timestamp_ms current_at_ = 0;
  /// The earliest end that the reader has not reached, and its time.
  std::optional<std::pair<std::int64_t, timestamp_ms>> end_;
  bool has_doubted_ = false;
};

}  // namespace kafka::cli::copying
