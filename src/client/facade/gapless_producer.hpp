// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <kafka/producer.hpp>

namespace kafka::client {

/// A producer with produce_rules::stops_partition_at_gap, for kafka-cli copy. A purge from a delivery handler would
/// come too late, because the step that reports a rejected batch may already send the next one.
[[nodiscard]] producer make_gapless_producer(producer_config config);

}  // namespace kafka::client
