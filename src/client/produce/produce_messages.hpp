// SPDX-License-Identifier: Apache-2.0
// What a producer's machines and its engine pass to each other.
#pragma once

#include <cstdint>
#include <memory>
#include <variant>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/producer.hpp>
#include <kafka/types.hpp>

#include "base/time.hpp"
#include "client/cluster/wire.hpp"

namespace kafka::client {

struct producer_batch;

/// A batch with its final result: delivered or failed.
struct completed_batch {
  std::shared_ptr<producer_batch> batch;
  error failure;
  /// The offset of the first record. -1 if the broker does not return it, as with acks=0 or after a failure.
  std::int64_t base_offset = -1;
  /// -1 unless the broker has set the timestamps itself (LogAppendTime).
  timestamp_ms log_append_time = -1;
  steady_time completed_at{};
};

/// The user's transaction calls.
namespace transaction_call {
struct init {};
struct begin {};
struct send_offsets {
  std::vector<group_offset> offsets;
  group_metadata group;
  /// Called when the coordinator has accepted the offsets, to check that the member was not fenced; see member_fence.
  /// If it is null, the coordinator alone decides.
  bool (*is_fenced)(const group_metadata& member) = nullptr;
};
/// Ends the transaction. All records appended so far are in batches with ids below `before`.
struct end {
  bool commit = true;
  std::uint64_t before = 0;
};
using any = std::variant<init, begin, send_offsets, end>;
}  // namespace transaction_call

struct completed_transaction_call {
  operation_id operation = 0;
  error failure;
  /// The transaction is open afterwards, and can be committed.
  bool leaves_open = false;
};

}  // namespace kafka::client
