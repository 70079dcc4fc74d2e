// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include <librdkafka/rdkafka.h>

#include "net/resolve.hpp"

namespace kafka::rdkafka {

/// The callback of rd_kafka_conf_set_resolve_cb().
using resolve_callback = int (*)(const char* host, const char* service, const addrinfo* hints, addrinfo** found,
                                 void* opaque);

/// Asks the application for the addresses of `peer`, which is "host:port".
[[nodiscard]] net::resolution resolve_with(resolve_callback resolve, void* opaque, const std::string& peer, int family);

}  // namespace kafka::rdkafka
