// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "io/private_asio.hpp"
// The header above must come first.
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/system/error_code.hpp>
#include <chrono>
#include <cstdint>
#include <memory>

#include "fake/link_capacity.hpp"

namespace kafka::fake {

/// A TCP socket, or the broker's end of a delayed link.
using server_socket = boost::asio::generic::stream_protocol::socket;

/// For headers that do not include Asio.
struct accepted_socket {
  server_socket socket;
};

/// Puts a link with this round-trip time in front of a client of `node`, and returns the broker's end of it.
/// The link runs on the socket's executor until the broker's end is closed and everything has been delivered.
///
/// Bytes and the end of the stream take half the time in each direction and keep their order. The client's first bytes
/// start after one round trip, which its connect would have taken. Each direction holds a limited number of bytes, like
/// a TCP window, so a side that does not read still stops the other one.
///
/// Bytes leave no faster than the node's bandwidth in `links` allows at that time. The rest waits in the sockets.
[[nodiscard]] server_socket through_delayed_link(server_socket client, std::chrono::nanoseconds round_trip,
                                                 const std::shared_ptr<node_links>& links, std::int32_t node,
                                                 boost::system::error_code& failure);

}  // namespace kafka::fake
