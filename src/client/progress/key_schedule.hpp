// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "client/progress/processed_ranges.hpp"

namespace kafka::client {

/// Decides which record a free thread handles next, and tracks how far each partition is processed. Pure: the caller
/// keeps the records themselves, by ticket, and reports when a record is handled. A record is "in hand" from the time
/// that a thread takes it until it is finished, failed or put back.
///
/// What always holds:
/// - Records with equal keys are taken in the order in which they were added, and by only one thread at a time.
/// - take() returns the record that was added first among those whose key is free, so that the offset that can be
///   committed advances soon.
/// - Everything below the position of a partition is handled, and the record at the position is not.
/// - Only records that are not handled take memory: one slot each, which is reused afterwards.
class key_schedule {
 public:
  using ticket = std::uint32_t;
  /// Identifies the queue of one partition's records, from the partition's assignment or its last seek on.
  using line = std::uint32_t;
  static constexpr std::uint32_t none = UINT32_MAX;

  /// `from` is the offset of the first record that will be added, or lower.
  [[nodiscard]] line open(std::int64_t from, std::int32_t leader_epoch);
  /// Forgets the partition. Its records that threads have taken stay taken until they are finished, and other records
  /// with their keys wait until then. The tickets of the partition's remaining records are appended to `dropped`.
  void close(line which, std::vector<ticket>& dropped);

  /// The log was truncated, and the next record will have this offset. Forgets the records from there on as close()
  /// does, whether they are handled or not.
  void rewind(line which, std::int64_t offset, std::int32_t leader_epoch, std::vector<ticket>& dropped);

  /// Allocates what is needed to add and finish this many more records. Returns an upper bound for their tickets.
  std::size_t reserve(std::size_t more);
  /// Adds a record. The offsets in a partition's queue (`line`) must increase, except after rewind(). Records with an
  /// equal `key` are handled in the order in which they were added, even if they are in different partitions.
  ticket add(line to, std::int64_t offset, std::int32_t leader_epoch, std::uint64_t key, std::uint32_t bytes);
  /// Takes the next record that is ready. Returns `none` if no record can be taken now.
  [[nodiscard]] ticket take();
  /// Takes the next record with the same key as `after`, for the thread that has taken `after` and will handle both in
  /// order. Returns `none` if there is no such record, or if that record is already taken or freeze() has stopped its
  /// partition.
  [[nodiscard]] ticket take_next(ticket after);
  /// Returns a record that was taken, but whose handler has not started. Put back several records with one key in the
  /// order in which they were taken. Returns false if close() or rewind() has removed the record from its partition's
  /// queue; the record is then dropped.
  bool put_back(ticket one);
  /// Marks a record as handled. All earlier records with its key must be handled too. The ticket may then be reused.
  void finish(ticket one);
  /// Marks a record whose handler has started and failed. Later records with its key are blocked until close() or
  /// rewind() drops the failed record. Returns false, and drops the record, if close() or rewind() has already removed
  /// it from its partition's queue.
  bool fail(ticket one);
  /// finish() or fail(). Returns whether the record has left the schedule, so that the caller may free it.
  [[nodiscard]] bool settle(ticket one, bool is_handled) {
    if (!is_handled) return !fail(one);
    finish(one);
    return true;
  }
  /// Drops the partition's records after the last one that is handled, failed or taken by a thread. The records that
  /// remain are those needed to close the gaps between handled records.
  void drop_tail(line which, std::vector<ticket>& dropped);
  /// Stops the partition: no more of its records can be taken. close() ends this state.
  void freeze(line which);

  /// The number of records that are not handled yet, whether taken or waiting, and the sum of their bytes. Taken
  /// records that close() or rewind() has removed do not count.
  struct load {
    std::size_t records = 0;
    std::size_t bytes = 0;
  };
  [[nodiscard]] const load& all() const noexcept { return all_; }
  [[nodiscard]] const load& of(line which) const noexcept { return lines_[which].unfinished; }
  /// How many records are ready for take() now.
  [[nodiscard]] std::size_t ready() const noexcept { return ready_.size() - outdated_; }
  /// How many records of this partition threads have taken and not yet finished, failed or put back.
  [[nodiscard]] std::size_t in_hand(line which) const noexcept { return lines_[which].in_hand; }
  /// Whether no thread has a record, and no record can be taken. Records may still be waiting, such as after a failed
  /// record.
  [[nodiscard]] bool is_still() const noexcept { return in_hand_ == 0 && ready() == 0; }
  /// Appends the tickets of the partition's unfinished records, except those that a thread has at present.
  void append_waiting(line which, std::vector<ticket>& out) const;
  /// How many records of the partition were finished since open().
  [[nodiscard]] std::uint64_t finished(line which) const noexcept { return lines_[which].finished; }

  struct position {
    std::int64_t offset = 0;
    /// The leader epoch of the record before `offset`. After a gap in the offsets, it is the epoch of the record at
    /// `offset`.
    std::int32_t leader_epoch = -1;
  };
  [[nodiscard]] position position_of(line which) const noexcept;
  /// The offset after the last record that was added for this partition and not dropped since.
  [[nodiscard]] std::int64_t end(line which) const noexcept { return lines_[which].end; }
  /// The partition's offset ranges that are handled beyond position_of(). Offsets below `skipped_end` that were never
  /// added count as handled too, because the caller may have skipped them as handled earlier.
  [[nodiscard]] processed_ranges beyond(line which, std::int64_t skipped_end = 0) const;

 private:
  enum class state : std::uint8_t { free, waiting, ready, in_hand, failed, frozen };
  struct links {
    ticket before = none;
    ticket after = none;
  };
  struct slot {
    std::int64_t offset = 0;
    /// The record's sequence number among all added records.
    std::uint64_t turn = 0;
    std::uint64_t key = 0;
    links same_key;
    links same_line;
    line of = none;
    std::int32_t epoch_before = -1;
    std::uint32_t bytes = 0;
    state now = state::free;
  };
  struct partition {
    /// Where the records end that were added so far, and the epoch of the last one.
    std::int64_t end = 0;
    std::int32_t leader_epoch = -1;
    std::int64_t handled_end = -1;
    /// The offset at which the leader epoch last decreased. The records before that offset were read from another log
    /// than those after it.
    std::int64_t log_begin = 0;
    ticket first = none;
    ticket last = none;
    load unfinished;
    std::size_t in_hand = 0;
    std::uint64_t finished = 0;
    bool is_frozen = false;
  };
  /// Maps each key with unfinished records to its last record. This is a hash table with linear probing, so that a key
  /// needs no allocation of its own.
  class key_table {
   public:
    /// The table's entry for this key. For a new key, the entry is inserted with the value `none`.
    [[nodiscard]] ticket& at(std::uint64_t key);
    void erase(std::uint64_t key);
    void reserve(std::size_t more) {
      while (2 * (count_ + more) > entries_.size()) grow();
    }

   private:
    struct entry {
      std::uint64_t key = 0;
      ticket last = none;
    };
    [[nodiscard]] std::size_t home(std::uint64_t key) const noexcept {
      return static_cast<std::size_t>((key * 0x9e3779b97f4a7c15U) >> shift_);
    }
    [[nodiscard]] std::size_t find(std::uint64_t key) const noexcept;
    void grow();

    std::vector<entry> entries_ = std::vector<entry>(64);
    std::size_t count_ = 0;
    unsigned shift_ = 58;
  };

  void make_ready(ticket one);
  void put_in_hand(slot& one);
  /// Removes the record from the lists of its key and of its partition, and frees its slot.
  void remove(ticket one);
  void leave_line(slot& one);
  void drop(const std::vector<ticket>& which);
  /// Takes the records from this offset on out of the partition's queue. Records that a thread has taken keep blocking
  /// their keys; the others are dropped.
  void forget_from(line which, std::int64_t offset, std::vector<ticket>& dropped);
  /// Removes the outdated entries from `ready_`. That waits until `ready_` is used, so that stopping many partitions
  /// searches it only once.
  void clean_ready();

  std::vector<slot> slots_;
  std::vector<ticket> free_;
  std::vector<partition> lines_;
  std::vector<line> free_lines_;
  key_table last_of_key_;
  /// The records that can be taken, as a heap with the lowest slot::turn in front.
  std::vector<std::pair<std::uint64_t, ticket>> ready_;
  /// The entries of `ready_` whose records have left the state `ready` other than by take().
  std::size_t outdated_ = 0;
  std::uint64_t next_turn_ = 0;
  std::size_t in_hand_ = 0;  // the records that threads have taken, including those of closed partitions
  load all_;
};

}  // namespace kafka::client
