// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <deque>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "client/share/share_lease.hpp"

namespace kafka::client {

/// Who takes records from an acquired_queue, which determines when they count as handed out to the application.
enum class taken_by : std::uint8_t {
  poll,  ///< All at once.
  loop,  ///< One by one, when the loop calls acquired_queue::hand_out() just before the handler.
};

/// Acquired records that wait for polls. Not thread-safe.
class acquired_queue {
 public:
  void add(leased_chunk records) { waiting_.push_back(std::move(records)); }
  [[nodiscard]] bool empty() const noexcept { return waiting_.empty(); }
  /// Takes up to `count` records, skipping those that were already released or will be redelivered. A loop may get
  /// more, because it takes all records of a share_lease whose delivery may be the last.
  [[nodiscard]] acquired_records take(std::size_t count, taken_by taker = taken_by::poll);
  /// Returns those records of the last take() that the application has not received to the front of the queue. For a
  /// poll, these are all of them.
  void put_back(acquired_records taken, taken_by taker);
  /// Releases the records of topics that are not in `topics`, unless their delivery may be the last. Also frees the
  /// memory of waiting records that were already released.
  void keep_only(const std::set<std::string>& topics);

  /// Returns false if the record must not be handled, because it was already released or will be redelivered. Any
  /// thread may call this.
  [[nodiscard]] static bool hand_out(const acquired_record& record) noexcept {
    return !record.lease_->will_be_redelivered() && record.lease_->hand_out(record.offset());
  }
  [[nodiscard]] static share_lease& lease_of(const acquired_record& record) noexcept { return *record.lease_; }

 private:
  /// Moves records from the queue to the parts of `out`, and returns their data, one chunk for each part.
  [[nodiscard]] std::vector<record_chunk> take_chunks(std::size_t count, taken_by taker, acquired_records& out);
  static void decode_views(std::span<const record_chunk> chunks, taken_by taker, acquired_records& out);

  std::deque<leased_chunk> waiting_;
};

}  // namespace kafka::client
