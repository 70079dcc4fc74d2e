// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <utility>

namespace kafka::client {

/// Passes the completion handlers of one client to their executors in the order in which the operations completed, even
/// if several threads run the context. Unlike a strand, it never waits for a handler to return. Thread-safe.
class completion_order {
 public:
  [[nodiscard]] std::uint64_t take_number() noexcept { return issued_++; }
  [[nodiscard]] bool is_next(std::uint64_t number) const noexcept { return next_ == number; }
  /// Calls `resume` once the number is next: inside this call, or inside pass().
  void when_next(std::uint64_t number, std::function<void()> resume) {
    {
      const std::lock_guard lock(mutex_);
      waiting_.emplace(number, std::move(resume));
      ++waiting_count_;
    }
    if (is_next(number)) wake(number);
  }
  /// The handler with this number has started, or its executor has queued it. Only the first call counts.
  void pass(std::uint64_t number) {
    const std::uint64_t following = number + 1;
    if (next_.compare_exchange_strong(number, following) && waiting_count_ > 0) wake(following);
  }

 private:
  void wake(std::uint64_t number) {
    std::unique_lock lock(mutex_);
    const auto found = waiting_.extract(number);
    if (!found) return;
    --waiting_count_;
    lock.unlock();
    found.mapped()();
  }

  std::atomic<std::uint64_t> issued_{0};
  std::atomic<std::uint64_t> next_{0};
  std::atomic<std::size_t> waiting_count_{0};
  std::mutex mutex_;
  std::map<std::uint64_t, std::function<void()>> waiting_;
};

}  // namespace kafka::client
