// SPDX-License-Identifier: Apache-2.0
// Decides how far catch_up reads one partition.
//
// The target is a high watermark that was looked up during the call. It is fixed, so that a busy partition ends. A
// read_committed consumer cannot pass it before the transactions have ended that were open then.
//
// Compaction may replace an unread record by one beyond the target, so that its key would be missing. The consumer sees
// that as a gap in the log. The replacement lies before the end that the same fetch has reported, so after a gap the
// target moves to the partition's end, until the way there has no further gap.
#pragma once

#include <algorithm>
#include <cstdint>

namespace kafka::client {

/// What the consumer knows of an assigned partition. An offset that is not known is -1.
struct read_state {
  /// The offset after the processed records.
  std::int64_t processed = -1;
  /// These two are as last reported, which may be long ago.
  std::int64_t high_watermark = -1;
  std::int64_t readable_end = -1;
  /// See log_state::gap_end.
  std::int64_t gap_end = -1;
  bool is_paused = false;
};

class catch_up_target {
 public:
  /// `end` is the high watermark that a lookup has found, and `reported_before` the one that was known when it began.
  void on_looked_up(std::int64_t end, std::int64_t reported_before) noexcept {
    // The end moves back if the log is truncated.
    offset_ = is_known() ? std::min(offset_, end) : end;
    looked_up_ = end;
    reported_before_ = reported_before;
  }
  [[nodiscard]] bool is_known() const noexcept { return offset_ >= 0; }
  [[nodiscard]] std::int64_t offset() const noexcept { return offset_; }

  /// Whether the records up to the target are processed.
  [[nodiscard]] bool is_reached(const read_state& now) const noexcept {
    if (!is_known() || now.processed < offset_) return false;
    // A position beyond the end of the log is about to be reset, as after a seek or in a recreated topic.
    if (now.processed <= looked_up_) return true;
    return now.high_watermark != reported_before_ && now.processed <= now.high_watermark;
  }
  /// Call it once whenever is_reached() has become true. Returns whether the target has moved, because of a gap.
  [[nodiscard]] bool extend(const read_state& now) noexcept {
    const bool has_new_gap = now.gap_end > checked_end_;
    checked_end_ = now.processed;
    if (!has_new_gap || now.readable_end <= now.processed) return false;
    offset_ = now.readable_end;
    return true;
  }
  /// The number of offsets between the processed records and the latest end that is known.
  [[nodiscard]] std::int64_t lag(const read_state& now) const noexcept {
    if (now.processed < 0) return 0;
    return std::max({looked_up_, now.high_watermark, now.processed}) - now.processed;
  }

 private:
  std::int64_t offset_ = -1;
  std::int64_t looked_up_ = -1;
  std::int64_t reported_before_ = -1;
  /// The target covers the gaps up to here.
  std::int64_t checked_end_ = -1;
};

}  // namespace kafka::client
