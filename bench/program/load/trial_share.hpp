// SPDX-License-Identifier: Apache-2.0
// What the processes of a search tell each other. It passes through the cluster under test, so it is kept small.
// Readers throw std::invalid_argument for a text that the writer cannot have made.
#pragma once

#include <cstddef>
#include <initializer_list>
#include <limits>
#include <string>
#include <vector>

#include "bench/program/result/result.hpp"

namespace kafka::bench {

/// One figure of all processes.
struct spread {
  double sum = 0;
  double least = std::numeric_limits<double>::max();
  double most = std::numeric_limits<double>::lowest();
};

/// The figures must be finite.
[[nodiscard]] std::string figures_text(std::initializer_list<double> figures);
/// Each text has `count` figures.
[[nodiscard]] std::vector<spread> combine_figures(const std::vector<std::string>& texts, std::size_t count);

/// One process's part of a trial, with only the details that decide its outcome under these limits.
[[nodiscard]] std::string trial_text(phase own, const std::vector<latency_limit>& limits);
[[nodiscard]] phase combine_trials(const std::vector<std::string>& texts);

}  // namespace kafka::bench
