// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <stop_token>
#include <vector>

#include <kafka/record.hpp>

#include "base/assertion.hpp"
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
  [[nodiscard]] const entry* start_next() noexcept {
    std::uint64_t range = unstarted_.load(std::memory_order_relaxed);
    do {
      if (begin_of(range) == end_of(range)) return nullptr;
    } while (!unstarted_.compare_exchange_weak(range, range + 1, std::memory_order_acq_rel, std::memory_order_relaxed));
    return &entries_[begin_of(range)];
  }
  /// Marks the record that was started last as finished. The store is sequentially consistent: either a thread that
  /// begins to wait for the record sees it finished, or the worker afterwards sees that a thread is waiting.
  void finish() noexcept { finished_.store(finished_.load(std::memory_order_relaxed) + 1); }

  // --- for any thread, with the lock

  /// Calls `function` with the ticket of each record that was finished since the last call.
  template <class Function>
  void collect_finished(const Function& function) {
    const std::uint32_t end = finished_.load();
    for (; collected_ < end; ++collected_) function(entries_[collected_].ticket);
  }
  /// Takes back the records that the worker has not started, and calls `function` with the ticket of each.
  template <class Function>
  void take_back(const Function& function) {
    std::uint64_t range = unstarted_.load(std::memory_order_relaxed);
    std::uint64_t empty = 0;
    do {
      empty = range_of(begin_of(range), begin_of(range));
    } while (!unstarted_.compare_exchange_weak(range, empty, std::memory_order_acq_rel, std::memory_order_relaxed));
    for (std::uint32_t index = begin_of(range); index < end_of(range); ++index) function(entries_[index].ticket);
  }

  /// The record whose handler is running; null if there is none. The worker thread itself needs no lock for this.
  [[nodiscard]] const record_view* running() const noexcept {
    const std::uint32_t index = finished_.load();
    if (index >= begin_of(unstarted_.load())) return nullptr;
    return &entries_[index].record;
  }

  /// Whether more than one record has yet to be passed on by collect_finished() or take_back(). A slow handler could
  /// then hold up other records, which those two functions would return to the key_schedule.
  [[nodiscard]] bool has_several_pending() const noexcept {
    return end_of(unstarted_.load(std::memory_order_relaxed)) > collected_ + 1;
  }

  // --- for the worker thread, with the lock, after its previous records were collected or taken back

  void clear() noexcept {
    KAFKA_ASSERT(collected_ == finished_, "no finished record is forgotten");
    entries_.clear();
    unstarted_.store(0, std::memory_order_relaxed);
    finished_.store(0, std::memory_order_relaxed);
    collected_ = 0;
  }
  void add(const entry& one) { entries_.push_back(one); }
  /// Makes the added records available to start_next() and take_back().
  void publish() noexcept { unstarted_.store(range_of(0, static_cast<std::uint32_t>(entries_.size()))); }
  [[nodiscard]] std::size_t size() const noexcept { return entries_.size(); }

 private:
  static std::uint32_t begin_of(std::uint64_t range) noexcept { return static_cast<std::uint32_t>(range); }
  static std::uint32_t end_of(std::uint64_t range) noexcept { return static_cast<std::uint32_t>(range >> 32U); }
  static std::uint64_t range_of(std::uint32_t begin, std::uint32_t end) noexcept {
    return std::uint64_t{end} << 32U | begin;
  }

  std::vector<entry> entries_;
  /// The indexes of the records that are not started, in one word, so that starting one and taking them back exclude
  /// each other. The low 32 bits are the first index, and the high 32 bits the one after the last.
  std::atomic<std::uint64_t> unstarted_{0};
  std::atomic<std::uint32_t> finished_{0};
  std::uint32_t collected_ = 0;
};

}  // namespace kafka::client
