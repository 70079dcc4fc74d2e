// SPDX-License-Identifier: Apache-2.0
// The types that kafka::admin uses for producers and their transactions (KIP-664).
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/group_admin.hpp>
#include <kafka/language.hpp>
#include <kafka/types.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// An idempotent producer, as the leader of a partition knows it.
struct active_producer {
  std::int64_t producer_id = -1;
  std::int32_t epoch = -1;
  std::int32_t last_sequence = -1;
  timestamp_ms last_timestamp = -1;
  /// The epoch of the coordinator that last ended one of the producer's transactions in this partition.
  std::int32_t coordinator_epoch = -1;
  /// The offset at which the producer's open transaction begins in this partition; -1: none is open.
  std::int64_t transaction_start = -1;

  friend bool operator==(const active_producer&, const active_producer&) = default;
};

struct partition_producers {
  topic_partition partition{};
  std::vector<active_producer> producers{};
  error failure{};
};

enum class transaction_state : std::uint8_t {
  unknown,
  empty,
  ongoing,
  /// The outcome is decided; markers are being written.
  prepare_commit,
  prepare_abort,
  complete_commit,
  complete_abort,
  prepare_epoch_fence,
  dead,
};

/// Kafka's names: `Ongoing`, `PrepareCommit`, ...; or `Unknown`.
[[nodiscard]] std::string_view to_string(transaction_state state) noexcept;
/// Parses the names that to_string() returns. Ignores case. Empty for any other word.
[[nodiscard]] std::optional<transaction_state> parse_transaction_state(std::string_view text) noexcept;

/// Which transactions to list. The defaults select all.
struct transaction_filter {
  std::vector<transaction_state> states{};
  std::vector<std::int64_t> producer_ids{};
  /// Lists only the transactions that have been open for longer than this. Requires Kafka 3.8 or later.
  std::optional<std::chrono::milliseconds> open_for{};
};

struct transaction_listing {
  std::string transactional_id{};
  std::int64_t producer_id = -1;
  transaction_state state = transaction_state::unknown;
  /// Node id of the transaction's coordinator.
  std::int32_t coordinator = -1;

  friend bool operator==(const transaction_listing&, const transaction_listing&) = default;
};

struct transaction_list {
  /// Sorted by transactional id.
  std::vector<transaction_listing> transactions{};
  /// The brokers whose transactions are missing from the list.
  std::vector<broker_failure> failures{};
};

struct transaction_description {
  std::string transactional_id{};
  transaction_state state = transaction_state::unknown;
  std::int64_t producer_id = -1;
  std::int32_t epoch = -1;
  std::chrono::milliseconds timeout{0};
  /// When the latest transaction began, or -1. A broker may still report this time after the transaction has ended, so
  /// use `state` to see whether a transaction is open.
  timestamp_ms started = -1;
  /// The partitions that the transaction has written to, sorted.
  std::vector<topic_partition> partitions{};
  std::int32_t coordinator = -1;
  /// Why the id could not be described, such as transactional_id_not_found. Only `transactional_id` is meaningful then.
  error failure{};
};

/// An open transaction in one partition, as describe_producers reports it.
struct hanging_transaction {
  topic_partition partition{};
  std::int64_t producer_id = -1;
  std::int32_t epoch = -1;
  std::int32_t coordinator_epoch = -1;
};

/// The result of admin::fence_producers for one transactional id.
struct fenced_producer {
  std::string transactional_id{};
  /// The producer's new identity. Producers with an older epoch are rejected from now on.
  std::int64_t producer_id = -1;
  std::int32_t epoch = -1;
  error failure{};
};

}  // namespace kafka
KAFKA_END_EXPORTS
