// SPDX-License-Identifier: Apache-2.0
// What the clients share when a kafka::close_guard closes them.
#pragma once

#include <string_view>

#include <kafka/error.hpp>
#include <kafka/log.hpp>

namespace kafka::client {

/// Logs `failure`, if it is set. `client` is the kind of client, such as "producer".
void log_close_failure(const log_handler& log, std::string_view client, const error& failure);

}  // namespace kafka::client
