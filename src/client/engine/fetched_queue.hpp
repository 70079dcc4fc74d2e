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
#include "client/engine/unpacking.hpp"
#include "client/progress/partition_table.hpp"
#include "protocol/records/record_chunk.hpp"

namespace kafka::client {

/// The batches of one partition from one fetch result, and how far polls have returned their records. A set is owned by
/// the fetched_queue, or by the polling thread that has taken it out, so that no lock is held while batches are
/// decompressed and validated ("opened").
class fetched_set {
 public:
  /// With `is_ahead`, workers decompress the batches before a poll needs them; otherwise the poll itself does. From the
  /// time `due` on, the records are no longer held back to reach consumer_config::poll_records_min.
  fetched_set(fetched from, std::shared_ptr<const std::string> topic, bool is_ahead, steady_time due);

  [[nodiscard]] const fetched& what() const noexcept { return what_; }
  /// Whether polls have returned all records of the set.
  [[nodiscard]] bool is_over() const noexcept { return !rest_ && next_ >= what_.batches.size(); }
  /// Whether the set ends with a failure, and at most one batch is left before that failure. The core has then already
  /// stopped fetching the partition, so no later batches will arrive.
  [[nodiscard]] bool is_stopped() const noexcept { return what_.failure && next_ + 1 >= what_.batches.size(); }
  [[nodiscard]] std::uint64_t records_waiting() const;
  /// The offset at which the next poll continues in this set, and the leader epoch there. The offset is -1 for a set
  /// that holds only an error and no position.
  [[nodiscard]] std::pair<std::int64_t, std::int32_t> reached() const;
  /// Whether the next batch can be returned without waiting for a worker. With `helping`, that includes a batch that no
  /// worker has started, because the caller would decompress it.
  [[nodiscard]] bool is_there(bool helping) const;
  /// Appends up to `room` records to `out`, and subtracts their number from `room`. With `helping`, a poll that has no
  /// records yet decompresses batches that no worker has started. With `whole`, the last batch is not cut. Returns the
  /// error of a batch that cannot be decompressed or is invalid, or out_of_memory; that batch then remains the next
  /// one.
  [[nodiscard]] error open(buffer_pool& pool, bool helping, std::size_t& room, std::vector<record_chunk>& out,
                           bool whole = false);

 private:
  friend class fetched_queue;

  /// Like is_there(), but with `helping` it also runs the next batch's decompression task if no worker has started it.
  [[nodiscard]] bool reach(bool helping) const;
  [[nodiscard]] error open_next(buffer_pool& pool, record_chunk& out);
  /// Creates decompression tasks for the set's batches and adds them to `out`. Returns false if batches are left
  /// because the unpacker's limit for decompressed bytes is reached.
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
  /// The decompression tasks in batch order, and the index of the first batch that begin() has not dealt with.
  std::vector<std::shared_ptr<unpacking>> ahead_;
  std::size_t begun_ = 0;
  /// How long to pause after the next allocation failure, and when the current pause ends; see fetched_queue::defer.
  std::chrono::milliseconds next_pause_{0};
  std::optional<steady_time> deferred_until_;
};

/// The fetch results (fetched_set) that wait for polls. The records of a partition are returned in the order in which
/// they were fetched, whichever thread decompresses them. Guarded by the lock of its consumer_reader.
class fetched_queue {
 public:
  /// `by` decompresses batches ahead of the polls. If it is null, the polls decompress all batches themselves.
  fetched_queue(partition_table& partitions, std::shared_ptr<unpacker> by, std::size_t records_min = 1)
      : partitions_(partitions), unpacker_(std::move(by)), records_min_(records_min) {}

  [[nodiscard]] bool is_empty() const noexcept { return sets_.empty(); }
  [[nodiscard]] const std::deque<fetched_set>& sets() const noexcept { return sets_; }
  [[nodiscard]] std::uint64_t records_waiting() const;
  /// Whether an earlier fetch result of the same partition is still queued, or is being read by a poll.
  [[nodiscard]] bool has_before(const fetched& result) const;
  /// Whether the same error of the partition already waits for a poll, with no records after it. A repeated error would
  /// otherwise pile up while nobody polls.
  [[nodiscard]] bool is_repeated(const fetched& result) const;
  /// Queues a fetch result. From `due` on, its records are no longer held back to reach `records_min`.
  void add(fetched&& result, const assigned_partition& of, steady_time due = never);
  /// Queues an error for polls to return: after all queued fetch results, or with `is_first` before them.
  void add_failure(const topic_partition& where, std::uint64_t version, error why, bool is_first = false);

  /// Whether records are held back until `records_min` of them are queued. Needs no lock.
  [[nodiscard]] bool collects() const noexcept { return records_min_ > 1; }
  /// Returns the time until which the queued records are held back, or nothing if polls may proceed now. Records are
  /// held back while there are fewer than `records_min`, none has reached the `due` time that add() got, and no error
  /// is queued. Only partitions that are partition_table::is_wanted count. Call it only if collects() is true.
  [[nodiscard]] std::optional<steady_time> held_until(steady_time now);
  /// Whether pop() has a fetched_set to process: one that is ready to be read, or an outdated one to drop.
  [[nodiscard]] bool has_ready(bool helping) { return next_ready(helping) != sets_.end(); }
  /// Removes and returns the next fetched_set to read records from. Call end_opening() before the next pop(). If
  /// `has_records` says that the poll already has records, a set with only an error is left for the next poll.
  /// `helping` means that the caller decompresses batches that no worker has started. `skips` and `removals` are passed
  /// to partition_table::admits.
  [[nodiscard]] std::optional<fetched_set> pop(bool helping, bool has_records, bool skips,
                                               partition_table::positions& removals);
  void end_opening() noexcept { opening_ = 0; }
  /// Returns a partly read set to the front of the queue. The next begin_ahead() checks it for batches to decompress,
  /// because calls on other threads could not see the set while it was out of the queue.
  void put_back(fetched_set&& rest) {
    unbegun_ = unbegun_ || rest.begun_ < rest.what_.batches.size();
    if (collects()) collected_.add(rest);
    sets_.push_front(std::move(rest));
  }

  /// Puts back a set whose next batch could not be decompressed for lack of memory. If that happens repeatedly, polls
  /// skip the set's partition for a growing time, so that loops do not spin.
  void defer(fetched_set&& rest, steady_time now);
  /// Whether to call resume_deferred(). Needs no lock.
  [[nodiscard]] bool has_deferred() const noexcept { return has_deferred_.load(std::memory_order_relaxed); }
  /// Lets polls read the sets again whose pause from defer() has expired. Returns when the next pause ends, or `never`.
  [[nodiscard]] steady_time resume_deferred(steady_time now);

  /// Whether any fetch result so far was queued for decompression by workers. Needs no lock.
  [[nodiscard]] bool has_had_work() const noexcept { return has_had_work_.load(std::memory_order_relaxed); }
  /// Makes the next begin_ahead() check all queued fetch results again. Call it when the result of
  /// partition_table::is_wanted may have changed for a partition, such as after a pause or resume.
  void look_again() noexcept { unbegun_ = true; }
  /// Returns new tasks that decompress batches ahead of the polls. The caller posts them to the unpacker after
  /// releasing the lock.
  [[nodiscard]] std::vector<std::shared_ptr<unpacking>> begin_ahead();
  /// The unfinished task whose batches the next poll needs, or null.
  [[nodiscard]] std::shared_ptr<unpacking> awaited_task();

  void clear() noexcept { sets_.clear(); }
  void drop(const topic_partition& where);
  /// Drops the fetch results of partitions that are no longer assigned.
  void drop_unassigned();
  /// Whether a fetch result is queued that polls will return, perhaps after a worker has decompressed it.
  [[nodiscard]] bool has_wanted();
  /// Whether some partition is wanted (see partition_table::is_wanted), but nothing is queued for any wanted partition.
  [[nodiscard]] bool has_only_unwanted();
  /// Drops the queued records of partitions that are not partition_table::is_wanted, such as paused ones. Returns the
  /// positions from which to fetch those records again.
  [[nodiscard]] std::vector<fetch_start> drop_unwanted();

 private:
  struct collection {
    void add(const fetched_set& one);

    std::uint64_t records = 0;
    steady_time due = never;
  };

  /// The first fetched_set that a poll can read now. An outdated set is returned too, so that pop() drops it.
  [[nodiscard]] std::deque<fetched_set>::iterator next_ready(bool helping);

  partition_table& partitions_;
  const std::shared_ptr<unpacker> unpacker_;
  const std::size_t records_min_;
  std::deque<fetched_set> sets_;
  /// An upper bound of the number of queued records, and a lower bound of the time until which they may be held back,
  /// so that held_until() need not visit all sets whenever one is added.
  collection collected_;
  /// There may be compressed batches for which begin_ahead() has not created a decompression task yet.
  bool unbegun_ = false;
  std::atomic<bool> has_had_work_{false};
  std::atomic<bool> has_deferred_{false};
  /// The assigned_partition::version of the fetched_set that a poll has taken out of the queue, or 0. has_before()
  /// needs it to keep later results of that partition from overtaking the set.
  std::uint64_t opening_ = 0;
};

}  // namespace kafka::client
