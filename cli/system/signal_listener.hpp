// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <optional>
#include <string_view>
#include <thread>

#ifndef _WIN32
#include <pthread.h>
#endif

namespace kafka::cli {

/// Receives SIGINT, SIGTERM and SIGHUP (unless `nohup` ignores it), and ignores SIGPIPE. On Windows, Ctrl-C counts as
/// SIGINT, Ctrl-Break as SIGTERM, and closing the console as SIGHUP. Construct it before any other thread
/// starts, and on the thread that writes the output. Only one may exist at a time.
class signal_listener {
 public:
  static constexpr int timed_out = 0;
  static constexpr int cancelled = -1;

  signal_listener();
  signal_listener(const signal_listener&) = delete;
  signal_listener& operator=(const signal_listener&) = delete;

  /// Waits for a signal, at the longest until `until`. Returns its POSIX number, timed_out or cancelled.
  [[nodiscard]] int next(std::optional<std::chrono::steady_clock::time_point> until);
  /// Makes the current or next call of next() on that thread return cancelled.
  void cancel(std::thread& waiting);

  /// Whether standard output has no room, because its reader does not read.
  [[nodiscard]] static bool output_is_full();
  /// Makes every write to standard output fail as a broken pipe, including one that waits.
  void close_output();

#ifndef _WIN32
 private:
  ::pthread_t writer_;
#endif
};

/// Ends the process without running destructors. Writes `message` to standard error first, unless that would block.
[[noreturn]] void exit_at_once(int code, std::string_view message = {});

}  // namespace kafka::cli
