// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <utility>

namespace kafka::client {

/// Counts the fetched bytes that wait to be polled. Records that a poll has returned do not count: a user who keeps
/// them must not stop the consumer. Shared between the polling threads and the strand, which stops fetching when the
/// window is full and continues once half of it is free. The window begins small, because records that wait briefly
/// are still in the processor's caches when they are polled. It doubles, up to the limit, each time that the polls run
/// out of records after fetching was stopped. That also happens whenever the polling thread briefly loses its
/// processor, so a large window needs a second reason: the stop was costly, or the waiting records cannot be polled.
/// Thread-safe.
class fetch_budget {
 public:
  explicit fetch_budget(std::size_t limit) : limit_(limit), window_(std::min(limit, first_window)) {}

  /// `wake` is called, from any thread, when there is room again. Null stops that.
  void on_room(std::function<void()> wake) {
    const std::lock_guard lock(mutex_);
    wake_ = std::move(wake);
  }
  void charge(std::size_t bytes) noexcept { used_.fetch_add(bytes, std::memory_order_relaxed); }
  void release(std::size_t bytes) {
    // Sequentially consistent, as in exhausted(): either that sees these bytes released, or this sees its new window.
    const std::size_t before = used_.fetch_sub(bytes);
    const std::size_t low = window_.load() / 2;
    if (before > low && before - bytes <= low) wake();
  }
  /// Decides whether to stop fetching; only for the strand. A later release that falls to half of the window wakes the
  /// strand. `stops_cost`: the last stop was long, or it takes long until records arrive after one.
  [[nodiscard]] bool exhausted(bool stops_cost) noexcept {
    const shortage lack =
        ran_out_.load(std::memory_order_relaxed) == shortage::none ? shortage::none : ran_out_.exchange(shortage::none);
    const bool resumes = lack != shortage::none;
    if (resumes && (lack == shortage::blocked || stops_cost || window_.load() < usual_window_max))
      window_.store(static_cast<std::size_t>(std::min<std::uint64_t>(limit_, std::uint64_t{2} * window_.load())));
    const std::size_t window = window_.load();
    const std::size_t now = used_.load();
    if (now >= window) {
      full_.store(true, std::memory_order_relaxed);
      held_back_.store(window < limit_, std::memory_order_release);  // run_out(), which sees this, sees full_, too
    } else if (resumes || now <= window / 2) {
      full_.store(false, std::memory_order_relaxed);
    }
    return is_full();
  }
  /// Only for the strand, before exhausted().
  void widen_to(std::size_t bytes) noexcept { window_.store(std::clamp(bytes, window_.load(), limit_)); }
  /// Whether more may wait than now, because the window is below the limit.
  [[nodiscard]] bool may_widen() const noexcept { return window_.load() < limit_; }
  /// Whether fetching was stopped below the limit since the last run_out().
  [[nodiscard]] bool was_held_back() const noexcept { return held_back_.load(std::memory_order_relaxed); }
  /// Told when a poll lacks records. Returns whether that may resume fetching.
  bool run_out() {
    if (!was_held_back() || !held_back_.exchange(false)) return false;
    ran_out_ = used_.load() > window_.load() / 2 ? shortage::blocked : shortage::drained;
    if (is_full()) wake();
    return true;
  }
  /// What exhausted() last decided; callable from any thread.
  [[nodiscard]] bool is_full() const noexcept { return full_.load(std::memory_order_relaxed); }
  [[nodiscard]] std::size_t used() const noexcept { return used_.load(std::memory_order_relaxed); }
  [[nodiscard]] std::size_t window() const noexcept { return window_.load(std::memory_order_relaxed); }
  [[nodiscard]] std::size_t room() const noexcept {
    const std::size_t now = used();
    return now >= limit_ ? 0 : limit_ - now;
  }
  /// How many bytes in flight keep the window filled if responses come at once. They may arrive when it is full.
  [[nodiscard]] std::size_t refill_bytes() const noexcept { return std::max(window_.load(), usual_window_max) / 2; }
  /// For a parallel loop, which needs records of all partitions at a time, and so an equal share for each.
  void set_shared(bool is_shared) noexcept { is_shared_ = is_shared; }
  /// How many bytes of one partition a response should have. A partition may have about three such parts waiting.
  [[nodiscard]] std::size_t share_among(std::size_t partitions) const noexcept {
    return is_shared_.load(std::memory_order_relaxed) ? std::max(limit_ / 8 / partitions, share_min) : SIZE_MAX;
  }

 private:
  static constexpr std::size_t first_window = std::size_t{8} << 20U;
  static constexpr std::size_t usual_window_max = 2 * first_window;
  static constexpr std::size_t share_min = std::size_t{16} << 10U;

  /// Why a poll found no records: few were left, or the window is filled with those that it cannot return.
  enum class shortage : std::uint8_t { none, drained, blocked };

  void wake() {
    const std::lock_guard lock(mutex_);
    if (wake_) wake_();
  }

  const std::size_t limit_;
  std::atomic<std::size_t> window_;  // changed by the strand
  std::atomic<std::size_t> used_{0};
  std::atomic<bool> full_{false};
  std::atomic<bool> held_back_{false};
  std::atomic<bool> is_shared_{false};
  std::atomic<shortage> ran_out_{shortage::none};
  std::mutex mutex_;
  std::function<void()> wake_;
};

/// The bytes of one response, charged while any copy of the pointer exists. The records of all its partitions lie in
/// one buffer, which lives until the last of them is released.
class fetch_charge {
 public:
  fetch_charge(std::shared_ptr<fetch_budget> budget, std::size_t bytes) : budget_(std::move(budget)), bytes_(bytes) {
    budget_->charge(bytes_);
  }
  fetch_charge(const fetch_charge&) = delete;
  fetch_charge& operator=(const fetch_charge&) = delete;
  ~fetch_charge() { budget_->release(bytes_); }

 private:
  std::shared_ptr<fetch_budget> budget_;
  std::size_t bytes_;
};

}  // namespace kafka::client
