// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>

#include <kafka/config.hpp>

namespace kafka::client {

/// The maximum sizes of what a producer sends, in bytes. `batch` and `record` apply before compression.
struct produce_limits {
  /// The limit for a batch of several records.
  std::size_t batch = 0;
  /// The limit for a batch that holds a single record.
  std::size_t record = 0;
  /// The limit for a request with several batches, which count with their size after compression.
  std::size_t request = 0;
  /// Replaces `record` for a dead letter. Its record has been in a topic, and the consumer cannot go on without it.
  std::size_t letter = 0;
};

/// The limits that result from batch.size, max.request.size and the kind of cluster.
[[nodiscard]] produce_limits limits_of(const producer_config& config);

}  // namespace kafka::client
