// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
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
#include "client/cluster/outage_reporter.hpp"
#include "client/consume/consume_metrics.hpp"
#include "client/engine/client_base.hpp"
#include "client/engine/fetched_queue.hpp"
#include "client/engine/member_fence.hpp"
#include "client/engine/partition_table.hpp"
#include "client/engine/poll_waiter.hpp"
#include "client/engine/unpacking.hpp"
#include "client/runtime/codec_workers.hpp"
#include "client/runtime/runtime.hpp"
#include "protocol/records/record_chunk.hpp"

namespace kafka::client {

/// Reads the partitions in its table, and sends a consumer's other requests. The strand fills the queue of fetched
/// sets, and the polling thread empties it; the waiter's lock guards table and queue. Only one thread at a time may
/// call this, except for what poll_waiter allows.
///
/// A derived class decides which partitions are in the table: consumer_engine applies the group's assignments in its
/// polls, and offering_engine offers them to the application.
class consumer_reader : public poll_waiter, public std::enable_shared_from_this<consumer_reader> {
 public:
  using partition_change = partition_table::partition_change;

  consumer_reader(const consumer_reader&) = delete;
  consumer_reader& operator=(const consumer_reader&) = delete;

  // --- what to read

  /// Returns invalid_state without a group, or if prepare_subscription() does. Without topics, unsubscribes.
  [[nodiscard]] error subscribe(const std::vector<std::string>& topics);
  /// The same for a pattern. Returns invalid_argument for one that this client may have to match, but cannot.
  [[nodiscard]] error subscribe_matching(std::string pattern, topic_matcher own = {});
  /// Returns invalid_argument for a partition that is not assigned.
  [[nodiscard]] error seek(const topic_partition& partition, position to);
  void set_paused(const std::vector<topic_partition>& partitions, bool paused);
  /// Of these partitions, polls return nothing for a while: their user has no room for more. Unlike paused ones, they
  /// are no decision of the user.
  void set_suspended(const std::vector<topic_partition>& partitions, bool suspended);

  // --- what is known about partitions; nothing, or 0, if they are not assigned

  /// Changes whenever the user moves or pauses a partition, or selects others. For loops that pass on polled records
  /// one after the other: then some of them may no longer be wanted.
  [[nodiscard]] std::uint64_t choices() const noexcept { return partitions_.choices(); }
  [[nodiscard]] partition_change change_since_poll(const topic_partition& partition) const {
    return locked([&] { return partitions_.change_since_poll(partition); });
  }
  /// The next poll of its partition returns this error of the last poll again, unless the partition is moved first.
  void put_back(error failure);
  [[nodiscard]] std::vector<topic_partition> assignment_now() const {
    return locked([&] { return partitions_.all(); });
  }
  /// Differs for records that were polled before and after the user moved their partition.
  [[nodiscard]] std::uint64_t seek_version_of(const topic_partition& partition) const {
    return read(partition, [](const assigned_partition& one) { return one.polled_seek_version; });
  }
  /// Where the records end that were read from the queue.
  [[nodiscard]] std::optional<std::int64_t> position_of(const topic_partition& partition) const {
    return read(partition, [](const assigned_partition& one) { return one.at.offset; });
  }
  [[nodiscard]] std::optional<std::int64_t> end_offset_of(const topic_partition& partition) const {
    return read(partition, [](const assigned_partition& one) { return one.log.end_offset; });
  }
  /// The id of the topic that was last polled under this name; zero if that is not known.
  [[nodiscard]] uuid topic_of(const topic_partition& partition) const {
    return read(partition, [](const assigned_partition& one) { return one.users_topic_id(); });
  }
  /// The same for the application, whose seeks refer to that topic from now on, except after a failover.
  [[nodiscard]] uuid tell_topic_of(const topic_partition& partition);
  /// What the loops skip of this partition; nothing if the user has moved it since records were last polled.
  [[nodiscard]] processed_ranges beyond(const topic_partition& partition) const {
    return read(partition, [](const assigned_partition& one) {
      return one.log.filter && one.seek_version == one.polled_seek_version ? one.log.filter->handled()
                                                                           : processed_ranges();
    });
  }
  /// The counters, the connections and the number of assigned partitions. Any thread, without the lock.
  [[nodiscard]] consumer_metrics common_metrics() const;
  /// How many fetched bytes wait to be polled.
  [[nodiscard]] std::size_t bytes_waiting() const noexcept { return budget_->used(); }
  /// Asks the leaders. `done` is called on the strand, with the error of any partition that failed.
  operation_id list_offsets(std::vector<assignment> queries, steady_time deadline,
                            std::function<void(error, std::vector<offset_result>)> done,
                            const std::stop_token& stop = {}) {
    return list_offsets(std::move(queries), config_.read_committed, deadline, std::move(done), stop);
  }
  operation_id list_offsets(std::vector<assignment> queries, bool read_committed, steady_time deadline,
                            std::function<void(error, std::vector<offset_result>)> done,
                            const std::stop_token& stop = {});
  /// Asks a broker. `done` is called on the strand.
  operation_id describe_topic(std::string topic, steady_time deadline,
                              std::function<void(error, topic_description)> done, const std::stop_token& stop = {});
  /// The same for only its partitions.
  operation_id list_partitions(std::string topic, steady_time deadline,
                               std::function<void(error, std::vector<topic_partition>)> done,
                               const std::stop_token& stop = {});
  /// Any other query. `done` is called on the strand.
  operation_id query(std::shared_ptr<admin_operation> what, steady_time deadline,
                     std::function<void(completed_call)> done);
  /// Ends one of these queries, a commit or a look-up now, with `cancelled`. Its requests that have not left are not
  /// sent. The core does not even see a call whose `stop` is requested first. Any thread.
  void cancel(operation_id id);

  // --- committed offsets

  /// Commits by the assignment that the user last heard of: offsets of partitions that were lost since are refused,
  /// even if they were assigned again. `done` is called on the strand.
  operation_id commit(group::offsets::positions what, steady_time deadline, std::function<void(error)> done,
                      const std::stop_token& stop = {});
  operation_id look_up(std::set<topic_partition> partitions, steady_time deadline,
                       std::function<void(error, group::offsets::positions)> done, const std::stop_token& stop = {});
  /// For offsets that a transaction has committed, or failed to. Any thread.
  void count_commit(steady_time::duration took, bool failed) { metrics_.count_commit(took, failed); }

  // --- the end

  /// Calls `done` on the strand, after everything that is due now. So a loss is known that no timer has noticed yet.
  void catch_up(std::function<void()> done) {
    runtime_->wake();
    runtime_->call(std::move(done));
  }
  /// No worker uses the consumer or its executor afterwards. Part of shut_down(), and of each derived destructor.
  void stop_workers() { workers_.stop(); }
  /// Ends everything; after that, polls fail with `closed`. `done` is called on the strand.
  void shut_down(std::function<void()> done, steady_time push_by = without_last_push);

  [[nodiscard]] runtime& running() const noexcept { return *runtime_; }
  [[nodiscard]] const consumer_config& config() const noexcept { return config_; }

  /// Handles the results of a step of the core; on the strand.
  void take(actions& step);

 protected:
  /// `helps`: a poll with nothing else to return opens batches itself that the user's executor has not started with. A
  /// poll on a strand should wait instead.
  consumer_reader(consumer_config config, std::shared_ptr<runtime> running, bool helps);
  ~consumer_reader() = default;
  void start(const core_config& settings, const consumer_rules& rules);

  /// Handles found partitions, outages and the group's decisions; on the strand.
  virtual void take_group_changes(actions& step) = 0;
  /// Follows that in a step with fetch results. On the strand, without the lock.
  virtual void after_fetch() {}
  /// With the lock held, before a poll can get new results. Returns whether a poll must follow.
  virtual bool commit_first_positions() { return false; }
  /// Before the group hears of these topics, or of a pattern (none). An error prevents the subscription.
  [[nodiscard]] virtual error prepare_subscription(const std::set<std::string>& topics) = 0;
  virtual void unsubscribe() = 0;
  /// With the lock held: see partition_table::ownership_ids_of.
  [[nodiscard]] virtual ownership_ids ownership_ids_of(group::offsets::positions& what) const = 0;
  /// With the lock held: whether the group has assigned this partition.
  [[nodiscard]] virtual bool is_of_group(const topic_partition&, const assigned_partition& one) const {
    return one.ownership_id != 0;
  }
  [[nodiscard]] bool has_ready() override;

  /// Opens what a poll returns. `only_unhandled`: leaves out what the group has handled beyond its committed offsets.
  /// `whole_batches`: the last batch is not cut at `records_max`.
  std::vector<record_chunk> read_chunks(error& failure, std::size_t records_max, bool only_unhandled,
                                        bool whole_batches);
  /// With the lock held, after the table has moved this partition. Events that mirror a change of the table are posted
  /// under its lock, so that the core sees the changes of several threads in the same order.
  void fetch_from(const topic_partition& partition, const assigned_partition& moved, position to);
  /// Calls consumer_config::on_position_moved and on_partition_end for what has happened since the last call.
  void give_notices();
  /// What `of` returns for this partition, or a default value if it is not assigned.
  template <class Read>
  [[nodiscard]] std::invoke_result_t<Read, const assigned_partition&> read(const topic_partition& partition,
                                                                           const Read& of) const {
    return locked([&] {
      const assigned_partition* const found = partitions_.find(partition);
      return found ? of(*found) : std::invoke_result_t<Read, const assigned_partition&>();
    });
  }
  /// What calls after the end return.
  [[nodiscard]] error end_of_use() const;
  /// With the lock held.
  [[nodiscard]] group_metadata metadata_of(std::int32_t generation, std::string member_id) const;
  /// How long a group waits for the offsets of partitions that go: for as long as storing can be expected to succeed.
  [[nodiscard]] std::chrono::milliseconds commit_wait_max() const {
    return std::min(config_.session_timeout, config_.max_poll_interval) / 2;
  }
  /// Until when a member that leaves waits for its commits. The group would reject them afterwards.
  [[nodiscard]] static steady_time commits_deadline(steady_time closed_by);
  /// Counts the commit for the metrics, and remembers `done`.
  [[nodiscard]] event::commit_requested commit_of(group::offsets::positions what, ownership_ids heard,
                                                  steady_time deadline, std::function<void(error)> done);

  const consumer_config config_;
  const bool helps_;
  const std::shared_ptr<runtime> runtime_;
  const std::shared_ptr<fetch_budget> budget_;
  codec_workers workers_;
  /// Null: the polls open all batches.
  const std::shared_ptr<unpacker> unpacker_;
  buffer_pool pool_;
  consume_metrics metrics_;
  /// Derived classes report to it when they pass a loss on to the application.
  member_fence fence_;
  pending_calls<completed_call> calls_;
  pending_calls<error> commits_;
  pending_calls<error, group::offsets::positions> look_ups_;

  // With the lock of poll_waiter.
  partition_table partitions_;
  fetched_queue fetched_;
  /// Why offsets that no caller waits for were not committed. The next successful commit clears it.
  error commit_failure_;
  std::function<void()> left_;  // called when the consumer has left its group
  bool is_subscribed_ = false;

 private:
  /// Passes a registered call to the core and returns its id. If the consumer is closed, fails it and returns 0.
  operation_id post_call(operation_id id, any_event call, const std::stop_token& stop);
  /// After the core's last step: fails the calls that have reached it too late.
  void fail_calls();
  void enter_cluster(action::replace_cluster& replaced);
  /// With the lock. It stays when the member is expelled.
  std::string last_member_id_;

  [[nodiscard]] error join_group(event::topics_subscribed wanted);

  // Strand
  void update_fence(const action::change_group& change);
  void take_stored(group::offsets::committed& done);
  void deliver(std::vector<fetched>&& results);
  /// With the lock held. Whether the result gives a poll something to return.
  [[nodiscard]] bool keep(fetched& result, assigned_partition& where);

  // Polls
  /// With the lock held: whether the fetched records wait for consumer_config::poll_records_min. The strand then looks
  /// again when they are due.
  [[nodiscard]] bool is_collecting();
  /// A poll has opened batches of this set, perhaps until one failed. Moves the position, and puts back what is left.
  /// Returns the error for the poll to return; if it has records, the next poll does that. Nothing after a batch that
  /// cannot be opened is returned until the user seeks, because continuing would silently skip its records.
  /// The set's chunks in `out` begin at index `first`, and at offset `from`. They are removed if they are outdated.
  [[nodiscard]] error finish(fetched_set&& opened, error failure, progress_mark from, std::vector<record_chunk>& out,
                             std::size_t first);
  /// Starts to open sets ahead of the polls, as far as there is room.
  void open_ahead();
  /// If records of unwanted partitions fill the budget, nothing is fetched for the others. This drops such records;
  /// they are fetched again when they are wanted.
  void drop_unwanted();
  /// Commits what partition_table::admits asks for. Polls return records of these partitions again when the
  /// coordinator has accepted or rejected it.
  void remove_ranges(group::offsets::positions what);
};

}  // namespace kafka::client
