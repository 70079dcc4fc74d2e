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
  /// Leaves out records whose locks are lost. `hands_over`: the user gets them at once; otherwise the caller calls
  /// hand_over() for each.
  [[nodiscard]] acquired_records take(std::size_t count, bool hands_over = true);
  /// The time for processing this record begins. Any thread.
  static void hand_over(const acquired_record& record) noexcept {
    if (record.offset() == record.lease_->last_offset()) record.lease_->is_in_hand = true;
  }
  /// Releases the records of all other topics.
  void keep(const std::set<std::string>& topics);

 private:
  std::deque<leased_chunk> waiting_;
};

}  // namespace kafka::client
