// SPDX-License-Identifier: Apache-2.0
// The figures of a report that are not charts. Each function returns an empty string if it has nothing to show.
#pragma once

#include <cstddef>
#include <span>
#include <string>

#include "bench/program/result/result.hpp"

namespace kafka::bench::html {

/// The name of a run in a comparison, as text: `B · title`. The letter tells equal titles apart.
[[nodiscard]] std::string run_label(std::span<const run_result> runs, std::size_t index);

[[nodiscard]] std::string key_figures(const run_result& run);
[[nodiscard]] std::string latency_table(const run_result& run);
/// Only if there is more than a warm-up and one measurement. `suffix` is text for the title.
[[nodiscard]] std::string phase_table(const run_result& run, const std::string& suffix);
[[nodiscard]] std::string broker_table(const run_result& run, const std::string& suffix);

/// These have a column for each run.
[[nodiscard]] std::string comparison_table(std::span<const run_result> runs);
[[nodiscard]] std::string accounts_table(std::span<const run_result> runs);
[[nodiscard]] std::string settings_table(std::span<const run_result> runs);

}  // namespace kafka::bench::html
