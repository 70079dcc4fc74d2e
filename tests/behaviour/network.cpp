// SPDX-License-Identifier: Apache-2.0
#include "behaviour/network.hpp"

#include <endian.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <cerrno>
#include <stdexcept>
#include <thread>

#include "guarantees/cell.hpp"
#include "random/world/world.hpp"

namespace kafka::test::behaviour {
namespace {

// These ports exist only inside the process. The last two begin ranges.
constexpr unsigned silent_port = 7000;
constexpr unsigned advertised_port = 7001;
constexpr unsigned bootstrap_port = advertised_port + nodes;

/// Returns 0, or the number of an error.
int with_port(auto call, int socket, unsigned port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htobe16(static_cast<std::uint16_t>(port));
  return call(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0 ? 0 : errno;
}

std::string server_list(const std::string& host, int first_port, int count) {
  std::string out;
  for (int port = first_port; port < first_port + count; ++port) out += text(',', host, ':', port);
  return out.substr(1);
}

}  // namespace

network::network(fake_cluster& cluster)
    : cluster_(cluster), servers_(server_list("127.0.0.1", advertised_port, nodes)) {
  const int silent = ::socket(AF_INET, SOCK_STREAM, 0);
  if (with_port(::bind, silent, silent_port) != 0 || ::listen(silent, SOMAXCONN) != 0)
    throw std::runtime_error("the silent listener did not start");
  for (int node = 1; node <= nodes; ++node) {
    ports_.push_back(cluster.port(node));
    cluster.set_advertised_address(node, "127.0.0.1", int{advertised_port} + node - 1);
  }
  static network* const self = this;
  world::intercept_connects(advertised_port, advertised_port + 99, [](int socket, std::uint32_t host, unsigned port) {
    return self->connect(socket, host, port);
  });
}

void network::break_bootstrap(const std::string& host, int servers, std::size_t broken, defect how) {
  servers_ = server_list(host, bootstrap_port, servers);
  broken_ = broken;
  defect_ = how;
}

fleet::listeners& network::listeners() {
  if (listeners_) return *listeners_;
  servers_ = listeners_.emplace(cluster_, nodes, false).bootstrap_servers();
  std::thread([this] { listeners_->run_for(24h); }).detach();
  return *listeners_;
}

int network::connect(int socket, std::uint32_t host, unsigned port) {
  ++sockets_;
  if (port < bootstrap_port || !is_broken_.try_emplace({host, port}, is_broken_.size() < broken_).first->second)
    return with_port(::connect, socket, ports_[(port - advertised_port) % nodes]);
  if (defect_ == defect::refuses) return ECONNREFUSED;
  const int failure = with_port(::connect, socket, silent_port);
  if (failure != 0 || defect_ == defect::is_silent) return failure;
  // A connect is complete when its socket becomes writable, which a full socket never does.
  const std::string filler(65536, 0);
  while (::send(socket, filler.data(), filler.size(), MSG_DONTWAIT) > 0) continue;
  return EINPROGRESS;
}

}  // namespace kafka::test::behaviour
