// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>

#include "base/time.hpp"
#include "io/executor.hpp"

namespace kafka::io {

/// An event loop on the library's private copy of Asio. Only one thread at a time may run it. Until end(), it waits for
/// more work when it has none.
class loop {
 public:
  /// Throws std::system_error if the system denies it a descriptor.
  loop();
  loop(const loop&) = delete;
  loop(loop&&) = delete;
  loop& operator=(const loop&) = delete;
  loop& operator=(loop&&) = delete;
  ~loop();

  [[nodiscard]] const executor_ptr& executor() const noexcept { return executor_; }

  /// Runs one function. False if the loop has ended or `until` has come instead.
  bool run_one(steady_time until = never);
  /// Runs all that is ready, without waiting. False if nothing was.
  bool poll();
  /// The loop ends once no function, wait or read is pending. Any thread.
  void end();
  [[nodiscard]] bool has_ended() const;

 private:
  struct context;

  std::unique_ptr<context> context_;
  executor_ptr executor_;
};

}  // namespace kafka::io
