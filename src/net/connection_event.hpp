// SPDX-License-Identifier: Apache-2.0
// What a connection reports, on its whole way from the session to the machines of a client.
#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <variant>

#include <kafka/broker_errc.hpp>
#include <kafka/error.hpp>

#include "base/refusal.hpp"
#include "base/shared_bytes.hpp"
#include "net/request.hpp"
#include "protocol/api.hpp"
#include "protocol/cluster_id.hpp"
#include "system/socket.hpp"

namespace kafka::net {

/// How long a host may take to accept a connection before another server or address is tried as well.
inline constexpr std::chrono::milliseconds overlap_delay{400};

namespace event {
/// TCP has connected, so the broker will spend a handshake on this connection, whatever the client does.
struct accepted {
  /// TCP had to repeat its attempt. So the host's accept queue is probably full, but it moves.
  bool was_delayed = false;
  friend bool operator==(const accepted&, const accepted&) = default;
};
/// The handshake is done: requests may be sent, in the versions that the broker supports.
struct ready {
  protocol::api_versions versions;
  /// For observers; system::no_socket without one.
  native_descriptor socket = system::no_socket;
  friend bool operator==(const ready&, const ready&) = default;
};
/// The body of a response, without its header; a slice of the received frame.
struct response {
  request_id id = 0;
  shared_bytes body;
  /// The time from its first byte to its last.
  steady_time::duration transfer{};
  friend bool operator==(const response&, const response&) = default;
};
/// More bytes of the oldest request have left, or more of its response have arrived. Reported a few times per second,
/// and only for messages that take long.
///
/// Before `ready`, this event means that the peer has responded in the handshake. The session's driver reports it
/// before writing the next step of the handshake.
struct progress {
  /// How much of the response has arrived, and its whole size. Both are 0 while the request is being sent.
  std::size_t arrived = 0;
  std::size_t size = 0;
  friend bool operator==(const progress&, const progress&) = default;
};
/// The last byte of a request that expects no response was written.
struct written_out {
  request_id id = 0;
  friend bool operator==(const written_out&, const written_out&) = default;
};
/// The request will get no response. `outcome` is not_written only if certainly none of its bytes was sent.
struct request_failed {
  request_id id = 0;
  error why;
  write_outcome outcome = write_outcome::unknown;
  friend bool operator==(const request_failed&, const request_failed&) = default;
};
/// The login expires soon (KIP-368). The session's driver calls log_in() with credentials that are valid for
/// longer, or calls renewal_failed(). The driver does not pass this event on.
struct login_wanted {
  friend bool operator==(const login_wanted&, const login_wanted&) = default;
};
/// The connection has ended. Each of its unanswered requests was reported as failed before; nothing follows. `why` is
/// no error if the connection was closed on purpose, or because it was idle.
///
/// Because of this order, a request that is retried the moment it fails would go to the same connection again. Every
/// back-off therefore lasts at least a millisecond.
struct closed {
  error why;
  refusal refused = refusal::none;
  friend bool operator==(const closed&, const closed&) = default;
};
}  // namespace event

using connection_event = std::variant<event::ready, event::response, event::progress, event::written_out,
                                      event::request_failed, event::login_wanted, event::closed, event::accepted>;

using protocol::identifies_cluster;

/// Why a connection ends whose broker belongs to another cluster.
[[nodiscard]] inline error foreign_cluster(const std::string& found, const std::string& expected) {
  return {broker_errc::rebootstrap_required,
          "the broker at this address belongs to cluster " + found + " instead of " + expected};
}

/// Called on the connection's strand, one event at a time, and never from inside a call to the connection.
class connection_observer {
 public:
  virtual void on_event(connection_id connection, connection_event& what) = 0;
  /// Whether a connection that no host has accepted may open a further socket now.
  virtual bool allows_overlap(connection_id /*connection*/) { return true; }

 protected:
  ~connection_observer() = default;
};

}  // namespace kafka::net
