// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/admin.hpp>

namespace kafka::cli {

/// Spreads the replicas of these topics over `brokers`, and then the preferred leaders over those replicas, each with
/// the goals of choose_brokers. `replication_factor` 0 keeps that of each partition. Pure. Throws usage_error if there
/// are too few brokers.
[[nodiscard]] std::vector<replica_placement> plan_reassignment(const std::vector<topic_description>& topics,
                                                               const std::vector<node>& brokers,
                                                               std::size_t replication_factor);

/// Only adds replicas on `brokers`, or only removes some, with the same goals. The others keep their order. Out-of-sync
/// replicas are removed first, and the first in-sync replica never. Pure. Throws usage_error if there are too few
/// brokers.
[[nodiscard]] std::vector<replica_placement> plan_replication_factor(const std::vector<topic_description>& topics,
                                                                     const std::vector<node>& brokers,
                                                                     std::size_t replication_factor);

/// The partitions for which the plan changes something, the order of replicas included.
[[nodiscard]] std::vector<replica_placement> changes_of(const std::vector<replica_placement>& plan,
                                                        const std::vector<topic_description>& topics);

/// The format of Kafka's kafka-reassign-partitions.sh, a partition a line.
[[nodiscard]] std::string plan_text(const std::vector<replica_placement>& plan);
/// Reads this format. Throws usage_error.
[[nodiscard]] std::vector<replica_placement> parse_plan(std::string_view text);

}  // namespace kafka::cli
