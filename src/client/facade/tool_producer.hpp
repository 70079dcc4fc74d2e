// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <utility>
#include <vector>

#include <kafka/producer.hpp>

namespace kafka::client {

/// Creates producers for kafka-cli and kafka-bench, with produce_rules that the public configuration does not offer.
struct tool_producer {
  /// Sends no more records to a partition after one of that partition's batches was rejected or timed out. A purge from
  /// a delivery handler would come too late, because the producer may send the next batch before the handler learns of
  /// the failure.
  [[nodiscard]] static producer gapless(producer_config config) {
    return {tool_producer{.stops_partition_at_gap = true}, std::move(config)};
  }
  /// May create a topic only while it first waits for it. A long benchmark then ends if somebody deletes its topic.
  [[nodiscard]] static producer for_benchmark(producer_config config) {
    return {tool_producer{.recreates_topics = false}, std::move(config)};
  }
  /// The stalls of producer::metrics(), for a processor. That call would also start the health checks of brokers.
  [[nodiscard]] static std::vector<stall> stalls_of(const producer& sender);

  bool stops_partition_at_gap = false;
  bool recreates_topics = true;
};

}  // namespace kafka::client
