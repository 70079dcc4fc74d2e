// SPDX-License-Identifier: Apache-2.0
// The settings that decide where connections to brokers go: broker.address.map and socks5.*.
#pragma once

#include <kafka/config.hpp>
#include <kafka/error.hpp>

#include "base/syntax/address_map.hpp"

namespace kafka::client {

struct route_settings {
  address_map addresses = {};
  /// The SOCKS5 proxy. Its host is empty if there is no proxy.
  host_port proxy = {};
};

/// Errors: invalid_config, naming the property.
[[nodiscard]] error read_route_settings(const connection_config& config, route_settings& out);

}  // namespace kafka::client
