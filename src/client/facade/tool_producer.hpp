// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <utility>

#include <kafka/producer.hpp>

namespace kafka::client {

class producer_engine;

/// Creates producers for kafka-cli and kafka-bench, with produce_rules that the public configuration does not offer.
struct tool_producer {
  /// Writes every timestamp as it is: one before 1970, and -1 for a record that has none.
  ///
  /// Without a transaction to abort, it sends no more records to a partition after one of that partition's batches was
  /// rejected or timed out. A purge from a delivery handler would come too late, because the producer may send the next
  /// batch before the handler learns of the failure.
  [[nodiscard]] static producer for_copies(producer_config config) {
    const tool_producer wanted{.stops_partition_at_gap = config.transactional_id.empty(),
                               .allows_negative_timestamps = true,
                               .fills_timestamps = false};
    return {wanted, std::move(config)};
  }
  /// Accepts the timestamps before 1970 that an export can have.
  [[nodiscard]] static producer for_input(producer_config config) {
    return {tool_producer{.allows_negative_timestamps = true}, std::move(config)};
  }
  /// May create a topic only while it first waits for it. A long benchmark then ends if somebody deletes its topic.
  [[nodiscard]] static producer for_benchmark(producer_config config) {
    return {tool_producer{.recreates_topics = false}, std::move(config)};
  }
  /// For a processor, which shares its calls with the asynchronous one.
  [[nodiscard]] static std::shared_ptr<producer_engine> engine_of(const producer& sender);

  bool stops_partition_at_gap = false;
  bool recreates_topics = true;
  bool allows_negative_timestamps = false;
  bool fills_timestamps = true;
};

}  // namespace kafka::client
