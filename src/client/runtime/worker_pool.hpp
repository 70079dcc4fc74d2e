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

/// A pool of threads that start when tasks wait, and end when they are idle. Busy clients get equal shares of the
/// threads' time. Thread-safe.
///
/// If all threads are running tasks of other clients, a client with waiting tasks gets one spare thread. A process may
/// have thousands of clients without an IO thread, so those clients can grow the pool only to twice the number of
/// regular threads.
class worker_pool {
 public:
  static constexpr std::chrono::seconds idle_max{5};

  /// The tasks of one client. The number of regular threads is limited to the highest `running_max` of all queues that
  /// have used the pool.
  class task_queue {
   public:
    using executor = std::function<void(std::function<void()>)>;

    /// `running_max`, at least 1, limits how many of these tasks run at once. A thread that is started for these tasks
    /// first calls `on_thread_start`. `io_thread` runs a function on the client's IO thread, which starts workers for
    /// callers with a low priority. It may be null, and must not throw.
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
    // The pool's mutex guards the members below.
    std::list<partition_tasks> waiting_;  // served round robin; each entry has at least one task
    std::unordered_map<const void*, partition_tasks*> by_partition_;
    std::size_t running_ = 0;
    std::size_t unfinished_ = 0;  // waiting or running
    std::chrono::steady_clock::duration served_{};
    bool is_ready_ = false;
    bool is_io_thread_called_ = false;
  };

  /// The processor affinity and the priority of the threads. The defaults are those of the thread that creates this
  /// object.
  struct scheduling {
    system::processor_set processors;
    system::thread_priority priority;

    friend bool operator==(const scheduling&, const scheduling&) = default;
  };

  /// Returns this process's pool with the scheduling `how`, and creates it if needed. The pool ends with its last
  /// owner, so that no thread outlives the clients.
  [[nodiscard]] static std::shared_ptr<worker_pool> shared(const scheduling& how);

  explicit worker_pool(const scheduling& how);
  worker_pool(const worker_pool&) = delete;
  worker_pool& operator=(const worker_pool&) = delete;
  /// Waits for all tasks and threads, except for the caller's own.
  ~worker_pool();

  /// Queues `task`, which must not throw, and moves from it. Returns false and leaves `task` as it is if the pool has
  /// no thread and cannot start one.
  [[nodiscard]] bool post(const std::shared_ptr<task_queue>& to, std::function<void()>& task,
                          const void* partition = nullptr);
  /// The same for a task that the caller should rather do itself than let it wait. Also returns false if the tasks of
  /// this queue already need all the threads that it may use.
  [[nodiscard]] bool post_if_free(const std::shared_ptr<task_queue>& to, std::function<void()>& task);

 private:
  class crew;
  std::shared_ptr<crew> crew_;
};

}  // namespace kafka::client
