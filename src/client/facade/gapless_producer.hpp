// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <utility>

#include <kafka/producer.hpp>

namespace kafka::client {

/// A producer with produce_rules::stops_partition_at_gap, for kafka-cli copy. A purge from a delivery handler would
/// come too late, because the step that reports a rejected batch may already send the next one.
struct gapless_producer {
  [[nodiscard]] static producer make(producer_config config) { return {gapless_producer(), std::move(config)}; }
};

}  // namespace kafka::client
