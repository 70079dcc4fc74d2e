// SPDX-License-Identifier: Apache-2.0
#include "client/runtime/canonical_names.hpp"

#include <algorithm>
#include <utility>

#include "client/config/bootstrap_servers.hpp"

namespace kafka::client {

std::vector<std::string> canonical_names(const std::string& host, const net::resolve_function& resolve,
                                         const std::function<std::string(const std::string&)>& name_of) {
  const bool has_brackets = host.starts_with('[') && host.ends_with(']');
  std::vector<std::string> names = resolve(has_brackets ? host.substr(1, host.size() - 2) : host).addresses;
  if (names.empty()) return {host};
  for (std::string& address : names) {
    std::string name = name_of(address);
    if (name == address) continue;
    // The owner of an address can put any name into reverse DNS, so use the name only if it resolves back to the
    // address.
    const std::vector<std::string> confirmed = resolve(name).addresses;
    if (std::ranges::find(confirmed, address) != confirmed.end()) address = std::move(name);
  }
  return names;
}

std::unique_ptr<net::resolver> look_up_canonical_names(const io::executor_ptr& executor,
                                                       const net::resolve_function& resolve,
                                                       std::string_view bootstrap_servers,
                                                       const std::function<void(std::vector<node>)>& found) {
  // This resolver returns canonical host names in the `addresses` member of its results.
  auto lookups = std::make_unique<net::resolver>(
      executor, [resolve](const std::string& host) { return net::resolution{canonical_names(host, resolve), {}}; });
  std::vector<node> configured;
  (void)parse_bootstrap_servers(bootstrap_servers, configured);
  const auto servers = std::make_shared<std::vector<node>>();
  for (const node& server : configured) {
    lookups->resolve(server.host, [servers, server, found](const net::resolution& names) {
      const auto add = [&](const std::string& host) {
        const auto is_same = [&](const node& known) { return known.host == host && known.port == server.port; };
        if (std::ranges::none_of(*servers, is_same)) servers->push_back({server.id, host, server.port});
      };
      for (const std::string& name : names.addresses) add(name);
      if (names.addresses.empty()) add(server.host);  // the lookup could not run
      found(*servers);
    });
  }
  return lookups;
}

}  // namespace kafka::client
