// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>

namespace kafka::client {

/// Tracks whether a partition's log has a leader epoch that reading has not reached yet. A leader's response holds only
/// for its own log, so each new leader is asked again. Pure.
class epoch_probe {
 public:
  /// `epoch` is the leader epoch to look for. The result is needed for the records before `end_offset`.
  epoch_probe(std::int32_t epoch, std::int64_t end_offset) noexcept : epoch_(epoch), end_offset_(end_offset) {}

  [[nodiscard]] std::int32_t epoch() const noexcept { return epoch_; }
  [[nodiscard]] bool reaches(std::int64_t offset) const noexcept { return offset < end_offset_; }
  /// Whether this leader must be asked before a fetch from `offset`. A leader whose epoch is unknown is never asked,
  /// because nothing would show that it has been replaced.
  [[nodiscard]] bool is_due(std::int64_t offset, std::int32_t leader_epoch) const noexcept {
    return reaches(offset) && leader_epoch >= 0 && leader_epoch != confirmed_by_;
  }
  /// Whether the records that this leader returns from `offset` on are part of a log that has epoch().
  [[nodiscard]] bool confirms(std::int64_t offset, std::int32_t leader_epoch) const noexcept {
    return reaches(offset) && leader_epoch >= 0 && leader_epoch == confirmed_by_;
  }

  /// Takes the response to OffsetForLeaderEpoch: the log's highest epoch up to epoch(), and the offset at which that
  /// epoch ends. If all the log's epochs are higher, Kafka returns epoch() with the start of the log, which leaves no
  /// record to confirm.
  void on_response(std::int32_t leader_epoch, std::int32_t found_epoch, std::int64_t end_offset) noexcept {
    if (found_epoch != epoch_) return give_up();
    confirmed_by_ = leader_epoch;
    end_offset_ = std::min(end_offset_, end_offset);
  }
  /// Ends the probe: is_due() and confirms() return false from now on.
  void give_up() noexcept { end_offset_ = 0; }

 private:
  std::int32_t epoch_;
  std::int32_t confirmed_by_ = -1;
  std::int64_t end_offset_;
};

}  // namespace kafka::client
