// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "base/time.hpp"

namespace kafka::net {

/// How many bytes wait in the buffers below a net::session, such as those of the socket, as far as that is known.
struct transport_backlog {
  /// Bytes that have arrived, but were not given to the session yet.
  std::size_t unread = 0;
  /// Bytes that the session has written, but that have not reached the peer.
  std::size_t unsent = 0;
};

/// Follows one direction of a connection, to tell a slow link from a peer that hangs or only trickles bytes. Whenever
/// another `step_bytes` have been transferred, check() returns movement::step, and the caller restarts the timeouts of
/// the requests that wait for these bytes.
class transfer_watch {
 public:
  /// A transfer must move this many bytes within each request timeout. With the default timeout, that is about 1 KiB a
  /// second.
  static constexpr std::size_t step_bytes = 32U << 10U;
  /// The interval at which the progress of a request or response in transit is checked. Most are complete before the
  /// first check.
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
