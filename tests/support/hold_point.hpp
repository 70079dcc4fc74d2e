// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>

namespace kafka::test {

/// Stops one thread at a chosen place, so that a test can make calls while it is there.
class hold_point {
 public:
  /// The next thread that calls pass() stops.
  void arm() { set(state::armed); }
  void release() { set(state::open); }
  /// Continues after a minute at the latest, so that a failed test ends.
  void pass() {
    std::unique_lock lock(mutex_);
    if (state_ != state::armed) return;
    state_ = state::holding;
    changed_.notify_all();
    changed_.wait_for(lock, std::chrono::minutes(1), [this] { return state_ != state::holding; });
  }
  [[nodiscard]] bool wait_until_held() {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, std::chrono::seconds(30), [this] { return state_ == state::holding; });
  }

 private:
  enum class state : unsigned char { open, armed, holding };
  void set(state next) {
    const std::lock_guard lock(mutex_);
    state_ = next;
    changed_.notify_all();
  }

  std::mutex mutex_;
  std::condition_variable changed_;
  state state_ = state::open;
};

}  // namespace kafka::test
