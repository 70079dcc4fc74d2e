// SPDX-License-Identifier: Apache-2.0
// Reassignments in progress, and what a plan will copy.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cli/session/admin_session.hpp"

namespace kafka::cli {

using moves_by_partition = std::map<topic_partition, reassignment>;
using replicas_by_partition = std::map<topic_partition, std::vector<std::int32_t>>;

/// Empty if the brokers are too old to list them, or if the user may not ask. `unknown` then says so. Throws other
/// errors.
[[nodiscard]] moves_by_partition running_moves(admin_session& admin, error& unknown);

/// Metadata lists the old and the new replicas of a moving partition together. This describes each topic once, with
/// only the new ones. Warns if a partition may be moving, but the cluster does not say.
[[nodiscard]] std::vector<topic_description> describe_after_moves(admin_session& admin, const std::string& command,
                                                                  std::vector<std::string> names);

/// The replicas of the plan's partitions, without those that `moves` are still adding. Omits unknown partitions.
[[nodiscard]] replicas_by_partition replicas_before(const std::vector<replica_placement>& plan,
                                                    const std::vector<topic_description>& topics,
                                                    const moves_by_partition& moves);

/// Starts the plan, after cancelling the running moves that it gives other replicas. A KRaft controller would mix both
/// targets: the move would never end, or end with another replication factor.
[[nodiscard]] std::vector<partition_result> start_reassignments(admin_session& admin,
                                                                const std::vector<replica_placement>& plan);

/// Whether it lacks a leader, or a replica is out of sync that no reassignment is adding. Pure.
[[nodiscard]] bool is_under_replicated(const std::string& topic, const partition_description& partition,
                                       const moves_by_partition& moves);

/// The size of each replica, by partition and broker, and the brokers whose sizes are known.
struct replica_sizes {
  std::map<std::pair<topic_partition, std::int32_t>, std::int64_t> bytes = {};
  std::set<std::int32_t> brokers = {};

  [[nodiscard]] std::optional<std::int64_t> of(const topic_partition& where, std::int32_t broker) const;
};

[[nodiscard]] replica_sizes sizes_of_replicas(const std::vector<log_directory>& directories);

/// Prints notices with the replicas and bytes that the plan copies, in total and to each broker.
void report_copies(admin_session& admin, const std::vector<replica_placement>& plan,
                   const replicas_by_partition& before);

}  // namespace kafka::cli
