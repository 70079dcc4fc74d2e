// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include <kafka/api_key.hpp>

#include "base/time.hpp"
#include "protocol/codec.hpp"

namespace kafka::net {

/// Identifies a connection. Never reused.
using connection_id = std::uint64_t;
/// Identifies a request of one client. Never reused. The correlation id of the protocol is only unique within a
/// connection.
using request_id = std::uint64_t;

/// A request for a connection to send: an encoded body, to which the connection adds size and header.
struct request {
  request_id id = 0;
  api_key key{};
  std::int16_t version = 0;
  protocol::encoded_message body = {};
  /// The deadline for the response. A missed deadline closes the connection, since all later responses on it would be
  /// late, too. It moves while a message is in transit; see transfer_watch.
  steady_time deadline = never;
  /// False for Produce with acks 0: the request is done when its last byte is written.
  bool expects_response = true;
  /// Progress does not move the deadline beyond this.
  steady_time deadline_max = never;
};

}  // namespace kafka::net
