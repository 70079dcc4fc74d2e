// SPDX-License-Identifier: Apache-2.0
// Where the records of a producer are at one moment.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include <kafka/types.hpp>

#include "base/time.hpp"
#include "client/cluster/cluster_view.hpp"

namespace kafka::client {

struct record_amount {
  std::uint64_t records = 0;
  /// The bytes of keys and values. Only records with a record_note, as librdkafka's API sends them, are counted.
  std::uint64_t bytes = 0;

  record_amount& operator+=(const record_amount& more) noexcept {
    records += more.records;
    bytes += more.bytes;
    return *this;
  }
};

/// A record that has no result yet is counted in at most one of `waiting`, `queued`, `ready` and `in_flight`.
struct produce_status {
  struct partition {
    partition_view leader;
    /// Records in the partition's queue in the accumulator.
    record_amount queued;
    /// Records in closed batches that wait to be sent, for the first time or again.
    record_amount ready;
    /// Records in requests. They also count as `unsent` or `unanswered` of their broker.
    std::uint64_t in_flight = 0;

    // The following counters are totals since the producer was created.
    std::uint64_t appended = 0;
    /// Records in requests that were sent and have ended. A record that is retried counts again.
    record_amount sent;
    std::uint64_t acknowledged = 0;
    /// The sequence number after the last one that was acknowledged.
    std::int32_t next_sequence = 0;
  };
  struct topic {
    /// Records that wait for the topic's metadata. Only records with a record_note, as librdkafka's API sends them, are
    /// counted.
    record_amount waiting;
    steady_time refreshed_at{};
    std::map<std::int32_t, partition> partitions;
  };
  struct broker {
    /// `unsent`: records in requests that no connection has taken yet. `unanswered`: records in requests that wait for
    /// their response.
    std::uint64_t unsent = 0, unanswered = 0;
    /// Requests that repeated a batch, since the start.
    std::uint64_t retries = 0;
  };

  std::map<std::string, topic, std::less<>> topics;
  std::map<std::int32_t, broker> brokers;
};

}  // namespace kafka::client
