// SPDX-License-Identifier: Apache-2.0
// How a run that looks for a limit adapts to the cluster and to its own machines. It changes no number that the user
// gave.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include <kafka/types.hpp>

#include "bench/program/load/workload.hpp"

namespace kafka::bench {

/// Rounds the partitions up to a multiple of the brokers.
void fit_to_brokers(workload& load, std::size_t brokers);
/// Gives each process of a search its first producers and members.
void fit_to_processes(workload& load);

/// Whether the controller loads these brokers evenly. It does not with several racks of several brokers: it advances
/// through the racks and within them at once, so nine partitions on three racks of three get three leaders.
[[nodiscard]] bool controller_places_evenly(const std::vector<node>& brokers);
/// The leader and followers of each partition after partition 0, which has the replicas `first`. The brokers lead in
/// turn, and the replicas are in as many racks as possible. Empty if there are too few brokers.
[[nodiscard]] std::vector<std::vector<std::int32_t>> place_replicas(const std::vector<node>& brokers,
                                                                    std::size_t partitions,
                                                                    const std::vector<std::int32_t>& first);

/// How many clients a search may use in all processes, if they are like this one and `fits` accepts them.
[[nodiscard]] client_counts most_clients(const workload& load, std::uint32_t partitions,
                                         const std::function<bool(client_counts)>& fits);

}  // namespace kafka::bench
