// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/types.hpp>

namespace kafka::client {

/// Parses `host:port[,host:port...]`, with IPv6 addresses in brackets, into nodes with ids -1, -2, ... A scheme in
/// front, as in `https://host:9092` or `SASL_SSL://host:9092`, is skipped. Errors: invalid_config, naming the part that
/// is wrong.
[[nodiscard]] error parse_bootstrap_servers(std::string_view text, std::vector<node>& out);

/// Whether any entry of `servers` is an Azure Event Hubs namespace, in any of Microsoft's clouds. The entries are
/// `host` or `host:port`, separated by commas.
[[nodiscard]] bool names_event_hubs(std::string_view servers);

}  // namespace kafka::client
