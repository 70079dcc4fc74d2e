// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "io/private_asio.hpp"
// The header above must come first.
#include <boost/asio/buffer.hpp>
#include <boost/system/error_code.hpp>
#include <cstddef>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <utility>

#include "fake/tcp_server_link.hpp"
#include "net/tls/tls_channel.hpp"

namespace kafka::fake {

/// The TLS layer of a client's connection. It works on the client's non-blocking socket, but does not own it.
class tls_socket {
 public:
  using socket = server_socket;
  using error_code = boost::system::error_code;

  explicit tls_socket(std::shared_ptr<const net::tls_context> context) : channel_(std::move(context)) {
    channel_.start();
  }

  /// Reads the socket once, decrypts everything that arrived into `room`, and passes it to `take` piece by piece. After
  /// an error other than would_block, nothing more arrives, but output may still be worth sending; see has_output().
  void read(socket& from, std::span<std::byte> room, const std::function<void(std::span<const std::byte>)>& take,
            error_code& failure);
  /// Encrypts plain bytes, and sends as many as the socket accepts. would_block: the socket accepts nothing now. Zero
  /// without an error: try again.
  std::size_t write(socket& to, std::span<const boost::asio::const_buffer> pieces, error_code& failure);
  /// Whether encrypted bytes wait for the socket.
  [[nodiscard]] bool has_output() const noexcept { return !channel_.outgoing().empty(); }
  /// Sends close_notify if the socket accepts it now.
  void close(socket& to);

  /// Once after the handshake: the subject of the client's certificate; empty before, afterwards and without one.
  [[nodiscard]] std::string take_subject();

 private:
  net::tls_channel channel_;
  bool is_subject_reported_ = false;
};

}  // namespace kafka::fake
