// SPDX-License-Identifier: Apache-2.0
// What the parts of a client report for its statistics. The members have the meaning of librdkafka's JSON fields.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <librdkafka/rdkafka.h>

#include <kafka/metrics.hpp>

#include "base/time.hpp"

namespace kafka::rdkafka {

/// The values since the last statistics.
struct window {
  static constexpr std::size_t samples_max = 1024;

  void add(std::int64_t value) {
    if (samples.size() < samples_max) samples.emplace_back();
    samples[all.count % samples_max] = value;
    all.add(static_cast<std::uint64_t>(value));
  }

  summary all;
  /// The latest ones, for the percentiles.
  std::vector<std::int64_t> samples;
};

[[nodiscard]] inline std::int64_t microseconds_since(steady_time then) {
  return std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::steady_clock::now() - then).count();
}

/// The messages of a producer's partition.
struct sending_statistics {
  /// `msgs`
  std::uint64_t produced = 0;
  /// `msgq_*`
  std::uint64_t queued = 0, queued_bytes = 0;
  /// `xmit_msgq_*`
  std::uint64_t ready = 0, ready_bytes = 0;
  std::uint64_t in_flight = 0;
  /// `acked_msgid`, `next_ack_seq`
  std::uint64_t acknowledged = 0;
  std::int32_t next_sequence = 0;
};

struct partition_statistics {
  std::int32_t partition = RD_KAFKA_PARTITION_UA;
  /// The one that is read from or written to; it may be a follower.
  std::int32_t broker = -1;
  std::int32_t leader = -1;
  std::int32_t leader_epoch = -1;
  /// Sent by a producer, received by a consumer.
  std::uint64_t messages = 0, bytes = 0;
  sending_statistics sending = {};

  // Only of consumers.
  bool is_assigned = false;
  const char* fetch_state = "none";
  std::int64_t queued_messages = 0, queued_bytes = 0;
  std::int64_t query_offset = RD_KAFKA_OFFSET_STORED;
  std::int64_t next_offset = 0;
  std::int64_t app_offset = RD_KAFKA_OFFSET_INVALID;
  std::int64_t stored_offset = RD_KAFKA_OFFSET_INVALID;
  std::int32_t stored_epoch = -1;
  std::int64_t committed_offset = RD_KAFKA_OFFSET_INVALID;
  std::int32_t committed_epoch = -1;
  std::int64_t eof_offset = RD_KAFKA_OFFSET_INVALID;
  std::int64_t low_offset = RD_KAFKA_OFFSET_INVALID;
  std::int64_t high_offset = RD_KAFKA_OFFSET_INVALID;
  std::int64_t stable_offset = RD_KAFKA_OFFSET_INVALID;
};

struct topic_statistics {
  steady_time refreshed_at = std::chrono::steady_clock::now();
  window batch_bytes, batch_messages;
  std::vector<partition_statistics> partitions;
  /// Partition -1, with the messages that wait for metadata.
  partition_statistics unassigned = {};
};

/// `eos`
struct idempotence_statistics {
  const char* state = "Init";
  const char* transaction_state = "Init";
  bool may_send = false;
  std::int64_t producer_id = -1;
  std::int16_t producer_epoch = -1;
  std::uint64_t epochs = 0;
  steady_time changed_at = std::chrono::steady_clock::now();
  steady_time transaction_changed_at = changed_at;
};

/// `cgrp`
struct group_statistics {
  const char* state = "init";
  steady_time state_since{};
  /// -1: it is not known.
  std::int32_t coordinator = -1;
  const char* join_state = "init";
  std::uint64_t rebalances = 0;
  steady_time rebalanced_at{};
  std::string rebalance_reason;
  std::size_t assignment_size = 0;
};

/// The messages of a producer on their way to one broker.
struct broker_sending_statistics {
  /// `outbuf_msg_cnt`, `waitresp_msg_cnt`, `txretries`
  std::uint64_t unsent = 0, unanswered = 0, retries = 0;
};

struct role_statistics {
  /// Of a producer: messages whose delivery reports were not served yet.
  std::size_t messages = 0, bytes = 0;
  /// Partitions that are read by rd_kafka_consume_start().
  std::size_t simple_partitions = 0;
  std::optional<idempotence_statistics> idempotence;
  std::optional<group_statistics> group;
  std::map<std::string, topic_statistics> topics;
  /// By node id.
  std::map<std::int32_t, broker_sending_statistics> brokers;
};

}  // namespace kafka::rdkafka
