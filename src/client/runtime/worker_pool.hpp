// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <list>
#include <memory>
#include <unordered_map>
#include <utility>

#include "system/processors.hpp"

namespace kafka::client {

/// Threads that start when tasks wait, and end when they are idle. Busy clients get equal shares of their time.
/// Thread-safe.
///
/// A client that has tasks while all threads run those of others gets one spare thread. Clients without an IO thread,
/// of which a process may have thousands, get it only up to twice the number of regular threads.
class worker_pool {
 public:
  static constexpr std::chrono::seconds idle_max{5};

  /// The tasks of one client. The pool has no more regular threads than the highest limit of those that have used it.
  class task_queue {
   public:
    using executor = std::function<void(std::function<void()>)>;

    /// `running_max`: at least 1. `on_thread_start` is the first call of a thread that starts for these tasks.
    /// `io_thread` starts threads for callers with a low priority. It may be null, and must not throw.
    task_queue(std::size_t running_max, std::function<void()> on_thread_start, executor io_thread)
        : running_max_(running_max), on_thread_start_(std::move(on_thread_start)), io_thread_(std::move(io_thread)) {}

   private:
    friend class worker_pool;

    struct partition_tasks {
      const void* partition;
      std::list<std::function<void()>> tasks;
    };

    void push(std::function<void()>& task, const void* partition);
    [[nodiscard]] std::function<void()> pop();

    const std::size_t running_max_;
    const std::function<void()> on_thread_start_;
    const executor io_thread_;
    // With the pool's lock.
    std::list<partition_tasks> waiting_;  // in the order of their turns; none is empty
    std::unordered_map<const void*, partition_tasks*> by_partition_;
    std::size_t running_ = 0;
    std::chrono::steady_clock::duration served_{};
    bool is_ready_ = false;
    bool is_io_thread_called_ = false;
  };

  /// Where and how urgently the threads run. By default, as the thread that creates this object does.
  struct scheduling {
    system::processor_set processors;
    system::thread_priority priority;

    friend bool operator==(const scheduling&, const scheduling&) = default;
  };

  /// This process's pool of that kind. It ends with its last owner, so that no thread outlives the clients.
  [[nodiscard]] static std::shared_ptr<worker_pool> shared(const scheduling& how);

  explicit worker_pool(const scheduling& how);
  worker_pool(const worker_pool&) = delete;
  worker_pool& operator=(const worker_pool&) = delete;
  /// Waits for all tasks and threads, except for the caller's own.
  ~worker_pool();

  /// Moves from `task`, which must not throw. Returns false instead if there is no thread and none can be started.
  [[nodiscard]] bool post(const std::shared_ptr<task_queue>& to, std::function<void()>& task,
                          const void* partition = nullptr);

 private:
  class crew;
  std::shared_ptr<crew> crew_;
};

}  // namespace kafka::client
