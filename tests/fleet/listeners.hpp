// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <list>
#include <string>
#include <vector>

#include <kafka/fake_cluster.hpp>

namespace kafka::test::fleet {

using clock = std::chrono::steady_clock;

/// Of each broker.
struct capacity {
  /// The inverse of max.connection.creation.rate.
  std::chrono::milliseconds accept{};
  /// Handshakes take turns.
  std::chrono::milliseconds handshake{};
  /// socket.listen.backlog.size
  std::size_t backlog = 50;
  /// max.connections
  std::size_t connections = SIZE_MAX;
};

/// Stands between the clients of this process and a cluster, and treats new connections as Linux and Kafka's
/// SocketServer do. A connection that has entered the accept queue costs the same whether or not its client has closed
/// it. There may be only one, in virtual time without preemption.
class listeners {
 public:
  enum class state : std::uint8_t {
    running,
    paused,    ///< The kernel still fills the accept queues, and receives requests.
    stopped,   ///< Connections end, and attempts are refused.
    vanished,  ///< Attempts get no response.
  };

  /// Changes the addresses that the nodes advertise.
  listeners(fake_cluster& cluster, int nodes, bool has_several_addresses);

  [[nodiscard]] const std::string& bootstrap_servers() const { return servers_; }
  void limit(const capacity& each) { capacity_ = each; }
  void set_state(state next);
  /// Nothing passes between calls.
  void run_for(std::chrono::milliseconds time);

  /// The sockets that clients have tried to connect, and those of them that have entered an accept queue.
  int sockets = 0;
  int queued = 0;

 private:
  struct broker;
  struct connection {
    broker* at = nullptr;
    int client = -1;
    int server = -1;
    /// What was written to the client's socket so that its connect does not complete.
    std::size_t filler = 0;
    clock::time_point begun_at{};
    clock::time_point repeats_at{};
  };
  struct broker {
    unsigned port = 0;
    std::list<connection*> connecting = {};
    std::deque<connection*> queue = {};
    std::deque<connection*> handshakes = {};
    std::size_t open = 0;
    clock::time_point accepts_at{};
    clock::time_point handshake_begins_at{};
  };

  int connect(int socket, broker& to);
  bool enqueue(connection& one);
  void advance(broker& one, clock::time_point now);
  void relay(connection& one);

  std::string servers_;
  capacity capacity_{.backlog = SIZE_MAX};
  state state_ = state::running;
  std::vector<broker> brokers_;
  std::deque<connection> connections_;
  int entrance_;
  int events_;
};

}  // namespace kafka::test::fleet
