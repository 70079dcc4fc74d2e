// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>

#include <kafka/record.hpp>

#include "client/consume/epoch_probe.hpp"
#include "client/consume/processed_ranges.hpp"

namespace kafka::client {

struct fetched;

/// Decides which records of a partition the loops skip, because the group has handled them beyond its committed offset.
/// Pure.
///
/// What always holds:
/// - A record is skipped only in the log in which it was handled. A leader epoch has one leader, so two logs with a
///   record of the same epoch agree up to that record. Until a batch has the epoch that the ranges name, the leader
///   must therefore confirm that its log has that epoch. Neither offsets nor epochs may fall.
/// - No record is skipped after one with the same key was not.
class skip_filter {
 public:
  /// For reading that starts at a committed offset with this metadata.
  skip_filter(std::string metadata, std::int64_t offset) : metadata_(std::move(metadata)), begin_(offset) {}

  enum class verdict : std::uint8_t {
    accepted,
    rejected,     ///< The ranges do not apply to this log, and the filter must not be used any more.
    needs_probe,  ///< Only the leader can tell. Drop the set, and fetch again with probe().
  };
  /// Call this with each fetched set, in order, before its records are passed to skips().
  [[nodiscard]] verdict check(const fetched& set, std::string_view group);
  [[nodiscard]] epoch_probe probe() const noexcept { return {handled_.leader_epoch, end()}; }
  /// Sets that were accepted are fetched again. The log may have changed by then.
  void fetch_again() noexcept;
  /// Reading goes back to `offset`, after which `handled` is handled. That includes handled() from there on.
  void resume(processed_ranges handled, std::int64_t offset);

  /// Whether any record from this offset on may be skipped.
  [[nodiscard]] bool reaches(std::int64_t offset) const noexcept { return offset < end(); }
  /// Call this for every record as long as reaches() is true, in order.
  [[nodiscard]] bool skips(std::int64_t offset, std::int32_t leader_epoch, bytes_view key);

  /// What another member may skip as well.
  [[nodiscard]] const processed_ranges& handled() const noexcept { return handled_; }
  /// The metadata to commit with this offset; may be empty.
  [[nodiscard]] std::string metadata_for(const progress_place& where) const;

 private:
  [[nodiscard]] bool parse(const progress_place& where);
  [[nodiscard]] std::int64_t end() const noexcept;

  /// As it was committed with `begin_`. It can be parsed when the id of the topic is known.
  std::string metadata_;
  bool is_parsed_ = false;
  /// The ranges do not hold for a reader that starts earlier: it would repeat records that precede skipped ones.
  std::int64_t begin_;
  processed_ranges handled_;

  /// The ranges of a text that needs a check of keys. Records that pass it are added to `handled_`.
  processed_ranges unchecked_;
  /// Where the checked records end, and whether the last one was skipped.
  std::int64_t checked_end_ = 0;
  bool skipped_last_ = false;
  /// Hashes of the keys of checked records that were not skipped. A collision only repeats a record.
  std::unordered_set<std::size_t> delivered_keys_;

  /// No set begins before this offset, unless the log was truncated.
  std::int64_t resumed_at_ = 0;
  /// Where the accepted sets end, and the epoch of their last batch.
  std::int64_t fetched_end_ = 0;
  std::int32_t fetched_epoch_ = -1;
  bool is_same_log_ = false;
};

}  // namespace kafka::client
