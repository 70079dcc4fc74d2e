// SPDX-License-Identifier: Apache-2.0
// The application is never called under a lock of the library: it may take locks of its own, or call again.
#pragma once

#include <functional>
#include <utility>
#include <vector>

namespace kafka::rdkafka {

/// Collects what its thread passes to outside_locks(), and calls it at its end. Declare it before the lock.
class deferred_calls {
 public:
  using list = std::vector<std::function<void()>>;

  deferred_calls() noexcept : outer_(std::exchange(current, this)) {}
  deferred_calls(const deferred_calls&) = delete;
  deferred_calls& operator=(const deferred_calls&) = delete;
  ~deferred_calls() {
    current = outer_;
    for (auto& call : calls_) outer_ ? outer_->calls_.push_back(std::move(call)) : call();
  }

  [[nodiscard]] bool is_empty() const noexcept { return calls_.empty(); }
  /// For calls that another thread is to make.
  [[nodiscard]] list take() noexcept { return std::exchange(calls_, {}); }

 private:
  template <class Call>
  friend void outside_locks(Call call);

  static inline thread_local deferred_calls* current = nullptr;
  deferred_calls* const outer_;
  list calls_;
};

/// Calls it now, or at the end of this thread's outermost deferred_calls.
template <class Call>
void outside_locks(Call call) {
  if (!deferred_calls::current) return call();
  deferred_calls::current->calls_.emplace_back(std::move(call));
}

}  // namespace kafka::rdkafka
