// SPDX-License-Identifier: Apache-2.0
// What an interface on top of the producer engine can choose beyond producer_config.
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

/// Whether records failed for another reason than a timeout, a purge or the end of their producer.
[[nodiscard]] inline bool leaves_gap(const error& why) noexcept {
  return why != client_errc::cancelled && why != client_errc::closed && why != client_errc::timed_out;
}

class produce_flow;

/// The defaults are those of kafka::producer.
struct produce_rules {
  /// Every record has a note, and is admitted by a record_budget. buffer_memory then limits only idle buffers, and new
  /// buffers may start small once half of it is in use.
  bool has_notes = false;
  /// A compressed batch keeps its uncompressed records, too.
  bool keeps_uncompressed = false;
  /// The maximum number of records in a batch. It applies only to records that are appended one by one.
  std::int32_t batch_records_max = INT32_MAX;
  /// Records fail once brokers have reported their topic as unknown for this long. Unset: they fail at their timeout.
  std::optional<std::chrono::milliseconds> missing_topic_max = {};
  /// librdkafka, and not Java's client, is the model for which errors are retried, which retries count against
  /// `retries`, and which errors end a transactional producer.
  bool librdkafka_retries = false;
  /// See router::omit_unsupported_fields.
  bool omits_unsupported_fields = false;
  /// After a failure that leaves_gap(), no record is sent any more: all fail with `cancelled`.
  bool stops_at_gap = false;
  /// Like stops_at_gap, but only for the failed record's partition, and also after a timeout. Other partitions
  /// continue.
  bool stops_partition_at_gap = false;
  /// How many requests per broker may be in flight while their batches could still grow. Unset: in_flight_max, but at
  /// least five.
  std::optional<std::size_t> small_requests_max = {};
  /// Replaces each broker's flow control, so that simulations can compare it with another rule.
  std::unique_ptr<produce_flow> (*make_flow)() = nullptr;
};

}  // namespace kafka::client
