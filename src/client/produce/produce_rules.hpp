// SPDX-License-Identifier: Apache-2.0
// The options that an API on top of the producer engine, such as that of librdkafka, can set in addition to
// producer_config.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>

#include <kafka/config.hpp>
#include <kafka/error.hpp>

namespace kafka::client {

/// The settings that may differ from topic to topic.
struct topic_settings {
  kafka::acks acks = acks::all;
  std::chrono::milliseconds linger{};
  std::chrono::milliseconds delivery_timeout{};
  /// How long the leader may wait for its replicas. Unset: as long as the client waits for the response.
  std::optional<std::chrono::milliseconds> acks_timeout = {};
  kafka::compression compression = compression::none;
  /// Unset: the codec's default.
  std::optional<std::int32_t> compression_level = {};
};

/// Data that the sender attaches to a record and gets back with the record's result. The engine never reads it.
using record_note = std::array<std::uint64_t, 5>;

/// Whether records have failed for a reason other than a timeout, a cancellation or purge, or the closing of their
/// producer. Sending later records would then leave a gap in the partition; see produce_rules::stops_at_gap.
[[nodiscard]] inline bool leaves_gap(const error& why) noexcept {
  return why != client_errc::cancelled && why != client_errc::closed && why != client_errc::timed_out;
}

class produce_flow;

/// The defaults are those of kafka::producer.
struct produce_rules {
  /// Every record has a record_note, and a record_budget limits the records instead of buffer_memory. buffer_memory
  /// then limits only idle buffers, and new buffers may start small once half of it is in use.
  bool has_notes = false;
  /// The interface's default for buffer_memory. Only a larger buffer allows more small batches in flight.
  std::size_t default_buffer_memory = 32U << 20U;
  /// A compressed batch keeps its uncompressed records, too.
  bool keeps_uncompressed = false;
  /// The maximum number of records in a batch. It applies only to records that are appended one by one.
  std::int32_t batch_records_max = INT32_MAX;
  /// Records fail once brokers have reported their topic as unknown for this long. If it is set, records also fail once
  /// their topic has been recreated without their partition. Unset: they fail at their timeout.
  std::optional<std::chrono::milliseconds> missing_topic_max = {};
  /// librdkafka, and not Java's client, is the model for which errors are retried, which retries count against
  /// `retries`, and which errors end a transactional producer.
  bool librdkafka_retries = false;
  /// Fields that a broker's API version lacks are left out of requests as librdkafka does, such as the instance id of a
  /// static member, although the request then does less.
  bool omits_unsupported_fields = false;
  /// After a failure for which leaves_gap() is true, no further record is sent: all fail with `cancelled`.
  bool stops_at_gap = false;
  /// Like stops_at_gap, but only for the failed record's partition, and also after a timeout. Other partitions
  /// continue.
  bool stops_partition_at_gap = false;
  /// With allow_auto_create_topics, waiting records make the broker create a deleted topic again.
  bool recreates_topics = true;
  /// Timestamps before 1970 are sent. Brokers accept them, unless they have to recompress the batch.
  bool allows_negative_timestamps = false;
  /// A timestamp of -1 stands for the current time. If not, a blocking send writes it as it is.
  bool fills_timestamps = true;
  /// How many requests per broker may be in flight while their batches could still grow. Unset: in_flight_max, but at
  /// least five.
  std::optional<std::size_t> small_requests_max = {};
  /// Replaces each broker's flow control, so that simulations can compare it with another rule.
  std::unique_ptr<produce_flow> (*make_flow)() = nullptr;
};

}  // namespace kafka::client
