// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>

#include <kafka/types.hpp>

namespace kafka::system {

/// A descriptor that an event loop can wait for: a pipe, or a socket on Windows. Several wake-ups count as one.
class wakeup_pipe {
 public:
  /// Throws kafka::error if the process may open no more files.
  wakeup_pipe();
  wakeup_pipe(const wakeup_pipe&) = delete;
  wakeup_pipe& operator=(const wakeup_pipe&) = delete;
  ~wakeup_pipe();

  /// Async-signal-safe; leaves errno unchanged.
  void wake() noexcept;
  /// Readable from wake() until silence().
  [[nodiscard]] native_descriptor descriptor() const noexcept { return ends_[0]; }
  void silence() noexcept;

 private:
  std::array<native_descriptor, 2> ends_{};  // for reading and for writing
};

}  // namespace kafka::system
