// SPDX-License-Identifier: Apache-2.0
// The charts of a report, as cards. In a comparison, the colour stands for the run and the dashes for the figure.
#pragma once

#include <span>
#include <string>

#include "bench/program/result/result.hpp"

namespace kafka::bench::html {

/// Throughput, latency and backlog.
[[nodiscard]] std::string charts_over_time(std::span<const run_result> runs);
[[nodiscard]] std::string percentile_chart(std::span<const run_result> runs);
/// Latency against rate; empty if no run has searched.
[[nodiscard]] std::string search_chart(std::span<const run_result> runs);

}  // namespace kafka::bench::html
