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
  /// Takes up to `count` records, skipping void and withdrawn ones. With `hands_over`, they count as shown at once.
  /// Otherwise the caller is a loop, and calls hand_over() for each.
  [[nodiscard]] acquired_records take(std::size_t count, bool hands_over = true);
  /// Marks the record as shown, just before its handler runs. Returns false if it is void or withdrawn. Any thread.
  [[nodiscard]] static bool hand_over(const acquired_record& record) noexcept {
    return !record.lease_->is_void() && record.lease_->show(record.offset());
  }
  /// Returns those records of the last take() that the application has not received to the front of the queue.
  void put_back(acquired_records taken, bool was_handed_over);
  /// Releases the records of all other topics unless their delivery may be the last, and frees the memory of withdrawn
  /// ones.
  void keep(const std::set<std::string>& topics);

 private:
  std::deque<leased_chunk> waiting_;
};

}  // namespace kafka::client
