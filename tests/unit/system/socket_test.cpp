// SPDX-License-Identifier: Apache-2.0
#include "system/socket.hpp"

#ifdef _WIN32
#include <winsock2.h>
#else
#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#endif

#include <array>
#include <string>
#include <vector>

#include "support/catch.hpp"
#include "system/addresses.hpp"
#include "system/wakeup_pipe.hpp"

namespace kafka::system {
namespace {

bool is_readable(native_descriptor descriptor, int timeout_ms) {
  pollfd one{descriptor, POLLIN, 0};
#ifdef _WIN32
  return ::WSAPoll(&one, 1, timeout_ms) == 1;
#else
  return ::poll(&one, 1, timeout_ms) == 1;
#endif
}

bool is_inherited(native_descriptor descriptor) {
#ifdef _WIN32
  DWORD flags = HANDLE_FLAG_INHERIT;
  ::GetHandleInformation(reinterpret_cast<HANDLE>(descriptor), &flags);
  return (flags & HANDLE_FLAG_INHERIT) != 0;
#else
  return ::fcntl(descriptor, F_GETFD) != FD_CLOEXEC;
#endif
}

TEST_CASE("a new socket is not inherited, and a failure to open one has a reason") {
  const native_descriptor one = open_socket(ipv4_family, SOCK_STREAM, 0);
  REQUIRE(is_socket(one));
  CHECK_FALSE(is_inherited(one));
  close_socket(one);

  const native_descriptor none = open_socket(12345, SOCK_STREAM, 0);
  const int reason = last_socket_error();
  CHECK(none == no_socket);
  CHECK_FALSE(is_socket(none));
  CHECK(reason != 0);
}

TEST_CASE("the ends of a socket pair are connected and not inherited") {
  std::array<native_descriptor, 2> ends{};
  REQUIRE(open_socket_pair(ends));
  char byte = 0;
  CHECK(::send(ends[0], "x", 1, 0) == 1);
  CHECK(::recv(ends[1], &byte, 1, 0) == 1);
  CHECK(byte == 'x');
  for (const native_descriptor end : ends) {
    CHECK_FALSE(is_inherited(end));
    close_socket(end);
  }
}

TEST_CASE("a socket receives what was sent and then the end, and sending to a closed peer fails without a signal") {
  std::array<native_descriptor, 2> ends{};
  REQUIRE(open_socket_pair(ends));
  const std::array sent{std::byte{1}, std::byte{2}};
  std::array<std::byte, 2> received{};
  CHECK(send_some(ends[0], sent) == 2);
  close_socket(ends[0]);
  CHECK(receive_some(ends[1], received) == 2);
  CHECK(received == sent);
  CHECK(receive_some(ends[1], received) == 0);
  // Where the pair is a TCP connection, the first bytes are accepted.
  while (send_some(ends[1], sent) >= 0) {
  }
  CHECK(last_socket_error() != 0);
  close_socket(ends[1]);
}

TEST_CASE("a wakeup pipe is readable from a wake-up until it is silenced") {
  wakeup_pipe one;
  CHECK_FALSE(is_inherited(one.descriptor()));
  one.silence();
  CHECK_FALSE(is_readable(one.descriptor(), 0));
  one.wake();
  CHECK(is_readable(one.descriptor(), 60'000));
  one.silence();
  CHECK_FALSE(is_readable(one.descriptor(), 0));
}

TEST_CASE("a literal address is converted to bytes and back, and is its own lookup result") {
  std::array<char, 16> place{};
  CHECK(address_text(address_bytes("192.0.2.1", place)) == "192.0.2.1");
  CHECK(address_text(address_bytes("2001:db8:0:0:0:0:0:1", place)) == "2001:db8::1");
  CHECK(address_bytes("broker", place).empty());
  CHECK(address_text("abc").empty());
  CHECK(look_up_host("127.0.0.1", any_family).addresses == std::vector<std::string>{"127.0.0.1"});
}

}  // namespace
}  // namespace kafka::system
