// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <span>
#include <string>

#include "bench/program/result/result.hpp"

namespace kafka::bench {

/// Each run of a comparison has a colour of its own.
inline constexpr std::size_t compared_runs_max = 8;

/// The report of one run, or the comparison of several, which are labelled by their titles. It is one HTML document
/// that has no script and loads nothing. Throws std::invalid_argument for no run or more than `compared_runs_max`.
[[nodiscard]] std::string html_report(std::span<const run_result> runs);

}  // namespace kafka::bench
