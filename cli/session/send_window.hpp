// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>

namespace kafka::cli {

/// Limits how far input is read ahead of the brokers, so that records wait in their file, where they cannot expire.
///
/// A record's wait shows how fast the records that were pending with it got their outcomes. The window is what gets an
/// outcome in ten seconds at that rate, plus a reserve, which is all there is at first. That is about as much as the
/// producer sends ahead, whatever the reason for the wait. If 2 MB were pending and took 4 s, 5 MB and the reserve may
/// be pending now. If they took 20 s, it is 1 MB and the reserve.
///
/// Quotas and traffic shapers allow a burst first, so a short wait proves little: the window grows at most eightfold in
/// one step, or twofold where a further step costs little, and the pause that a quota demands counts as waiting. Pure:
/// the time is an argument.
class send_window {
 public:
  using clock = std::chrono::steady_clock;

  explicit send_window(std::chrono::milliseconds delivery_timeout)
      : reserve_(static_cast<std::uint64_t>(std::clamp(delivery_timeout, timeout_min, timeout_max).count()) *
                 reserve_bytes_per_ms),
        horizon_(std::clamp(delivery_timeout / 4, horizon_min, horizon_max)),
        wait_min_(horizon_ / std::clamp(seconds(delivery_timeout) / quota_burst, 2.0, 8.0)) {}

  /// Counts a record that the producer has accepted.
  void add(std::uint64_t bytes) noexcept {
    ++records_;
    bytes_ += bytes;
  }

  /// `total`: the throttle times of all responses so far. Call it before has_room() learns of their outcomes.
  void note_throttling(std::chrono::milliseconds total, clock::time_point now) noexcept {
    throttled_until_ = std::max(throttled_until_, now + (total - throttled_for_));
    throttled_for_ = total;
  }

  /// Returns to the first size, for records that may compress less than the earlier ones. All of those have an outcome.
  void restart() noexcept {
    marks_.clear();
    proven_ = 0;
    due_at_ = finished_bytes_ = bytes_;
  }

  /// Whether has_room() must be called before the next record.
  [[nodiscard]] bool is_due() const noexcept { return bytes_ >= due_at_; }

  /// Whether more records may be added. `finished` of them have an outcome.
  bool has_room(std::uint64_t finished, clock::time_point now) {
    note_outcomes(finished, now);
    const std::uint64_t pending = bytes_ - finished_bytes_;
    if (marks_.empty() ? pending > 0 : bytes_ > marks_.back().bytes) marks_.push_back({records_, bytes_, pending, now});
    const std::uint64_t size = reserve_ + proven_;
    // A full window opens only for a quarter of its size or more, so that batches do not get ever smaller.
    is_full_ = pending >= (is_full_ ? size - size / 4 : size);
    if (!is_full_) due_at_ = bytes_ + reserve_ / 4;
    return !is_full_;
  }

 private:
  using seconds = std::chrono::duration<double>;

  /// The totals at one call of has_room(). Sizes of single records are not kept: the oldest ones count as finished.
  struct mark {
    std::uint64_t records;
    std::uint64_t bytes;
    std::uint64_t pending_bytes;
    clock::time_point at;
  };

  void note_outcomes(std::uint64_t finished, clock::time_point now) {
    for (; !marks_.empty() && marks_.front().records <= finished; marks_.pop_front()) {
      const mark& done = marks_.front();
      const seconds wait = std::max<seconds>(std::max(now, throttled_until_) - done.at, wait_min_);
      const double growth = now - done.at < short_wait ? std::min(horizon_ / wait, 2.0) : horizon_ / wait;
      proven_ = static_cast<std::uint64_t>(static_cast<double>(done.pending_bytes) * growth);
      finished_bytes_ = done.bytes;
    }
    // The input has paused, and the link may have changed.
    if (now - called_at_ > horizon_) proven_ = 0;
    called_at_ = now;
  }

  /// The reserve is what 32 kbit/s carry in half of the delivery timeout.
  static constexpr std::uint64_t reserve_bytes_per_ms = 2;
  static constexpr std::chrono::milliseconds timeout_min{8'000};
  static constexpr std::chrono::milliseconds timeout_max{120'000};
  static constexpr std::chrono::milliseconds horizon_min{250};
  static constexpr std::chrono::milliseconds horizon_max{10'000};
  static constexpr std::chrono::milliseconds short_wait{50};
  /// Brokers let a client use up ten seconds of its quota at once. Half as much again is a margin.
  static constexpr seconds quota_burst{15};

  const std::uint64_t reserve_;
  /// How long records should wait at most, and the shortest wait that counts.
  const seconds horizon_;
  const seconds wait_min_;
  std::uint64_t records_ = 0;
  std::uint64_t bytes_ = 0;
  std::uint64_t due_at_ = 0;
  std::uint64_t finished_bytes_ = 0;
  std::deque<mark> marks_;
  /// What gets an outcome within the horizon, by the last wait.
  std::uint64_t proven_ = 0;
  std::chrono::milliseconds throttled_for_{};
  clock::time_point throttled_until_{};
  clock::time_point called_at_{};
  bool is_full_ = false;
};

}  // namespace kafka::cli
