// SPDX-License-Identifier: Apache-2.0
// Shared by the sources for POSIX systems.
#pragma once

#include <fcntl.h>
#include <unistd.h>

namespace kafka::cli {

/// Opens a pipe that child programs do not inherit. Returns false and sets errno if that fails.
inline bool open_pipe(int (&ends)[2]) noexcept {
#ifdef __APPLE__
  // There is no pipe2 before macOS 27.
  if (::pipe(ends) != 0) return false;
  for (const int end : ends) ::fcntl(end, F_SETFD, FD_CLOEXEC);
  return true;
#else
  return ::pipe2(ends, O_CLOEXEC) == 0;
#endif
}

inline void set_nonblocking(int descriptor) noexcept {
  ::fcntl(descriptor, F_SETFL, ::fcntl(descriptor, F_GETFL) | O_NONBLOCK);
}

}  // namespace kafka::cli
