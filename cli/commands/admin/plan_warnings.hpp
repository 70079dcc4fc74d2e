// SPDX-License-Identifier: Apache-2.0
// What may surprise in a reassignment plan. Each function returns sentences. Pure.
#pragma once

#include <string>
#include <vector>

#include "cli/commands/admin/replica_moves.hpp"

namespace kafka::cli {

/// Brokers that have replicas of these topics, and are not running.
[[nodiscard]] std::vector<std::string> drain_warnings(const std::vector<topic_description>& topics,
                                                      const std::vector<node>& running);

/// Brokers that have no rack, although others have one.
[[nodiscard]] std::vector<std::string> rack_warnings(const std::vector<node>& brokers);

/// Replicas that the plan drops, as an outdated one may, and new replicas on brokers that are not running.
[[nodiscard]] std::vector<std::string> start_warnings(const std::vector<replica_placement>& plan,
                                                      const replicas_by_partition& before,
                                                      const std::vector<node>& running);

}  // namespace kafka::cli
