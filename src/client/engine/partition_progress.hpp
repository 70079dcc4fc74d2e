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

/// The offset of the next record to consume, and the leader epoch to commit with it.
struct progress_mark {
  std::int64_t offset = 0;
  std::int32_t leader_epoch = -1;
};

/// How far the application has got with a record that was read from the queue.
enum class progress_stage : std::uint8_t {
  /// A poll has returned the record, or its handler has been called. The application's commit() covers these records.
  received,
  /// The application has polled again or committed the record, or the record's handler has returned. Automatic commits,
  /// and those of loops and listeners, cover only these records.
  processed
};

/// How far the application lags behind the position up to which a partition was read from the queue. The default value
/// means that it does not lag. Only partition_table reads and changes this.
struct partition_progress {
  /// The first record that has not reached a progress_stage. It is valid only while `round` equals the table's counter
  /// for that stage, so a poll advances all partitions by incrementing one counter.
  struct backlog {
    progress_mark from;
    std::uint64_t round = 0;
  };
  backlog unreceived;
  backlog unprocessed;
  /// The application itself has committed this far into the unprocessed records.
  std::optional<progress_mark> committed;
  /// The offsets after the first unprocessed record that run_parallel has already processed.
  std::optional<processed_ranges> beyond;
};

/// A loop's progress with the records that it has read from one partition.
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
