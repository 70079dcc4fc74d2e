// SPDX-License-Identifier: Apache-2.0
#include <winsock2.h>
#include <ws2tcpip.h>

#include <bit>
#include <climits>
#include <type_traits>
#include <utility>

#include "system/socket.hpp"

namespace kafka::system {

static_assert(std::is_same_v<native_descriptor, SOCKET> && no_socket == INVALID_SOCKET);

namespace {

/// Closes a socket without changing the last error.
struct owned_socket {
  explicit owned_socket(SOCKET socket) noexcept : handle(socket) {}
  owned_socket(const owned_socket&) = delete;
  owned_socket& operator=(const owned_socket&) = delete;
  ~owned_socket() {
    const int before = ::WSAGetLastError();
    if (handle != no_socket) close_socket(handle);
    ::WSASetLastError(before);
  }

  SOCKET handle;
};

int as_int(std::size_t size) noexcept {
  return std::in_range<int>(size) ? static_cast<int>(size) : INT_MAX;
}

bool read_address(decltype(::getsockname)& function, SOCKET socket, sockaddr_in& address) noexcept {
  int size = sizeof address;
  return function(socket, reinterpret_cast<sockaddr*>(&address), &size) == 0;
}

}  // namespace

int last_socket_error() noexcept {
  return ::WSAGetLastError();
}

// Never undone, because the thread of a DNS lookup may outlive every client.
void start_sockets() noexcept {
  [[maybe_unused]] static const int result = [] {
    WSADATA details;
    return ::WSAStartup(MAKEWORD(2, 2), &details);
  }();
}

SOCKET open_socket(int family, int type, int protocol) noexcept {
  start_sockets();
  return ::WSASocketW(family, type, protocol, nullptr, 0, WSA_FLAG_OVERLAPPED | WSA_FLAG_NO_HANDLE_INHERIT);
}

SOCKET accept_socket(SOCKET listener) noexcept {
  const SOCKET accepted = ::accept(listener, nullptr, nullptr);
  if (accepted != no_socket) prevent_inheritance(accepted);
  return accepted;
}

// Windows has no socketpair(), so this is a TCP connection over loopback.
bool open_socket_pair(std::array<SOCKET, 2>& ends) noexcept {
  const owned_socket listener(open_socket(AF_INET, SOCK_STREAM, IPPROTO_TCP));
  if (listener.handle == no_socket) return false;
  owned_socket first(open_socket(AF_INET, SOCK_STREAM, IPPROTO_TCP));
  if (first.handle == no_socket) return false;

  sockaddr_in address{};
  address.sin_family = AF_INET;
  ::inet_pton(AF_INET, "127.0.0.1", &address.sin_addr);
  const auto* const generic = reinterpret_cast<const sockaddr*>(&address);
  if (::bind(listener.handle, generic, sizeof address) != 0 || ::listen(listener.handle, SOMAXCONN) != 0 ||
      !read_address(::getsockname, listener.handle, address) || ::connect(first.handle, generic, sizeof address) != 0 ||
      !read_address(::getsockname, first.handle, address)) {
    return false;
  }
  for (;;) {
    owned_socket second(accept_socket(listener.handle));
    if (second.handle == no_socket) return false;
    // Another process may have connected first.
    sockaddr_in peer{};
    if (!read_address(::getpeername, second.handle, peer)) return false;
    if (peer.sin_port != address.sin_port || peer.sin_addr.s_addr != address.sin_addr.s_addr) continue;
    ends = {std::exchange(first.handle, no_socket), std::exchange(second.handle, no_socket)};
    const BOOL on = TRUE;
    for (const SOCKET end : ends) {
      ::setsockopt(end, IPPROTO_TCP, TCP_NODELAY, reinterpret_cast<const char*>(&on), sizeof on);
    }
    return true;
  }
}

void close_socket(SOCKET socket) noexcept {
  ::closesocket(socket);
}

void prevent_inheritance(SOCKET socket) noexcept {
  ::SetHandleInformation(std::bit_cast<HANDLE>(socket), HANDLE_FLAG_INHERIT, 0);
}

void prevent_sigpipe(SOCKET /*socket*/) noexcept {}

// That is the default here. SO_REUSEADDR would also allow a port on which another socket listens.
bool allow_rebinding(SOCKET /*socket*/) noexcept {
  return true;
}

int connect_result(SOCKET socket) noexcept {
  int result = 0;
  int size = sizeof result;
  const bool is_known = ::getsockopt(socket, SOL_SOCKET, SO_ERROR, reinterpret_cast<char*>(&result), &size) == 0;
  return is_known ? result : ::WSAGetLastError();
}

std::ptrdiff_t receive_some(SOCKET socket, std::span<std::byte> into) noexcept {
  return ::recv(socket, reinterpret_cast<char*>(into.data()), as_int(into.size()), 0);
}

std::ptrdiff_t send_some(SOCKET socket, std::span<const std::byte> bytes) noexcept {
  return ::send(socket, reinterpret_cast<const char*>(bytes.data()), as_int(bytes.size()), 0);
}

std::size_t unsent_bytes(native_descriptor /*socket*/) noexcept {
  return 0;
}

}  // namespace kafka::system
