// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <deque>
#include <utility>

#include "base/shared_bytes.hpp"
#include "base/time.hpp"
#include "fake/link_capacity.hpp"

namespace kafka::test {

/// One direction of a connection in virtual time. Bytes wait for their turn on the link, leave in segments, and arrive
/// in order.
class simulated_pipe {
 public:
  void put(shared_bytes bytes, steady_time now) {
    if (bytes.empty()) return;
    if (waiting_.empty()) next_at_ = std::max(next_at_, now);
    waiting_bytes_ += bytes.size();
    waiting_.push_back(std::move(bytes));
  }
  /// The bytes that have not begun to leave.
  [[nodiscard]] std::size_t waiting_bytes() const noexcept { return waiting_bytes_; }
  [[nodiscard]] bool empty() const noexcept { return waiting_.empty() && travelling_.empty(); }

  /// Sends the segments whose turn has come. They arrive `latency` after they have left.
  void send(fake::link_capacity& link, std::chrono::milliseconds latency, steady_time now) {
    while (!waiting_.empty() && next_at_ <= now) {
      std::size_t left = std::min(waiting_bytes_, link.segment_bytes());
      waiting_bytes_ -= left;
      next_at_ = link.carry(left, next_at_);
      while (left > 0) {
        shared_bytes& first = waiting_.front();
        const std::size_t taken = std::min(left, first.size());
        travelling_.emplace_back(next_at_ + latency, first.slice(0, taken));
        left -= taken;
        first = first.slice(taken);
        if (first.empty()) waiting_.pop_front();
      }
    }
  }
  /// The next bytes that have arrived; empty if there are none.
  [[nodiscard]] shared_bytes take(steady_time now) {
    if (travelling_.empty() || travelling_.front().first > now) return {};
    shared_bytes out = std::move(travelling_.front().second);
    travelling_.pop_front();
    return out;
  }
  /// When send() or take() has something to do.
  [[nodiscard]] steady_time deadline() const noexcept {
    return std::min(waiting_.empty() ? never : next_at_, travelling_.empty() ? never : travelling_.front().first);
  }

 private:
  std::deque<shared_bytes> waiting_;
  std::size_t waiting_bytes_ = 0;
  /// When the next segment can leave. It may be between two steps of the clock, so that no bandwidth is lost.
  steady_time next_at_{};
  std::deque<std::pair<steady_time, shared_bytes>> travelling_;
};

}  // namespace kafka::test
