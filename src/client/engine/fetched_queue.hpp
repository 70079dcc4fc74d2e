// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "client/consume/consume_messages.hpp"
#include "client/engine/partition_table.hpp"
#include "client/engine/unpacking.hpp"
#include "protocol/records/record_chunk.hpp"

namespace kafka::client {

/// Fetched batches of a partition that wait for polls, and how much of them polls have returned. Belongs to its queue,
/// or to the polling thread that took it out: no lock is held while batches are opened.
class fetched_set {
 public:
  /// `is_ahead`: compressed batches are opened by an unpacker. `due`: see fetched_queue::held_until.
  fetched_set(fetched from, std::shared_ptr<const std::string> topic, bool is_ahead, steady_time due);

  [[nodiscard]] const fetched& what() const noexcept { return what_; }
  /// All its records were returned.
  [[nodiscard]] bool is_over() const noexcept { return !rest_ && next_ >= what_.batches.size(); }
  /// Whether nothing that can be fetched follows the next batch: the core has reported the failure behind it, and has
  /// stopped the partition.
  [[nodiscard]] bool is_stopped() const noexcept { return what_.failure && next_ + 1 >= what_.batches.size(); }
  [[nodiscard]] std::uint64_t records_waiting() const;
  /// Where the returned records end, and the leader epoch there. No offset (-1) if there never were records.
  [[nodiscard]] std::pair<std::int64_t, std::int32_t> reached() const;
  /// Whether the next batch can be returned without waiting; with `helping`, also by opening it here.
  [[nodiscard]] bool is_there(bool helping) const;
  /// Appends the records of the next batches until there are `room` of them, and subtracts what it appends. `helping`:
  /// a poll that has nothing yet opens batches itself that the unpacker has not started with. Returns the failure of a
  /// batch that cannot be opened, or out_of_memory; that batch stays the next one. `whole`: the last batch is not cut.
  [[nodiscard]] error open(buffer_pool& pool, bool helping, std::size_t& room, std::vector<record_chunk>& out,
                           bool whole = false);

 private:
  friend class fetched_queue;

  /// As is_there(), and opens the batch if necessary.
  [[nodiscard]] bool reach(bool helping) const;
  [[nodiscard]] error open_next(buffer_pool& pool, record_chunk& out);
  /// Has the unpacker open batches, as far as it has room. False if some are left.
  bool begin(const std::shared_ptr<unpacker>& by, bool is_first, std::vector<std::shared_ptr<unpacking>>& out);
  [[nodiscard]] bool is_packed(std::size_t batch) const noexcept {
    return is_ahead_ && what_.batches[batch].header().codec_id() != 0;
  }

  fetched what_;
  set_origin origin_;
  bool is_ahead_;
  steady_time due_;
  std::size_t next_ = 0;
  std::optional<record_chunk> rest_;
  /// The groups of batches that are opened ahead, in order, and the index up to which that was requested.
  std::vector<std::shared_ptr<unpacking>> ahead_;
  std::size_t begun_ = 0;
  /// See fetched_queue::defer: the pause after the next lack of memory, and the end of the current one.
  std::chrono::milliseconds next_pause_{0};
  std::optional<steady_time> deferred_until_;
};

/// The fetched sets that wait for polls. A partition's records keep the order of its sets, whoever opens them. Guarded
/// by the lock of its consumer_reader, as the table is.
class fetched_queue {
 public:
  /// `by`: opens batches ahead of the polls; null: the polls open all batches.
  fetched_queue(partition_table& partitions, std::shared_ptr<unpacker> by, std::size_t records_min = 1)
      : partitions_(partitions), unpacker_(std::move(by)), records_min_(records_min) {}

  [[nodiscard]] bool is_empty() const noexcept { return sets_.empty(); }
  [[nodiscard]] const std::deque<fetched_set>& sets() const noexcept { return sets_; }
  [[nodiscard]] std::uint64_t records_waiting() const;
  /// Whether records of this result would come after others that wait, or that a poll is opening.
  [[nodiscard]] bool has_before(const fetched& result) const;
  /// Whether the same error of the partition already waits for a poll, with no records behind it. A repeated error
  /// would otherwise pile up while nobody polls.
  [[nodiscard]] bool is_repeated(const fetched& result) const;
  /// `due`: when its records stop waiting for others.
  void add(fetched&& result, const assigned_partition& of, steady_time due = never);
  /// Polls will return this error instead of records: after all that wait, or before them.
  void add_failure(const topic_partition& where, std::uint64_t version, error why, bool is_first = false);

  /// Whether polls wait for several records. Needs no lock.
  [[nodiscard]] bool collects() const noexcept { return records_min_ > 1; }
  /// Only if it collects. While fewer than `records_min` wanted records wait, none of which is due or precedes an
  /// error: when to ask again.
  [[nodiscard]] std::optional<steady_time> held_until(steady_time now);
  /// Whether pop() would return or drop something.
  [[nodiscard]] bool has_ready(bool helping) { return next_ready(helping) != sets_.end(); }
  /// Takes out the next set to return records from. Call end_opening() before the next one. `has_records`: the poll has
  /// some, so that it does not begin with an error. For the other arguments see partition_table::admits.
  [[nodiscard]] std::optional<fetched_set> pop(bool helping, bool has_records, bool skips,
                                               partition_table::positions& removals);
  void end_opening() noexcept { opening_ = 0; }
  /// Another thread's begin_ahead() has not seen the set while it was out.
  void put_back(fetched_set&& rest) {
    unbegun_ = unbegun_ || rest.begun_ < rest.what_.batches.size();
    if (collects()) collected_.add(rest);
    sets_.push_front(std::move(rest));
  }

  /// Puts back a set whose next batch found no memory. If that repeats, polls leave out its partition for a growing
  /// time, so that loops do not spin.
  void defer(fetched_set&& rest, steady_time now);
  /// Whether to call resume_deferred(). Needs no lock.
  [[nodiscard]] bool has_deferred() const noexcept { return has_deferred_.load(std::memory_order_relaxed); }
  /// Ends the pauses that are over. Returns the end of the next.
  [[nodiscard]] steady_time resume_deferred(steady_time now);

  /// Whether any set has been for the unpacker. Needs no lock.
  [[nodiscard]] bool has_had_work() const noexcept { return has_had_work_.load(std::memory_order_relaxed); }
  /// Other partitions may be wanted than before, whose batches can be opened ahead.
  void look_again() noexcept { unbegun_ = true; }
  /// What to pass to the unpacker, without the lock, so that it opens sets ahead of the polls.
  [[nodiscard]] std::vector<std::shared_ptr<unpacking>> begin_ahead();

  void clear() noexcept { sets_.clear(); }
  void drop(const topic_partition& where);
  /// Drops the sets of partitions that are not assigned any more.
  void drop_unassigned();
  /// Whether records wait that polls will return, perhaps after a worker has opened them.
  [[nodiscard]] bool has_wanted();
  /// Whether only records of unwanted partitions wait, while others are wanted.
  [[nodiscard]] bool has_only_unwanted();
  /// Drops these records. Returns from where to fetch them again.
  [[nodiscard]] std::vector<fetch_start> drop_unwanted();

 private:
  struct collection {
    void add(const fetched_set& one);

    std::uint64_t records = 0;
    steady_time due = never;
  };

  /// The first set to return records from. Outdated sets count too, so that they are dropped.
  [[nodiscard]] std::deque<fetched_set>::iterator next_ready(bool helping);

  partition_table& partitions_;
  const std::shared_ptr<unpacker> unpacker_;
  const std::size_t records_min_;
  std::deque<fetched_set> sets_;
  /// Covers at least all sets, so that held_until() need not visit them whenever one is added.
  collection collected_;
  /// There may be batches to open ahead that were not started yet.
  bool unbegun_ = false;
  std::atomic<bool> has_had_work_{false};
  std::atomic<bool> has_deferred_{false};
  /// The version of the set that a poll is opening; newer ones still come after it. 0: none.
  std::uint64_t opening_ = 0;
};

}  // namespace kafka::client
