// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "base/time.hpp"

namespace kafka::net {

/// The bytes in the buffers of a transport, as far as it can tell.
struct transport_backlog {
  /// Bytes that have arrived, but were not given to the session yet.
  std::size_t unread = 0;
  /// Bytes that the session has written, but that have not reached the peer.
  std::size_t unsent = 0;
};

/// Follows one direction of a connection, to tell a slow link from a peer that hangs or only trickles bytes. Each full
/// step restarts the timeouts of the requests that wait for these bytes. Pure.
class transfer_watch {
 public:
  /// With the default request timeout, a transfer must move about 1 KiB a second to complete each step in time.
  static constexpr std::size_t step_bytes = 32U << 10U;
  /// How often a message in transit is checked. Most are complete before the first check, and cost nothing.
  static constexpr std::chrono::milliseconds check_interval{250};

  enum class movement : std::uint8_t { none, some, step };

  /// `position`: how many bytes have passed so far.
  [[nodiscard]] movement check(std::uint64_t position, steady_time now) noexcept {
    if (position <= position_) return movement::none;
    position_ = position;
    moved_at_ = now;
    if (position - last_step_ < step_bytes) return movement::some;
    last_step_ = position;
    return movement::step;
  }
  [[nodiscard]] bool has_moved_since(steady_time when) const noexcept { return moved_at_ > when; }

 private:
  std::uint64_t position_ = 0;
  std::uint64_t last_step_ = 0;
  steady_time moved_at_ = steady_time::min();
};

}  // namespace kafka::net
