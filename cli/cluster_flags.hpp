// SPDX-License-Identifier: Apache-2.0
// The options by which kafka-cli and kafka-bench select a cluster.
#pragma once

#include <chrono>
#include <string>

#include "cli/session/cluster_options.hpp"

namespace CLI {
class App;
}

namespace kafka::cli {

/// Adds -b, -X, -F, -c, --address-map and --socks5. `to` must outlive the parsing.
void add_cluster_flags(CLI::App& app, cluster_options& to);
/// Adds --log.
void add_log_flag(CLI::App& app, cluster_options& to);

/// After parsing: checks those options, and adds KAFKA_BROKERS and KAFKA_PROFILE. Throws usage_error.
[[nodiscard]] cluster_options selected_cluster(const CLI::App& app, cluster_options options);

/// The value of --timeout: seconds, such as 0.5, or a number with its unit, such as 500ms. Throws usage_error.
[[nodiscard]] std::chrono::milliseconds timeout_of(const std::string& text);

}  // namespace kafka::cli
