// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <utility>

#include "base/time.hpp"

namespace kafka::net {

/// The threads that may encrypt and decrypt for the connections of one client, and the rule for when they do: for large
/// transfers, and only under load. Used on the client's executor.
///
/// The load is the level of a bucket that the bytes of all connections fill, and that drains at a steady rate.
class tls_workers {
 public:
  /// Passes a task to another thread, or returns false if none is free. Never throws. A task that was accepted may
  /// still run late or never.
  using outlet = std::function<bool(std::function<void()> task)>;

  /// For less, two changes of the thread would add more than a tenth to the cost.
  static constexpr std::size_t job_bytes_min = 128U << 10U;
  /// A close waits for a job that has begun, and so do the other reads and writes of its connection.
  static constexpr std::size_t job_bytes_max = 2U << 20U;
  /// A job that has not begun after this time is taken back.
  static constexpr std::chrono::milliseconds patience{100};
  /// The rate of the drain, about 32 MB/s, which takes TLS a few percent of a core.
  static constexpr std::size_t bytes_per_microsecond = 32;
  /// The level from which the client is under load.
  static constexpr std::size_t burst_bytes = 4U << 20U;

  explicit tls_workers(outlet threads) : offer(std::move(threads)) {}

  const outlet offer;

  /// A connection has read or written these bytes, with or without a worker.
  void count(std::size_t bytes) noexcept { level_ = std::min(level_ + bytes, 2 * burst_bytes); }

  /// Whether the client is under load, if the bytes that a connection is `about_to_move` are included.
  [[nodiscard]] bool is_under_load(std::size_t about_to_move, steady_time now) noexcept {
    if (now > drained_at_) {
      const steady_time::duration passed = std::min<steady_time::duration>(now - drained_at_, std::chrono::seconds(1));
      const auto microseconds = static_cast<std::size_t>(std::chrono::round<std::chrono::microseconds>(passed).count());
      level_ -= std::min(level_, microseconds * bytes_per_microsecond);
      drained_at_ = now;
    }
    return level_ + about_to_move >= burst_bytes;
  }

 private:
  std::size_t level_ = 0;
  steady_time drained_at_{};
};

}  // namespace kafka::net
