// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include <kafka/consumer.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka::client {

/// What kafka-cli needs to know of a consumer, and the public class does not offer.
struct tool_consumer {
  /// An offset after the last gap in what was fetched of this partition, including prefetched batches; -1 if there was
  /// none. A gap is an offset that the log no longer has, as after compaction. Transaction markers and aborted records
  /// are no gaps. Compressed messages of the formats before Kafka 0.11 always look like one.
  [[nodiscard]] static std::int64_t last_gap_end(const consumer& reader, const topic_partition& partition);
};

}  // namespace kafka::client
KAFKA_END_EXPORTS
