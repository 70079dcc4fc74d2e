// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <utility>

#include <kafka/producer.hpp>

namespace kafka::client {

/// Creates a producer that sends no more records to a partition after one of that partition's batches was rejected or
/// timed out (produce_rules::stops_partition_at_gap). `kafka-cli copy` needs this. A purge from a delivery handler
/// would come too late, because the producer may send the next batch before the handler learns of the failure.
struct gapless_producer {
  [[nodiscard]] static producer make(producer_config config) { return {gapless_producer(), std::move(config)}; }
};

}  // namespace kafka::client
