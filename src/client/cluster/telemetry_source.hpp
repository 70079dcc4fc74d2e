// SPDX-License-Identifier: Apache-2.0
// What the telemetry machine exchanges with the rest of a client.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include <kafka/error.hpp>
#include <kafka/types.hpp>

#include "client/cluster/wire.hpp"

namespace kafka::client {

/// The counts that the engine keeps on the application's side, and that the core cannot measure. The counters never
/// decrease.
struct application_counts {
  std::uint64_t records = 0;
  std::uint64_t bytes = 0;
  /// How long the application was busy with records.
  std::uint64_t handling_us = 0;
  /// For a share consumer: the numbers of records whose acknowledgement has a result, and whose acknowledgement has
  /// failed.
  std::uint64_t acknowledgements = 0;
  std::uint64_t acknowledgement_errors = 0;
  /// For a producer: the number of records that failed before they were in a batch.
  std::uint64_t unbatched_failures = 0;
};

/// The client whose metrics are pushed.
struct telemetry_source {
  enum class role : std::uint8_t { admin, producer, consumer, share_consumer };
  role is = role::admin;
  /// The resource attributes; empty ones are omitted.
  std::string rack = {};
  std::string transactional_id = {};
  std::string group_id = {};
  std::string group_instance_id = {};
  std::string member_id = {};
  /// Called before each push, on the strand; may also update member_id. May be null.
  std::function<application_counts()> read = {};
  /// Whether to use librdkafka's labels, `member_id` and a numeric `node.id`, instead of Java's `group_member_id` and
  /// `node_id`.
  bool has_librdkafka_labels = false;
};

/// The result of event::instance_id_wanted.
struct instance_id_result {
  operation_id operation = 0;
  uuid id;
  error failure;
};

}  // namespace kafka::client
