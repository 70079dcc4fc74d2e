// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "client/engine/consumer_reader.hpp"
#include "client/engine/group_inbox.hpp"

namespace kafka::client {

/// The common part of the blocking and the asynchronous consumer. The strand puts the group's decisions into the inbox,
/// and the polling thread applies them to the reader.
class consumer_engine final : public consumer_reader {
 public:
  using error_filter = group_inbox::error_filter;

  /// For `helps` see consumer_reader. Throws kafka::error (invalid_config).
  static std::shared_ptr<consumer_engine> make(consumer_config config, std::shared_ptr<runtime> running, bool helps);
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

  [[nodiscard]] consumer_metrics metrics() const;

  // --- polls

  /// Returns what is there now: records, or an error, or neither. Never blocks. Decompresses what it returns.
  records poll_now(error& failure, error_filter wanted_errors) {
    return records(poll_chunks(failure, config_.poll_records_max, wanted_errors, false));
  }
  /// The same for the loops of consumer::run, batch by batch. Leaves out what the group has handled beyond its
  /// committed offsets; see beyond().
  std::vector<record_chunk> poll_unhandled(error& failure, std::size_t records_max) {
    return poll_chunks(failure, records_max, error_filter::all, true);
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
  /// Adds to these positions what the group has handled beyond them, so that it is stored with them.
  void add_own_metadata(group::offsets::positions& what) const;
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

  // --- the end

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
  template <class Event, class Fill>
  [[nodiscard]] error assign_by_application(Event event, const Fill& fill);
  void add_found(const action::find_partitions& reported);

  // Strand
  void take_group_changes(actions& step) override;
  void take_outage(outage&& reported);
  void queue_group_change(action::change_group& changed);

  // Polls
  [[nodiscard]] bool has_ready() override;
  std::vector<record_chunk> poll_chunks(error& failure, std::size_t records_max, error_filter wanted_errors,
                                        bool only_unhandled);

  // Group members, on the polling thread
  /// Whether the group must hear that somebody polls. With a million polls a second, an event for each would be too
  /// much.
  [[nodiscard]] bool must_notify_poll(steady_time now) const {
    return now >= poll_notified_at_ + std::min(config_.max_poll_interval / 10, std::chrono::milliseconds(500));
  }
  /// `is_member`: the consumer is in its group, and no change of that is pending.
  void notify_poll(steady_time now, bool is_member);
  /// Whether positions must be stored automatically.
  [[nodiscard]] bool must_store(steady_time now) const {
    return config_.auto_commit && !giving_up_ && now >= store_at_;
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
  /// Handles the result of an automatic commit. A failure is reported once, until a commit succeeds again.
  void on_automatic_commit(const error& failure);

  group_inbox inbox_;  // with the lock
  // Only the polling thread.
  steady_time poll_notified_at_{};
  /// The strand tells the group of a poll after its next step; see notify_poll().
  std::atomic<bool> has_unreported_poll_{false};
  steady_time store_at_{};
  give_up_handler giving_up_;
  std::atomic<bool> leaving_{false};
  // Only the strand.
  bool reported_unstored_ = false;
};

}  // namespace kafka::client
