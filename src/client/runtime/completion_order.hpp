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
  /// Reserves a place in the order for the next operation that this thread completes. A cancellation needs this: it
  /// first removes its operation from the engine, which may let a flush or a close complete on another thread. Without
  /// the reservation, the handler of that flush or close could overtake the handler of the cancelled operation.
  class reservation {
   public:
    explicit reservation(completion_order& of) noexcept
        : order_(&of), number_(of.issued_++), outer_(std::exchange(current(), this)) {}
    reservation(const reservation&) = delete;
    reservation& operator=(const reservation&) = delete;
    ~reservation() {
      current() = outer_;
      if (order_) order_->when_next(number_, nullptr);
    }

   private:
    friend completion_order;
    static reservation*& current() noexcept {
      thread_local reservation* innermost = nullptr;  // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)
      return innermost;
    }

    completion_order* order_;  // null once the number is taken
    std::uint64_t number_;
    reservation* outer_;
  };

  [[nodiscard]] std::uint64_t take_number() noexcept {
    reservation* const held = reservation::current();
    if (!held || held->order_ != this) return issued_++;
    held->order_ = nullptr;
    return held->number_;
  }
  [[nodiscard]] bool is_next(std::uint64_t number) const noexcept { return next_ == number; }
  /// Calls `resume` when `number` is next in the order: inside this call, or inside pass(). If `resume` is null, the
  /// number is skipped.
  void when_next(std::uint64_t number, std::function<void()> resume) {
    {
      const std::lock_guard lock(mutex_);
      waiting_.emplace(number, std::move(resume));
      ++waiting_count_;
    }
    if (is_next(number)) wake(number);
  }
  /// Reports that the handler with this number has started or that its executor has queued it, so the next handler may
  /// follow. Further calls with the same number do nothing.
  void pass(std::uint64_t number) {
    const std::uint64_t following = number + 1;
    if (next_.compare_exchange_strong(number, following) && waiting_count_ > 0) wake(following);
  }

 private:
  void wake(std::uint64_t number) {
    std::unique_lock lock(mutex_);
    while (const auto found = waiting_.extract(number)) {
      --waiting_count_;
      if (found.mapped()) {
        lock.unlock();
        return found.mapped()();
      }
      next_ = ++number;
    }
  }

  std::atomic<std::uint64_t> issued_{0};
  std::atomic<std::uint64_t> next_{0};
  std::atomic<std::size_t> waiting_count_{0};
  std::mutex mutex_;
  std::map<std::uint64_t, std::function<void()>> waiting_;
};

}  // namespace kafka::client
