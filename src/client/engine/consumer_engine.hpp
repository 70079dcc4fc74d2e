// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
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
#include "client/engine/group_inbox.hpp"
#include "client/engine/group_offers.hpp"
#include "client/engine/partition_table.hpp"
#include "client/engine/poll_waiter.hpp"
#include "client/engine/unpacking.hpp"
#include "client/runtime/runtime.hpp"
#include "protocol/records/record_chunk.hpp"

namespace kafka::client {

/// The common part of the blocking and the asynchronous consumer. Puts its parts together: the table of partitions, the
/// queue of fetched sets, the inbox of the group's decisions, and the waiter, whose lock guards the others. The strand
/// fills them. The polling thread empties them: it opens batches and applies the group's decisions. Only one thread at
/// a time may call this, except for what poll_waiter allows.
class consumer_engine final : public poll_waiter, public std::enable_shared_from_this<consumer_engine> {
 public:
  using decision = partition_table::decision;
  using hearing = group_inbox::hearing;

  /// `helps`: a poll with nothing else to return opens batches itself that the user's executor has not started with. A
  /// poll on a strand should wait instead. Throws kafka::error (invalid_config).
  /// With `on_offer`, the application applies assignments itself; it is called on the strand when next_offer() may have
  /// one.
  static std::shared_ptr<consumer_engine> make(consumer_config config, std::shared_ptr<runtime> running, bool helps,
                                               std::function<void()> on_offer = {});

  // --- which partitions to read, and from where

  /// Returns invalid_state while topics are subscribed to. Without partitions, unsubscribes. Like all calls that choose
  /// partitions or positions, it returns `closed` after the end; only unsubscribing is possible then.
  [[nodiscard]] error assign(std::vector<assignment> partitions);
  /// The same for all partitions that these topics have, or will have.
  [[nodiscard]] error assign_topics(std::vector<std::string> topics, position from);
  /// Returns invalid_state without a group, or while partitions are assigned manually. Without topics, unsubscribes.
  [[nodiscard]] error subscribe(const std::vector<std::string>& topics);
  /// The same for a pattern. Returns invalid_argument for one that this client may have to match, but cannot.
  [[nodiscard]] error subscribe_matching(std::string pattern, topic_matcher own = {});
  /// Returns invalid_argument for a partition that is not assigned.
  [[nodiscard]] error seek(const topic_partition& partition, position to) { return seek(partition, to, nullptr); }
  /// Reads on from an earlier record, after which only what `handled` does not cover is to be handled.
  void go_back(const topic_partition& partition, position to, const handled_beyond& handled) {
    (void)seek(partition, to, &handled);
  }
  void set_paused(const std::vector<topic_partition>& partitions, bool paused);
  /// Of these partitions, polls return nothing for a while: their user has no room for more. Unlike paused ones, they
  /// are no decision of the user.
  void set_held(const std::vector<topic_partition>& partitions, bool held);

  // --- what is known about partitions; nothing, or 0, if they are not assigned

  /// Changes whenever the user moves or pauses a partition, or selects others. For loops that pass on polled records
  /// one after the other: then some of them may no longer be wanted.
  [[nodiscard]] std::uint64_t choices() const noexcept { return partitions_.choices(); }
  [[nodiscard]] decision decision_on(const topic_partition& partition) const {
    return locked([&] { return partitions_.decision_on(partition); });
  }
  /// The next poll of its partition returns this error of the last poll again, unless the partition is moved first.
  void put_back(error failure);
  [[nodiscard]] std::vector<topic_partition> assignment_now() const {
    return locked([&] { return partitions_.all(); });
  }
  /// Differs for records that were polled before and after the user moved their partition.
  [[nodiscard]] std::uint64_t course_of(const topic_partition& partition) const {
    return read(partition, [](const partition_state& one) { return one.polled_course; });
  }
  [[nodiscard]] std::optional<std::int64_t> position_of(const topic_partition& partition) const {
    return read(partition, [](const partition_state& one) { return one.position; });
  }
  [[nodiscard]] std::optional<std::int64_t> end_offset_of(const topic_partition& partition) const {
    return read(partition, [](const partition_state& one) { return one.end_offset; });
  }
  [[nodiscard]] std::optional<std::int64_t> lag_of(const topic_partition& partition) const {
    return read(partition, [this](const partition_state& one) { return partitions_.lag_of(one); });
  }
  /// The id of the topic that was last polled under this name; zero if that is not known.
  [[nodiscard]] uuid topic_of(const topic_partition& partition) const {
    return read(partition, [](const partition_state& one) { return one.users_topic_id(); });
  }
  /// What the loops skip of this partition; nothing if the user has moved it since records were last polled.
  [[nodiscard]] handled_beyond beyond(const topic_partition& partition) const {
    return read(partition, [](const partition_state& one) {
      return one.filter && one.course == one.polled_course ? one.filter->handled() : handled_beyond();
    });
  }
  [[nodiscard]] consumer_metrics metrics() const;
  /// How many fetched bytes wait to be polled.
  [[nodiscard]] std::size_t bytes_waiting() const noexcept { return budget_->used(); }
  /// Asks the leaders. `done` is called on the strand, with the error of any partition that failed.
  operation_id list_offsets(std::vector<assignment> queries, steady_time deadline,
                            std::function<void(error, std::vector<offset_result>)> done,
                            const std::stop_token& stop = {});
  /// Asks a broker for the partitions of a topic. `done` is called on the strand.
  operation_id list_partitions(std::string topic, steady_time deadline,
                               std::function<void(error, std::vector<topic_partition>)> done,
                               const std::stop_token& stop = {});
  /// Ends one of these two, a commit or a look-up now, with `cancelled`. Its requests that have not left are not sent.
  /// The core does not even see a call whose `stop` is requested first. Any thread.
  void cancel(operation_id id);

  // --- polls

  /// Returns what is there now: records, or an error, or neither. Never blocks. Decompresses what it returns.
  records poll_now(error& failure, hearing hears) {
    return records(poll_chunks(failure, config_.poll_records_max, hears, false));
  }
  /// The same for the loops of consumer::run, batch by batch. Leaves out what the group has handled beyond its
  /// committed offsets; see beyond().
  std::vector<record_chunk> poll_unhandled(error& failure, std::size_t records_max) {
    return poll_chunks(failure, records_max, hearing::everything, true);
  }
  /// What a poll without a timeout does if there is nothing to return or to do, which is the case for nearly all calls
  /// of a program that never waits. False: there may be something; call poll_now.
  [[nodiscard]] bool poll_nothing();
  /// Reports to the group that the polling thread is alive, applies rebalances, and stores positions of processed
  /// records.
  void keep_alive();

  // --- for group members (consumer_engine_group.cpp)

  /// The positions after the records that were returned so far.
  [[nodiscard]] group::offsets::positions positions() const {
    return locked([&] { return partitions_.returned(false); });
  }
  /// The same, but only for partitions with an offset stored in the group. Brokers do not forget offsets that are
  /// stored again from time to time.
  [[nodiscard]] group::offsets::positions known_positions() const {
    return locked([&] { return partitions_.returned(true); });
  }
  /// Commits by the assignment that the last poll reported: offsets of partitions that were lost since are refused,
  /// even if they were assigned again. `done` is called on the strand.
  operation_id commit(group::offsets::positions what, steady_time deadline, std::function<void(error)> done,
                      const std::stop_token& stop = {});
  /// Adds to these positions what the group has handled beyond them, so that it is stored with them.
  void add_own_metadata(group::offsets::positions& what) const;
  operation_id look_up(std::set<topic_partition> partitions, steady_time deadline,
                       std::function<void(error, group::offsets::positions)> done, const std::stop_token& stop = {});
  /// The generation that the polling thread knows, not the newest one. The member may have joined again before a poll
  /// reports its loss. With the newer generation, a transaction with records of the lost partitions would be accepted.
  [[nodiscard]] group_metadata metadata_of_group() const;
  /// For callers that handle records later than the next poll: positions are stored only by their calls of commit(),
  /// never automatically. The polling thread calls `giving_up` before partitions go. `may_store` is false if nothing
  /// can be stored any more. Null ends this.
  using give_up_handler = std::function<void(const std::vector<topic_partition>& partitions, bool may_store)>;
  void keep_own_progress(give_up_handler giving_up) { giving_up_ = std::move(giving_up); }
  /// Whether the group refuses this member. Unless that is final, the client keeps trying.
  [[nodiscard]] bool is_refused() const {
    return locked([&] { return inbox_.refusal() && !partitions_.is_chosen_by_application(); });
  }
  /// Why no records will come until topics are subscribed to again; no error if they may come.
  [[nodiscard]] error end_of_membership() const;

  // --- for applications that apply assignments themselves (consumer_engine_offers.cpp)
  //
  // The group's decisions are offers then, and change nothing of what is read. The application reads what it likes,
  // with or without a subscription. Polls are no sign of life, and return only errors of partitions.

  /// The group's next decision; nothing while the last one is not answered.
  [[nodiscard]] std::optional<assignment_change> next_offer();
  /// The application has followed the last decision. A group that waits for partitions gets them when earlier commits
  /// are stored.
  void answer_offer();
  /// Whether the decision that is not answered yet, or a later one, is a loss.
  [[nodiscard]] bool is_losing() const {
    return locked([&] { return offers_.has_loss(); });
  }
  /// Begins to read these, too, or begins them anew.
  void add_partitions(const std::vector<assignment>& partitions, offset_reset reset);
  void remove_partitions(std::vector<topic_partition> partitions);
  /// The application is alive; see consumer_config::max_poll_interval.
  void report_poll() { runtime_->post(event::user_polled{}); }
  /// poll_now() for whole batches. Reports only failures of fetches, and that the consumer is closed.
  std::vector<record_chunk> poll_batches(error& failure);

  // --- the end

  /// Commits (if that is automatic), gives up all partitions and leaves the group. Without a group, only closes the
  /// fetch sessions. `done` is called on the strand.
  void leave(steady_time deadline, std::function<void()> done);
  /// Whether leave() is calling a listener now. Who destroys the consumer there leaves the rest to that call.
  [[nodiscard]] bool is_leaving() const noexcept { return leaving_.load(std::memory_order_relaxed); }
  /// Calls `done` on the strand, after everything that is due now. So a loss is known that no timer has noticed yet.
  void catch_up(std::function<void()> done) {
    runtime_->wake();
    runtime_->call(std::move(done));
  }
  /// Ends everything; after that, poll_now fails with `closed`. `done` is called on the strand.
  void shut_down(std::function<void()> done);

  [[nodiscard]] runtime& running() const noexcept { return *runtime_; }
  [[nodiscard]] const consumer_config& config() const noexcept { return config_; }

  /// Handles the results of a step of the core; on the strand.
  void take(actions& step);

  consumer_engine(consumer_config config, std::shared_ptr<runtime> running, bool helps);
  consumer_engine(const consumer_engine&) = delete;
  consumer_engine& operator=(const consumer_engine&) = delete;
  ~consumer_engine();

 private:
  void start(const core_config& settings);
  /// What `of` returns for this partition, or a default value if it is not assigned.
  template <class Read>
  [[nodiscard]] std::invoke_result_t<Read, const partition_state&> read(const topic_partition& partition,
                                                                        const Read& of) const {
    return locked([&] {
      const partition_state* const found = partitions_.find(partition);
      return found ? of(*found) : std::invoke_result_t<Read, const partition_state&>();
    });
  }
  /// What calls after the end return.
  [[nodiscard]] error end_of_use() const;

  [[nodiscard]] error seek(const topic_partition& partition, position to, const handled_beyond* rest);
  /// Stops reading, whoever selected the partitions.
  void unsubscribe();
  /// The application assigns what `fill` puts into the event, with the lock held. If the polls have not given up the
  /// partitions of the group yet, this does what the next poll would do, except for calling the listener.
  template <class Event, class Fill>
  [[nodiscard]] error assign_by_application(Event event, const Fill& fill);
  void add_found(const action::find_partitions& reported);
  [[nodiscard]] error join_group(event::topics_subscribed wanted);

  // Strand
  void take_outage(outage&& reported);
  void take_decision(action::change_group& changed);
  void take_stored(group::offsets::committed& done);
  void deliver(std::vector<fetched>&& results);
  /// With the lock held. Whether the result gives a poll something to return.
  [[nodiscard]] bool keep(fetched& result, partition_state& where);

  // Polls
  [[nodiscard]] bool has_ready() override;
  std::vector<record_chunk> poll_chunks(error& failure, std::size_t records_max, hearing hears, bool only_unhandled);
  /// A poll has opened batches of this set, perhaps until one failed. Moves the position, and puts back what is left.
  /// Returns the error for the poll to return; with `has_records`, the next poll does that. Nothing after a batch that
  /// cannot be opened is returned until the user seeks, because continuing would silently skip its records.
  [[nodiscard]] error finish(fetched_set&& opened, error failure, bool has_records);
  /// Starts to open sets ahead of the polls, as far as there is room.
  void open_ahead();
  void report_ends();
  /// If records of unwanted partitions fill the budget, nothing is fetched for the others. This drops such records;
  /// they are fetched again when they are wanted.
  void drop_unwanted();

  // Group members, on the polling thread
  /// Whether the group must hear that somebody polls. With a million polls a second, an event for each would be too
  /// much.
  [[nodiscard]] bool must_notify_poll(steady_time now) const {
    return now >= poll_notified_at_ + std::min(config_.max_poll_interval / 10, std::chrono::milliseconds(500));
  }
  /// Whether positions must be stored automatically.
  [[nodiscard]] bool must_store(steady_time now) const {
    return config_.auto_commit && !giving_up_ && now >= store_at_;
  }
  /// How long a group waits for the offsets of partitions that go: for as long as storing can be expected to succeed.
  [[nodiscard]] std::chrono::milliseconds commit_patience() const {
    return std::min(config_.session_timeout, config_.max_poll_interval) / 2;
  }
  /// What keep_alive() does; `is_processed`: and all records returned before count as processed.
  void serve_group(steady_time now, bool is_processed);
  void apply(action::change_group& change);
  void on_assigned(assignment_change& news);
  void on_going(assignment_change& news);
  void notify(const std::function<void(const std::vector<topic_partition>&)>& listener,
              const std::vector<topic_partition>& partitions);
  /// Removes these partitions. Returns the last commit of them, which stores nothing unless `may_store`.
  [[nodiscard]] event::commit_requested remove(const std::vector<topic_partition>& partitions, bool may_store,
                                               steady_time stored_by);
  void store_processed(const std::vector<topic_partition>& partitions, std::function<void(error)> done);
  /// Commits what partition_table::admits asks for. Polls return records of these partitions again when the
  /// coordinator has accepted or rejected it.
  void remove_ranges(group::offsets::positions what);
  /// Handles the result of an automatic commit. A failure is reported once, until a commit succeeds again.
  void on_automatic_commit(const error& failure);
  /// Counts the commit for the metrics, and remembers `done`.
  [[nodiscard]] event::commit_requested commit_of(group::offsets::positions what, tenures heard, steady_time deadline,
                                                  std::function<void(error)> done);
  operation_id request_commit(group::offsets::positions what, tenures heard, steady_time deadline,
                              std::function<void(error)> done, const std::stop_token& stop = {});

  const consumer_config config_;
  const bool helps_;
  std::function<void()> on_offer_;  // never changes after the start
  const std::shared_ptr<runtime> runtime_;
  const std::shared_ptr<fetch_budget> budget_;
  /// Null: the polls open all batches.
  const std::shared_ptr<unpacker> unpacker_;
  buffer_pool pool_;
  consume_metrics metrics_;
  pending_calls<completed_call> calls_;
  pending_calls<error> commits_;
  pending_calls<error, group::offsets::positions> look_ups_;

  // With the lock of poll_waiter.
  partition_table partitions_;
  fetched_queue fetched_;
  group_inbox inbox_;
  group_offers offers_;
  std::function<void()> left_;

  // Only the polling thread.
  steady_time poll_notified_at_{};
  steady_time store_at_{};
  give_up_handler giving_up_;
  std::atomic<bool> leaving_{false};
  // Only the strand.
  bool reported_unstored_ = false;
};

}  // namespace kafka::client
