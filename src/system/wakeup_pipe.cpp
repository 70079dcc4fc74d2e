// SPDX-License-Identifier: Apache-2.0
#include "system/wakeup_pipe.hpp"

#ifdef _WIN32
#include <winsock2.h>
#else
#include <fcntl.h>
#include <unistd.h>
#endif

#include <cerrno>
#include <system_error>

#include <kafka/error.hpp>

#include "system/socket.hpp"

namespace kafka::system {

namespace {

/// Neither end blocks or is inherited.
bool open_pipe(std::array<native_descriptor, 2>& ends) noexcept {
#if defined(_WIN32)
  if (!open_socket_pair(ends)) return false;
  u_long on = 1;
  for (const SOCKET end : ends) ::ioctlsocket(end, static_cast<long>(FIONBIO), &on);
  return true;
#elif defined(__APPLE__)
  if (::pipe(ends.data()) != 0) return false;
  for (const int end : ends) {
    prevent_inheritance(end);
    ::fcntl(end, F_SETFL, O_NONBLOCK);
  }
  return true;
#else
  return ::pipe2(ends.data(), O_CLOEXEC | O_NONBLOCK) == 0;
#endif
}

}  // namespace

wakeup_pipe::wakeup_pipe() {
  if (!open_pipe(ends_))
    throw error(std::error_code(last_socket_error(), std::system_category()), "could not create the wakeup pipe");
}

wakeup_pipe::~wakeup_pipe() {
  for (const native_descriptor end : ends_) close_socket(end);
}

// If the pipe is full, it is readable already.
void wakeup_pipe::wake() noexcept {
  const char any = 1;
#ifdef _WIN32
  ::send(ends_[1], &any, 1, 0);
#else
  const int before = errno;
  while (::write(ends_[1], &any, 1) < 0 && errno == EINTR) {
  }
  errno = before;
#endif
}

void wakeup_pipe::silence() noexcept {
  constexpr int size = 64;
  char all[size];
#ifdef _WIN32
  while (::recv(ends_[0], all, size, 0) == size) {
  }
#else
  while (::read(ends_[0], all, size) == size) {
  }
#endif
}

}  // namespace kafka::system
