// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>

#include <kafka/error.hpp>

#include "client/consume/processed_ranges.hpp"

namespace kafka::client {

[[nodiscard]] inline bool is_unknown_topic(const error& why) noexcept {
  return why == broker_errc::unknown_topic_or_partition || why == broker_errc::unknown_topic_id;
}

/// The offset of a next record, and the leader epoch to commit with it.
struct progress_mark {
  std::int64_t offset = 0;
  std::int32_t leader_epoch = -1;
};

/// How far the application has got with a record that was read from the queue.
enum class progress_stage : std::uint8_t {
  /// A poll has returned it, or its handler has been called. commit() covers these records.
  received,
  /// The application has polled again or committed it, or its handler has returned. All other commits cover these.
  processed
};

/// Where the application is behind the read position of a partition. A default value means that it is not behind.
/// Only partition_table reads and changes this.
struct partition_progress {
  /// The first record that has not reached a stage. It holds only while `round` is the table's round of that stage, so
  /// that a poll advances all partitions without visiting them.
  struct backlog {
    progress_mark from;
    std::uint64_t round = 0;
  };
  backlog unreceived;
  backlog unprocessed;
  /// The application itself has committed this far into the unprocessed records.
  std::optional<progress_mark> committed;
  /// What run_parallel has processed after the first unprocessed record.
  std::optional<processed_ranges> beyond;
};

/// What a loop has done with the records that it has read of a partition.
struct progress_report {
  /// Empty: all of them have reached this stage.
  std::optional<progress_mark> received = {};
  std::optional<progress_mark> processed = {};
  std::optional<processed_ranges> beyond = {};
  /// Records were processed since the last report.
  bool needs_commit = false;
};

}  // namespace kafka::client
