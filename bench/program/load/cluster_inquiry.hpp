// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include <kafka/admin.hpp>

#include "bench/program/load/workload.hpp"

namespace kafka::bench {

/// Leaves out what the brokers do not tell, or do not allow this client to see.
[[nodiscard]] cluster_facts ask_for_facts(admin& cluster, const std::vector<std::string>& topics);
/// Adds the known facts to the settings of a result, so that a comparison shows those that differ.
void add_facts(const cluster_facts& facts, named_values& settings);

}  // namespace kafka::bench
