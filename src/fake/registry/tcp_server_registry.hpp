// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>

#include <kafka/fake_cluster.hpp>

#include "fake/registry/schema_store.hpp"
#include "fake/tcp_server.hpp"

namespace kafka::fake {

/// The state of a cluster's schema registry. Only the server's thread uses it.
struct served_registry {
  struct control {
    fake_cluster::registry_control_function function;
    std::size_t times;
  };

  std::size_t requests_max = 0;
  schema_store store = {};
  std::deque<fake_registry_request> requests = {};
  /// Shared, because a function may remove itself.
  std::map<fake_cluster::control_id, std::shared_ptr<control>> controls = {};
  /// Far above the ids of the brokers' control functions.
  fake_cluster::control_id last_control = fake_cluster::control_id{1} << 62U;
};

/// Serves the registry over HTTP on the server's address and thread, with one request for each connection. Returns the
/// port. Throws std::system_error.
std::uint16_t serve_registry(tcp_server& server, std::uint16_t port, const std::shared_ptr<served_registry>& registry);

}  // namespace kafka::fake
