// SPDX-License-Identifier: Apache-2.0
// The workload and driver files of the OpenMessaging Benchmark. Both functions throw cli::usage_error, which names the
// file and the line. They return a warning for each key that they ignore.
#pragma once

#include <string>
#include <vector>

#include "bench/program/load/client_settings.hpp"

namespace kafka::bench {

std::vector<std::string> read_omb_workload(const std::string& path, workload& into);
std::vector<std::string> read_omb_driver(const std::string& path, workload& into, client_settings& clients);

}  // namespace kafka::bench
