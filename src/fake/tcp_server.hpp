// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>

#include "base/time.hpp"
#include "fake/cluster.hpp"
#include "net/tls/tls_context.hpp"

namespace kafka::fake {

struct accepted_socket;

/// Serves a cluster on loopback TCP in real time. Has its own thread, and one listening socket for each node. Makes no
/// decisions: it moves bytes, and wakes the cluster at its deadline.
class tcp_server {
 public:
  /// Opens the ports and starts the thread. The cluster's nodes then advertise these addresses. Throws
  /// std::system_error if a port cannot be opened. `tls`: null for connections without TLS.
  explicit tcp_server(const fake_cluster_options& options, std::shared_ptr<const net::tls_context> tls = nullptr);
  tcp_server(const tcp_server&) = delete;
  tcp_server& operator=(const tcp_server&) = delete;
  /// Stops the thread and closes everything.
  ~tcp_server();

  /// Runs `work` on the server's thread, performs the actions that result, and then returns. On the server's own
  /// thread, it calls `work` directly. Rethrows what `work` throws.
  void run(const std::function<void(cluster&, instant)>& work);

  /// Adds a running node with the next id, on any free port. Throws std::system_error.
  void add_node();

  /// Listens on one more port of the nodes' address, and passes each connection to `take` on the server's thread.
  /// Returns the port; 0 chooses a free one. Throws std::system_error.
  std::uint16_t add_service(std::uint16_t port, const std::function<void(accepted_socket&)>& take);

  /// See fake_cluster::set_bandwidth.
  void set_bandwidth(std::size_t bytes_per_second, std::int32_t node);
  /// Like cluster::swap_addresses(), and each node then listens on the port of the other. No other thread may call
  /// port() meanwhile.
  void swap_addresses(std::int32_t first, std::int32_t second);

  /// Applies to connections that begin afterwards.
  void set_tls(std::shared_ptr<const net::tls_context> tls);

  [[nodiscard]] std::uint16_t port(std::int32_t node) const;

 private:
  class impl;
  std::unique_ptr<impl> impl_;
};

}  // namespace kafka::fake
