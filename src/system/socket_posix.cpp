// SPDX-License-Identifier: Apache-2.0
#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>

#include "system/socket.hpp"

namespace kafka::system {

namespace {

// macOS cannot create a socket and set the flag in one step. A child that is started in between inherits the socket.
#ifdef __APPLE__
constexpr int close_on_exec = 0;
#else
constexpr int close_on_exec = SOCK_CLOEXEC;
#endif

// Without this flag, the socket has the option of prevent_sigpipe().
#ifdef MSG_NOSIGNAL
constexpr int no_signal = MSG_NOSIGNAL;
#else
constexpr int no_signal = 0;
#endif

int prepared(int socket) noexcept {
  if (socket < 0) return no_socket;
  if constexpr (close_on_exec == 0) prevent_inheritance(socket);
  prevent_sigpipe(socket);
  return socket;
}

}  // namespace

int last_socket_error() noexcept {
  return errno;
}

void start_sockets() noexcept {}

int open_socket(int family, int type, int protocol) noexcept {
  return prepared(::socket(family, type | close_on_exec, protocol));
}

int accept_socket(int listener) noexcept {
#ifdef __APPLE__
  return prepared(::accept(listener, nullptr, nullptr));
#else
  return prepared(::accept4(listener, nullptr, nullptr, close_on_exec));
#endif
}

bool open_socket_pair(std::array<int, 2>& ends) noexcept {
  if (::socketpair(AF_UNIX, SOCK_STREAM | close_on_exec, 0, ends.data()) != 0) return false;
  for (const int end : ends) prepared(end);
  return true;
}

void close_socket(int socket) noexcept {
  ::close(socket);
}

void prevent_inheritance(int socket) noexcept {
  ::fcntl(socket, F_SETFD, FD_CLOEXEC);
}

// Asio passes MSG_NOSIGNAL on Linux. Elsewhere it relies on this option, which it sets only on sockets that it opens.
void prevent_sigpipe([[maybe_unused]] int socket) noexcept {
#ifdef SO_NOSIGPIPE
  const int on = 1;
  ::setsockopt(socket, SOL_SOCKET, SO_NOSIGPIPE, &on, sizeof on);
#endif
}

bool allow_rebinding(int socket) noexcept {
  const int on = 1;
  return ::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0;
}

int connect_result(int socket) noexcept {
  int result = 0;
  socklen_t size = sizeof result;
  return ::getsockopt(socket, SOL_SOCKET, SO_ERROR, &result, &size) == 0 ? result : errno;
}

std::ptrdiff_t receive_some(int socket, std::span<std::byte> into) noexcept {
  for (;;) {
    const std::ptrdiff_t count = ::recv(socket, into.data(), into.size(), 0);
    if (count >= 0 || errno != EINTR) return count;
  }
}

std::ptrdiff_t send_some(int socket, std::span<const std::byte> bytes) noexcept {
  for (;;) {
    const std::ptrdiff_t count = ::send(socket, bytes.data(), bytes.size(), no_signal);
    if (count >= 0 || errno != EINTR) return count;
  }
}

std::size_t unsent_bytes([[maybe_unused]] int socket) noexcept {
  int count = 0;
#if defined(__linux__)
  ::ioctl(socket, TIOCOUTQ, &count);
#elif defined(SO_NWRITE)
  socklen_t size = sizeof count;
  ::getsockopt(socket, SOL_SOCKET, SO_NWRITE, &count, &size);
#elif defined(FIONWRITE)
  ::ioctl(socket, FIONWRITE, &count);
#endif
  return count > 0 ? static_cast<std::size_t>(count) : 0;
}

}  // namespace kafka::system
