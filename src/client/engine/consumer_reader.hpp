// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <type_traits>
#include <vector>

#include <kafka/admin.hpp>
#include <kafka/config.hpp>
#include <kafka/consumer.hpp>
#include <kafka/error.hpp>
#include <kafka/group.hpp>
#include <kafka/record.hpp>

#include "base/buffer_pool.hpp"
#include "client/cluster/outages/outage_reporter.hpp"
#include "client/consume/consume_metrics.hpp"
#include "client/engine/client_base.hpp"
#include "client/engine/fetched_queue.hpp"
#include "client/engine/member_fence.hpp"
#include "client/engine/poll_waiter.hpp"
#include "client/engine/unpacking.hpp"
#include "client/progress/partition_table.hpp"
#include "client/runtime/codec_workers.hpp"
#include "client/runtime/runtime.hpp"
#include "protocol/records/record_chunk.hpp"

namespace kafka::client {

/// Reads the partitions in its partition_table, and sends a consumer's other requests. The strand adds fetch results to
/// a fetched_queue, and the polling thread takes them out. The lock of poll_waiter guards the partition_table and the
/// fetched_queue. Only one application thread at a time may use this class, except for the functions that are
/// documented as callable from any thread, here or in poll_waiter.
///
/// A derived class decides which partitions are in the partition_table: consumer_engine applies the group's assignments
/// in its polls, and offering_engine leaves it to the application to apply them.
class consumer_reader : public poll_waiter, public std::enable_shared_from_this<consumer_reader> {
 public:
  using partition_change = partition_table::partition_change;

  consumer_reader(const consumer_reader&) = delete;
  consumer_reader& operator=(const consumer_reader&) = delete;

  // --- what to read

  /// Subscribes to the topics; an empty list unsubscribes. Returns invalid_argument for an invalid name, invalid_state
  /// if there is no group.id, `closed`, or the error of prepare_subscription().
  [[nodiscard]] error subscribe(const std::vector<std::string>& topics);
  /// Like subscribe(), for the topics that match a pattern. Returns invalid_argument if the pattern is empty, or if
  /// this client may have to evaluate the pattern itself and cannot parse it. `own` replaces the built-in matcher.
  [[nodiscard]] error subscribe_matching(std::string pattern, topic_matcher own = {});
  /// Returns invalid_argument for a partition that is not assigned.
  [[nodiscard]] error seek(const topic_partition& partition, position to);
  void set_paused(const std::vector<topic_partition>& partitions, bool paused);
  /// While a partition is suspended, polls return none of its records. A loop such as run_parallel suspends a partition
  /// when the loop has no room for more of its records. This is independent of set_paused(), which is the application's
  /// decision.
  void set_suspended(const std::vector<topic_partition>& partitions, bool suspended);
  /// While all handlers of a loop have work, the records of suspended partitions are not dropped to make room for
  /// others: they will be wanted soon.
  void set_saturated(bool is_saturated) noexcept { is_saturated_.store(is_saturated, std::memory_order_relaxed); }

  // --- the state of partitions; the result is empty or 0 for a partition that is not assigned

  /// A counter that changes when the application seeks, pauses, resumes, subscribes or replaces its assignment, and
  /// when partitions are lost. After a change, a loop that passes polled records to a handler one by one checks whether
  /// the remaining records are still wanted.
  [[nodiscard]] std::uint64_t change_count() const noexcept { return partitions_.change_count(); }
  [[nodiscard]] partition_change change_since_poll(const topic_partition& partition) const {
    return locked([&] { return partitions_.change_since_poll(partition); });
  }
  /// Queues an error from the last poll again, at the front, so that a later poll returns it. A seek in the error's
  /// partition discards the error.
  void put_back(error failure);
  [[nodiscard]] std::vector<topic_partition> assignment_now() const {
    return locked([&] { return partitions_.all(); });
  }
  [[nodiscard]] std::size_t assigned_count() const {
    return locked([&] { return partitions_.size(); });
  }
  /// Identifies the assignment or seek that was in effect when a poll last read from the partition. Records that were
  /// polled before and after a seek therefore have different values.
  [[nodiscard]] std::uint64_t seek_version_of(const topic_partition& partition) const {
    return read(partition, [](const assigned_partition& one) { return one.polled_seek_version; });
  }
  /// The offset at which the next poll continues, usually the one after the last record that polls have taken from the
  /// fetched_queue. Empty while the position is being looked up.
  [[nodiscard]] std::optional<std::int64_t> position_of(const topic_partition& partition) const {
    return read(partition, [](const assigned_partition& one) { return one.at.offset; });
  }
  [[nodiscard]] std::optional<std::int64_t> end_offset_of(const topic_partition& partition) const {
    return read(partition, [](const assigned_partition& one) { return one.log.end_offset; });
  }
  /// See tool_consumer::last_gap_end. Empty if the partition is not assigned.
  [[nodiscard]] std::optional<std::int64_t> gap_end_of(const topic_partition& partition) const {
    return read(partition, [](const assigned_partition& one) { return std::optional(one.log.gap_end); });
  }
  /// The topic id that the application's offsets in this partition refer to, usually that of the records that were
  /// polled last. Zero if it is not known.
  [[nodiscard]] uuid topic_of(const topic_partition& partition) const {
    return read(partition, [](const assigned_partition& one) { return one.users_topic_id(); });
  }
  /// Like topic_of(), for a result that is passed to the application. From now on, the application's seeks are taken to
  /// refer to the topic with the returned id, unless a failover to another cluster has yet to be reported.
  [[nodiscard]] uuid tell_topic_of(const topic_partition& partition);
  /// The offsets after the committed offset that the group has already processed according to the commit metadata, and
  /// that loops therefore skip. Empty if there has been a seek since records of the partition were last polled.
  [[nodiscard]] processed_ranges beyond(const topic_partition& partition) const {
    return read(partition, [](const assigned_partition& one) {
      return one.log.filter && one.seek_version == one.polled_seek_version ? one.log.filter->handled()
                                                                           : processed_ranges();
    });
  }
  /// The counters, the connections and the number of assigned partitions. Callable from any thread; the caller must not
  /// hold the lock.
  [[nodiscard]] consumer_metrics common_metrics() const;
  /// How many fetched bytes wait to be polled.
  [[nodiscard]] std::size_t bytes_waiting() const noexcept { return budget_->used(); }
  /// Sends ListOffsets requests to the leaders. `done` gets the error of the call, or else that of the first partition
  /// that failed. It runs on the strand, unless the call ends at once or is cancelled.
  operation_id list_offsets(std::vector<assignment> queries, steady_time deadline,
                            std::function<void(error, std::vector<offset_result>)> done,
                            const std::stop_token& stop = {}) {
    // With read_committed, a broker would find no time beyond an open transaction.
    const bool is_time = !queries.empty() && queries.front().from.what() == position::kind::timestamp;
    return list_offsets(std::move(queries), config_.read_committed && !is_time, deadline, std::move(done), stop);
  }
  operation_id list_offsets(std::vector<assignment> queries, bool read_committed, steady_time deadline,
                            std::function<void(error, std::vector<offset_result>)> done,
                            const std::stop_token& stop = {});
  /// Requests the topic's description from a broker. `done` runs on the strand, unless the call fails at once or is
  /// cancelled.
  operation_id describe_topic(std::string topic, steady_time deadline,
                              std::function<void(error, topic_description)> done, const std::stop_token& stop = {});
  /// Like describe_topic(), but returns only the topic's partitions.
  operation_id list_partitions(std::string topic, steady_time deadline,
                               std::function<void(error, std::vector<topic_partition>)> done,
                               const std::stop_token& stop = {});
  /// Runs an arbitrary admin operation over the consumer's connections. `done` runs on the strand, unless the call
  /// fails at once or is cancelled.
  operation_id query(std::shared_ptr<admin_operation> what, steady_time deadline,
                     std::function<void(completed_call)> done);
  /// Completes a query, a commit or an offset lookup immediately, with `cancelled`. The call's unsent requests are
  /// dropped. If the call's `stop` token is triggered before the strand starts the call, the call is not started at
  /// all. Callable from any thread.
  void cancel(operation_id id);

  // --- committed offsets

  /// Commits the offsets for the assignment that the application last saw. Offsets of partitions that were lost since
  /// then are rejected, even if the partitions were assigned again. `done` runs on the strand, unless the call fails at
  /// once or is cancelled. `are_chosen`: the application has named these offsets, so an assignment continues at them.
  operation_id commit(group::offsets::positions what, steady_time deadline, std::function<void(error)> done,
                      const std::stop_token& stop = {}, bool are_chosen = true);
  operation_id look_up(std::set<topic_partition> partitions, steady_time deadline,
                       std::function<void(error, group::offsets::positions)> done, const std::stop_token& stop = {});
  /// Updates the commit metrics for offsets that a transaction has committed, or failed to commit. Callable from any
  /// thread.
  void count_commit(steady_time::duration took, bool failed) { metrics_.count_commit(took, failed); }

  /// What a rebalance listener, on_position_moved or on_partition_end has thrown, once; or null. Whoever polls must
  /// pass it on to the application.
  [[nodiscard]] std::exception_ptr take_listener_exception();

  // --- the end

  /// Calls `done` on the strand, after the core has handled all deadlines that have passed. So if a timeout has cost
  /// the member its partitions, that is known when `done` runs, even if the timer had not fired yet.
  void catch_up(std::function<void()> done) {
    runtime_->wake();
    runtime_->call(std::move(done));
  }
  /// After this call, no decompression worker uses the consumer or its executor. shut_down() calls it, and so must the
  /// destructor of each derived class.
  void stop_workers() { workers_.stop(); }
  /// Stops the consumer and fails its pending calls. Later polls fail with `closed`. `done` is called on the strand.
  void shut_down(std::function<void()> done, steady_time push_by = without_last_push);

  [[nodiscard]] runtime& running() const noexcept { return *runtime_; }
  [[nodiscard]] const consumer_config& config() const noexcept { return config_; }

  /// Handles the results of a step of the core. Called on the strand.
  void take(actions& step);

 protected:
  /// If `helps` is set, a poll that has nothing else to return decompresses batches that no worker has started yet.
  /// Pass false if polls run on a strand, where they should wait for the workers instead.
  consumer_reader(consumer_config config, std::shared_ptr<runtime> running, bool helps);
  ~consumer_reader() = default;
  void start(const core_config& settings, const consumer_rules& rules);

  /// Handles the newly discovered partitions, outages and assignment changes that a step of the core reports. Called on
  /// the strand.
  virtual void take_group_changes(actions& step) = 0;
  /// Called after take_group_changes() in each step that has fetch results. Runs on the strand, without the lock.
  virtual void after_fetch() {}
  /// Lets the derived class commit the positions at which partitions without a committed offset start. Called with the
  /// lock held, before a poll can get new fetch results. Returns true if some of these positions may have to wait for a
  /// poll before they are committed.
  virtual bool commit_first_positions() { return false; }
  /// Lets the derived class send a commit that it holds back, before the application seeks or looks up committed
  /// offsets. Called with the lock held.
  virtual void release_held_commit() {}
  /// Called before a subscription is passed to the core. `topics` is empty for a pattern. An error prevents the
  /// subscription.
  [[nodiscard]] virtual error prepare_subscription(const std::set<std::string>& topics) = 0;
  virtual void unsubscribe() = 0;
  /// Returns the ids of the assignments under which these offsets are committed, and fills in the topic id and cluster
  /// of each offset. Call it with the lock held.
  [[nodiscard]] virtual ownership_ids ownership_ids_of(group::offsets::positions& what) const = 0;
  /// Whether the group, and not the application, has assigned this partition. Call it with the lock held.
  [[nodiscard]] virtual bool is_of_group(const topic_partition&, const assigned_partition& one) const {
    return one.ownership_id != 0;
  }
  [[nodiscard]] bool has_ready() override;

  /// Takes the records for one poll from the fetched_queue, decompressing batches if necessary. `only_unprocessed`
  /// leaves out the records after the committed offsets that the group has already processed. With `whole_batches`, the
  /// last batch is not cut at `records_max`.
  std::vector<record_chunk> read_chunks(error& failure, std::size_t records_max, bool only_unprocessed,
                                        bool whole_batches);
  /// Drops the partition's queued records and makes the core fetch from `to`. Call it with the lock held, after the
  /// position in the partition_table has changed. The event for the core is posted under the lock, so that the core
  /// sees the seeks of several threads in the same order as the partition_table.
  void fetch_from(const topic_partition& partition, const assigned_partition& moved, position to);
  /// Stops and resumes the fetching of partitions that a loop suspends. They get enough to go on at once, but must not
  /// fill the prefetch budget, which would stop all other partitions. Call it with the lock held.
  void pace_fetching();
  /// Calls consumer_config::on_position_moved and on_partition_end for what has happened since the last call.
  void give_notices();
  /// Calls the application's code, unless it has destroyed the consumer. Returns whether that has run and returned. The
  /// first exception is kept for take_listener_exception(), and further ones are logged. Call it without the lock.
  bool call_listener(const std::function<void()>& call);
  [[nodiscard]] bool has_listener_exception() const noexcept { return has_thrown_.load(std::memory_order_relaxed); }
  /// Calls `of` with the lock held, and returns its result. Returns a default value if the partition is not assigned.
  template <class Read>
  [[nodiscard]] std::invoke_result_t<Read, const assigned_partition&> read(const topic_partition& partition,
                                                                           const Read& of) const {
    return locked([&] {
      const assigned_partition* const found = partitions_.find(partition);
      return found ? of(*found) : std::invoke_result_t<Read, const assigned_partition&>();
    });
  }
  /// Returns the error `closed` if the consumer is closed, and otherwise no error.
  [[nodiscard]] error end_of_use() const;
  /// Builds the group metadata that transactions commit offsets with. Call it with the lock held.
  [[nodiscard]] group_metadata metadata_of(std::int32_t generation, std::string member_id) const;
  /// The longest time for which this member delays a rebalance to wait for the last commit of revoked partitions. The
  /// commit cannot be expected to succeed later.
  [[nodiscard]] std::chrono::milliseconds commit_wait_max() const {
    return std::min(config_.session_timeout, config_.max_poll_interval) / 2;
  }
  /// The time until which a leaving member waits for its pending commits, if it must be closed at `closed_by`. The
  /// member waits because the coordinator would reject the commits once the member has left.
  [[nodiscard]] static steady_time commits_deadline(steady_time closed_by);
  /// Builds the event that makes the core commit `what`. On completion, the commit is counted in the metrics, and
  /// `done` is called. Call it with the lock held, and post the event before releasing that.
  [[nodiscard]] event::commit_requested commit_of(group::offsets::positions what, ownership_ids heard,
                                                  steady_time deadline, std::function<void(error)> done);

  const consumer_config config_;
  const bool helps_;
  const std::shared_ptr<runtime> runtime_;
  const std::shared_ptr<fetch_budget> budget_;
  codec_workers workers_;
  /// Decompresses batches ahead of the polls. Null if the polls decompress all batches themselves.
  const std::shared_ptr<unpacker> unpacker_;
  buffer_pool pool_;
  consume_metrics metrics_;
  /// Derived classes call member_fence::on_loss_reported when they tell the application of lost partitions.
  member_fence fence_;
  pending_calls<completed_call> calls_;
  pending_calls<error> commits_;
  pending_calls<error, group::offsets::positions> look_ups_;

  // Guarded by the lock of poll_waiter.
  partition_table partitions_;
  fetched_queue fetched_;
  /// The error of a commit that no caller waited for, such as an automatic commit. A later successful commit clears it,
  /// unless that commit only repeats offsets to keep them from expiring.
  error commit_failure_;
  std::function<void()> left_;  // called when the consumer has left its group
  bool is_subscribed_ = false;

 private:
  /// Passes a registered call to the core and returns its id. If the consumer is closed, fails it and returns 0.
  operation_id post_call(operation_id id, any_event call, const std::stop_token& stop);
  /// Called after the core's last step. Fails the calls that are still pending, because they were posted too late.
  void fail_calls();
  void enter_cluster(action::replace_cluster& replaced);
  /// The most recent member id, which is kept when the member is expelled from its group. Guarded by the lock.
  std::string last_member_id_;
  /// Guarded by the lock. `has_thrown_` says whether it is set.
  std::exception_ptr thrown_;
  std::atomic<bool> has_thrown_{false};
  std::atomic<bool> is_saturated_{false};
  std::atomic<bool> is_pacing_{false};  // some partition is suspended or held

  [[nodiscard]] error join_group(event::topics_subscribed wanted);

  // Called on the strand
  void update_fence(const action::change_group& change);
  void take_stored(group::offsets::committed& done);
  void deliver(std::vector<fetched>&& results);
  /// Applies a fetch result to the partition_table and the fetched_queue. Returns whether a poll now has something to
  /// return or report. Call it with the lock held.
  [[nodiscard]] bool keep(fetched& result, assigned_partition& where);

  // Used by polls
  /// Whether fetched records are being held back until there are consumer_config::poll_records_min of them. If so, this
  /// also schedules a wakeup of the strand for the time when the records must be returned anyway. Call it with the lock
  /// held.
  [[nodiscard]] bool is_collecting();
  /// Called after a poll has read batches from `opened` into `out`; `failure` is set if a batch could not be read.
  /// Advances the position, and puts unread batches back into the fetched_queue. Returns the error that the poll must
  /// return; if the poll already has records, the error is queued for a later poll instead. After an unreadable batch,
  /// the partition returns nothing until the user seeks, because continuing would silently skip the batch's records. A
  /// batch that failed only for lack of memory is instead read again by a later poll. The new chunks in `out` begin at
  /// index `first` and at offset `from`. They are removed if a seek or an assignment change has made them outdated.
  [[nodiscard]] error finish(fetched_set&& opened, error failure, progress_mark from, std::vector<record_chunk>& out,
                             std::size_t first);
  /// Passes queued batches to the workers, so that they are decompressed before a poll needs them. Stops at the
  /// unpacker's limit for decompressed bytes.
  void open_ahead();
  /// If records of paused or otherwise unwanted partitions fill the prefetch budget, nothing can be fetched for the
  /// other partitions. This function then drops those records. They are fetched again when their partitions are wanted.
  void drop_unwanted();
  /// Commits the offsets that partition_table::admits has collected, which removes run_parallel's lists of processed
  /// records from the commit metadata. Polls return no records of these partitions until the coordinator has accepted
  /// or rejected the commit.
  void remove_ranges(group::offsets::positions what);

  /// Logs the moves that no on_position_moved gets. Call it without the lock, because the log may use the consumer.
  void log_moves();
  bool logs_moves_ = true;
};

}  // namespace kafka::client
