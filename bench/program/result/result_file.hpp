// SPDX-License-Identifier: Apache-2.0
// The stored format of a run's result: one JSON object. README.md in this directory describes it.
#pragma once

#include <string>
#include <string_view>

#include "bench/program/result/result.hpp"

namespace kafka::bench {

inline constexpr unsigned result_version = 1;

/// One line, with its line feed.
[[nodiscard]] std::string result_json(const run_result& run);
/// Throws std::invalid_argument, which names the key, for anything but a result of a known version.
[[nodiscard]] run_result parse_result(std::string_view json);

/// The same for one entry of `phases`, without a line feed.
[[nodiscard]] std::string phase_json(const phase& one);
[[nodiscard]] phase parse_phase(std::string_view json);

}  // namespace kafka::bench
