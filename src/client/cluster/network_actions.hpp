// SPDX-License-Identifier: Apache-2.0
// What the machines of a client and its connections exchange. The machines include the headers of net only through this
// file.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/log.hpp>

#include "net/connection_event.hpp"

namespace kafka::client {

using net::connection_id;
using net::request_id;

namespace action {
struct write_log {
  log_level level = log_level::debug;
  std::string line;

  friend bool operator==(const write_log&, const write_log&) = default;
};
struct close_connection {
  connection_id connection = 0;
  error why;
};
struct open_connection {
  connection_id connection = 0;
  std::string host;
  std::int32_t port = 0;
  /// The cluster and the broker that must be at this address (KIP-1242); empty and -1 for any.
  std::string cluster_id = {};
  std::int32_t node_id = -1;
  /// No request needs the connection yet, so it is no error if the broker cannot be reached.
  bool is_early = false;
  /// The connection is for client telemetry or for silence_rule. The application is not told about its failures.
  bool is_telemetry = false;
  /// Whether the handshake may spend an extra round trip on verifying `cluster_id`; see net::broker_identity.
  bool verifies_cluster = false;
};
/// The responses to requests that were sent may come this much later, because a quota keeps the broker from reading
/// (KIP-219), or because the connection waits in the broker's accept queue.
struct postpone_answers {
  connection_id connection = 0;
  std::chrono::milliseconds by{};
};
struct send_request {
  connection_id connection = 0;
  net::request request;
};
}  // namespace action

/// What a step of the core asks of its driver's connections and log. The driver carries out the lists in this order,
/// each from the front:
/// - A connection is closed before another one to the same broker is opened. A request for a connection that the same
///   step closes must fail as one that was not written.
/// - A postponement applies only to the requests that were sent before it.
struct network_actions {
  std::vector<action::write_log> log;
  std::vector<action::close_connection> close;
  std::vector<action::open_connection> open;
  std::vector<action::postpone_answers> postpone;
  std::vector<action::send_request> send;
};

}  // namespace kafka::client
