// SPDX-License-Identifier: Apache-2.0
// client.dns.lookup=resolve_canonical_bootstrap_servers_only (KIP-235).
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/types.hpp>

#include "net/resolver.hpp"
#include "system/addresses.hpp"

namespace kafka::client {

/// Returns the host name of each address of `host`, or the address itself if it has no name that resolves back to it.
/// If `host` cannot be resolved, returns only `host`, so that the attempt to connect reports the problem. May block.
[[nodiscard]] std::vector<std::string> canonical_names(
    const std::string& host, const net::resolve_function& resolve,
    const std::function<std::string(const std::string&)>& name_of = system::name_of_address);

/// Looks up the canonical names of a valid bootstrap.servers setting. Each time the lookup of a host ends, `found` gets
/// all servers so far, on the executor, so a slow lookup does not delay the others. Destroying the result cancels this.
[[nodiscard]] std::unique_ptr<net::resolver> look_up_canonical_names(
    const io::executor_ptr& executor, const net::resolve_function& resolve, std::string_view bootstrap_servers,
    const std::function<void(std::vector<node>)>& found);

}  // namespace kafka::client
