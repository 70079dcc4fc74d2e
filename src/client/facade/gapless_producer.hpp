// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <utility>

#include <kafka/producer.hpp>

namespace kafka::client {

/// Creates a producer that sends no more records to a partition after one of that partition's batches has failed
/// (produce_rules::stops_partition_at_gap). `kafka-cli copy` needs this. A purge from a delivery handler would come too
/// late, because the step that reports a rejected batch may already send the next batch.
struct gapless_producer {
  [[nodiscard]] static producer make(producer_config config) { return {gapless_producer(), std::move(config)}; }
};

}  // namespace kafka::client
