// SPDX-License-Identifier: Apache-2.0
// With KAFKA_SIM_TRACE set, prints what simulated clients send, receive and log. `who` tells the clients apart.
#pragma once

#include <string_view>

#include "net/connection_event.hpp"
#include "net/request.hpp"

namespace kafka::test::wire_trace {

void sent(const void* who, const net::request& request, std::string_view peer, steady_time now);
void heard(const void* who, const net::connection_event& event, std::string_view peer, steady_time now);
void logged(const void* who, std::string_view line, steady_time now);

}  // namespace kafka::test::wire_trace
