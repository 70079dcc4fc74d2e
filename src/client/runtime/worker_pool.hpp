// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <utility>

#include "system/processors.hpp"

namespace kafka::client {

/// Threads that start when tasks wait, and end when they are idle. Busy clients get equal shares of their time.
/// Thread-safe.
class worker_pool {
 public:
  static constexpr std::chrono::seconds idle_max{5};

  /// The tasks of one client. The pool has no more threads than the highest limit of those that have used it.
  class task_queue {
   public:
    /// `running_max`: at least 1. `on_thread_start` is the first call of a thread that starts for these tasks.
    task_queue(std::size_t running_max, std::function<void()> on_thread_start)
        : running_max_(running_max), on_thread_start_(std::move(on_thread_start)) {}

   private:
    friend class worker_pool;

    const std::size_t running_max_;
    const std::function<void()> on_thread_start_;
    // With the pool's lock.
    std::deque<std::function<void()>> waiting_;
    std::size_t running_ = 0;
    std::chrono::steady_clock::duration served_{};
    bool is_ready_ = false;
  };

  /// This process's pool for these processors. It ends with its last owner, so that no thread outlives the clients.
  [[nodiscard]] static std::shared_ptr<worker_pool> shared(const system::processor_set& processors);

  explicit worker_pool(const system::processor_set& processors);
  worker_pool(const worker_pool&) = delete;
  worker_pool& operator=(const worker_pool&) = delete;
  /// Waits for all tasks and threads, except for the caller's own.
  ~worker_pool();

  /// Moves from `task`, which must not throw. Returns false instead if there is no thread and none can be started.
  [[nodiscard]] bool post(const std::shared_ptr<task_queue>& to, std::function<void()>& task);

 private:
  class crew;
  std::shared_ptr<crew> crew_;
};

}  // namespace kafka::client
