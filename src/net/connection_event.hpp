// SPDX-License-Identifier: Apache-2.0
// The events that a connection to a broker reports to the client's state machines.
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
/// The TCP connection is established. From now on, giving up this connection may waste the broker's work on the
/// handshake.
struct accepted {
  /// Connecting took long enough for TCP to have retransmitted its SYN. That suggests a host that is alive, but whose
  /// accept queue is full. Always false for a connection through a proxy.
  bool was_delayed = false;
  friend bool operator==(const accepted&, const accepted&) = default;
};
/// The handshake is done: requests may be sent, in the versions that the broker supports.
struct ready {
  protocol::api_versions versions;
  /// The descriptor of the connection's socket, for the observer's information; system::no_socket if there is none.
  native_descriptor socket = system::no_socket;
  friend bool operator==(const ready&, const ready&) = default;
};
/// The body of a response, without its header; a slice of the received frame.
struct response {
  request_id id = 0;
  shared_bytes body;
  /// The time between the arrival of the response's first byte and that of its last.
  steady_time::duration transfer{};
  friend bool operator==(const response&, const response&) = default;
};
/// More bytes of the oldest pending request have been sent, or more of its response have arrived. Reported a few times
/// per second, and only for a request or response whose transfer takes long.
///
/// Before `ready`, this event means that the peer has responded in the handshake. net::connection reports it before
/// writing the next step of the handshake.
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
/// The SASL session expires soon, so the client must reauthenticate (KIP-368). The code that owns the net::session
/// calls its log_in() with credentials that are valid for longer, or its renewal_failed(). net::connection does so
/// itself, and does not pass this event to its observer.
struct login_wanted {
  friend bool operator==(const login_wanted&, const login_wanted&) = default;
};
/// The connection has ended. Before this event, request_failed was reported for each request without a response; no
/// event follows. `why` is no error if the connection was closed on purpose, or because it was idle.
///
/// Because request_failed comes first, a request that is retried the moment it fails would go to the closed connection
/// again. Retries therefore wait for at least a millisecond.
struct closed {
  error why;
  refusal refused = refusal::none;
  friend bool operator==(const closed&, const closed&) = default;
};
}  // namespace event

using connection_event = std::variant<event::ready, event::response, event::progress, event::written_out,
                                      event::request_failed, event::login_wanted, event::closed, event::accepted>;

using protocol::identifies_cluster;

/// The error with which a connection is closed if its broker belongs to another cluster than the expected one.
[[nodiscard]] inline error foreign_cluster(const std::string& found, const std::string& expected) {
  return {broker_errc::rebootstrap_required,
          "the broker at this address belongs to cluster " + found + " instead of " + expected};
}

/// Called on the connection's strand, one event at a time, and never from inside a call to the connection.
class connection_observer {
 public:
  virtual void on_event(connection_id connection, connection_event& what) = 0;
  /// Whether a connection whose TCP connect is taking long may now start a further connect in parallel.
  virtual bool allows_overlap(connection_id /*connection*/) { return true; }

 protected:
  ~connection_observer() = default;
};

}  // namespace kafka::net
