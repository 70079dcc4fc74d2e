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
  /// Of keys and values; only records with notes count.
  std::uint64_t bytes = 0;

  record_amount& operator+=(const record_amount& more) noexcept {
    records += more.records;
    bytes += more.bytes;
    return *this;
  }
};

/// A record without a result is in exactly one of `waiting`, `queued`, `ready` and `in_flight`.
struct produce_status {
  struct partition {
    partition_view leader;
    /// In the accumulator.
    record_amount queued;
    /// In line to be sent, for the first time or again.
    record_amount ready;
    /// In requests: `unsent` and `unanswered` of the brokers.
    std::uint64_t in_flight = 0;

    // Since the start.
    std::uint64_t appended = 0;
    /// In requests that were sent and have ended. A retry counts again.
    record_amount sent;
    std::uint64_t acknowledged = 0;
    /// The sequence number after the last one that was acknowledged.
    std::int32_t next_sequence = 0;
  };
  struct topic {
    /// For the topic's metadata; only records with notes count.
    record_amount waiting;
    steady_time refreshed_at{};
    std::map<std::int32_t, partition> partitions;
  };
  struct broker {
    /// Records in requests that no connection has taken yet, and in those that wait for their response.
    std::uint64_t unsent = 0, unanswered = 0;
    /// Requests that repeated a batch, since the start.
    std::uint64_t retries = 0;
  };

  std::map<std::string, topic, std::less<>> topics;
  std::map<std::int32_t, broker> brokers;
};

}  // namespace kafka::client
