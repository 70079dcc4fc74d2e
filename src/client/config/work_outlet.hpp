// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <functional>

namespace kafka::client {

/// How code without threads reaches those that compress and decompress for its client.
struct work_outlet {
  /// Null without workers. Never throws. Call it without a lock, because it may run the task at once. It may also run
  /// it late or never, so no deadline may depend on a task that has not begun.
  /// `partition` is any address that identifies one: partitions take turns, and the tasks of each begin in order.
  std::function<void(std::function<void()> task, const void* partition)> post = {};
  /// How many of the library's threads work at a time; 0 with an executor of the application.
  std::size_t threads = 0;

  /// The application's executor also gets work that costs less than its hand-over.
  [[nodiscard]] bool takes_all() const noexcept { return post && threads == 0; }
  /// Whether to hand over the decompression of so many fetched bytes.
  [[nodiscard]] bool takes_fetched(std::size_t bytes) const noexcept {
    constexpr std::size_t worthwhile = 16U << 10U;
    return post && bytes >= (takes_all() ? 1 : worthwhile);
  }
};

}  // namespace kafka::client
