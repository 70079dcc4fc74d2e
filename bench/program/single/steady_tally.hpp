// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <limits>
#include <string_view>
#include <vector>

#include "bench/program/histogram.hpp"

namespace kafka::bench {

/// What a value of `steady` begins with, in the machine's byte order: the time at which its record was due, in
/// nanoseconds since the epoch. The lowest bit says whether that was in the producer's measurement.
[[nodiscard]] constexpr std::int64_t steady_stamp(std::int64_t due, bool is_measured) noexcept {
  return due - due % 2 + (is_measured ? 1 : 0);
}

/// The stamp that a value begins with; 0 if the value is too short.
[[nodiscard]] inline std::int64_t steady_stamp_of(std::string_view value) noexcept {
  std::int64_t due = 0;
  if (value.size() >= sizeof due) std::memcpy(&due, value.data(), sizeof due);
  return due;
}

/// Decides which records count for the consumer of `steady`, and adds their latencies. Times are those of the stamps.
class steady_tally {
 public:
  /// Records that were due before `created` are from an earlier run. With `follows_producer`, those count that the
  /// producer measures. Otherwise none do before count_between.
  steady_tally(std::int64_t created, bool follows_producer, fine_histogram& latencies) noexcept
      : created_(created), follows_producer_(follows_producer), latencies_(latencies) {}

  /// Records count if they were due in this time, however late they are read.
  void count_between(std::int64_t start, std::int64_t end) noexcept {
    start_ = start;
    end_ = end;
  }

  void note(std::int32_t partition, std::int64_t offset, std::string_view value, std::int64_t now) {
    const std::int64_t due = steady_stamp_of(value);
    // Other programs' values begin with anything.
    const bool is_stamp = due > 0 && due < now + clock_skew_max;
    if (!is_stamp || due < created_) {
      ++skipped_;
      if (is_stamp) oldest_skipped_ = std::max(oldest_skipped_, now - due);
      return;
    }
    const auto index = static_cast<std::size_t>(partition);
    if (index >= partitions_.size()) partitions_.resize(index + 1);
    partition_state& state = partitions_[index];
    if (offset < state.next_offset) return;  // read again after a rebalance
    state = {offset + 1, due};
    if (due >= end_ && !follows_producer_) return;
    ++arrived_;
    if (follows_producer_ ? due % 2 == 1 : due >= start_) latencies_.add(now - due);
  }

  /// The records in the latencies.
  [[nodiscard]] std::uint64_t counted() const noexcept { return latencies_.count(); }
  /// Those, and the records of this run that were due before them.
  [[nodiscard]] std::uint64_t arrived() const noexcept { return arrived_; }
  /// The records of earlier runs and other programs.
  [[nodiscard]] std::uint64_t skipped() const noexcept { return skipped_; }
  /// The highest age of a record that was skipped because of its age.
  [[nodiscard]] std::int64_t oldest_skipped() const noexcept { return oldest_skipped_; }
  /// Whether the partition had a record that was due after the measured time, so that no more will count.
  [[nodiscard]] bool is_past_end(std::int32_t partition) const noexcept {
    const auto index = static_cast<std::size_t>(partition);
    return index < partitions_.size() && partitions_[index].last_due >= end_;
  }

 private:
  static constexpr std::int64_t clock_skew_max = std::int64_t{86'400} * 1'000'000'000;
  static constexpr std::int64_t never = std::numeric_limits<std::int64_t>::max();

  struct partition_state {
    std::int64_t next_offset = 0;
    std::int64_t last_due = 0;
  };

  std::int64_t created_;
  bool follows_producer_;
  fine_histogram& latencies_;
  std::int64_t start_ = never;
  std::int64_t end_ = never;
  std::vector<partition_state> partitions_;
  std::uint64_t arrived_ = 0;
  std::uint64_t skipped_ = 0;
  std::int64_t oldest_skipped_ = 0;
};

}  // namespace kafka::bench
