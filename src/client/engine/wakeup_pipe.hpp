// SPDX-License-Identifier: Apache-2.0
#pragma once

namespace kafka::client {

/// A descriptor that an event loop can wait for. Several rings count as one.
class wakeup_pipe {
 public:
  /// Throws kafka::error if the process may open no more files.
  wakeup_pipe();
  wakeup_pipe(const wakeup_pipe&) = delete;
  wakeup_pipe& operator=(const wakeup_pipe&) = delete;
  ~wakeup_pipe();

  /// Async-signal-safe; leaves errno alone.
  void wake() noexcept;
  /// Readable from a ring until silence().
  [[nodiscard]] int descriptor() const noexcept { return read_end_; }
  void silence() noexcept;

 private:
  int read_end_ = -1;
  int write_end_ = -1;
};

}  // namespace kafka::client
