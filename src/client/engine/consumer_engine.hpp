// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "client/engine/consumer_reader.hpp"
#include "client/engine/group_inbox.hpp"
#include "client/progress/commit_schedule.hpp"
#include "client/progress/letter_allowance.hpp"
#include "client/progress/loop_signals.hpp"
#include "client/progress/record_loop.hpp"
#include "client/runtime/transaction_watch.hpp"

namespace kafka::client {

class poll_operation;

/// An async_run, as the other calls of its consumer see it; see loops/async_run.cpp. Thread-safe.
class async_loop {
 public:
  async_loop(const async_loop&) = delete;
  async_loop& operator=(const async_loop&) = delete;

  /// Whether the caller is the loop's handler or another callback on its strand.
  [[nodiscard]] virtual bool is_inside() const = 0;
  /// What consumer::seek does.
  [[nodiscard]] virtual error seek(const topic_partition& partition, position to) = 0;
  /// The consumer was stopped or destroyed.
  virtual void wake() = 0;
  /// Ends the loop. Calls `then` once it has committed its progress and no longer uses the engine.
  virtual void close(std::function<void()> then) = 0;

 protected:
  async_loop() = default;
  ~async_loop() = default;
};

/// The async_poll whose handler has not been called yet (see facade/async_poll.cpp), or the async_run in its place.
struct pending_poll {
  /// Null if there is none. Takes the lock.
  [[nodiscard]] std::shared_ptr<async_loop> running_loop() {
    const std::lock_guard lock(mutex);
    return loop.lock();
  }

  std::mutex mutex;
  std::weak_ptr<poll_operation> operation;
  std::weak_ptr<async_loop> loop;
  /// async_close has been called, so handlers get no more records.
  bool is_closing = false;
};

/// The common part of the blocking and the asynchronous consumer. The strand puts the group's decisions into the inbox,
/// and the polling thread applies them to the reader.
class consumer_engine final : public consumer_reader {
 public:
  using error_filter = group_inbox::error_filter;

  /// For `helps` see consumer_reader. Throws kafka::error (invalid_config).
  static std::shared_ptr<consumer_engine> make(consumer_config config, std::shared_ptr<runtime> running, bool helps,
                                               const consumer_rules& rules = {});
  consumer_engine(consumer_config config, std::shared_ptr<runtime> running, bool helps);
  consumer_engine(const consumer_engine&) = delete;
  consumer_engine& operator=(const consumer_engine&) = delete;
  ~consumer_engine();

  // --- which partitions to read, and from where

  /// Returns invalid_state while topics are subscribed to. Without partitions, unsubscribes. Like all calls that choose
  /// partitions or positions, it returns `closed` after the end; only unsubscribing is possible then.
  [[nodiscard]] error assign(std::vector<assignment> partitions);
  /// The same for all partitions that these topics have, or will have.
  [[nodiscard]] error assign_topics(std::vector<std::string> topics, position from);

  [[nodiscard]] bool has_paused_all() const {
    const auto guard = lock();
    return std::ranges::all_of(partitions_, [](const auto& one) { return one.second.paused; });
  }

  /// Whether assignment_now() is all that this consumer is to read.
  struct assignment_state {
    /// The application has subscribed or assigned.
    bool is_wanted = false;
    /// `never` while partitions are expected, or a poll has yet to report a change. For a member, the time of its last
    /// subscription or rebalance.
    steady_time settled_since = never;
    /// See partition_table::moves_count.
    std::uint64_t moves = 0;
  };
  [[nodiscard]] assignment_state state_of_assignment() const;
  [[nodiscard]] bool lacks_subscribed_topic() const {
    return locked([&] { return partitions_.lacks_subscribed_topic(); });
  }

  [[nodiscard]] consumer_metrics metrics() const;

  // --- polls

  /// Returns what is there now: records, or an error, or neither. Never blocks. Decompresses what it returns. Returns
  /// nothing while take_listener_exception() has something.
  records poll_now(error& failure, error_filter wanted_errors);
  /// The same for records that reach the application later. Outside a loop, the next poll reads them again unless they
  /// are passed to receive().
  std::vector<record_chunk> poll_ahead(error& failure, error_filter wanted_errors) {
    return poll_chunks(failure, config_.poll_records_max, wanted_errors, false);
  }
  /// Call it directly before the application gets the result of poll_ahead(). Leaves out the partitions that were
  /// moved, paused or given up since.
  [[nodiscard]] records receive(std::vector<record_chunk> polled);
  [[nodiscard]] pending_poll& async_poll() noexcept { return async_poll_; }
  /// The same for the loops of consumer::run, batch by batch. Leaves out what the group has handled beyond its
  /// committed offsets; see beyond().
  std::vector<record_chunk> poll_unprocessed(error& failure, std::size_t records_max, bool skips_handled = true) {
    return poll_chunks(failure, records_max, error_filter::all, skips_handled);
  }
  /// What a poll without a timeout does if there is nothing to return or to do, which is the case for nearly all calls
  /// of a program that never waits. False: there may be something; call poll_now.
  [[nodiscard]] bool poll_nothing();
  /// Reports to the group that the polling thread is alive, applies rebalances, and stores positions of processed
  /// records. Inside a listener, it only does the first.
  void keep_alive();
  /// Whether a rebalance is being applied, which includes the calls of the listener.
  [[nodiscard]] bool is_rebalancing() const noexcept { return is_applying_ || is_leaving(); }

  // --- the application's progress (consumer_engine_progress.cpp)

  /// Connects a loop to the engine while it exists. Records of earlier polls count as processed. At the end, the loop's
  /// progress is committed, and reading goes back to what it has not processed.
  class loop_scope {
   public:
    loop_scope(consumer_engine& engine, record_loop& loop, record_loop::style style,
               std::shared_ptr<loop_signals> signals);
    loop_scope(const loop_scope&) = delete;
    loop_scope& operator=(const loop_scope&) = delete;
    ~loop_scope();

   private:
    consumer_engine& engine_;
    const transaction_watch transactions_;
  };
  /// See partition_table::advance.
  bool advance(const topic_partition& partition, std::uint64_t seek_version, progress_report report) {
    return locked([&] { return partitions_.advance(partition, seek_version, std::move(report)); });
  }
  /// The partitions of which the loop has read records that it has not reported as processed.
  [[nodiscard]] std::vector<topic_partition> unprocessed_partitions() const;
  /// Where the reading of one partition stands.
  struct standing {
    /// Changes with each seek, rewind and assignment; 0 if the partition is not assigned.
    std::uint64_t seek_version = 0;
    /// What a commit would store while the loop has unprocessed records; otherwise INT64_MAX.
    std::int64_t first_unprocessed = INT64_MAX;
  };
  [[nodiscard]] standing standing_of(const topic_partition& partition) const;
  /// Wakes the loop after loop_signals::has_results was set. Any thread.
  void wake_loop() {
    nudge();
    wake_waiter();
  }
  /// Makes the loop, if there is one, poll again instead of waiting. Any thread.
  void wake_loop_now();
  /// Until the loop ends, does that after each fetch result and each rebalance. Even without records or new
  /// partitions, they may change read_state_of() or state_of_assignment().
  void wake_loop_after_fetches() noexcept { wakes_after_fetches_ = true; }
  /// Empty if the partition is not assigned. Covers the progress that the loop has reported.
  [[nodiscard]] std::optional<read_state> read_state_of(const topic_partition& partition) const {
    return read(partition,
                [this](const assigned_partition& one) { return std::optional(partitions_.read_state_of(one)); });
  }
  /// For consumer_metrics::failures.
  struct {
    std::atomic<std::uint64_t> retries{0};
    std::atomic<std::uint64_t> waiting{0};
    std::atomic<std::uint64_t> dead_letters{0};
  } failures;
  /// It outlasts a loop, so that a loop that is started again gets no new letters.
  [[nodiscard]] letter_allowance& allowance() noexcept { return allowance_; }
  /// Gives each partition a share of what is fetched, until the loop ends. A loop that suspends partitions needs that,
  /// because their records would otherwise fill prefetch_bytes_max, and have to be dropped.
  void share_prefetching() noexcept { budget_->set_shared(true); }
  /// For run_parallel, whose polls say nothing about its threads: the share of their capacity that is in use.
  void set_load(double share) { metrics_.set_load(share, true, std::chrono::steady_clock::now()); }
  /// The records of this partition that were read but not processed are read again.
  void rewind(const topic_partition& partition) {
    locked([&] { rewind_locked(partition); });
  }
  /// For a loop that ends without waiting for its handler; see partition_table::confirm_commits.
  void confirm_commits() {
    update_progress();
    locked([&] { partitions_.confirm_commits(); });
  }
  [[nodiscard]] group::offsets::positions offsets_of(const std::vector<topic_partition>& partitions,
                                                     progress_stage stage);
  /// The offset of the next record that the application gets, and its distance from the end. run_parallel has no next
  /// record, so there it is the next one that the loop reads.
  [[nodiscard]] std::optional<std::int64_t> next_offset_of(const topic_partition& partition);
  [[nodiscard]] std::optional<std::int64_t> lag_of(const topic_partition& partition);
  [[nodiscard]] bool is_at_end(const topic_partition& partition);

  // --- commits of that progress (consumer_engine_commits.cpp)

  using commit_callback = std::function<void(error)>;
  /// What a commit without offsets covers on this thread. A handler or a polling thread vouches for the records that it
  /// has received. A listener or a callback on the strand may have interrupted their processing.
  [[nodiscard]] progress_stage stage_of_caller() const {
    return is_rebalancing() || runtime_->inside() ? progress_stage::processed : progress_stage::received;
  }
  /// What commit() does. `done` is called on the strand.
  void commit_received(steady_time deadline, commit_callback done);
  /// What commit() would send now, for commit_offsets().
  [[nodiscard]] group::offsets::positions offsets_to_commit();
  /// Commits explicit offsets. A running loop's later commits do not fall below them for records that it has handed
  /// out, and a commit that it holds back goes first. `are_chosen` is false for those of offsets_to_commit().
  operation_id commit_offsets(group::offsets::positions what, steady_time deadline, commit_callback done,
                              const std::stop_token& stop = {}, bool are_chosen = true);
  /// For a commit whose caller does not wait for the result: reports a failure like that of an automatic commit.
  [[nodiscard]] commit_callback unattended() {
    return [this](const error& failure) { on_automatic_commit(failure); };
  }
  /// Commits what the loop has reported, and seeks. Within loop_commit_interval of the last such commit, it is held
  /// back, and the strand makes it at the end of that time. If many commits are open, it follows when one of them ends.
  void commit_progress();
  /// Does not wait for open commits any longer, so that the application's next commit or lookup comes after the loop's.
  void commit_deferred();
  /// At this time, the strand commits what is processed, in case the application is stuck in a later record by then.
  void commit_by(steady_time when) {
    if (!config_.group_id.empty() && schedule_.set_overdue(when)) runtime_->wake_by(when);
  }
  /// Commits the loop's last records of a partition that their handler has unassigned.
  void commit_unassigned(const topic_partition& partition, progress_mark end);
  /// For a processor, which commits them itself; see partition_table.
  [[nodiscard]] bool may_have_first_positions() const {
    return locked([&] { return partitions_.may_have_first_positions(); });
  }
  [[nodiscard]] group::offsets::positions take_first_positions() {
    return locked([&] { return partitions_.take_first_positions(true); });
  }
  /// The latest error of the loop's commits, once.
  [[nodiscard]] error take_loop_failure() {
    return locked([&] { return std::exchange(loop_failure_, {}); });
  }
  /// After leave(): what a listener has thrown, or else `unfinished`, or else why processed records remain
  /// uncommitted, unless a rebalance is the reason.
  [[nodiscard]] error close_failure(error unfinished = {});

  // --- for group members (consumer_engine_group.cpp)

  /// The generation that the polling thread knows, not the newest one. The member may have joined again before a poll
  /// reports its loss. With the newer generation, a transaction with records of the lost partitions would be accepted.
  [[nodiscard]] group_metadata metadata_of_group();
  /// Whether the group refuses this member. Unless that is final, the client keeps trying.
  [[nodiscard]] bool is_refused() const {
    return locked([&] { return inbox_.refusal() && !partitions_.is_chosen_by_application(); });
  }
  /// Why no records will come until topics are subscribed to again; no error if they may come.
  [[nodiscard]] error end_of_membership() const;

  // --- the end

  /// Call it before leave() if the application has not finished the records of its last poll. They then count neither
  /// as received nor as processed, unless it has committed them. A running loop reports its own progress instead.
  void withdraw_last_poll();
  /// Commits (if that is automatic), gives up all partitions and leaves the group. Without a group, only closes the
  /// fetch sessions. `done` is called on the strand.
  void leave(steady_time deadline, std::function<void()> done);
  /// Whether leave() is calling a listener now. Who destroys the consumer there leaves the rest to that call.
  [[nodiscard]] bool is_leaving() const noexcept { return leaving_.load(std::memory_order_relaxed); }

 private:
  /// Stops reading, whoever selected the partitions.
  void unsubscribe() override;
  [[nodiscard]] error prepare_subscription(const std::set<std::string>& topics) override;
  [[nodiscard]] ownership_ids ownership_ids_of(group::offsets::positions& what) const override {
    return partitions_.ownership_ids_of(what);
  }
  /// The application assigns what `fill` puts into the event, with the lock held. If the polls have not given up the
  /// partitions of the group yet, this does what the next poll would do, except for calling the listener.
  /// `may_stay` says which of the present partitions may continue where they are. `fill` leaves those out that do.
  template <class Event, class Fill>
  [[nodiscard]] error assign_by_application(Event event, const std::function<bool(const topic_partition&)>& may_stay,
                                            const Fill& fill);
  /// With the lock held. If commits are automatic, commits the processed records of a manual assignment that ends.
  /// Returns the partitions whose progress this consumer therefore knows better than the group.
  std::set<topic_partition> end_manual_assignment();
  void add_found(const action::find_partitions& reported);

  // Strand
  void take_group_changes(actions& step) override;
  void after_fetch() override { wake_loop_if_asked(); }
  void wake_loop_if_asked();
  void commit_overdue();
  void commit_held();
  /// A signal handler cannot trigger tokens or wake the strand, so the strand looks for its stop. At stop_timeout, it
  /// commits what is processed, whatever the polling thread does.
  void watch_loop();
  void take_outage(outage&& reported);
  void queue_group_change(action::change_group& changed);
  /// Null without a loop. Takes the lock.
  [[nodiscard]] std::shared_ptr<loop_signals> signals() const {
    return locked([&] { return signals_; });
  }

  // Polls
  [[nodiscard]] bool has_ready() override;
  std::vector<record_chunk> poll_chunks(error& failure, std::size_t records_max, error_filter wanted_errors,
                                        bool only_unprocessed);

  // Progress and commits
  /// Without the lock.
  void update_progress();
  /// Before the application replaces its partitions.
  void commit_loop_now();
  /// For a loop without auto_commit: commits the offsets at which its quiet partitions have started again, so that they
  /// do not expire. Looks them up first, so that it never undoes the commit of another client. Failures are not
  /// reported, because the application has processed nothing.
  void renew_group_offsets(steady_time now);
  /// Handles the result of an automatic commit. A failure is reported once, until a commit succeeds again.
  void on_automatic_commit(const error& failure);
  void on_loop_commit(const error& failure);
  /// The same for partitions that go. Their offsets are not sent again after a timeout.
  void on_last_commit(const error& failure);
  void log_commit_failure(const error& failure) const;

  // The same, with the lock held
  /// Outside a loop, the records that the application has received count as processed; see partition_table.
  void end_processing(next_step next) {
    if (!loop_) partitions_.mark_processed(next);
  }
  void rewind_locked(const topic_partition& partition);
  void rewind_all();
  [[nodiscard]] std::optional<std::int64_t> next_offset(const topic_partition& where,
                                                        const assigned_partition& one) const;
  /// Offsets are read and posted under one lock, so that older ones never overtake newer ones of another thread.
  void post_commit(group::offsets::positions what, steady_time deadline, commit_callback done);
  [[nodiscard]] group::offsets::positions received_offsets();
  void post_automatic_commit(group::offsets::positions what);
  bool commit_first_positions() override;
  /// Commits the beginning of assignment_change::appeared without waiting for a poll. Call it when no listener can
  /// choose another position.
  void commit_appeared(assignment_change& news);
  /// For a poll that makes no automatic commit.
  void schedule_overdue_commit(steady_time now) {
    if (const auto when = schedule_.overdue_after_poll(now)) commit_by(*when);
  }
  void post_loop_commit(group::offsets::positions what);
  /// See commit_progress(), and partition_table::take_uncommitted for the argument.
  void commit_or_hold(bool skips_provisional);
  /// Also ends the interval, so that a seek is committed before the next poll removes stored progress.
  void release_held_commit() override;
  /// For a transaction that commits offsets of this group, which a commit that is held back would overwrite.
  void stop_holding_commits();
  /// Cancels what renew_group_offsets() has started. Call it when the loop ends or partitions go, because their next
  /// owner may commit at any time.
  void end_renewal();
  /// Whether the error only means that the partitions are gone, which is reported in another way.
  [[nodiscard]] bool is_of_rebalance(const error& failure) const;
  void remember_for_close(const error& failure);

  // Group members, on the polling thread
  /// Whether the group must hear that somebody polls. With a million polls a second, an event for each would be too
  /// much.
  [[nodiscard]] bool must_notify_poll(steady_time now) const {
    return now >= poll_notified_at_ + std::min(config_.max_poll_interval / 10, std::chrono::milliseconds(500));
  }
  /// `is_member`: the consumer is in its group, and no change of that is pending.
  void notify_poll(steady_time now, bool is_member);
  /// What keep_alive() does. `is_poll`: a poll begins. False: a rebalance is in progress, so nothing may be read.
  bool serve_group(steady_time now, bool is_poll);
  /// False: the loop has postponed a change; see record_loop::prepare_revocation.
  [[nodiscard]] bool apply_all(std::vector<action::change_group>& changes);
  /// The loop, if there is one, finishes and commits its records of partitions that go.
  void release_from_loop(const std::vector<topic_partition>& partitions, bool may_commit);
  void apply(action::change_group& change);
  void on_assigned(assignment_change& news);
  /// With the lock held. Adds one of these partitions to the table, and returns from where to fetch it.
  [[nodiscard]] fetch_start add_assigned(const topic_partition& where, assignment_change& news);
  void on_revoked(assignment_change& news);
  /// False: the listener has thrown, or was left out because the consumer is destroyed.
  bool notify(const std::function<void(const std::vector<topic_partition>&)>& listener,
              const std::vector<topic_partition>& partitions);
  /// With the lock held. Removes these partitions. Returns the last commit of them, which stores nothing unless
  /// `may_commit`.
  [[nodiscard]] event::commit_requested remove(const std::vector<topic_partition>& partitions, bool may_commit,
                                               steady_time stored_by);
  /// With the lock held. The partitions that are known to have no committed offset, and that a restart would begin at
  /// their end. `unapplied`: the group's changes that no poll has seen.
  [[nodiscard]] std::set<topic_partition> skipped_by_restart(const std::vector<action::change_group>& unapplied) const;

  /// The application has taken the group's metadata, so it may commit offsets in transactions.
  std::atomic<bool> may_send_offsets_{false};
  bool is_of_processor_ = false;
  pending_poll async_poll_;
  letter_allowance allowance_{config_.on_failure};
  /// Keeps the loop alive while another thread asks for its progress. Taken before the loop's lock and the waiter's.
  mutable std::mutex loop_mutex_;
  record_loop* loop_ = nullptr;  // the polling thread changes it, with both locks
  record_loop::style loop_style_{};

  // With the lock.
  group_inbox inbox_;
  /// Of the last assign_topics().
  std::set<std::string> whole_topics_;
  /// Those of them whose partitions the core has not reported yet.
  std::set<std::string> unfound_topics_;
  steady_time subscribed_at_{};
  steady_time poll_notified_at_{};
  commit_schedule schedule_{config_};
  /// The latest lookup or commit of renew_group_offsets(), or 0.
  operation_id renewal_ = 0;
  error loop_failure_;
  std::shared_ptr<loop_signals> signals_;
  /// The first change in the inbox waits for the loop, which looks again by itself.
  bool is_postponed_ = false;

  /// The strand tells the group of a poll after its next step; see notify_poll().
  std::atomic<bool> has_unreported_poll_{false};
  std::atomic<bool> is_applying_{false};
  std::atomic<bool> leaving_{false};
  std::atomic<bool> watches_loop_{false};
  std::atomic<bool> wakes_after_fetches_{false};
  /// Since when group_session::is_settled holds; `never` if it does not. The inbox has the changes that have led there.
  std::atomic<steady_time> group_settled_since_{never};
  // Only the strand.
  bool reported_unstored_ = false;
};

}  // namespace kafka::client
