// SPDX-License-Identifier: Apache-2.0
// Results as text for a terminal. Control characters in names and errors are escaped.
#pragma once

#include <span>
#include <string>
#include <utility>
#include <vector>

#include "bench/program/result/result.hpp"

namespace kafka::bench {

[[nodiscard]] std::string summary_text(const run_result& run);
/// A column for each run, then their verdicts and the settings that differ.
[[nodiscard]] std::string comparison_text(std::span<const run_result> runs);
/// A line for each setting.
[[nodiscard]] std::string settings_text(const std::vector<std::pair<std::string, std::string>>& settings);

}  // namespace kafka::bench
