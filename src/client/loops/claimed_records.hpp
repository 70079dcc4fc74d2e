// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <vector>

#include <kafka/record.hpp>

#include "client/consume/key_schedule.hpp"

namespace kafka::client {

/// The records that a thread has taken together, so that it needs the common lock once for all of them. It begins one
/// after the other. Meanwhile, whoever has the lock may learn which are handled, and take back those that are not
/// begun.
class claimed_records {
 public:
  struct entry {
    key_schedule::ticket ticket = key_schedule::none;
    record_view record;
  };

  // --- the thread, without the lock

  /// Null: none is left.
  [[nodiscard]] const entry* begin_next() noexcept {
    std::uint64_t now = open_.load(std::memory_order_relaxed);
    do {
      if (next_in(now) == end_of(now)) return nullptr;
    } while (!open_.compare_exchange_weak(now, now + 1, std::memory_order_acq_rel, std::memory_order_relaxed));
    return &entries_[next_in(now)];
  }
  /// The record that was begun last is handled. Sequentially consistent: either whoever begins to wait for that sees
  /// it, or the caller then sees the one who waits.
  void finish() noexcept { finished_.store(finished_.load(std::memory_order_relaxed) + 1); }

  // --- anybody, with the lock

  /// Calls `told` for each record that was handled since the last call.
  template <class Told>
  void report(Told&& reported) {
    for (const std::uint32_t end = finished_.load(); reported_ < end; ++reported_) reported(entries_[reported_].ticket);
  }
  /// Calls `returned` for each record that is not begun, and now never will be.
  template <class Returned>
  void take_back(Returned&& returned) {
    std::uint64_t now = open_.load(std::memory_order_relaxed);
    while (!open_.compare_exchange_weak(now, both(next_in(now), next_in(now)), std::memory_order_acq_rel,
                                        std::memory_order_relaxed)) {
    }
    for (std::uint32_t index = next_in(now); index < end_of(now); ++index) returned(entries_[index].ticket);
  }

  /// The record whose handler is running; null if there is none. The thread itself needs no lock for this.
  [[nodiscard]] const record_view* running() const noexcept {
    const std::uint32_t index = finished_.load();
    return index < next_in(open_.load()) ? &entries_[index].record : nullptr;
  }

  /// Whether more than the record that is being handled would be found by report() and take_back().
  [[nodiscard]] bool hides_more() const noexcept {
    return end_of(open_.load(std::memory_order_relaxed)) > reported_ + 1;
  }

  // --- the thread, with the lock, when nothing of it is open

  void clear() noexcept {
    entries_.clear();
    open_.store(0, std::memory_order_relaxed);
    finished_.store(0, std::memory_order_relaxed);
    reported_ = 0;
  }
  void add(const entry& one) { entries_.push_back(one); }
  void open() noexcept { open_.store(both(0, static_cast<std::uint32_t>(entries_.size()))); }
  [[nodiscard]] std::size_t size() const noexcept { return entries_.size(); }

 private:
  static std::uint32_t next_in(std::uint64_t open) noexcept { return static_cast<std::uint32_t>(open); }
  static std::uint32_t end_of(std::uint64_t open) noexcept { return static_cast<std::uint32_t>(open >> 32U); }
  static std::uint64_t both(std::uint32_t next, std::uint32_t end) noexcept { return std::uint64_t{end} << 32U | next; }

  std::vector<entry> entries_;
  /// The index of the next record to begin, and that behind the last one.
  std::atomic<std::uint64_t> open_{0};
  std::atomic<std::uint32_t> finished_{0};
  std::uint32_t reported_ = 0;
};

}  // namespace kafka::client
