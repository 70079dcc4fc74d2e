// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/consumer.hpp>
#include <kafka/error.hpp>

#include "base/time.hpp"
#include "client/consume/assignment_change.hpp"
#include "client/consume/consume_messages.hpp"
#include "client/progress/partition_failover.hpp"
#include "client/progress/partition_progress.hpp"
#include "client/progress/skip_filter.hpp"
#include "protocol/records/record_chunk.hpp"

namespace kafka::client {

/// What is known of a partition's log. Replaced when its topic is recreated, and after a failover.
struct log_state {
  /// The id of the topic whose records were last returned or, until there are any, first fetched. The topic may have
  /// been recreated since.
  uuid topic_id = {};
  /// The topic id to use while `topic_id` is zero. It comes from the assignment, or from before a seek to a position
  /// that is not an offset.
  uuid known_topic_id = {};
  /// The topic_recreated error that a poll has yet to return, and the id of the new topic.
  error recreation = {};
  uuid new_topic_id = {};
  /// Whether the position at which the partition starts (its "first position") has yet to be committed. `automatic`: it
  /// is committed only if the consumer commits automatically, by auto_commit or in a loop.
  enum class first_commit : std::uint8_t { none, automatic, always };
  first_commit first = first_commit::none;
  /// A commit of the partition's start position has been requested. For a partition that was added to its topic, that
  /// commit may have offset 0, and `first` then stays set until the exact offset is committed too.
  bool has_sent_first = false;
  /// consumer_engine::is_at_end has returned false once, to make the application poll so that the partition's start
  /// position is committed.
  bool has_denied_end = false;
  /// The group's committed offset, or -1 if none is known.
  std::int64_t stored = -1;
  std::optional<std::int64_t> end_offset = {};
  std::optional<std::int64_t> stable_end = {};
  /// The highest fetched::gap_end.
  std::int64_t gap_end = -1;
  /// The position has skipped offsets without records to return, such as transaction markers or aborted records.
  bool has_passed_offsets = false;
  /// The records after the position that the group has already processed. Loops skip them.
  std::optional<skip_filter> filter = {};
  /// The latest commit of the partition. Set only while the coordinator may hold commit metadata in which run_parallel
  /// lists processed records.
  std::optional<group::stored_offset> ranges_commit = {};
  /// Whether run_parallel's list of processed records must be removed from the commit metadata. `needed`: polls are
  /// going to return listed records again. `requested`: the commit that removes the list is pending, and polls return
  /// nothing from the partition. If the list stayed and this consumer crashed after repeating a record, the next owner
  /// would skip the later records with the same key, so an older record would be the last one processed.
  enum class removal : std::uint8_t { none, needed, requested };
  removal ranges_removal = removal::none;
};

/// The position at which a partition is read. Replaced by a seek, and when the topic is recreated.
struct position_state {
  /// The offset at which the next poll continues, usually the one after the last record that a poll has taken from the
  /// fetched_queue. Empty while the position is being looked up. `progress` says how far the application lags behind
  /// this offset.
  std::optional<std::int64_t> offset = {};
  /// The leader epoch that belongs to `offset`, or -1. It is usually that of the batch before `offset`; see
  /// fetched_set::reached.
  std::int32_t leader_epoch = -1;
  partition_progress progress = {};
  /// The end offset that was last passed to on_partition_end.
  std::int64_t reported_end = -1;
  /// What has happened last: the position was assigned, it was moved by records or a seek, async_commit has
  /// committed it as it is, or the application has committed an offset of its own choice.
  enum class event : std::uint8_t { assigned, moved, saved, committed };
  event last = event::assigned;
  /// A move that is reported once the new position has been looked up, such as the first offset in a recreated topic or
  /// in another cluster. Its `to` is not set yet.
  std::optional<position_move> unfinished_move = {};
  /// The position that was requested by the assignment or by the last seek.
  position wanted = position::stored();
  /// The id of the topic in which this position is known to be valid. Unset while the position is unconfirmed.
  std::optional<uuid> valid_in = {};
  /// The group's committed offset, if a manual assignment has started there and this consumer has committed nothing
  /// since, apart from committing the same offset again to keep it from expiring.
  std::optional<std::int64_t> group_offset = {};
  /// This consumer's latest commit of the partition, and its offset once the coordinator has acknowledged it.
  operation_id last_commit = 0;
  std::optional<group::stored_offset> acknowledged = {};
};

/// One assigned partition as the application sees it. Events such as a seek or a recreation of the topic replace `at`
/// or `log` as a whole. State that must survive those events is in the other members.
struct assigned_partition {
  std::shared_ptr<const std::string> topic;
  /// Identifies the group's assignment of this partition, so that a commit from before a loss can be rejected after the
  /// partition was assigned again. 0 if the application has assigned the partition, which the group then cannot revoke.
  std::uint64_t ownership_id = 0;
  /// Changes whenever fetching restarts, such as after a seek. Results that were fetched under another version are
  /// outdated.
  std::uint64_t version = 0;
  /// The `version` at the last assignment or seek, and the value that `seek_version` had when a poll last read from the
  /// partition.
  std::uint64_t seek_version = 0;
  std::uint64_t polled_seek_version = 0;
  /// The value of partition_table's `turn_` counter when the partition was last assigned, moved by a seek or committed
  /// explicitly. Until partition_table::end_turn increments the counter, the application may still choose another
  /// position.
  std::uint64_t chosen_in = 0;
  bool paused = false;
  bool suspended = false;  // see partition_table::set_suspended
  bool is_held = false;    // see consumer_reader::pace_fetching
  /// The partition is being revoked or is lost, and the rebalance listener is being told.
  bool is_going = false;
  /// The member has lost the partition, but no poll has reported that yet.
  bool is_lost = false;
  /// The partition has started at the group's committed offset, or this consumer has committed an offset for it. Only
  /// then does it restart at the group's offset after a failover.
  bool uses_group = false;
  /// After a failover or a recreation of the topic: the former cluster and topic id, to which the application's offsets
  /// are taken to refer until it has been told of the change.
  std::optional<group::log_id> former_log;
  /// The number of the cluster whose records were last returned. A commit of any offset other than the current position
  /// is taken to refer to that cluster.
  std::uint64_t read_cluster = 0;
  /// unacknowledged_offsets() has left the partition out, and nothing can have changed it since.
  bool is_settled = false;
  log_state log;
  position_state at;

  /// Arranges that the next known position is reported as a position_move from `from`. If a move is already pending,
  /// its origin is kept.
  void begin_move(const topic_partition& where, std::int64_t from, error cause) {
    at.unfinished_move = {where, at.unfinished_move ? at.unfinished_move->from : from, -1, std::move(cause)};
  }
  /// The topic that the user's offsets of this partition belong to; zero if that is not known.
  [[nodiscard]] const uuid& users_topic_id() const noexcept {
    if (former_log) return former_log->topic;
    return log.topic_id.is_zero() ? log.known_topic_id : log.topic_id;
  }
  /// The id of the topic that a commit of this offset is meant for. Zero means any topic with this name. Until a fetch
  /// has returned the id, a commit of the current position uses `known_topic_id`.
  [[nodiscard]] const uuid& topic_id_for(std::int64_t offset) const noexcept {
    return log.topic_id.is_zero() && offset == at.offset ? log.known_topic_id : log.topic_id;
  }
};

/// The partitions that a consumer reads: whether the group or the application has assigned them, how far polls have
/// read them, how far the application has processed them, and which offsets are committed. Guarded by the lock of its
/// consumer_reader, except for choices().
class partition_table {
 public:
  /// What has happened to a partition since a poll last returned records from it. `paused`: its records are not wanted
  /// for now. `moved`: a seek has made the polled records outdated. `deselected`: it is no longer assigned. `lost`: the
  /// member has lost it, and the next keep_alive() reports why.
  enum class partition_change : std::uint8_t { none, paused, moved, deselected, lost };
  using partitions = std::vector<topic_partition>;
  using positions = group::offsets::positions;

  explicit partition_table(const consumer_config& config) : config_(config) {}

  // --- choosing partitions

  /// Starts a manual assignment. Returns false while topics are subscribed to. Removes all partitions except those in
  /// `kept`, which keep their positions.
  [[nodiscard]] bool begin_assignment(const std::set<topic_partition>& kept = {});
  /// Adds a manually assigned partition, and returns from where to fetch it.
  fetch_start assign(const topic_partition& where, position from);
  /// Starts a manual assignment of whole topics, whose partitions add_found() adds later. Returns the id of this
  /// assignment.
  [[nodiscard]] std::uint64_t assign_topics(position from);
  /// Adds the partitions that the metadata has shown for assign_topics(), and returns from where to fetch them. Does
  /// nothing if `assignment` is no longer the current id. `paused_early` receives the partitions that were paused
  /// before they were found.
  [[nodiscard]] std::vector<fetch_start> add_found(const std::vector<found_partition>& found, std::uint64_t assignment,
                                                   partitions& paused_early);
  /// Adds a partition that the group has assigned.
  assigned_partition& add(const topic_partition& where, const group::stored_offset& stored, std::uint64_t ownership_id);
  /// Lets the group assign partitions from now on. `topics` is empty for a subscription by pattern. Returns false while
  /// partitions are assigned manually.
  [[nodiscard]] bool subscribe(const std::set<std::string>& topics);
  /// Ends the subscription or the manual assignment. Returns true if it was a manual assignment, whose partitions are
  /// then removed.
  [[nodiscard]] bool unsubscribe();
  /// Call it before a manual assignment. After an unsubscribe, this object may still hold partitions of the group whose
  /// revocation no poll has handled yet. Returns those partitions, and remembers them so that later polls report them
  /// as revoked or lost.
  [[nodiscard]] partitions part_from_group();
  /// Marks the partitions in `going` as being revoked or lost, and returns those that the rebalance listener must be
  /// told of. Removes a partition from `going` if it is assigned manually by now, is not assigned at all, or was
  /// already marked.
  [[nodiscard]] partitions take_going(partitions& going);
  /// For a consumer that is closing: returns all partitions, including those that part_from_group() has remembered.
  [[nodiscard]] partitions give_up_all();
  void remove(const partitions& which);
  void mark_lost(const partitions& which);

  [[nodiscard]] bool is_chosen_by_application() const noexcept { return chosen_by_ == chooser::application; }
  [[nodiscard]] bool is_chosen_by_group() const noexcept { return chosen_by_ == chooser::group; }
  [[nodiscard]] bool reads_whole_topics() const noexcept { return whole_topics_ != 0; }

  // --- one partition

  /// Null if the partition is not assigned.
  [[nodiscard]] assigned_partition* find(const topic_partition& where) {
    const auto found = states_.find(where);
    if (found == states_.end()) return nullptr;
    if (std::exchange(found->second.is_settled, false)) unsettled_.push_back(found);
    return &found->second;
  }
  [[nodiscard]] const assigned_partition* find(const topic_partition& where) const {
    const auto found = states_.find(where);
    return found == states_.end() ? nullptr : &found->second;
  }
  /// The partition that a fetch result belongs to. Null if the partition is not assigned, or the result has an outdated
  /// version.
  [[nodiscard]] assigned_partition* current(const fetched& set) {
    assigned_partition* const one = find(set.partition);
    return one && one->version == set.version ? one : nullptr;
  }
  [[nodiscard]] partitions all() const;
  [[nodiscard]] std::size_t size() const noexcept { return states_.size(); }
  [[nodiscard]] auto begin() noexcept { return unsettle_all(), states_.begin(); }
  [[nodiscard]] auto end() noexcept { return states_.end(); }
  [[nodiscard]] auto begin() const noexcept { return states_.begin(); }
  [[nodiscard]] auto end() const noexcept { return states_.end(); }

  /// Whether polls return records of this partition. When a topic is no longer subscribed to, its partitions stay
  /// assigned until the group revokes them, but the user gets no more of their records.
  [[nodiscard]] bool is_wanted(const assigned_partition& one) const {
    return !one.suspended && one.log.ranges_removal != log_state::removal::requested && is_chosen(one);
  }
  [[nodiscard]] partition_change change_since_poll(const topic_partition& where) const;
  /// A counter that changes in seek(), set_paused(), begin_assignment(), subscribe(), unsubscribe() and mark_lost(),
  /// after which records that were already polled may no longer be wanted. Callable from any thread.
  [[nodiscard]] std::uint64_t choices() const noexcept { return choices_.load(std::memory_order_relaxed); }
  void set_paused(const partitions& which, bool paused);
  /// Suspends or resumes partitions for a loop that has no room for more of their records; polls skip a suspended
  /// partition. Returns the partitions whose fetching must stop or resume, which excludes those that the application
  /// has paused.
  [[nodiscard]] partitions set_suspended(const partitions& which, bool suspended);

  // --- positions

  /// Sets a new position. An offset refers to the topic id that the application knows. `rest` lists the records after
  /// the position that are already processed, and that loops must skip; if it is null, nothing is skipped. Returns null
  /// if the partition is not assigned.
  assigned_partition* seek(const topic_partition& where, position to, const processed_ranges* rest);
  /// Gives the partition a new assigned_partition::version, which makes all earlier fetch results outdated. Returns the
  /// new version.
  std::uint64_t renew(assigned_partition& one) noexcept {
    if (one.log.filter) one.log.filter->fetch_again();
    return one.version = next_version_++;
  }
  /// Calls renew(), and returns from where to fetch again: the current position if it is known, otherwise the requested
  /// one.
  [[nodiscard]] fetch_start fetch_again(const topic_partition& where, assigned_partition& one) {
    const position from = one.at.offset ? position::at(*one.at.offset, one.at.leader_epoch) : one.at.wanted;
    return {.partition = where, .from = from, .version = renew(one), .topic_id = one.log.topic_id};
  }
  /// Resets the partition's log and position, because the fetch result `why` reports that its topic was recreated.
  void restart(const topic_partition& where, assigned_partition& one, const fetched& why);
  /// Call it when a poll has read from this fetch result, even if that gave only an error or nothing. After a failover
  /// or a recreation of the topic, the application's offsets are from then on no longer taken to refer to `former_log`.
  void on_returned(assigned_partition& one, const fetched& result, bool has_records);
  /// Whether a poll has reported that the topic was recreated with this id.
  [[nodiscard]] bool has_reported(const std::string& topic, const uuid& id) const {
    return recreated_.contains(topic) && recreated_.at(topic) == id;
  }
  /// Like has_reported(), but the poll must have reported the recreation for this particular partition.
  [[nodiscard]] bool has_restarted(const topic_partition& where, const uuid& id) const {
    return restarted_.contains(where) && restarted_.at(where) == id;
  }
  /// Moves the position to `to`, after a poll has read all or part of the fetch result.
  void move_through(assigned_partition& one, const fetched& result, progress_mark to);
  /// Takes the high watermark and the last stable offset from a fetch result, and the position if none is known yet. If
  /// the skip_filter cannot tell which records to skip until the leader has confirmed a leader epoch, returns from
  /// where to fetch again; the caller must then drop the result.
  [[nodiscard]] std::optional<fetch_start> learn(assigned_partition& one, const fetched& from);
  [[nodiscard]] std::optional<std::int64_t> lag_of(const assigned_partition& one) const {
    return lag_at(one, one.at.offset);
  }
  [[nodiscard]] std::optional<std::int64_t> lag_at(const assigned_partition& one,
                                                   std::optional<std::int64_t> offset) const;
  /// Moves the position past a fetch result without records. Returns true if a poll must now call on_partition_end or
  /// on_position_moved.
  bool pass(assigned_partition& one, const fetched& empty);
  /// Whether on_position_moved or on_partition_end may have to be called.
  [[nodiscard]] bool has_notices() const noexcept { return has_new_end_ || has_moves(); }
  /// Returns the partitions for which on_partition_end must be called now, with their end offsets. A partition
  /// qualifies once it has reached a new end and all its records are processed.
  [[nodiscard]] std::vector<std::pair<topic_partition, std::int64_t>> take_new_ends();
  /// Whether a position_move waits to be passed to on_position_moved. Polls must return no records until then.
  [[nodiscard]] bool has_moves() const noexcept { return !moves_.empty(); }
  [[nodiscard]] std::vector<position_move> take_moves() {
    report_failover();
    return std::exchange(moves_, {});
  }
  /// The moves of a consumer without on_position_moved. The first of these two needs no lock.
  [[nodiscard]] bool has_unhandled_moves() const noexcept { return has_unhandled_moves_; }
  [[nodiscard]] std::vector<position_move> take_unhandled_moves() {
    has_unhandled_moves_ = false;
    return std::exchange(unhandled_moves_, {});
  }
  [[nodiscard]] std::uint64_t moves_count() const noexcept { return moves_count_; }

  // --- failover

  [[nodiscard]] partition_failover& failover() noexcept { return failover_; }
  void report_failover() { failover_.report(states_); }
  /// Replaces the position after a failover, because the new cluster may have different offsets. Returns where to fetch
  /// from, or nothing if the group takes the partition away or there was no position yet.
  [[nodiscard]] std::optional<fetch_start> carry_over(const topic_partition& where, assigned_partition& one,
                                                      bool is_of_group);
  /// Returns false if the seek must be ignored, because its offset is taken to refer to the log from before a failover
  /// or a recreation of the topic (`former_log`). After a failover, the application is instead told of a position_move
  /// from that offset, unless a move of the partition already waits to be reported.
  [[nodiscard]] bool admits_seek(const topic_partition& where, assigned_partition& one, position to);
  /// Remembers the committed offsets that the application has looked up. A partition that later starts at its looked-up
  /// offset gets assigned_partition::uses_group, so that it restarts at the group's offset after a failover.
  void on_looked_up(const positions& found);

  // --- records that the group has handled beyond its committed offset

  /// Whether a poll may return records of this partition now. `skips` says that the poll leaves out already processed
  /// records with skip_handled(). Returns false if the commit metadata lists processed records that would be returned
  /// again. `removals` then gets a commit without that list, and polls skip the partition until end_removal().
  [[nodiscard]] bool admits(const topic_partition& where, assigned_partition& one, bool skips, positions& removals);
  /// Call it when the commit that admits() has added to `removals` has succeeded or failed. Polls may then read the
  /// partition again.
  void end_removal(const topic_partition& where);
  /// Removes the records that the group has already processed from `chunks`, starting at index `first`. Those chunks
  /// must have been read from `set`. Returns the number of removed records.
  std::size_t skip_handled(const fetched& set, std::vector<record_chunk>& chunks, std::size_t first);
  /// Records that these offsets are being committed. Returns the previous values of log_state::ranges_commit, for
  /// on_commit_cancelled().
  positions on_commit_requested(const positions& what);
  void on_commit_cancelled(const positions& what, const positions& before);
  /// Records a successful commit. Returns false if the commit has only repeated offsets to keep them from expiring,
  /// which says nothing about the application's progress.
  bool on_committed(const positions& what, operation_id commit = 0);

  // --- which offsets the group already has (acknowledged_commits.cpp)

  /// Call it for each commit, in the order in which the core gets them.
  void on_commit_posted(operation_id commit, const positions& what);
  /// offsets_of(all(), progress_stage::received), without the offsets that equal position_state::acknowledged. That
  /// counts for a few seconds only, so that offsets do not expire. One offset remains in any case, so that the
  /// coordinator can reject the member. The cost depends on the partitions that have changed.
  [[nodiscard]] positions unacknowledged_offsets(steady_time now);

  // --- the application's progress, which all commits without explicit offsets read (partition_progress.cpp)

  /// Call it when a poll has taken the records from `first` on from the fetched_queue, before the position moves past
  /// them.
  void on_read(assigned_partition& one, progress_mark first);
  /// Marks all records that polls have taken from the fetched_queue as received by the application.
  void mark_received() noexcept {
    ++received_round_;
    may_have_unreceived_ = false;
  }
  [[nodiscard]] bool may_have_unreceived() const noexcept { return may_have_unreceived_; }
  /// Like mark_received(), for records that the application iterates itself. Throws std::bad_alloc, and marks nothing
  /// then.
  void hand_out(records& polled);
  /// Marks the records that the application has received as processed, except those that its iteration has left out.
  /// Commits stop before these. If they can no longer be reached, they become unreceived, for rewind() to go back to.
  void mark_processed(next_step next = next_step::poll);
  /// Whether mark_processed() may find records that an iteration has left out.
  [[nodiscard]] bool has_open_polls() const noexcept;
  /// The first record that a destroyed poll has left unreached, and that a later poll therefore returns again.
  [[nodiscard]] std::optional<std::int64_t> first_unreached(const topic_partition& where,
                                                            const assigned_partition& one) const;
  /// Applies a loop's progress report. The report is ignored if the partition was moved, assigned again or recreated
  /// since the records were read under `seek_version`. Returns false if the partition is not assigned.
  bool advance(const topic_partition& where, std::uint64_t seek_version, progress_report report);
  /// Call it when a loop leaves the unprocessed records of these partitions to the next owner. Those records then no
  /// longer count as received, so that a commit does not include them.
  void withdraw(const partitions& which);
  /// Marks the records that a running handler has committed as processed, even if that handler fails later.
  void confirm_commits();
  /// Seeks back to the first record that was read but not processed. If the application has committed past that record,
  /// the loop's next commit moves the offset back. Returns null if the partition is not assigned, or all its records
  /// are processed.
  assigned_partition* rewind(const topic_partition& where);

  [[nodiscard]] bool has_unprocessed(const assigned_partition& one) const noexcept {
    return one.at.progress.unprocessed.round == processed_round_;
  }
  /// The offset of the first record that has not reached `stage`. Empty while the position is being looked up.
  [[nodiscard]] std::optional<progress_mark> progress_of(const assigned_partition& one, progress_stage stage) const;
  /// Returns progress_of() for these partitions, in the form that a commit needs. Leaves out those that are not
  /// assigned, have no known position or count as deleted.
  [[nodiscard]] positions offsets_of(const partitions& which, progress_stage stage) const;
  /// The offsets for an automatic commit. `only_stored` limits them to partitions for which the group already has a
  /// committed offset.
  [[nodiscard]] positions processed(const partitions& which, bool only_stored = false) const;
  /// The partitions that have a position_state::group_offset, which expires unless it is committed again.
  [[nodiscard]] std::set<topic_partition> awaiting_renewal() const;
  /// `found` holds the committed offsets that a lookup of `which` has returned. Returns those that must be committed
  /// again to keep them from expiring. If somebody else has changed or deleted a partition's offset, this consumer
  /// stops committing that offset again.
  [[nodiscard]] positions confirm_renewals(const std::set<topic_partition>& which, const positions& found);
  /// Returns the offsets to commit for the partitions in which a loop has processed records, or a seek has changed the
  /// position, since the last call. A partition whose position is not known yet is left for a later call. With
  /// `waits_for_choices`, so is a partition for which is_being_chosen() is true.
  [[nodiscard]] positions take_uncommitted(bool waits_for_choices = false);
  [[nodiscard]] bool has_uncommitted() const noexcept { return !uncommitted_.empty(); }
  /// Call it when the application polls, or its rebalance listener has returned. Until then, the application may still
  /// choose another position for a partition that was just assigned, moved by a seek or committed.
  void end_turn() noexcept { ++turn_; }
  void note_choice(assigned_partition& one) const noexcept { one.chosen_in = turn_; }
  [[nodiscard]] bool is_being_chosen(const assigned_partition& one) const noexcept { return one.chosen_in == turn_; }
  /// Returns the start positions that must be committed now; see want_first_position(). A position is returned as soon
  /// as it is known to be valid, and the application has had the chance to choose another one (see end_turn). Each is
  /// returned once, except that a partition that was added to its topic may first be returned with offset 0.
  [[nodiscard]] positions take_first_positions(bool commits_automatically);
  void want_first_position(const topic_partition& where,
                           log_state::first_commit when = log_state::first_commit::always);
  [[nodiscard]] bool may_have_first_positions() const noexcept { return may_have_first_positions_; }
  /// These two detect deleted partitions, which commits without explicit offsets leave out, because each commit would
  /// otherwise wait for seconds and then fail. A partition counts as deleted if it is stalled because the metadata
  /// lacks it, and the coordinator has also rejected a commit for its topic as unknown.
  void on_stalls(const std::vector<stall>& stalls);
  void on_commit_failed(const error& why);
  void begin_loop() noexcept {
    uncommitted_.clear();
    may_have_first_positions_ = true;
  }

  /// Returns the assigned_partition::ownership_id of each assigned partition in `what`, which a commit needs to detect
  /// that a partition was lost since. Also fills in the topic id and the cluster of the offsets in `what`.
  [[nodiscard]] ownership_ids ownership_ids_of(positions& what) const;

 private:
  enum class chooser : std::uint8_t { nobody, application, group };

  [[nodiscard]] assigned_partition& start(const topic_partition& where);
  [[nodiscard]] bool is_group_offset(const topic_partition& where, position from) const;
  void add_move(position_move made);
  /// Completes `unfinished_move` with the new position `to`, and queues the report of the move if one is needed.
  void finish_move(assigned_partition& one, std::int64_t to);
  [[nodiscard]] bool has_unreceived(const assigned_partition& one) const noexcept {
    return one.at.progress.unreceived.round == received_round_;
  }
  /// Adds the last poll to `open_polls_`, with the records that no iteration has passed so far.
  void keep_last_poll_open();
  /// Updates partition_progress::unpassed. Returns whether the poll stays open.
  [[nodiscard]] bool follow(open_poll& poll, next_step next);
  /// progress_of(), if iterations left nothing out.
  [[nodiscard]] std::optional<progress_mark> progress_by_polls(const assigned_partition& one,
                                                               progress_stage stage) const;
  /// Remembers an explicit commit of records that still count as unprocessed, so that an automatic commit does not move
  /// the offset back before them.
  void keep_committed(assigned_partition& one, const group::stored_offset& offset) const;
  /// on_commit_requested() and ownership_ids_of(), for one offset.
  void note_commit(assigned_partition& one, const group::stored_offset& offset) const;
  void name_log(const assigned_partition& one, group::stored_offset& offset) const;
  /// Call it when partitions are added or removed, or any of them may change without find().
  void unsettle_all() noexcept { are_all_unsettled_ = true; }
  [[nodiscard]] group::stored_offset offset_at(const topic_partition& where, const assigned_partition& one,
                                               progress_mark end) const;
  /// Adds the partition's offset for a commit to `out`, unless the partition counts as deleted. Returns false, and adds
  /// nothing, if the position is not known.
  bool add_offset(const topic_partition& where, const assigned_partition& one, progress_stage stage,
                  positions& out) const;
  [[nodiscard]] bool is_at_new_end(const assigned_partition& one) const {
    // Not `lag_of(one) == 0`: for that expression, g++ compares the uninitialized value of an empty optional before
    // testing whether it is empty, which Valgrind reports.
    const auto& end = config_.read_committed ? one.log.stable_end : one.log.end_offset;
    return one.at.offset.value_or(-1) >= end.value_or(INT64_MAX) && one.at.reported_end != *one.at.offset;
  }
  /// Remembers the partition for on_partition_end if it has reached a new end. Call it after each change of the
  /// position or of the end offset, unless one of the two is still unknown.
  void note_if_at_end(const topic_partition& where, const assigned_partition& one) {
    if (config_.on_partition_end && is_at_new_end(one)) unreported_ends_.insert(where);
  }
  [[nodiscard]] bool is_chosen(const assigned_partition& one) const {
    return !one.paused && (!subscribed_ || subscribed_->contains(*one.topic));
  }

  const consumer_config& config_;
  std::map<topic_partition, assigned_partition> states_;
  std::uint64_t received_round_ = 1;
  std::uint64_t processed_round_ = 1;
  bool may_have_unreceived_ = false;
  /// What hand_out() was given since the last mark_processed(), and the earlier polls that are still open.
  open_poll last_poll_;
  std::list<open_poll> open_polls_;
  std::set<topic_partition> uncommitted_;
  std::uint64_t turn_ = 1;
  bool may_have_first_positions_ = false;
  /// The partitions that the metadata lacks, and whether they count as deleted.
  std::map<topic_partition, bool> missing_;
  std::uint64_t next_version_ = 1;
  std::atomic<std::uint64_t> choices_{0};
  chooser chosen_by_ = chooser::nobody;
  /// Partitions of the group that are no longer read, because others were assigned manually, but must still be reported
  /// as revoked or lost.
  std::set<topic_partition> parting_;
  /// The names of the topics that were last subscribed to: an empty set after unsubscribe(), and unset for a pattern or
  /// a manual assignment.
  std::optional<std::set<std::string>> subscribed_;
  /// For the last assign_topics(): its id (0 if there is no such assignment), the value of `turn_` at that call, and
  /// the start position.
  std::uint64_t whole_topics_ = 0;
  std::uint64_t whole_chosen_in_ = 0;
  position whole_from_ = position::stored();
  /// Partitions of the topics of assign_topics() that were paused before they appeared in the metadata.
  std::set<topic_partition> paused_early_;
  /// A fetch result without records has moved a partition to a new end, so a poll must call on_partition_end.
  bool has_new_end_ = false;
  /// Includes all partitions that have reached an end that on_partition_end has not been told of, so that a poll need
  /// not check the other partitions.
  std::set<topic_partition> unreported_ends_;
  std::vector<position_move> moves_;
  std::vector<position_move> unhandled_moves_;
  std::atomic<bool> has_unhandled_moves_ = false;
  std::uint64_t moves_count_ = 0;
  partition_failover failover_;
  std::map<std::string, uuid> recreated_;
  std::map<topic_partition, uuid> restarted_;
  std::map<topic_partition, std::int64_t> looked_up_;
  /// The partitions without assigned_partition::is_settled, unless `are_all_unsettled_`. It has room for all.
  std::vector<decltype(states_)::iterator> unsettled_;
  bool are_all_unsettled_ = true;
  /// When the acknowledged offsets cease to count. Unset until unacknowledged_offsets() is first called.
  std::optional<steady_time> acknowledged_until_;
};

}  // namespace kafka::client
