// SPDX-License-Identifier: Apache-2.0
// Why a result may be below what the cluster can carry. Each function returns sentences, or nothing if it sees no
// cause.
#pragma once

#include <span>
#include <string>

#include "bench/program/result/result.hpp"

namespace kafka::bench {

/// For a headline: how many brokers got records, unless all did.
[[nodiscard]] std::string loaded_brokers_text(const run_result& run, const phase& of);
[[nodiscard]] std::string idle_brokers_text(const run_result& run, const phase& of);
/// Among the brokers that got records.
[[nodiscard]] std::string uneven_load_text(const phase& of);
/// For a phase that the generator's CPU has limited: what the next step needs.
[[nodiscard]] std::string machines_text(const run_result& run, const phase& of);
[[nodiscard]] std::string disk_budget_text(const search_answer& found);
/// The runs are called A, B and so on.
[[nodiscard]] std::string different_partitions_text(std::span<const run_result> runs);

}  // namespace kafka::bench
