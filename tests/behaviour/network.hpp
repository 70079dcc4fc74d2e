// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <optional>
#include <string>

#include "fleet/listeners.hpp"

namespace kafka::test::behaviour {

constexpr int nodes = 3;

enum class defect : std::uint8_t { refuses, is_off, is_silent };

/// Stands between the clients and the cluster, and counts their sockets. A process can have only one.
class network {
 public:
  explicit network(fake_cluster& cluster);

  /// Clients get `servers` bootstrap servers on `host`. Each client meets the defect at the first `broken` addresses
  /// that it tries, so that every seed draws the worst order. A host name has three addresses.
  void break_bootstrap(const std::string& host, int servers, std::size_t broken, defect how);
  /// From the first call on, connections pass the listeners of tests/fleet, which take more processor time.
  fleet::listeners& listeners();

  void omit_first_server() { servers_.erase(0, servers_.find(',') + 1); }
  [[nodiscard]] std::string servers_for_new_client() { return is_broken_.clear(), servers_; }
  [[nodiscard]] int sockets() const { return listeners_ ? listeners_->sockets : sockets_; }

 private:
  int connect(int socket, std::uint32_t host, unsigned port);

  fake_cluster& cluster_;
  std::vector<unsigned> ports_;
  std::string servers_;
  std::size_t broken_ = 0;
  defect defect_ = defect::refuses;
  /// By host and port.
  std::map<std::pair<std::uint32_t, unsigned>, bool> is_broken_;
  std::optional<fleet::listeners> listeners_;
  int sockets_ = 0;
};

}  // namespace kafka::test::behaviour
