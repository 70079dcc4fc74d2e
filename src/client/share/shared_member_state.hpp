// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <mutex>
#include <utility>

#include <kafka/error.hpp>

#include "base/time.hpp"
#include "client/progress/letter_allowance.hpp"
#include "client/share/delivery_limit.hpp"

namespace kafka::client {

/// Suspends writes to the dead-letter topic after one has blocked and then failed, because the next ones would probably
/// block too.
struct letter_pause {
  error failure;
  steady_time until{};
};

/// The part of a share consumer's state that its records refer to. It may outlive the consumer, and any thread may use
/// it.
class shared_member_state {
 public:
  shared_member_state(std::function<void()> wake_machine, int configured_limit, const failure_policy& policy)
      : wake(std::move(wake_machine)), limit(configured_limit), allowance(policy) {}

  [[nodiscard]] letter_pause pause_of_letters() const {
    const std::lock_guard lock(pause_mutex_);
    return pause_;
  }
  void pause_letters(letter_pause pause) {
    const std::lock_guard lock(pause_mutex_);
    pause_ = std::move(pause);
  }

  /// Makes the share_machine take a step.
  const std::function<void()> wake;
  delivery_limit limit;
  letter_allowance allowance;
  std::atomic<bool> is_closed{false};
  /// A loop, such as run(), is ending, or has ended and no poll has followed. The consumer acquires no records, and
  /// releases those that are waiting unless their delivery may be the last.
  std::atomic<bool> is_stopping{false};
  /// A loop is running whose share_attempt objects may have to write a dead letter after the consumer has closed.
  std::atomic<bool> has_guarding_loop{false};
  std::atomic<std::uint64_t> letters_in_flight{0};
  std::atomic<std::uint64_t> letters_written{0};

 private:
  mutable std::mutex pause_mutex_;
  letter_pause pause_;
};

}  // namespace kafka::client
