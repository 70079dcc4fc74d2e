// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>

#include <kafka/config.hpp>

#include "cli/session/interrupts.hpp"
#include "cli/session/topic_offsets.hpp"

namespace kafka::cli {

/// Finds the offset where the last N records of a partition begin, or the one after its first N. Offsets cannot be
/// counted instead, because transaction markers have some, and compaction leaves gaps. This class names windows to
/// read, until it has seen enough records. For the last N, it begins with the window at the end. Pure.
class record_search {
 public:
  enum class side : std::uint8_t { first, last };

  /// Searches a log from `oldest` up to, not including, `newest`. `count` >= 0.
  record_search(side from, std::int64_t oldest, std::int64_t newest, std::int64_t count);

  [[nodiscard]] bool finished() const noexcept { return finished_; }
  /// The offset where the last N records begin, or the one after the first N.
  [[nodiscard]] std::int64_t result() const noexcept { return result_; }
  /// The window to read next, without `window_end` itself.
  [[nodiscard]] std::int64_t window_begin() const noexcept { return begin_; }
  [[nodiscard]] std::int64_t window_end() const noexcept { return end_; }

  /// To be called for each record, in order. Records outside the window do not count.
  void count_record(std::int64_t offset);
  /// To be called when the window was read to its end.
  void end_window();

 private:
  void finish(std::int64_t result);

  const side from_;
  const std::int64_t oldest_;
  std::int64_t begin_;
  std::int64_t end_;
  /// Records still to be found.
  std::int64_t wanted_;
  std::int64_t found_ = 0;
  /// The last `wanted_` offsets of a window that is wider than that.
  std::deque<std::int64_t> offsets_;
  std::int64_t result_;
  bool finished_ = false;
};

/// Searches all partitions with a consumer of its own, and returns the result for each. Throws kafka::error, as
/// scan_spans does.
[[nodiscard]] std::map<topic_partition, std::int64_t> find_records(admin_session& admin, const consumer_config& config,
                                                                   record_search::side from, std::int64_t count,
                                                                   const std::map<topic_partition, range_bounds>& logs,
                                                                   std::chrono::milliseconds timeout,
                                                                   interrupts& interrupted);

}  // namespace kafka::cli
