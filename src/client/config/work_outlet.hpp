// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <functional>

namespace kafka::client {

/// The interface through which code that starts no threads passes compression and decompression to worker threads.
struct work_outlet {
  /// Submits a task; null if the client has no workers. Never throws. Call it without a lock, because it may run the
  /// task at once. It may also run the task late or never, so no deadline may depend on a task that has not begun.
  /// `partition` is any address that identifies the task's partition. The library's worker threads serve the partitions
  /// in rotation, and begin the tasks of one partition in order.
  std::function<void(std::function<void()> task, const void* partition)> post = {};
  /// The maximum number of this client's tasks that the library's worker threads run at a time. It is 0 if the tasks go
  /// to the application's executor, or if the client has no workers.
  std::size_t threads = 0;

  /// Whether even those tasks go to `post` that take less time than passing them to another thread. This is the case if
  /// the application has provided the executor.
  [[nodiscard]] bool takes_all() const noexcept { return post && threads == 0; }
  /// Whether the decompression of this many fetched bytes should go to `post`, instead of being done by the caller.
  [[nodiscard]] bool takes_fetched(std::size_t bytes) const noexcept {
    constexpr std::size_t worthwhile = 16U << 10U;
    return post && bytes >= (takes_all() ? 1 : worthwhile);
  }
};

}  // namespace kafka::client
