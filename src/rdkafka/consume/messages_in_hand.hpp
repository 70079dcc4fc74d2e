// SPDX-License-Identifier: Apache-2.0
// The messages of one partition that the application may still be processing.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <forward_list>
#include <memory>
#include <thread>

#include <librdkafka/rdkafka.h>

#include "base/time.hpp"
#include "rdkafka/base/poll_history.hpp"

namespace kafka::rdkafka {

/// An offset, with the leader epoch of the record before it.
struct read_offset {
  std::int64_t offset = RD_KAFKA_OFFSET_INVALID;
  std::int32_t epoch = -1;
};

/// A message is in hand until the thread that got it polls the same queue again. Destroying it is not enough, because
/// most bindings copy and destroy a message before their caller sees it.
///
/// That thread may never poll again: Go, Node and other runtimes move one loop between threads. So while others poll,
/// it gets a limited time. That is max.poll.interval.ms if it is known to work beside them, because polls have
/// overlapped or it has not destroyed its message, and otherwise `handover_time`.
///
/// Guarded by the lock of its partition_buffer. Messages keep it alive.
class messages_in_hand {
 public:
  /// Less than the default auto.commit.interval.ms, so that a loop that has moved misses only one commit.
  static constexpr std::chrono::milliseconds handover_time{3000};

  /// What one thread has of the partition.
  class hand {
   public:
    explicit hand(std::thread::id thread) noexcept : thread_(thread) {}
    /// The thread has got `count` messages, the first of them at `first`.
    void add(read_offset first, std::size_t count) noexcept {
      if (first_.offset < 0) first_ = first;
      taken_ += count;
    }
    /// Any thread, without the lock.
    void on_destroyed() noexcept { destroyed_.fetch_add(1, std::memory_order_relaxed); }

   private:
    friend class messages_in_hand;

    const std::thread::id thread_;
    std::shared_ptr<const poll_history> history_;  // keeps `last_` valid
    poll_history::delivery last_;
    read_offset first_;  // of `last_`; invalid: nothing is in hand
    std::size_t taken_ = 0;
    std::atomic<std::size_t> destroyed_{0};
    /// When finished_up_to() first found that only other threads have polled after `last_`.
    steady_time kept_since_ = never;
  };

  /// The hand that gets the messages of this delivery. It lets go of those of earlier polls.
  [[nodiscard]] hand& hand_for(const poll_history::delivery& now) {
    const auto found = std::ranges::find(hands_, now.to->thread, &hand::thread_);
    hand& own = found != hands_.end() ? *found : hands_.emplace_front(now.to->thread);
    latest_history_ = now.in;
    if (own.last_ == now) return own;
    if (own.last_.in != now.in) own.history_ = now.in->shared_from_this();
    own.last_ = now;
    own.first_ = {};
    own.kept_since_ = never;
    return own;
  }
  /// The application says that it has processed all before `next`. An invalid offset empties the hands.
  void finish_before(read_offset next) noexcept {
    for (hand& one : hands_) {
      if (one.first_.offset >= 0 && (next.offset < 0 || one.first_.offset < next.offset)) one.first_ = next;
    }
  }
  /// `most`, or the first message in hand if that comes before it.
  [[nodiscard]] read_offset finished_up_to(read_offset most, steady_time now,
                                           std::chrono::milliseconds patience) noexcept {
    for (hand& one : hands_) {
      if (one.first_.offset >= 0 && one.first_.offset < most.offset && is_busy(one, now, patience)) most = one.first_;
    }
    return most;
  }

 private:
  [[nodiscard]] bool is_busy(hand& one, steady_time now, std::chrono::milliseconds patience) const noexcept {
    if (one.last_.is_followed_by_its_thread()) return false;
    // The partition may have been forwarded to another queue since.
    const bool is_followed = one.last_.is_followed() || one.last_.in != latest_history_;
    if (!is_followed) return true;
    const bool works_beside = one.last_.has_rivals() || one.destroyed_.load(std::memory_order_relaxed) != one.taken_;
    one.kept_since_ = std::min(one.kept_since_, now);
    return now - one.kept_since_ < (works_beside ? patience : handover_time);
  }

  std::forward_list<hand> hands_;
  const poll_history* latest_history_ = nullptr;
};

}  // namespace kafka::rdkafka
