// SPDX-License-Identifier: Apache-2.0
#include "client/engine/wakeup_pipe.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

#include <kafka/error.hpp>

namespace kafka::client {

wakeup_pipe::wakeup_pipe() {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0)
    throw error(std::error_code(errno, std::system_category()), "could not create the wakeup pipe");
  read_end_ = ends[0];
  write_end_ = ends[1];
}

wakeup_pipe::~wakeup_pipe() {
  ::close(read_end_);
  ::close(write_end_);
}

void wakeup_pipe::wake() noexcept {
  const int before = errno;
  // If the pipe is full, there are enough rings in it.
  const char any = 1;
  while (::write(write_end_, &any, 1) < 0 && errno == EINTR) {
  }
  errno = before;
}

void wakeup_pipe::silence() noexcept {
  char all[64];
  while (::read(read_end_, all, sizeof(all)) == sizeof(all)) {
  }
}

}  // namespace kafka::client
