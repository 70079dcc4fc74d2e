// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "client/progress/processed_ranges.hpp"
#include "system/compiler.hpp"

namespace kafka::client {

/// Decides which record a free thread handles next, and tracks how far each partition is processed. Pure: the caller
/// keeps the records themselves, by ticket, and reports when a record is handled. A record counts as taken from the
/// time that a thread takes it until it is finished, failed or put back.
///
/// What always holds:
/// - Records with equal keys are taken in the order in which they were added, and by only one thread at a time.
/// - The partitions take turns. Of each, take() returns the first record whose key is free, so that the offset that can
///   be committed advances soon.
/// - No record is taken whose result would not fit into the stored progress. Its partition then waits for the records
///   before it.
/// - Everything below the position of a partition is handled, and the record at the position is not.
/// - Only records that are not handled take memory: one slot each, which is reused afterwards.
class key_schedule {
 public:
  using ticket = std::uint32_t;
  /// Identifies the queue of one partition's records, from the partition's assignment or its last seek on.
  using queue_id = std::uint32_t;
  static constexpr std::uint32_t none = UINT32_MAX;

  /// `from` is the offset of the first record that will be added, or lower. `commits_ranges`: beyond() must fit into a
  /// commit.
  [[nodiscard]] queue_id open(std::int64_t from, std::int32_t leader_epoch, bool commits_ranges = true);
  /// Forgets the partition. Its records that threads have taken stay taken until they are finished, and other records
  /// with their keys wait until then. The tickets of the partition's remaining records are appended to `dropped`.
  void close(queue_id which, std::vector<ticket>& dropped);

  /// The log was truncated, and the next record will have this offset. Forgets the records from there on as close()
  /// does, whether they are handled or not.
  void rewind(queue_id which, std::int64_t offset, std::int32_t leader_epoch, std::vector<ticket>& dropped);

  /// Allocates what is needed to add and finish this many more records. Returns an upper bound for their tickets.
  std::size_t reserve(std::size_t more);
  /// Adds a record. The offsets in a partition's queue must increase, except after rewind(). Records with an
  /// equal `key` are handled in the order in which they were added, even if they are in different partitions.
  ticket add(queue_id to, std::int64_t offset, std::int32_t leader_epoch, std::uint64_t key, std::uint32_t bytes);
  /// Speeds up an add() of this key that follows soon.
  KAFKA_ALWAYS_INLINE void prefetch_key(std::uint64_t key) const noexcept { last_of_key_.prefetch(key); }
  /// Takes the next record that is ready. Returns `none` if no record can be taken now.
  [[nodiscard]] ticket take();
  /// What take() will probably return next, for a prefetch. It may be `none`.
  [[nodiscard]] ticket likely_next() const noexcept { return first_turn_ == none ? none : queues_[first_turn_].ready; }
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
  /// Speeds up the finish() of a record that was taken long ago: what that needs is loaded at once, not piece by piece.
  KAFKA_ALWAYS_INLINE void prefetch_finish(ticket one) const noexcept {
    const slot& taken = slots_[one];
    last_of_key_.prefetch(taken.key);
    prefetch_slot(taken.same_key.after);
    prefetch_slot(taken.same_queue.before);
    prefetch_slot(taken.same_queue.after);
  }
  /// Marks a record whose handler has started and failed. Later records with its key are blocked until retry(),
  /// finish_failed(), close() or rewind(). Returns false, and drops the record, if close() or rewind() has already
  /// removed it from its partition's queue.
  bool fail(ticket one);
  /// Lets a failed record be taken again.
  void retry(ticket one);
  /// Marks a failed record as handled.
  void finish_failed(ticket one);
  /// While a partition is frozen, none of its records can be taken.
  void freeze(queue_id which) noexcept {
    queues_[which].is_frozen = true;
    update_available(which);
  }
  void unfreeze(queue_id which) noexcept {
    queues_[which].is_frozen = false;
    update_available(which);
  }
  /// Which records of a partition can be taken while it is not frozen. `first_only` cannot make partitions wait for
  /// each other, because the record that was added earliest is the first of its partition, and has a free key.
  enum class throttle : std::uint8_t { off, first_only, all };
  void set_throttle(queue_id which, throttle to) noexcept {
    if (queues_[which].throttled == to) return;
    queues_[which].throttled = to;
    update_available(which);
  }

  /// The number of records that are not handled yet, whether taken or waiting, and the sum of their bytes. Taken
  /// records that close() or rewind() has removed do not count.
  struct load {
    std::size_t records = 0;
    std::size_t bytes = 0;

    void add(std::size_t record_bytes) noexcept {
      ++records;
      bytes += record_bytes;
    }
    void remove(std::size_t record_bytes) noexcept {
      --records;
      bytes -= record_bytes;
    }
  };
  [[nodiscard]] const load& all() const noexcept { return all_; }
  [[nodiscard]] const load& of(queue_id which) const noexcept { return queues_[which].unfinished; }
  /// How many records have a free key, in partitions that are not held up. take() succeeds unless this is 0.
  [[nodiscard]] std::size_t ready() const noexcept { return ready_; }
  [[nodiscard]] std::size_t ready(queue_id which) const noexcept { return queues_[which].available; }
  /// `none` after close() or rewind() has removed the record from its partition's queue.
  [[nodiscard]] queue_id queue_of(ticket one) const noexcept { return slots_[one].queue; }
  /// How many records of this partition threads have taken and not yet finished, failed or put back.
  [[nodiscard]] std::size_t taken(queue_id which) const noexcept { return queues_[which].taken; }
  /// The same for all partitions, including closed ones.
  [[nodiscard]] std::size_t taken() const noexcept { return taken_; }
  /// Appends the tickets of the partition's unfinished records, except those that a thread has at present.
  void append_waiting(queue_id which, std::vector<ticket>& out) const;
  /// How many records of the partition were finished since open().
  [[nodiscard]] std::uint64_t finished(queue_id which) const noexcept { return queues_[which].finished; }

  struct position {
    std::int64_t offset = 0;
    /// The leader epoch of the record before `offset`. After a gap in the offsets, it is the epoch of the record at
    /// `offset`.
    std::int32_t leader_epoch = -1;
  };
  [[nodiscard]] position position_of(queue_id which) const noexcept;
  /// The offset after the last record that was added for this partition and not dropped since.
  [[nodiscard]] std::int64_t end(queue_id which) const noexcept { return queues_[which].end; }
  /// The partition's offset ranges that are handled beyond position_of(). Offsets below `skipped_end` that were never
  /// added count as handled too, because the caller may have skipped them as handled earlier.
  [[nodiscard]] processed_ranges beyond(queue_id which, std::int64_t skipped_end = 0) const;

 private:
  enum class state : std::uint8_t {
    free,     ///< The slot has no record.
    waiting,  ///< An earlier record with its key is unfinished.
    ready,
    taken,
    failed,
  };
  struct links {
    ticket before = none;
    ticket after = none;
  };
  struct alignas(64) slot {
    std::int64_t offset = 0;
    std::uint64_t key = 0;
    links same_key;
    links same_queue;
    /// Its children in partition::ready.
    ticket left = none;
    ticket right = none;
    /// How many gaps in the offsets precede it in its partition.
    std::uint32_t gaps = 0;
    queue_id queue = none;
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
    std::size_t taken = 0;
    std::uint64_t finished = 0;
    bool is_frozen = false;
    bool commits_ranges = true;
    throttle throttled = throttle::off;
    /// The records whose keys are free: a skew heap by offset, which needs no allocation, with its root, its last
    /// record and its size. `available` is that size, or 0 while the root must not be taken.
    ticket ready = none;
    ticket last_ready = none;
    std::size_t ready_count = 0;
    std::size_t available = 0;
    /// The sequences of consecutive offsets that are neither handled nor taken. Stored progress has a range for each.
    std::int64_t runs = 0;
    /// slot::gaps of the last record that was added, and of the last one that was taken.
    std::uint32_t gaps = 0;
    std::uint32_t gaps_taken = 0;
    /// The next partition in line for take(), or this one if it is the last; `none` if it is not in line.
    queue_id next_turn = none;
  };
  /// Maps each key with unfinished records to its last record. This is a hash table with linear probing, so that a key
  /// needs no allocation of its own.
  class key_table {
   public:
    /// The table's entry for this key. For a new key, the entry is inserted with the value `none`.
    [[nodiscard]] ticket& at(std::uint64_t key);
    void erase(std::uint64_t key);
    KAFKA_ALWAYS_INLINE void prefetch(std::uint64_t key) const noexcept {
      system::prefetch_for_writing(&entries_[home(key)]);
    }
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

  /// Partitions take turns, so each one's records have left the processor's cache by its next turn. This fetches what
  /// the next two calls of take() need. Unless it is inlined, g++ drops its call as having no effect.
  KAFKA_ALWAYS_INLINE inline void prefetch_turns() const noexcept;
  KAFKA_ALWAYS_INLINE void prefetch_slot(ticket one) const noexcept {
    if (one != none) system::prefetch_for_writing(&slots_[one]);
  }
  void make_ready(ticket one);
  [[nodiscard]] ticket merge(ticket one, ticket other) noexcept;
  /// Updates what take() knows of a partition. Call it after each change of the partition.
  void update_available(queue_id which) noexcept;
  /// How partition::runs changes when this record is taken.
  [[nodiscard]] int runs_added_by(const slot& one) const noexcept;
  /// Whether `other` is a record at this offset that is neither handled nor taken.
  [[nodiscard]] bool waits_at(ticket other, std::int64_t offset) const noexcept;
  [[nodiscard]] bool may_take(const slot& one) const noexcept;
  /// Whether beyond() would still fit into a commit if this record were handled.
  [[nodiscard]] bool fits_into_commit(const slot& one) const noexcept;
  [[nodiscard]] ticket allocate_slot();
  void mark_taken(slot& one);
  /// Removes the record from the lists of its key and of its partition, and frees its slot.
  void remove(ticket one);
  void leave_queue(slot& one);
  void leave_key(const slot& one);
  /// Takes the records from this offset on out of the partition's queue. Records that a thread has taken keep blocking
  /// their keys; the others are dropped.
  void forget_from(queue_id which, std::int64_t offset, std::vector<ticket>& dropped);

  std::vector<slot> slots_;
  std::vector<ticket> free_;
  std::vector<partition> queues_;
  std::vector<queue_id> free_queues_;
  key_table last_of_key_;
  /// The first and the last partition in line for take().
  queue_id first_turn_ = none;
  queue_id last_turn_ = none;
  std::size_t ready_ = 0;
  std::size_t taken_ = 0;  // the records that threads have taken, including those of closed partitions
  load all_;
};

}  // namespace kafka::client
