// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "cli/session/admin_session.hpp"

namespace kafka::cli {

/// The brokers that are registered but not among the `running` ones, sorted by id. Before Kafka 4.0, only those that
/// have a replica are found, and their host is empty. `unknown` says why none could be found. Throws after a signal.
[[nodiscard]] std::vector<node> find_down_brokers(admin_session& admin, const std::vector<node>& running,
                                                  error& unknown);

}  // namespace kafka::cli
