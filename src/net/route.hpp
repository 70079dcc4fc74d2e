// SPDX-License-Identifier: Apache-2.0
// Where a connection to a broker goes, given an address map and a proxy. Pure.
#pragma once

#include <cstdint>
#include <string>

#include <kafka/error.hpp>

#include "base/address_map.hpp"

namespace kafka::net {

struct route {
  /// `host` may be an IPv6 address in brackets. `proxy` has an empty host if there is none.
  route(const address_map& addresses, const host_port& proxy, const std::string& host, std::int32_t port);

  /// The address from the metadata or from bootstrap.servers. TLS and SASL use this one.
  host_port advertised;
  /// The advertised address after broker.address.map is applied.
  host_port target;
  /// What the client resolves and opens a socket to: the proxy, or else the target.
  host_port first_hop;
  bool is_mapped = false;
  bool is_proxied = false;
  /// For errors, such as "via localhost:19092 (broker.address.map)". Empty for a direct connection.
  std::string via;

  /// The advertised address, followed by `via`.
  [[nodiscard]] std::string name() const;
  /// For an error whose subject is name(), moves `via` into the problem, because clients replace the subject with their
  /// own name for the broker. Returns other errors unchanged.
  [[nodiscard]] error explained(const error& why) const;
  /// The error of resolving or connecting to first_hop, with name() as its subject.
  [[nodiscard]] error unreachable(const error& why) const;
};

}  // namespace kafka::net
