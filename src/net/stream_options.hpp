// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

#include <kafka/types.hpp>

#include "net/tls/certificate_judge.hpp"

struct sockaddr;

namespace kafka::net {

struct stream_options {
  /// Socket buffers in bytes; -1 leaves them to the operating system, which sizes them by itself.
  std::int32_t send_buffer_bytes = -1;
  std::int32_t receive_buffer_bytes = -1;
  /// In the place of socket(), connect() and close(); null: the system's. `connect` gets a socket that does not block,
  /// and returns 0 or the number of an error.
  std::function<native_descriptor(int family, int type, int protocol)> open = {};
  std::function<int(native_descriptor socket, const sockaddr* address, std::size_t size, const std::string& peer)>
      connect = {};
  std::function<void(native_descriptor socket)> close = {};
  /// Makes the judge for a peer, `host:port`; null: the settings alone decide.
  std::function<certificate_judge(const std::string& peer)> judge = {};
  /// SO_KEEPALIVE and TCP_NODELAY.
  bool keep_alive = true;
  bool no_delay = true;
};

}  // namespace kafka::net
