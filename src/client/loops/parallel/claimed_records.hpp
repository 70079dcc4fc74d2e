// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <stop_token>
#include <vector>

#include <kafka/record.hpp>

#include "client/progress/key_schedule.hpp"

namespace kafka::client {

/// The records that a worker thread of run_parallel has taken from the key_schedule at once ("claimed"), so that it
/// takes the loop's lock only once for all of them. The worker starts them one after the other. Meanwhile, any thread
/// that holds the lock may find out which records are finished, and take back those that are not started.
class claimed_records {
 public:
  struct entry {
    key_schedule::ticket ticket = key_schedule::none;
    record_view record;
    const std::stop_token* stop = nullptr;
  };

  // --- for the worker thread, without the lock

  /// Starts the next record and returns it. Returns null if none is left.
  [[nodiscard]] const entry* begin_next() noexcept {
    std::uint64_t now = open_.load(std::memory_order_relaxed);
    do {
      if (next_in(now) == end_of(now)) return nullptr;
    } while (!open_.compare_exchange_weak(now, now + 1, std::memory_order_acq_rel, std::memory_order_relaxed));
    return &entries_[next_in(now)];
  }
  /// Marks the record that was started last as finished. The store is sequentially consistent: either a thread that
  /// begins to wait for the record sees it finished, or the worker afterwards sees that a thread is waiting.
  void finish() noexcept { finished_.store(finished_.load(std::memory_order_relaxed) + 1); }

  // --- for any thread, with the lock

  /// Calls `reported` for each record that was handled since the last call.
  template <class Told>
  void report(Told&& reported) {
    for (const std::uint32_t end = finished_.load(); reported_ < end; ++reported_) reported(entries_[reported_].ticket);
  }
  /// Takes back the records that the worker has not started, and calls `returned` for each.
  template <class Returned>
  void take_back(Returned&& returned) {
    std::uint64_t now = open_.load(std::memory_order_relaxed);
    while (!open_.compare_exchange_weak(now, both(next_in(now), next_in(now)), std::memory_order_acq_rel,
                                        std::memory_order_relaxed)) {
    }
    for (std::uint32_t index = next_in(now); index < end_of(now); ++index) returned(entries_[index].ticket);
  }

  /// The record whose handler is running; null if there is none. The worker thread itself needs no lock for this.
  [[nodiscard]] const record_view* running() const noexcept {
    const std::uint32_t index = finished_.load();
    return index < next_in(open_.load()) ? &entries_[index].record : nullptr;
  }

  /// Whether more than one record has yet to be passed on by report() or take_back(). A slow handler could then hold up
  /// other records, which those two functions would return to the key_schedule.
  [[nodiscard]] bool hides_more() const noexcept {
    return end_of(open_.load(std::memory_order_relaxed)) > reported_ + 1;
  }

  // --- for the worker thread, with the lock, after its previous records were reported or taken back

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
  /// The low 32 bits are the index of the next record to start. The high 32 bits are the index after the last record.
  std::atomic<std::uint64_t> open_{0};
  std::atomic<std::uint32_t> finished_{0};
  std::uint32_t reported_ = 0;
};

}  // namespace kafka::client
