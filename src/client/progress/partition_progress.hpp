// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/record.hpp>
#include <kafka/types.hpp>

#include "client/progress/processed_ranges.hpp"

namespace kafka::client {

[[nodiscard]] inline bool is_unknown_topic(const error& why) noexcept {
  return why == broker_errc::unknown_topic_or_partition || why == broker_errc::unknown_topic_id;
}

/// The offset of the next record to consume, and the leader epoch to commit with it.
struct progress_mark {
  std::int64_t offset = 0;
  std::int32_t leader_epoch = -1;
};

[[nodiscard]] inline progress_mark later_of(progress_mark one, progress_mark other) noexcept {
  if (other.offset > one.offset) return other;
  return one;
}

/// How far the application has got with a record that a poll has taken from the fetched_queue.
enum class progress_stage : std::uint8_t {
  /// A poll has returned the record, or its handler has been called. The application's commit() covers these records.
  received,
  /// The application has polled again or committed the record, or the record's handler has returned. Automatic commits,
  /// and those of loops and listeners, cover only these records.
  processed
};

/// How far the application lags behind the position up to which polls have taken a partition's records from the
/// fetched_queue. The default value means that the application does not lag. Managed by partition_table.
struct partition_progress {
  /// `from` is the first record that has not reached a progress_stage. It is valid only while `round` equals the
  /// partition_table's counter for that stage, so a poll advances all partitions by incrementing one counter.
  struct backlog {
    progress_mark from;
    std::uint64_t round = 0;
  };
  backlog unreceived = {};
  backlog unprocessed = {};
  /// If the application has explicitly committed records that still count as unprocessed: the offset after them.
  std::optional<progress_mark> committed = {};
  /// The offsets after the first unprocessed record that run_parallel has already processed.
  std::optional<processed_ranges> beyond = {};
  /// For each open_poll, by its round: its first record of this partition that no iteration has passed.
  std::map<std::uint64_t, progress_mark> open_polls = {};
  /// The latest commit. The records before it count as processed, even if no iteration has passed them.
  progress_mark latest_commit{-1};
  /// The offset at which polls have begun to read from this position.
  std::int64_t first_read = INT64_MAX;

  /// The records from `to` on will be read again, or are gone, so earlier polls and commits say nothing about them.
  void go_back_to(progress_mark to) {
    std::erase_if(open_polls, [&](const auto& poll) { return poll.second.offset >= to.offset; });
    if (latest_commit.offset > to.offset) latest_commit = to;
  }
};

/// The `records` of a poll, until the application has iterated to their end or destroyed them.
struct open_poll {
  std::shared_ptr<iteration_mark> mark;
  std::uint64_t round = 0;
  /// The partitions that have an entry in partition_progress::open_polls, and the iteration_mark::passed that it shows.
  std::vector<topic_partition> partitions = {};
  std::size_t passed = 0;
};

/// What the application does after the records of a poll.
enum class next_step : std::uint8_t { poll, loop, close };

/// How far a loop such as consumer::run has got with the records that it has read from one partition.
struct progress_report {
  /// The first record that is not yet received, and the first that is not yet processed. Each is empty if all records
  /// have reached that stage.
  std::optional<progress_mark> received = {};
  std::optional<progress_mark> processed = {};
  std::optional<processed_ranges> beyond = {};
  /// Records were processed since the last report.
  bool needs_commit = false;
};

}  // namespace kafka::client
