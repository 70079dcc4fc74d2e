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
#include "client/progress/processed_ranges.hpp"

namespace kafka::client {

struct fetched;

/// Decides which records of a partition the consumer's loops, such as run_parallel, skip because the group has already
/// handled them. The metadata of the committed offset lists those records as processed_ranges. Pure.
///
/// What always holds:
/// - A record is skipped only in the log in which it was handled. A leader epoch has one leader, so two logs with a
///   record of the same epoch agree up to that record. Until a batch has the epoch that the ranges name, the leader
///   must therefore confirm that its log has that epoch. If the fetched offsets or epochs fall, the ranges are
///   rejected.
/// - Once a record has been delivered, no later record with the same key is skipped.
class skip_filter {
 public:
  /// For reading that starts at a committed offset with this metadata.
  skip_filter(std::string metadata, std::int64_t offset) : metadata_(std::move(metadata)), begin_(offset) {}

  enum class verdict : std::uint8_t {
    accepted,
    rejected,     ///< The ranges do not apply to this log, and the filter must not be used any more.
    needs_probe,  ///< Only the leader can confirm the epoch. Drop the batches, and fetch again with probe().
  };
  /// Call this with each fetch result of the partition, in order, before its records are passed to try_skip().
  [[nodiscard]] verdict check(const fetched& set, std::string_view group);
  [[nodiscard]] epoch_probe probe() const noexcept { return {handled_.leader_epoch, end()}; }
  /// Call this when records that check() has already accepted will be fetched again. The log may have changed by then,
  /// so it is checked again.
  void fetch_again() noexcept;
  /// Call this when reading goes back to `offset`. `handled` has the records after `offset` that are already handled,
  /// and must include the ranges of handled() from there on.
  void resume(processed_ranges handled, std::int64_t offset);

  /// Whether any record from this offset on may be skipped.
  [[nodiscard]] bool reaches(std::int64_t offset) const noexcept { return offset < end(); }
  /// Returns whether to skip the record, and remembers that. Call it for every record as long as reaches() is true, in
  /// order.
  [[nodiscard]] bool try_skip(std::int64_t offset, std::int32_t leader_epoch, bytes_view key);

  /// The ranges that may be committed, so that the partition's next owner skips them as well.
  [[nodiscard]] const processed_ranges& handled() const noexcept { return handled_; }
  /// The metadata to commit with this offset; may be empty.
  [[nodiscard]] std::string metadata_for(const progress_place& where) const;

 private:
  [[nodiscard]] bool parse(const progress_place& where);
  [[nodiscard]] std::int64_t end() const noexcept;
  /// The part of check() that finds out whether these batches come from the log in which the ranges were processed.
  [[nodiscard]] verdict check_epochs(const fetched& set);
  /// Whether `handled_` equals these ranges, and is valid at this offset.
  [[nodiscard]] bool already_describes(const processed_ranges& handled, std::int64_t offset) const;
  /// Adds a record of `unchecked_` to `handled_`.
  void add_checked(std::int64_t offset);

  /// The metadata that was committed with the offset `begin_`. It can be parsed only when the topic id is known.
  std::string metadata_;
  bool is_parsed_ = false;
  /// The offset from which the ranges are valid. A reader that starts earlier must not use them, because it would
  /// repeat records that precede skipped ones.
  std::int64_t begin_;
  processed_ranges handled_;

  /// The ranges of commit metadata in format version 1. A record in them is skipped only if no earlier record with its
  /// key was delivered, and is then added to `handled_`.
  processed_ranges unchecked_;
  /// The offset after the last record that try_skip() has checked against `unchecked_`, and whether that record was
  /// skipped.
  std::int64_t checked_end_ = 0;
  bool skipped_last_ = false;
  /// Hashes of the keys of the records that were checked against `unchecked_` and not skipped. A collision only repeats
  /// a record.
  std::unordered_set<std::size_t> delivered_keys_;

  /// The offset of the last resume(). No fetch result begins before it, unless the log was truncated.
  std::int64_t resumed_at_ = 0;
  /// The offset after the fetch results that check() has accepted, and the leader epoch of the last batch that it has
  /// examined.
  std::int64_t fetched_end_ = 0;
  std::int32_t fetched_epoch_ = -1;
  bool is_same_log_ = false;
};

}  // namespace kafka::client
