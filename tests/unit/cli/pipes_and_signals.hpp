// SPDX-License-Identifier: Apache-2.0
// What the tests of kafka-cli need from the operating system.
#pragma once

#include <csignal>
#include <cstddef>
#include <string_view>

#ifdef _WIN32
#include <fcntl.h>
#include <io.h>
#else
#include <unistd.h>
#endif

#include "support/catch.hpp"

namespace kafka::test {

/// A pipe that holds less than 100,000 bytes.
struct pipe_ends {
#ifdef _WIN32
  using size_type = unsigned;
  pipe_ends() { REQUIRE(::_pipe(ends, 64U << 10U, _O_BINARY | _O_NOINHERIT) == 0); }
#else
  using size_type = std::size_t;
  pipe_ends() { REQUIRE(::pipe(ends) == 0); }
#endif
  pipe_ends(const pipe_ends&) = delete;
  pipe_ends& operator=(const pipe_ends&) = delete;
  ~pipe_ends() {
    close_end(0);
    close_end(1);
  }
  void close_end(int which) {
    if (ends[which] >= 0) ::close(ends[which]);
    ends[which] = -1;
  }
  void write(std::string_view text) {
    REQUIRE(static_cast<std::size_t>(::write(ends[1], text.data(), static_cast<size_type>(text.size()))) ==
            text.size());
  }
  /// Returns 0 at the end and after an error.
  std::size_t read(char* to, std::size_t size) {
    const auto taken = ::read(ends[0], to, static_cast<size_type>(size));
    return taken > 0 ? static_cast<std::size_t>(taken) : 0;
  }
  int ends[2];
};

inline void ignore_broken_pipes() {
#ifndef _WIN32
  std::signal(SIGPIPE, SIG_IGN);
#endif
}

/// Sends SIGTERM to the process, not only to this thread. Returns whether that worked.
inline bool terminate_this_process() {
#ifdef _WIN32
  return std::raise(SIGTERM) == 0;
#else
  return ::kill(::getpid(), SIGTERM) == 0;
#endif
}

/// Commands handle signals on a thread of their own. So no other thread, such as the cluster's, may take them.
struct blocked_signals {
#ifndef _WIN32
  blocked_signals() {
    ::sigset_t all;
    sigfillset(&all);
    ::pthread_sigmask(SIG_BLOCK, &all, &before);
  }
  blocked_signals(const blocked_signals&) = delete;
  blocked_signals& operator=(const blocked_signals&) = delete;
  ~blocked_signals() { ::pthread_sigmask(SIG_SETMASK, &before, nullptr); }
  ::sigset_t before{};
#endif
};

}  // namespace kafka::test
