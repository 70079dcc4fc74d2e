// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>

namespace kafka::cli {

/// Limits how far input is read ahead of the brokers, so that records wait in their file, where they cannot expire.
///
/// The records without an outcome may be as large as those that got one in the last few seconds, plus a small reserve.
/// A record therefore waits for about that time at any speed. On a fast link, the window doubles with every round trip
/// until the producer's buffer is the limit. It is never extrapolated from a rate, because quotas and traffic shapers
/// allow a burst first. Pure: the time is an argument.
class send_window {
 public:
  using clock = std::chrono::steady_clock;

  explicit send_window(std::chrono::milliseconds delivery_timeout)
      : reserve_(static_cast<std::uint64_t>(std::clamp(delivery_timeout, timeout_min, timeout_max).count()) *
                 reserve_bytes_per_ms),
        span_max_(std::clamp(delivery_timeout, span_min * span_fraction, timeout_max) / span_fraction) {}

  /// Counts a record that the producer has accepted.
  void add(std::uint64_t bytes) noexcept {
    ++records_;
    bytes_ += bytes;
  }

  /// Whether has_room() must be called before the next record.
  [[nodiscard]] bool is_due() const noexcept { return bytes_ >= due_at_; }

  /// Whether more records may be added. `finished` of them have an outcome.
  bool has_room(std::uint64_t finished, clock::time_point now) {
    if (marks_.empty() ? bytes_ > finished_bytes_ : bytes_ > marks_.back().bytes)
      marks_.push_back({records_, bytes_, now});
    note_outcomes(finished, now);
    const std::uint64_t size = reserve_ + recent_bytes_;
    // A full window opens only for a quarter of its size or more, so that batches do not get ever smaller.
    is_full_ = bytes_ - finished_bytes_ >= (is_full_ ? size - size / 4 : size);
    if (!is_full_) due_at_ = bytes_ + reserve_ / 4;
    return !is_full_;
  }

 private:
  /// The totals at one call of has_room(). Sizes of single records are not kept: the oldest ones count as finished.
  struct mark {
    std::uint64_t records;
    std::uint64_t bytes;
    clock::time_point at;
  };
  struct outcomes {
    std::uint64_t bytes;
    clock::time_point at;
  };

  void note_outcomes(std::uint64_t finished, clock::time_point now) {
    const std::uint64_t before = finished_bytes_;
    for (; !marks_.empty() && marks_.front().records <= finished; marks_.pop_front()) {
      finished_bytes_ = marks_.front().bytes;
      if (marks_.front().at < now) shortest_wait_ = std::min(shortest_wait_, now - marks_.front().at);
    }
    // They may date from just after the last call, which is long ago if the input paused.
    if (finished_bytes_ > before) recent_.push_back({finished_bytes_ - before, last_call_});
    recent_bytes_ += finished_bytes_ - before;
    last_call_ = now;
    // With a broker that needs seconds for any request, the window grows only if the span covers several of them.
    const auto span = std::min<clock::duration>(std::max<clock::duration>(usual_span, 3 * shortest_wait_), span_max_);
    for (; !recent_.empty() && recent_.front().at + span < now; recent_.pop_front())
      recent_bytes_ -= recent_.front().bytes;
  }

  /// The reserve is what 32 kbit/s carry in half of the delivery timeout.
  static constexpr std::uint64_t reserve_bytes_per_ms = 2;
  static constexpr std::chrono::milliseconds timeout_min{8'000};
  static constexpr std::chrono::milliseconds timeout_max{120'000};
  /// For how long outcomes widen the window. The most is this fraction of the delivery timeout.
  static constexpr std::chrono::milliseconds usual_span{4'000};
  static constexpr std::chrono::milliseconds span_min{250};
  static constexpr int span_fraction = 6;

  const std::uint64_t reserve_;
  const std::chrono::milliseconds span_max_;
  std::uint64_t records_ = 0;
  std::uint64_t bytes_ = 0;
  std::uint64_t due_at_ = 0;
  std::uint64_t finished_bytes_ = 0;
  std::deque<mark> marks_;
  std::deque<outcomes> recent_;
  std::uint64_t recent_bytes_ = 0;
  clock::duration shortest_wait_ = timeout_max;
  clock::time_point last_call_{};
  bool is_full_ = false;
};

}  // namespace kafka::cli
