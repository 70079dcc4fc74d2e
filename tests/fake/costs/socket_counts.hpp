// SPDX-License-Identifier: Apache-2.0
// Counts the traffic of this process by replacing functions of the C library, so no client has to report its own.
#pragma once

#include <atomic>
#include <cstdint>

namespace kafka::test {

/// From the clients' point of view. A thread that accepts connections is a server, and all others are clients.
struct socket_counts {
  std::atomic<std::int64_t> connections = 0;
  std::atomic<std::int64_t> sent = 0;
  std::atomic<std::int64_t> received = 0;
};
inline socket_counts traffic;

}  // namespace kafka::test
