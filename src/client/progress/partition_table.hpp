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
#include "client/progress/assigned_partition.hpp"
#include "client/progress/catch_up_target.hpp"
#include "client/progress/partition_failover.hpp"
#include "client/progress/partition_progress.hpp"
#include "protocol/records/record_chunk.hpp"

namespace kafka::client {

/// The partitions that a consumer reads: whether the group or the application has assigned them, how far polls have
/// read them, how far the application has processed them, and which offsets are committed. Guarded by the lock of its
/// consumer_reader, except for change_count().
class partition_table {
 public:
  /// What has happened to a partition since a poll last returned records from it. `paused`: its records are not wanted
  /// for now. `moved`: a seek has made the polled records outdated. `deselected`: it is no longer assigned. `lost`: the
  /// member has lost it, and the next keep_alive() reports why.
  enum class partition_change : std::uint8_t { none, paused, moved, deselected, lost };
  using partitions = std::vector<topic_partition>;
  using positions = group::offsets::positions;

  explicit partition_table(const consumer_config& config) : config_(config) {}

  // --- choosing partitions (partition_table.cpp)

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
  [[nodiscard]] partitions detach_from_group();
  /// Marks the partitions in `revoked` as being revoked or lost, and returns those that the rebalance listener must be
  /// told of. Removes a partition from `revoked` if it is assigned manually by now, is not assigned at all, or was
  /// already marked.
  [[nodiscard]] partitions begin_revocation(partitions& revoked);
  /// For a consumer that is closing: returns all partitions, including those that detach_from_group() has remembered.
  [[nodiscard]] partitions give_up_all();
  void remove(const partitions& which);
  void mark_lost(const partitions& which);

  [[nodiscard]] bool is_chosen_by_application() const noexcept { return chosen_by_ == chooser::application; }
  [[nodiscard]] bool is_chosen_by_group() const noexcept { return chosen_by_ == chooser::group; }
  [[nodiscard]] bool reads_whole_topics() const noexcept { return whole_topics_ != 0; }
  /// Whether this is the id of the current assign_topics().
  [[nodiscard]] bool is_current_assignment(std::uint64_t id) const noexcept { return id == whole_topics_; }
  /// Whether a subscribed topic has no partition here. With a pattern: whether there is none at all.
  [[nodiscard]] bool lacks_subscribed_topic() const;

  // --- one partition

  /// Null if the partition is not assigned.
  [[nodiscard]] assigned_partition* find(const topic_partition& where) {
    const auto found = states_.find(where);
    if (found == states_.end()) return nullptr;
    // The caller may change the partition.
    if (!found->second.is_dirty) dirty_.push_back(found);
    found->second.is_dirty = true;
    return &found->second;
  }
  [[nodiscard]] const assigned_partition* find(const topic_partition& where) const {
    const auto found = states_.find(where);
    if (found == states_.end()) return nullptr;
    return &found->second;
  }
  /// The partition that a fetch result belongs to. Null if the partition is not assigned, or the result has an outdated
  /// version.
  [[nodiscard]] assigned_partition* current(const fetched& set) {
    assigned_partition* const one = find(set.partition);
    if (!one) return nullptr;
    if (one->version != set.version) return nullptr;
    return one;
  }
  [[nodiscard]] partitions all() const;
  [[nodiscard]] std::size_t size() const noexcept { return states_.size(); }
  [[nodiscard]] auto begin() noexcept {
    mark_all_dirty();
    return states_.begin();
  }
  [[nodiscard]] auto end() noexcept { return states_.end(); }
  [[nodiscard]] auto begin() const noexcept { return states_.begin(); }
  [[nodiscard]] auto end() const noexcept { return states_.end(); }

  /// Whether polls return records of this partition. When a topic is no longer subscribed to, its partitions stay
  /// assigned until the group revokes them, but the user gets no more of their records.
  [[nodiscard]] bool is_wanted(const assigned_partition& one) const {
    if (one.suspended) return false;
    if (one.log.ranges_removal == log_state::removal::requested) return false;
    return is_selected(one);
  }
  [[nodiscard]] partition_change change_since_poll(const topic_partition& where) const;
  /// A counter that changes in seek(), set_paused(), begin_assignment(), subscribe(), unsubscribe() and mark_lost(),
  /// after which records that were already polled may no longer be wanted. Callable from any thread.
  [[nodiscard]] std::uint64_t change_count() const noexcept { return change_count_.load(std::memory_order_relaxed); }
  void set_paused(const partitions& which, bool paused);
  /// Suspends or resumes partitions for a loop that has no room for more of their records; polls skip a suspended
  /// partition. Returns the partitions whose fetching must stop or resume, which excludes those that the application
  /// has paused.
  [[nodiscard]] partitions set_suspended(const partitions& which, bool suspended);

  // --- positions (partition_table_positions.cpp)

  /// Sets a new position. An offset refers to the topic id that the application knows. `rest` lists the records after
  /// the position that are already processed, and that loops must skip; if it is null, nothing is skipped. Returns null
  /// if the partition is not assigned.
  assigned_partition* seek(const topic_partition& where, position to, const processed_ranges* rest);
  /// Gives the partition a new assigned_partition::version, which makes all earlier fetch results outdated. Returns the
  /// new version.
  std::uint64_t renew(assigned_partition& one) noexcept {
    if (one.log.filter) one.log.filter->fetch_again();
    one.version = next_version_++;
    return one.version;
  }
  /// Calls renew(), and returns from where to fetch again: the current position if it is known, otherwise the requested
  /// one.
  [[nodiscard]] fetch_start fetch_again(const topic_partition& where, assigned_partition& one);
  /// Resets the partition's log and position, because the fetch result `why` reports that its topic was recreated.
  void restart(const topic_partition& where, assigned_partition& one, const fetched& why);
  /// Call it when a poll has read from this fetch result, even if that gave only an error or nothing. After a failover
  /// or a recreation of the topic, the application's offsets are from then on no longer taken to refer to `former_log`.
  void on_returned(assigned_partition& one, const fetched& result, bool has_records);
  /// Whether a poll has reported that the topic was recreated with this id.
  [[nodiscard]] bool has_reported(const std::string& topic, const uuid& id) const {
    const auto found = recreated_.find(topic);
    return found != recreated_.end() && found->second == id;
  }
  /// Like has_reported(), but the poll must have reported the recreation for this particular partition.
  [[nodiscard]] bool has_restarted(const topic_partition& where, const uuid& id) const {
    const auto found = restarted_.find(where);
    return found != restarted_.end() && found->second == id;
  }
  /// Moves the position to `to`, after a poll has read all or part of the fetch result.
  void advance_position(assigned_partition& one, const fetched& result, progress_mark to);
  /// Takes the high watermark and the last stable offset from a fetch result, and the position if none is known yet. If
  /// the skip_filter cannot tell which records to skip until the leader has confirmed a leader epoch, returns from
  /// where to fetch again; the caller must then drop the result.
  [[nodiscard]] std::optional<fetch_start> on_fetched(assigned_partition& one, const fetched& from);
  [[nodiscard]] std::optional<std::int64_t> lag_of(const assigned_partition& one) const {
    return lag_at(one, one.at.offset);
  }
  [[nodiscard]] std::optional<std::int64_t> lag_at(const assigned_partition& one,
                                                   std::optional<std::int64_t> offset) const;
  [[nodiscard]] read_state read_state_of(const assigned_partition& one) const;
  /// Moves the position past a fetch result without records. Returns true if a poll must now call on_partition_end or
  /// on_position_moved.
  bool skip_empty_result(assigned_partition& one, const fetched& empty);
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
  [[nodiscard]] std::optional<fetch_start> restart_after_failover(const topic_partition& where, assigned_partition& one,
                                                                  bool is_of_group);
  /// Returns false if the seek must be ignored, because its offset is taken to refer to the log from before a failover
  /// or a recreation of the topic (`former_log`). After a failover, the application is instead told of a position_move
  /// from that offset, unless a move of the partition already waits to be reported.
  [[nodiscard]] bool accept_seek(const topic_partition& where, assigned_partition& one, position to);
  /// Remembers the committed offsets that the application has looked up. A partition that later starts at its looked-up
  /// offset gets assigned_partition::uses_group, so that it restarts at the group's offset after a failover.
  void on_looked_up(const positions& found);

  // --- records that the group has processed beyond its committed offset (partition_table_ranges.cpp)

  /// Call it before a poll reads from the partition. `skips` says that the poll leaves out already processed
  /// records with skip_processed(). Returns false if the commit metadata lists processed records that would be returned
  /// again. `removals` then gets a commit without that list, and polls skip the partition until end_removal().
  [[nodiscard]] bool prepare_read(const topic_partition& where, assigned_partition& one, bool skips,
                                  positions& removals);
  /// Call it when the commit that prepare_read() has added to `removals` has succeeded or failed. Polls may then read
  /// the partition again.
  void end_removal(const topic_partition& where);
  /// Removes the records that the group has already processed from `chunks`, starting at index `first`. Those chunks
  /// must have been read from `set`. Returns the number of removed records.
  std::size_t skip_processed(const fetched& set, std::vector<record_chunk>& chunks, std::size_t first);

  // --- commits in progress (partition_table_commits.cpp)

  /// Records that these offsets are being committed. Returns the previous values of log_state::ranges_commit, for
  /// on_commit_cancelled().
  positions on_commit_requested(const positions& what);
  void on_commit_cancelled(const positions& what, const positions& before);
  /// Records a successful commit. Returns false if the commit has only repeated offsets to keep them from expiring,
  /// which says nothing about the application's progress.
  bool on_committed(const positions& what, operation_id commit = 0);

  // --- which offsets the group already has (partition_table_acknowledged.cpp)

  /// Call it for each commit, in the order in which the core gets them.
  void on_commit_posted(operation_id commit, const positions& what);
  /// offsets_of(all(), progress_stage::received), without the offsets that equal position_state::acknowledged. That
  /// counts for a few seconds only, so that offsets do not expire. One offset remains in any case, so that the
  /// coordinator can reject the member. The cost depends on the partitions that have changed.
  [[nodiscard]] positions unacknowledged_offsets(steady_time now);

  // --- the application's progress, which all commits without explicit offsets read (partition_table_progress.cpp,
  // and partition_table_polls.cpp for polls that are not iterated to their end)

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

  // --- the offsets to commit (partition_table_commits.cpp)

  /// Returns progress_of() for these partitions, in the form that a commit needs. Leaves out those that are not
  /// assigned, have no known position or count as deleted.
  [[nodiscard]] positions offsets_of(const partitions& which, progress_stage stage) const;
  /// The offsets for an automatic commit. `only_committed` limits them to partitions for which the group already has a
  /// committed offset.
  [[nodiscard]] positions processed(const partitions& which, bool only_committed = false) const;
  /// The partitions that have a position_state::group_offset, which expires unless it is committed again.
  [[nodiscard]] std::set<topic_partition> awaiting_renewal() const;
  /// `found` holds the committed offsets that a lookup of `which` has returned. Returns those that must be committed
  /// again to keep them from expiring. If somebody else has changed or deleted a partition's offset, this consumer
  /// stops committing that offset again.
  [[nodiscard]] positions confirm_renewals(const std::set<topic_partition>& which, const positions& found);
  /// Returns the offsets to commit for the partitions in which a loop has processed records, or a seek has changed the
  /// position, since the last call. A partition whose position is not known yet is left for a later call. With
  /// `skips_provisional`, so is a partition for which is_provisional() is true.
  [[nodiscard]] positions take_uncommitted(bool skips_provisional = false);
  [[nodiscard]] bool has_uncommitted() const noexcept { return !uncommitted_.empty(); }
  /// Call it when the application polls, or its rebalance listener has returned. Until then, the application may still
  /// choose another position for a partition that was just assigned, moved by a seek or committed.
  void confirm_positions() noexcept { ++confirmation_round_; }
  /// Makes is_provisional() true until the next confirm_positions().
  void mark_provisional(assigned_partition& one) const noexcept { one.provisional_in = confirmation_round_; }
  [[nodiscard]] bool is_provisional(const assigned_partition& one) const noexcept {
    return one.provisional_in == confirmation_round_;
  }
  /// Returns the start positions that must be committed now; see want_first_position(). A position is returned as soon
  /// as it is known to be valid, and the application has had the chance to choose another one (see confirm_positions).
  /// Each is returned once, except that a partition that was added to its topic may first be returned with offset 0.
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
  /// `deleted`: the coordinator has also rejected a commit for its topic as unknown.
  enum class absence : std::uint8_t { not_in_metadata, deleted };

  // --- partition_table.cpp

  /// Adds a partition, or resets it.
  [[nodiscard]] assigned_partition& start(const topic_partition& where);
  /// Where a partition of assign_topics() starts. `is_new`: it was added to its topic after that call.
  [[nodiscard]] position start_of_found(bool is_new) const;
  /// Whether the partition is neither paused nor of a topic that is no longer subscribed to.
  [[nodiscard]] bool is_selected(const assigned_partition& one) const {
    if (one.paused) return false;
    return !subscribed_ || subscribed_->contains(*one.topic);
  }
  /// Call it when partitions are added or removed, or any of them may change without find().
  void mark_all_dirty() noexcept { are_all_dirty_ = true; }

  // --- partition_table_positions.cpp

  [[nodiscard]] bool is_group_offset(const topic_partition& where, position from) const;
  /// The part of on_fetched() for a result without an error.
  void confirm_position(assigned_partition& one, const fetched& from);
  /// Whether the position that this result shows comes from auto.offset.reset, and a restart would skip records unless
  /// it is committed.
  [[nodiscard]] bool needs_first_commit(const assigned_partition& one, const fetched& from) const;
  void add_move(position_move made);
  /// Completes `unfinished_move` with the new position `to`, and queues the report of the move if one is needed.
  void finish_move(assigned_partition& one, std::int64_t to);
  /// The offset up to which this consumer can read.
  [[nodiscard]] const std::optional<std::int64_t>& readable_end(const assigned_partition& one) const noexcept {
    return config_.read_committed ? one.log.stable_end : one.log.end_offset;
  }
  [[nodiscard]] bool is_at_new_end(const assigned_partition& one) const {
    // Not `lag_of(one) == 0`: for that expression, g++ compares the uninitialized value of an empty optional before
    // testing whether it is empty, which Valgrind reports.
    if (one.at.offset.value_or(-1) < readable_end(one).value_or(INT64_MAX)) return false;
    return one.at.reported_end != *one.at.offset;
  }
  /// Remembers the partition for on_partition_end if it has reached a new end. Call it after each change of the
  /// position or of the end offset, unless one of the two is still unknown.
  void note_if_at_end(const topic_partition& where, const assigned_partition& one) {
    if (config_.on_partition_end && is_at_new_end(one)) unreported_ends_.insert(where);
  }

  // --- partition_table_ranges.cpp

  /// Call it when reading starts at `committed`. If the commit's metadata lists records that run_parallel has
  /// processed, sets up the filter that skips them.
  static void inherit_ranges(assigned_partition& one, const group::stored_offset& committed);
  /// Makes the filter skip `rest` after reading has gone back to `offset`.
  static void resume_filter(assigned_partition& one, const processed_ranges& rest, std::int64_t offset);
  /// Stops skipping records that the group has already processed, and notes that their list must be removed from the
  /// commit metadata.
  static void drop_filter(assigned_partition& one);
  /// The part of on_fetched() for a partition with a filter.
  [[nodiscard]] std::optional<fetch_start> check_filter(assigned_partition& one, const fetched& from);

  // --- partition_table_progress.cpp and partition_table_polls.cpp

  [[nodiscard]] bool has_unreceived(const assigned_partition& one) const noexcept {
    return one.at.progress.unreceived.round == received_round_;
  }
  /// progress_of(), if iterations left nothing out.
  [[nodiscard]] std::optional<progress_mark> progress_by_polls(const assigned_partition& one,
                                                               progress_stage stage) const;
  /// Remembers an explicit commit of records that still count as unprocessed, so that an automatic commit does not move
  /// the offset back before them.
  void keep_committed(assigned_partition& one, const group::stored_offset& offset) const;
  [[nodiscard]] bool is_last_poll_unfinished() const noexcept;
  /// Adds the last poll to `open_polls_`, with the records that no iteration has passed so far.
  void keep_last_poll_open();
  /// Updates partition_progress::open_polls from the poll's iteration. Returns whether the poll stays open.
  [[nodiscard]] bool update_open_poll(open_poll& poll, next_step next);
  /// Makes the next poll go back to `first`, unless it already goes back further.
  void mark_unreceived_from(assigned_partition& one, progress_mark first);

  // --- partition_table_commits.cpp and partition_table_acknowledged.cpp

  /// on_commit_requested() and ownership_ids_of(), for one offset.
  void note_commit(assigned_partition& one, const group::stored_offset& offset) const;
  void set_log_id(const assigned_partition& one, group::stored_offset& offset) const;
  [[nodiscard]] group::stored_offset offset_at(const topic_partition& where, const assigned_partition& one,
                                               progress_mark end) const;
  /// Adds the partition's offset for a commit to `out`, unless the partition counts as deleted. Returns false, and adds
  /// nothing, if the position is not known.
  bool add_offset(const topic_partition& where, const assigned_partition& one, progress_stage stage,
                  positions& out) const;
  [[nodiscard]] bool counts_as_deleted(const topic_partition& where) const;
  [[nodiscard]] bool may_commit_automatically(const assigned_partition& one) const;
  /// Whether the coordinator has acknowledged the offset that commit() would send now.
  [[nodiscard]] bool is_acknowledged(const topic_partition& where, const assigned_partition& one) const;
  void expire_acknowledgements(steady_time now);
  void rebuild_dirty_list();

  const consumer_config& config_;
  std::map<topic_partition, assigned_partition> states_;
  std::uint64_t received_round_ = 1;
  std::uint64_t processed_round_ = 1;
  bool may_have_unreceived_ = false;
  /// What hand_out() was given since the last mark_processed(), and the earlier polls that are still open.
  open_poll last_poll_;
  std::list<open_poll> open_polls_;
  std::set<topic_partition> uncommitted_;
  std::uint64_t confirmation_round_ = 1;
  bool may_have_first_positions_ = false;
  /// The partitions that the metadata lacks.
  std::map<topic_partition, absence> missing_;
  std::uint64_t next_version_ = 1;
  std::atomic<std::uint64_t> change_count_{0};
  chooser chosen_by_ = chooser::nobody;
  /// Partitions of the group that are no longer read, because others were assigned manually, but must still be reported
  /// as revoked or lost.
  std::set<topic_partition> unreported_revocations_;
  /// The names of the topics that were last subscribed to: an empty set after unsubscribe(), and unset for a pattern or
  /// a manual assignment.
  std::optional<std::set<std::string>> subscribed_;
  /// For the last assign_topics(): its id (0 if there is no such assignment), the value of `confirmation_round_` at
  /// that call, and the start position.
  std::uint64_t whole_topics_ = 0;
  std::uint64_t whole_provisional_in_ = 0;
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
  /// The partitions with assigned_partition::is_dirty, unless `are_all_dirty_`. It has room for all.
  std::vector<decltype(states_)::iterator> dirty_;
  bool are_all_dirty_ = true;
  /// When the acknowledged offsets cease to count. Unset until unacknowledged_offsets() is first called.
  std::optional<steady_time> acknowledged_until_;
};

}  // namespace kafka::client
