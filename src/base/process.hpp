// SPDX-License-Identifier: Apache-2.0
// What a child process needs to know after fork(). It has copies of the parent's objects, but none of their threads:
// their locks may be held for ever, and their sockets are still the parent's. So the child leaves them as they are.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <utility>

#include "system/forks.hpp"

namespace kafka {

/// The process in which an object was made. Thread-safe.
class process_origin {
 public:
  process_origin() noexcept {
    system::count_forks();
    generation_ = system::fork_count.load(std::memory_order_relaxed);
  }
  /// Whether the calling process is a descendant of that one.
  [[nodiscard]] bool is_inherited() const noexcept {
    return generation_ != system::fork_count.load(std::memory_order_relaxed);
  }

 private:
  std::uint32_t generation_ = 0;
};

/// The deleter of bound_to_process().
class process_owner {
 public:
  explicit process_owner(std::shared_ptr<const void> owned) noexcept : owned_(std::move(owned)) {}

  void operator()(const void* /*seen*/) noexcept {
    if (origin_.is_inherited()) std::construct_at(&owned_);  // forgets the reference, so that it is never the last one
    owned_.reset();
  }

 private:
  std::shared_ptr<const void> owned_;
  process_origin origin_;
};

/// The same pointer, whose object is never destroyed in a child process.
template <class T>
[[nodiscard]] std::shared_ptr<T> bound_to_process(std::shared_ptr<T> owned) {
  T* const seen = owned.get();
  return {seen, process_owner(std::move(owned))};
}

/// The only `T` of this process: a child gets a new one. It is never destroyed. Thread-safe.
template <class T>
[[nodiscard]] T& per_process() {
  struct instance {
    T value{};
    process_origin origin;
    instance* of_parent = nullptr;  // so that leak checkers find it
  };
  static constinit std::atomic<instance*> latest{nullptr};
  instance* found = latest.load(std::memory_order_acquire);
  if (found && !found->origin.is_inherited()) return found->value;
  auto made = std::make_unique<instance>();
  made->of_parent = found;
  return latest.compare_exchange_strong(found, made.get()) ? made.release()->value : found->value;
}

}  // namespace kafka
