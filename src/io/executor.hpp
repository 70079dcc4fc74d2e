// SPDX-License-Identifier: Apache-2.0
// What the clients need of Asio. The blocking clients get it from a private copy (io/loop), and the asynchronous ones
// from the application's (io/application_strand). No Asio type passes through here, so all other code serves both.
#pragma once

#include <memory>

#include "base/time.hpp"
#include "io/callback.hpp"
#include "io/socket.hpp"

namespace kafka::io {

/// Not thread-safe. Destroying it cancels its wait.
class timer {
 public:
  timer() = default;
  timer(const timer&) = delete;
  timer(timer&&) = delete;
  timer& operator=(const timer&) = delete;
  timer& operator=(timer&&) = delete;
  virtual ~timer() = default;

  /// Cancels the previous wait. `done` is called once, on the executor, with true if the wait was cancelled. A wait
  /// whose time has come may no longer be cancellable.
  virtual void wait_until(steady_time when, callback<bool> done) = 0;
  virtual void cancel() = 0;
};

/// Runs functions one at a time, in the order of their posts. Thread-safe. It must not outlive its execution context,
/// and neither may its timers and sockets. Functions that have not run are destroyed with that context.
class executor {
 public:
  executor() = default;
  executor(const executor&) = delete;
  executor(executor&&) = delete;
  executor& operator=(const executor&) = delete;
  executor& operator=(executor&&) = delete;
  virtual ~executor() = default;

  /// Never calls the function inside this call.
  virtual void post(callback<> function) = 0;
  /// May call it inside this call, if the calling thread runs the execution context.
  virtual void dispatch(callback<> function) = 0;
  /// Whether the caller is one of the functions.
  [[nodiscard]] virtual bool inside() const noexcept = 0;

  [[nodiscard]] virtual std::unique_ptr<timer> make_timer() = 0;
  /// It has no descriptor yet.
  [[nodiscard]] virtual std::unique_ptr<socket> make_socket() = 0;
};

using executor_ptr = std::shared_ptr<executor>;

}  // namespace kafka::io
