// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cerrno>
#include <climits>

#include <poll.h>
#include <sys/ioctl.h>
#include <sys/select.h>
#include <unistd.h>

#include "cli/system/descriptors.hpp"
#include "cli/system/posix_calls.hpp"

namespace kafka::cli {
namespace {

bool is_transient(int code) {
  return code == EINTR || code == EAGAIN || code == EWOULDBLOCK;
}

/// Waits until one of the descriptors is readable; `stop` may be -1. Returns false and sets errno if that fails.
bool wait_for_input(int descriptor, int stop, bool& is_stopped) {
#ifdef __APPLE__
  // On macOS, poll rejects devices such as /dev/tty, and does not report the end of a named pipe.
  if (const int highest = std::max(descriptor, stop); highest < FD_SETSIZE) {
    ::fd_set readable;
    FD_ZERO(&readable);
    FD_SET(descriptor, &readable);
    if (stop >= 0) FD_SET(stop, &readable);
    if (::select(highest + 1, &readable, nullptr, nullptr, nullptr) < 0) return false;
    is_stopped = stop >= 0 && FD_ISSET(stop, &readable) != 0;
    return true;
  }
#endif
  ::pollfd ready[2] = {{descriptor, POLLIN, 0}, {stop, POLLIN, 0}};
  if (::poll(ready, 2, -1) < 0) return false;
  is_stopped = (ready[1].revents & POLLIN) != 0;
  return true;
}

std::size_t write_once(int descriptor, std::string_view text, std::error_code& failure) {
  const ::ssize_t written = ::write(descriptor, text.data(), text.size());
  if (written >= 0) return static_cast<std::size_t>(written);
  if (!is_transient(errno)) failure.assign(errno, std::generic_category());
  return 0;
}

}  // namespace

stop_event::stop_event() {
  int ends[2];
  if (!open_pipe(ends)) throw std::system_error(errno, std::generic_category(), "pipe");
  waited_ = ends[0];
  written_ = ends[1];
}

stop_event::~stop_event() {
  ::close(waited_);
  ::close(written_);
}

void stop_event::set() noexcept {
  [[maybe_unused]] const ::ssize_t written = ::write(written_, "!", 1);
}

std::optional<std::size_t> read_some(int descriptor, char* to, std::size_t size, const stop_event* stop,
                                     const std::string& name) {
  // For an invalid descriptor, poll would wait forever.
  if (descriptor < 0) throw std::system_error(EBADF, std::generic_category(), name);
  for (;;) {
    if (bool is_stopped = false; wait_for_input(descriptor, stop ? stop->native() : -1, is_stopped)) {
      if (is_stopped) return std::nullopt;
      const ::ssize_t taken = ::read(descriptor, to, size);
      if (taken >= 0) return static_cast<std::size_t>(taken);
    }
    if (!is_transient(errno)) throw std::system_error(errno, std::generic_category(), name);
  }
}

std::size_t descriptor_writer::write(std::string_view text, std::error_code& failure) {
  const std::size_t written = write_once(descriptor_, text, failure);
  if (written == 0 && !failure) {
    ::pollfd ready{descriptor_, POLLOUT, 0};
    ::poll(&ready, 1, -1);
  }
  return written;
}

std::optional<std::size_t> descriptor_writer::write_within(std::string_view text, std::chrono::milliseconds timeout,
                                                           std::error_code& failure) {
  ::pollfd ready{descriptor_, POLLOUT, 0};
  if (::poll(&ready, 1, static_cast<int>(timeout.count())) == 0) return std::nullopt;
  // A pipe that is ready accepts PIPE_BUF bytes without blocking. A larger write would wait for the reader.
  return write_once(descriptor_, text.substr(0, PIPE_BUF), failure);
}

std::size_t descriptor_writer::unread() const {
  int count = 0;
  return ::ioctl(descriptor_, FIONREAD, &count) == 0 ? static_cast<std::size_t>(count) : 0;
}

bool output_reader_has_left() {
  // macOS reports nothing unless an event is requested.
  ::pollfd ready{output_descriptor, POLLOUT, 0};
  return ::poll(&ready, 1, 0) == 1 && (ready.revents & (POLLERR | POLLHUP)) != 0;
}

}  // namespace kafka::cli
