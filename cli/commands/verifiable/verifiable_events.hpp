// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/acquired_records.hpp>
#include <kafka/error.hpp>
#include <kafka/group.hpp>
#include <kafka/record.hpp>
#include <kafka/types.hpp>

// The events of Kafka's verifiable producer and consumers, one JSON object per line, appended to a buffer.
// `now` is wall-clock time.
namespace kafka::cli {

/// A message as it was sent.
struct verifiable_message {
  std::string_view topic;
  /// Null: none.
  bytes_view key;
  std::string_view value;
};

/// The totals of a run.
struct verifiable_totals {
  std::uint64_t sent = 0;
  std::uint64_t acked = 0;
  std::int64_t target_throughput = -1;
  /// Acknowledged messages per second.
  double avg_throughput = 0;
};

/// The records of one partition from one poll.
struct consumed_range {
  topic_partition partition;
  std::uint64_t count = 0;
  std::int64_t offset_min = 0;
  std::int64_t offset_max = 0;
  /// Of the last record.
  std::int32_t leader_epoch = -1;
};

/// An event without data: startup_complete, shutdown_requested or shutdown_complete.
void append_event(std::string& out, timestamp_ms now, std::string_view name);
void append_send_success(std::string& out, timestamp_ms now, const verifiable_message& sent, std::int32_t partition,
                         std::int64_t offset);
void append_send_error(std::string& out, timestamp_ms now, const verifiable_message& sent, const error& failure);
void append_tool_data(std::string& out, timestamp_ms now, const verifiable_totals& totals);

/// `name`: partitions_assigned or partitions_revoked.
void append_partitions(std::string& out, timestamp_ms now, std::string_view name,
                       std::span<const topic_partition> partitions);
void append_record_data(std::string& out, timestamp_ms now, const record_view& record);
/// `count` is the number of records from the poll, even if the tool needed fewer.
void append_records_consumed(std::string& out, timestamp_ms now, std::uint64_t count,
                             std::span<const consumed_range> ranges);
/// `failure`: the error of the commit; no error if it succeeded.
void append_offsets_committed(std::string& out, timestamp_ms now, std::span<const group_offset> offsets,
                              const error& failure);

/// The events of the share consumer name each offset.
using offset_lists = std::map<topic_partition, std::vector<std::int64_t>>;
void append_reset_strategy(std::string& out, timestamp_ms now, std::string_view strategy);
void append_records_acquired(std::string& out, timestamp_ms now, const offset_lists& offsets);
/// `counts`: left out if empty.
void append_offsets_acknowledged(std::string& out, timestamp_ms now, const offset_lists& offsets, const error& failure,
                                 const std::map<decision, std::int64_t>& counts);

/// The class of the exception that Java's client would have thrown, as Java prints it:
/// `class org.apache.kafka.common.errors.NotLeaderOrFollowerException`, for example.
[[nodiscard]] std::string java_exception_class(const error& failure);

}  // namespace kafka::cli
