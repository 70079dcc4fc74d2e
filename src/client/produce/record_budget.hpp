// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <mutex>

#include "base/time.hpp"
#include "client/produce/room_claims.hpp"

namespace kafka::client {

/// Limits the number of records and the bytes of their values. A record counts from before it is sent until the sender
/// has handled its result, which may be after the producer has ended. Thread-safe.
class record_budget {
 public:
  /// A `count_max` of 0 allows as many records as `used_` can count.
  record_budget(std::size_t count_max, std::size_t bytes_max)
      : count_max_(std::min<std::uint64_t>(count_max == 0 ? SIZE_MAX : count_max, one_byte - 1)),
        bytes_max_(std::min<std::uint64_t>(bytes_max, UINT64_MAX / one_byte)) {}

  /// Counts a record. If there is no room, blocks if `waits` is set, and otherwise returns false. Also returns false
  /// for a record that could never fit. A call with `waits` leaves free the bytes that earlier waiting calls need.
  [[nodiscard]] bool take(std::size_t bytes, bool waits) {
    return waits ? try_take(bytes, claims_.total()) || await(bytes) : try_take(bytes, 0);
  }
  void give_back(std::size_t count, std::size_t bytes) noexcept {
    if (used_.fetch_sub(bytes * one_byte + count) % one_byte == count || wants_room_) notify();
  }
  [[nodiscard]] bool wait_until_empty(steady_time end);
  [[nodiscard]] std::size_t count() const noexcept { return static_cast<std::size_t>(used_ % one_byte); }
  [[nodiscard]] std::size_t bytes() const noexcept { return static_cast<std::size_t>(used_ / one_byte); }

 private:
  [[nodiscard]] bool try_take(std::size_t bytes, std::size_t claimed) noexcept {
    std::uint64_t used = used_;
    do {
      if (used % one_byte >= count_max_ || used / one_byte + bytes + claimed > bytes_max_) return false;
    } while (!used_.compare_exchange_weak(used, used + bytes * one_byte + 1));
    return true;
  }
  [[nodiscard]] bool await(std::size_t bytes);
  void notify() noexcept;

  const std::uint64_t count_max_;
  const std::uint64_t bytes_max_;
  /// `used_` holds the number of records in its low 27 bits and their bytes above them, so that one atomic operation
  /// changes both. That allows fewer than 2^27 records and 128 GiB.
  static constexpr std::uint64_t one_byte = std::uint64_t{1} << 27U;
  std::atomic<std::uint64_t> used_{0};
  std::atomic<bool> wants_room_{false};
  std::mutex mutex_;
  room_claims claims_;
  std::condition_variable changed_;
};

}  // namespace kafka::client
