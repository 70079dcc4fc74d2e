// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "client/consume/processed_ranges.hpp"

namespace kafka::client {

/// Which record a free thread handles next, and how far each partition is done. Pure; the caller keeps the records
/// themselves, by ticket. Knows no threads: who has taken a record tells when it is handled.
///
/// What always holds:
/// - Records with equal keys are taken in the order in which they were added, and are in hand of one thread at a time.
/// - take() returns the record that was added first among all that this permits. So gaps close as soon as possible.
/// - Everything below the position of a partition is handled, and the record at the position is not.
/// - Only records that are not handled take memory: one slot each, which is used again.
class key_schedule {
 public:
  using ticket = std::uint32_t;
  /// One partition, from its assignment (or the last seek) on.
  using line = std::uint32_t;
  static constexpr std::uint32_t none = UINT32_MAX;

  /// `from` is the offset of the first record that will be added, or lower.
  [[nodiscard]] line open(std::int64_t from, std::int32_t leader_epoch);
  /// Forgets the partition. Records in hand stay so until they are finished: until then, others with their keys wait.
  /// `dropped` gets the tickets of all others.
  void close(line which, std::vector<ticket>& dropped);

  /// The log was truncated, and the next record will have this offset. Forgets the records from there on as close()
  /// does, whether they are handled or not.
  void rewind(line which, std::int64_t offset, std::int32_t leader_epoch, std::vector<ticket>& dropped);

  /// Allocates what is needed to add and finish this many more records. Returns a bound for their tickets.
  std::size_t reserve(std::size_t more);
  /// Offsets of a line increase, except after rewind(). Records with an equal `key` are handled in this order, whatever
  /// their lines.
  ticket add(line to, std::int64_t offset, std::int32_t leader_epoch, std::uint64_t key, std::uint32_t bytes);
  /// none: all that is left waits for records in hand.
  [[nodiscard]] ticket take();
  /// The next record with the key of one in hand, for the thread that has this one and handles both in order. none:
  /// there is none, or not for this thread alone.
  [[nodiscard]] ticket take_next(ticket after);
  /// It was taken, but not begun. Of several with one key, the first comes first. False: its line was closed, so that
  /// it is dropped.
  bool put_back(ticket one);
  /// It is handled, and so is everything with its key before it. The ticket may be given out again.
  void finish(ticket one);
  /// It was begun and will not be handled. Nothing with its key follows until its line is closed. False: as above.
  bool fail(ticket one);
  /// Drops what lies behind all records of this line that are handled or in hand. What is left closes the gaps.
  void drop_tail(line which, std::vector<ticket>& dropped);
  /// Nothing of this line is taken any more, until it is closed.
  void freeze(line which);

  /// Records that are not handled, in hand or not, and the sum of their bytes.
  struct load {
    std::size_t records = 0;
    std::size_t bytes = 0;
  };
  [[nodiscard]] const load& all() const noexcept { return all_; }
  [[nodiscard]] const load& of(line which) const noexcept { return lines_[which].unfinished; }
  /// How many records take() would return now.
  [[nodiscard]] std::size_t ready() const noexcept { return ready_.size(); }
  /// How many records of this line are in hand.
  [[nodiscard]] std::size_t in_hand(line which) const noexcept { return lines_[which].in_hand; }
  /// Nothing is in hand and nothing can be taken, though records may wait behind one that has failed.
  [[nodiscard]] bool is_still() const noexcept { return in_hand_ == 0 && ready_.empty(); }
  /// The tickets of the records that are not in hand.
  void append_waiting(line which, std::vector<ticket>& out) const;
  /// Changes with each record of the line that is finished.
  [[nodiscard]] std::uint64_t finished(line which) const noexcept { return lines_[which].finished; }

  struct position {
    std::int64_t offset = 0;
    /// The leader epoch of the record before it; after a gap, that of the record at it.
    std::int32_t leader_epoch = -1;
  };
  [[nodiscard]] position position_of(line which) const noexcept;
  /// Where the records of the line end.
  [[nodiscard]] std::int64_t end(line which) const noexcept { return lines_[which].end; }
  /// What is handled beyond the position. Before `skipped_end`, gaps may be records that were handled earlier.
  [[nodiscard]] processed_ranges beyond(line which, std::int64_t skipped_end = 0) const;

 private:
  enum class state : std::uint8_t { free, waiting, ready, in_hand, failed, frozen };
  struct links {
    ticket before = none;
    ticket after = none;
  };
  struct slot {
    std::int64_t offset = 0;
    /// Rises with each record that is added.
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
    /// Where the epochs last fell. The records before that offset were read from another log than those after it.
    std::int64_t log_begin = 0;
    ticket first = none;
    ticket last = none;
    load unfinished;
    std::size_t in_hand = 0;
    std::uint64_t finished = 0;
    bool is_frozen = false;
  };
  /// The last record of each key that has any, in a hash table with linear probing: no allocation for a key.
  class key_table {
   public:
    /// The place of this key, which holds none if it is new.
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
  /// Removes it from its key and its line, and frees it.
  void remove(ticket one);
  void leave_line(slot& one);
  void drop(const std::vector<ticket>& which);
  /// Takes the records from this offset on out of the line. Those in hand stay with their keys.
  void forget_from(line which, std::int64_t offset, std::vector<ticket>& dropped);
  /// After records have left the state `ready` other than by take().
  void clean_ready();

  std::vector<slot> slots_;
  std::vector<ticket> free_;
  std::vector<partition> lines_;
  std::vector<line> free_lines_;
  key_table last_of_key_;
  /// A heap with the earliest turn in front.
  std::vector<std::pair<std::uint64_t, ticket>> ready_;
  std::uint64_t next_turn_ = 0;
  std::size_t in_hand_ = 0;  // also of closed lines
  load all_;
};

}  // namespace kafka::client
