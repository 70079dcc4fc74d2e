// SPDX-License-Identifier: Apache-2.0
#include "client/engine/poll_waiter.hpp"

#include <algorithm>
#include <utility>

#include "client/engine/client_base.hpp"

namespace kafka::client {

bool poll_waiter::wait(steady_time until, const std::function<bool()>& interrupted) {
  // The wait ends after `keep_alive_interval_` at the latest, and the caller polls again. That keeps the member within
  // max.poll.interval.ms, and lets automatic commits happen on time.
  const bool is_glance = until == steady_time::min();
  const steady_time poll_again = is_glance ? until : after(keep_alive_interval_);
  for (bool late = is_glance;; late = !wakeup_flag_.wait_until(std::min(until, poll_again))) {
    const std::lock_guard lock(mutex_);
    listening_ = false;
    if (woken_.exchange(false) || (interrupted && interrupted())) return false;
    if (closed_ || has_ready()) return true;
    if (late) return poll_again < until;
    listening_ = true;
  }
}

poll_waiter::ending poll_waiter::wait_for(const std::function<bool()>& is_over, std::uint32_t wakeups,
                                          steady_time until, const std::stop_token& stop) {
  const std::stop_callback wake(stop, [this] { nudge(); });
  for (bool late = false;; late = !wakeup_flag_.wait_until(until)) {
    if (is_over()) return ending::over;
    if (wakeups_ != wakeups || stop.stop_requested()) return ending::interrupted;
    if (late) return ending::late;
  }
}

void poll_waiter::on_ready(std::function<void()> again) {
  {
    const std::lock_guard lock(mutex_);
    if (!closed_ && !woken_ && !has_ready()) {
      again_ = std::move(again);
      return;
    }
  }
  again();
}

void poll_waiter::wakeup() noexcept {
  wakeups_.fetch_add(1);
  woken_.store(true);
  nudge();
}

void poll_waiter::wake_waiter() {
  std::function<void()> again;
  bool is_awaited = false;
  {
    const std::lock_guard lock(mutex_);
    if (!closed_ && !woken_ && !has_ready()) return;
    is_awaited = std::exchange(listening_, false);
    again = std::exchange(again_, nullptr);
  }
  if (is_awaited) nudge();
  if (again) again();
}

}  // namespace kafka::client
