// SPDX-License-Identifier: Apache-2.0
// TCP sockets become Unix sockets with names that belong to this process. These deliver inside the call that sends,
// and thousands of seeds a minute use up no ports.
#include <endian.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "random/world/process.hpp"
#include "random/world/scheduler.hpp"

using kafka::test::world::is_inside;
using kafka::test::world::process;

namespace {

unsigned next_port = 10'000;

struct {
  unsigned first_port = 1;
  unsigned last_port = 0;
  int (*handler)(int, std::uint32_t, unsigned) = nullptr;
} interception;

sockaddr_in as_ipv4(const sockaddr* address) {
  sockaddr_in internet{};
  std::memcpy(&internet, address, sizeof internet);
  return internet;
}

unsigned port_of(const sockaddr* address) {
  return be16toh(as_ipv4(address).sin_port);
}

template <class Call>
int with_local_name(Call call, int descriptor, unsigned port) {
  sockaddr_un name{};
  name.sun_family = AF_UNIX;  // a name that starts with a null byte is no file
  std::snprintf(name.sun_path + 1, sizeof name.sun_path - 1, "%u asio-kafka %d", port, ::getpid());
  return call(descriptor, reinterpret_cast<const sockaddr*>(&name), sizeof name);
}

template <class Call>
int as_internet_address(Call call, int descriptor, sockaddr* address, socklen_t* size) {
  sockaddr_un name{};
  socklen_t name_size = sizeof name;
  if (call(descriptor, reinterpret_cast<sockaddr*>(&name), &name_size) != 0) return -1;
  sockaddr_in internet{};
  internet.sin_family = AF_INET;
  internet.sin_addr.s_addr = htobe32(INADDR_LOOPBACK);
  internet.sin_port = htobe16(static_cast<std::uint16_t>(std::strtoul(name.sun_path + 1, nullptr, 10)));
  std::memcpy(address, &internet, sizeof internet);
  *size = sizeof internet;
  return 0;
}

}  // namespace

void kafka::test::world::intercept_connects(unsigned first_port, unsigned last_port,
                                            int (*handler)(int, std::uint32_t, unsigned)) {
  interception = {first_port, last_port, handler};
}

extern "C" {

int socket(int family, int type, int protocol) noexcept {
  return is_inside() ? KAFKA_REPLACED(socket)(AF_UNIX, type, 0) : KAFKA_REPLACED(socket)(family, type, protocol);
}

int bind(int descriptor, const sockaddr* address, socklen_t size) noexcept {
  if (!is_inside()) return KAFKA_REPLACED(bind)(descriptor, address, size);
  const unsigned port = port_of(address);
  return with_local_name(KAFKA_REPLACED(bind), descriptor,
                         port != 0 ? port : __atomic_fetch_add(&next_port, 1, __ATOMIC_RELAXED));
}

int connect(int descriptor, const sockaddr* address, socklen_t size) {
  if (!is_inside()) return KAFKA_REPLACED(connect)(descriptor, address, size);
  if (process* const own = process::current(); own && !own->adopt_socket(descriptor)) {
    errno = ENETDOWN;
    return -1;
  }
  const unsigned port = port_of(address);
  if (port < interception.first_port || port > interception.last_port)
    return with_local_name(KAFKA_REPLACED(connect), descriptor, port);
  errno = interception.handler(descriptor, be32toh(as_ipv4(address).sin_addr.s_addr), port);
  return errno == 0 ? 0 : -1;
}

int getsockname(int descriptor, sockaddr* address, socklen_t* size) noexcept {
  if (!is_inside()) return KAFKA_REPLACED(getsockname)(descriptor, address, size);
  return as_internet_address(KAFKA_REPLACED(getsockname), descriptor, address, size);
}

int getpeername(int descriptor, sockaddr* address, socklen_t* size) noexcept {
  if (!is_inside()) return KAFKA_REPLACED(getpeername)(descriptor, address, size);
  return as_internet_address(KAFKA_REPLACED(getpeername), descriptor, address, size);
}

}  // extern "C"
