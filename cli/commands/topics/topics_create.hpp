// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <map>
#include <vector>

#include <kafka/admin.hpp>

namespace kafka::cli {

/// How many partitions have each number of replicas once `moves` have ended.
[[nodiscard]] std::map<std::size_t, int, std::greater<>> replica_counts(const topic_description& topic,
                                                                        const std::vector<reassignment>& moves);

/// Fills in what `wanted` leaves open, as `topics create --like` does. `moves` may include those of other topics.
/// Throws kafka::error.
void complete_like(new_topic& wanted, const topic_description& topic, const config_description& configs,
                   const std::vector<reassignment>& moves);

}  // namespace kafka::cli
