// SPDX-License-Identifier: Apache-2.0
#include "fake/costs/socket_counts.hpp"

#include <netinet/in.h>
#include <sys/socket.h>

#include "random/world/scheduler.hpp"

namespace {

using kafka::test::traffic;

thread_local bool is_server = false;

/// The cluster delays bytes by passing them through a pair of sockets without ports.
bool has_port(int descriptor) {
  sockaddr_in address{};
  socklen_t size = sizeof address;
  return getsockname(descriptor, reinterpret_cast<sockaddr*>(&address), &size) == 0 && address.sin_port != 0;
}

ssize_t counted(int descriptor, ssize_t written) {
  if (written > 0 && (!is_server || has_port(descriptor))) (is_server ? traffic.received : traffic.sent) += written;
  return written;
}

}  // namespace

extern "C" {

int accept4(int descriptor, sockaddr* address, socklen_t* size, int flags) {
  is_server = true;
  const int accepted = KAFKA_REPLACED(accept4)(descriptor, address, size, flags);
  if (accepted >= 0) ++traffic.connections;
  return accepted;
}

ssize_t send(int descriptor, const void* bytes, size_t size, int flags) {
  return counted(descriptor, KAFKA_REPLACED(send)(descriptor, bytes, size, flags));
}

ssize_t sendmsg(int descriptor, const msghdr* message, int flags) {
  return counted(descriptor, KAFKA_REPLACED(sendmsg)(descriptor, message, flags));
}

}  // extern "C"
