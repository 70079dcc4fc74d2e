// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <functional>
#include <memory>
#include <mutex>
#include <utility>

#include "base/time.hpp"
#include "io/executor.hpp"

namespace kafka::client {

/// Calls a function on an executor at the earliest of the times passed to ring_by(). Later times may be forgotten, so
/// the function must call ring_by() again for each deadline that still applies. Thread-safe. Where the reactor has a
/// timer descriptor, calling ring_by() from another thread does not wake the executor's thread.
///
/// Setting a waiting Asio timer to an earlier time cancels its wait, which does wake the thread. So there are two
/// timers: a distant deadline stays on one, while near deadlines, such as the end of each linger time, use the other.
class alarm : public std::enable_shared_from_this<alarm> {
 public:
  alarm(const io::executor_ptr& executor, std::function<void()> ring)
      : ring_(std::move(ring)), timers_{executor->make_timer(), executor->make_timer()} {}

  /// Makes sure that the function is called at `when` or earlier.
  void ring_by(steady_time when) {
    const std::lock_guard lock(mutex_);
    if (is_stopped_ || when >= std::min(due_[0], due_[1])) return;
    const std::size_t later = due_[0] < due_[1] ? 1 : 0;
    due_[later] = when;
    timers_[later]->wait_until(when, [weak = weak_from_this(), later, when](bool cancelled) {
      if (cancelled) return;
      if (const auto self = weak.lock()) self->on_expiry(later, when);
    });
  }

  /// Cancels all pending calls of the function, and makes ring_by() do nothing from now on.
  void stop() {
    const std::lock_guard lock(mutex_);
    is_stopped_ = true;
    for (const auto& timer : timers_) timer->cancel();
  }

 private:
  void on_expiry(std::size_t index, steady_time when) {
    {
      const std::lock_guard lock(mutex_);
      if (is_stopped_) return;
      if (due_[index] == when) due_[index] = never;  // otherwise the timer was set again after it had expired
    }
    ring_();
  }

  const std::function<void()> ring_;
  std::mutex mutex_;  // guards the members below
  std::array<std::unique_ptr<io::timer>, 2> timers_;
  std::array<steady_time, 2> due_{never, never};
  bool is_stopped_ = false;
};

}  // namespace kafka::client
