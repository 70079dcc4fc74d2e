// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <deque>
#include <set>
#include <string>

#include "client/share/share_lease.hpp"

namespace kafka::client {

/// Acquired records that wait for polls. Not thread-safe.
class acquired_queue {
 public:
  void add(leased_chunk records) { waiting_.push_back(std::move(records)); }
  [[nodiscard]] bool empty() const noexcept { return waiting_.empty(); }
  /// Takes up to `count` records, skipping those that have lost their locks (share_lease::is_void()) or were already
  /// released. With `hands_over`, the records count as received by the application at once. Otherwise the caller is a
  /// consumer loop, which calls hand_over() for each record. A loop may get more than `count` records, because it takes
  /// all records of a share_lease whose delivery may be the last.
  [[nodiscard]] acquired_records take(std::size_t count, bool hands_over = true);
  /// Marks the record as received by the application, just before its handler runs. Returns false if the record must
  /// not be handled, because it was already released or has lost its lock (share_lease::is_void()). Any thread may call
  /// this.
  [[nodiscard]] static bool hand_over(const acquired_record& record) noexcept {
    return !record.lease_->is_void() && record.lease_->show(record.offset());
  }
  [[nodiscard]] static share_lease& lease_of(const acquired_record& record) noexcept { return *record.lease_; }
  /// Returns those records of the last take() that the application has not received to the front of the queue.
  void put_back(acquired_records taken, bool was_handed_over);
  /// Releases the records of topics that are not in `topics`, unless their delivery may be the last. Also frees the
  /// memory of waiting records that were already released.
  void keep(const std::set<std::string>& topics);

 private:
  std::deque<leased_chunk> waiting_;
};

}  // namespace kafka::client
