// SPDX-License-Identifier: Apache-2.0
// Where a connection to a broker goes, given an address map and a proxy. Pure.
#pragma once

#include <cstdint>
#include <string>

#include <kafka/error.hpp>

#include "base/syntax/address_map.hpp"

namespace kafka::net {

struct route {
  /// `host` may be an IPv6 address in brackets. `proxy` has an empty host if there is none.
  route(const address_map& addresses, const host_port& proxy, const std::string& host, std::int32_t port);

  /// The address from the metadata or from bootstrap.servers. TLS and SASL identify the broker by this address, even if
  /// the connection goes elsewhere.
  host_port advertised;
  /// The advertised address after broker.address.map is applied.
  host_port target;
  /// What the client resolves and opens a socket to: the proxy, or else the target.
  host_port first_hop;
  bool is_mapped = false;
  bool is_proxied = false;
  /// Describes the proxy or mapping in error messages, such as "via localhost:19092 (broker.address.map)". Empty for a
  /// direct connection.
  std::string via;

  /// The advertised address, followed by `via`.
  [[nodiscard]] std::string name() const;
  /// If the error's message begins with name() (error_fields::subject), moves `via` from there into the description of
  /// the problem. Clients replace the subject with their own name for the broker, which would drop `via`. Returns other
  /// errors unchanged.
  [[nodiscard]] error explained(const error& why) const;
  /// Rewrites an error from resolving or connecting to `first_hop`, so that its message begins with name() and says
  /// whether the proxy is the host that cannot be reached.
  [[nodiscard]] error unreachable(const error& why) const;
};

}  // namespace kafka::net
