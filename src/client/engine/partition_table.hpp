// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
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

#include "client/consume/assignment_change.hpp"
#include "client/consume/consume_messages.hpp"
#include "client/consume/skip_filter.hpp"
#include "client/engine/partition_failover.hpp"
#include "client/engine/partition_progress.hpp"
#include "protocol/records/record_chunk.hpp"

namespace kafka::client {

/// What is known of a partition's log. Replaced when its topic is recreated, and after a failover.
struct log_state {
  /// The id of the topic whose records were last returned. The topic may have been recreated since.
  uuid topic_id = {};
  /// The id that was known before that: from the assignment, or from before a seek to a position without an offset.
  uuid known_topic_id = {};
  /// The topic_recreated that a poll has yet to return, and the id of the new topic.
  error recreation = {};
  uuid new_topic_id = {};
  /// Whether the first position has yet to be committed. `automatic`: unless the application makes all commits itself.
  enum class first_commit : std::uint8_t { none, automatic, always };
  first_commit first = first_commit::none;
  /// A first position was sent. For an added partition that is offset 0, and `first` stays set for the exact one.
  bool has_sent_first = false;
  /// See consumer_engine::is_at_end.
  bool has_denied_end = false;
  /// The group's committed offset; -1: none that is known.
  std::int64_t stored = -1;
  std::optional<std::int64_t> end_offset = {};
  std::optional<std::int64_t> stable_end = {};
  /// Offsets without a record were passed: markers of transactions, or aborted records.
  bool has_passed_offsets = false;
  /// What the group has handled beyond the position; the loops skip that.
  std::optional<skip_filter> filter = {};
  /// The latest commit, for as long as the coordinator may have one whose metadata names handled records.
  std::optional<group::stored_offset> ranges_commit = {};
  /// `needed`: records that this metadata names are going to be returned again. `requested`: polls return nothing until
  /// it is removed. After a crash, the next owner would otherwise skip later records of the keys that were repeated.
  enum class removal : std::uint8_t { none, needed, requested };
  removal ranges_removal = removal::none;
};

/// Where a partition is read. Replaced by a seek, and when its topic is recreated.
struct position_state {
  /// Where the records end that were read from the queue. The application may be behind that; see `progress`.
  std::optional<std::int64_t> offset = {};
  /// The leader epoch of the batch before `offset`.
  std::int32_t leader_epoch = -1;
  partition_progress progress = {};
  /// The end that was last reported to on_partition_end.
  std::int64_t reported_end = -1;
  /// What has happened last: the position was assigned, it was moved by records or a seek, or the application has
  /// committed an offset of its own choice.
  enum class event : std::uint8_t { assigned, moved, committed };
  event last = event::assigned;
  /// The first offset in a recreated topic or in another cluster is being looked up. `to` is not set yet.
  std::optional<position_move> unfinished_move = {};
  /// What the application has asked for.
  position wanted = position::stored();
  /// The topic in which this position is known to be valid.
  std::optional<uuid> valid_in = {};
  /// Set if a manual assignment has started at the group's committed offset: the metadata of that commit.
  std::optional<std::string> start_metadata = {};
};

/// One assigned partition as the user sees it. `log` and `at` are only ever reset as a whole, and all other members
/// last as long as the assignment.
struct assigned_partition {
  std::shared_ptr<const std::string> topic;
  /// The ownership id that commits of this partition name; see `ownership_ids`. 0: the application assigned it, so no
  /// decision of the group changes it.
  std::uint64_t ownership_id = 0;
  /// Changes whenever reading goes on elsewhere. What was fetched under another version is outdated.
  std::uint64_t version = 0;
  /// The version under which the position was last set from outside, and the same when records were last returned.
  std::uint64_t seek_version = 0;
  std::uint64_t polled_seek_version = 0;
  /// The turn in which it was last assigned, sought or committed explicitly; see partition_table::end_turn.
  std::uint64_t chosen_in = 0;
  bool paused = false;
  bool suspended = false;  // see partition_table::set_suspended
  /// The listener has been told that the partition goes.
  bool is_going = false;
  /// The group has given it to others, which no poll has reported yet.
  bool is_lost = false;
  /// It has started at the group's offset, or this consumer has committed one. Otherwise that offset says nothing of
  /// it.
  bool uses_group = false;
  /// The log that the application still means; see partition_failover::keep_former_log.
  std::optional<group::log_id> former_log;
  /// The cluster whose records were last returned. A commit of any offset but the position is meant for that one.
  std::uint64_t read_cluster = 0;
  log_state log;
  position_state at;

  /// The next position is reported as a move. One that is not finished keeps its origin.
  void begin_move(const topic_partition& where, std::int64_t from, error cause) {
    at.unfinished_move = {where, at.unfinished_move ? at.unfinished_move->from : from, -1, std::move(cause)};
  }
  /// The topic that the user's offsets of this partition belong to; zero if that is not known.
  [[nodiscard]] const uuid& users_topic_id() const noexcept {
    if (former_log) return former_log->topic;
    return log.topic_id.is_zero() ? log.known_topic_id : log.topic_id;
  }
  /// The topic that a commit of this offset is meant for; zero: whichever has the name. Until a fetch has shown the id,
  /// the position is the one that the assignment has brought.
  [[nodiscard]] const uuid& topic_id_for(std::int64_t offset) const noexcept {
    return log.topic_id.is_zero() && offset == at.offset ? log.known_topic_id : log.topic_id;
  }
};

/// The partitions that a consumer reads: who chose them, how far polls have read them, how far the application has got,
/// and what is stored of that. Guarded by the lock of its consumer_reader, except for choices().
class partition_table {
 public:
  /// What the user has decided about a partition since a poll last returned records of it. `paused`: no more of them
  /// now, but later. `moved`: they are outdated, and reading continues elsewhere. `lost`: the group has decided, and
  /// the next keep_alive() tells why.
  enum class partition_change : std::uint8_t { none, paused, moved, deselected, lost };
  using partitions = std::vector<topic_partition>;
  using positions = group::offsets::positions;

  explicit partition_table(const consumer_config& config) : config_(config) {}

  // --- choosing partitions

  /// The application assigns partitions from now on. False while topics are subscribed to. There are none yet, except
  /// for `kept`, which continue where they are.
  [[nodiscard]] bool begin_assignment(const std::set<topic_partition>& kept = {});
  /// Adds a partition to that assignment.
  fetch_start assign(const topic_partition& where, position from);
  /// The application reads whole topics, whose partitions add_found() adds. Returns what identifies this assignment.
  [[nodiscard]] std::uint64_t assign_topics(position from);
  /// Does nothing if `assignment` is over. `paused_early`: which of them were paused before they were found.
  [[nodiscard]] std::vector<fetch_start> add_found(const std::vector<found_partition>& found, std::uint64_t assignment,
                                                   partitions& paused_early);
  /// Adds a partition that the group has assigned.
  assigned_partition& add(const topic_partition& where, const group::stored_offset& stored, std::uint64_t ownership_id);
  /// The group assigns partitions from now on: those of these topics; without any, of all that match a pattern. False
  /// while the application does.
  [[nodiscard]] bool subscribe(const std::set<std::string>& topics);
  /// Nobody chooses partitions any more. True if the application did; there are none then.
  [[nodiscard]] bool unsubscribe();
  /// Partitions are assigned manually before the polls have given up those of the group. Later polls report these as
  /// revoked or lost. Returns them, or nothing if there is no such change.
  [[nodiscard]] partitions part_from_group();
  /// Returns the partitions that the listener must be informed of. Removes those from `going` that are assigned
  /// manually by now, or were never started.
  [[nodiscard]] partitions take_going(partitions& going);
  /// All partitions, for a consumer that ends, also those of part_from_group().
  [[nodiscard]] partitions give_up_all();
  void remove(const partitions& which);
  void mark_lost(const partitions& which);

  [[nodiscard]] bool is_chosen_by_application() const noexcept { return chosen_by_ == chooser::application; }
  [[nodiscard]] bool is_chosen_by_group() const noexcept { return chosen_by_ == chooser::group; }
  [[nodiscard]] bool reads_whole_topics() const noexcept { return whole_topics_ != 0; }

  // --- one partition

  /// Null if it is not assigned.
  [[nodiscard]] assigned_partition* find(const topic_partition& where) {
    const auto found = states_.find(where);
    return found == states_.end() ? nullptr : &found->second;
  }
  [[nodiscard]] const assigned_partition* find(const topic_partition& where) const {
    const auto found = states_.find(where);
    return found == states_.end() ? nullptr : &found->second;
  }
  /// The partition for which this was fetched; null if that is outdated.
  [[nodiscard]] assigned_partition* current(const fetched& set) {
    assigned_partition* const one = find(set.partition);
    return one && one->version == set.version ? one : nullptr;
  }
  [[nodiscard]] partitions all() const;
  [[nodiscard]] std::size_t size() const noexcept { return states_.size(); }
  [[nodiscard]] auto begin() noexcept { return states_.begin(); }
  [[nodiscard]] auto end() noexcept { return states_.end(); }
  [[nodiscard]] auto begin() const noexcept { return states_.begin(); }
  [[nodiscard]] auto end() const noexcept { return states_.end(); }

  /// Whether polls return records of this partition. When a topic is no longer subscribed to, its partitions stay
  /// assigned until the group revokes them, but the user gets no more of their records.
  [[nodiscard]] bool is_wanted(const assigned_partition& one) const {
    return !one.suspended && one.log.ranges_removal != log_state::removal::requested && is_chosen(one);
  }
  [[nodiscard]] partition_change change_since_poll(const topic_partition& where) const;
  /// Changes whenever the user moves or pauses a partition, or selects others. Any thread.
  [[nodiscard]] std::uint64_t choices() const noexcept { return choices_.load(std::memory_order_relaxed); }
  void set_paused(const partitions& which, bool paused);
  /// Of these partitions, polls return nothing for a while, without a decision of the user. Returns those that change.
  [[nodiscard]] partitions set_suspended(const partitions& which, bool suspended);

  // --- positions

  /// Reading goes on elsewhere, by the user's decision. An offset is one of the topic that the user knows. With `rest`,
  /// behind the position only what `rest` does not cover is to be handled. Null if the partition is not assigned.
  assigned_partition* seek(const topic_partition& where, position to, const processed_ranges* rest);
  /// What was fetched under the present version is outdated from now on. Returns the new version.
  std::uint64_t renew(assigned_partition& one) noexcept {
    if (one.log.filter) one.log.filter->fetch_again();
    return one.version = next_version_++;
  }
  /// The same, and returns from where to fetch again. The position must be known or wanted.
  [[nodiscard]] fetch_start fetch_again(const topic_partition& where, assigned_partition& one) {
    const position from = one.at.offset ? position::at(*one.at.offset, one.at.leader_epoch) : one.at.wanted;
    return {.partition = where, .from = from, .version = renew(one), .topic_id = one.log.topic_id};
  }
  /// The topic was recreated, as `why` says: forgets everything about the old one.
  void restart(const topic_partition& where, assigned_partition& one, const fetched& why);
  /// A poll returns records, the failure or nothing of this result. Until then, the application means the former log.
  void on_returned(assigned_partition& one, const fetched& result, bool has_records);
  /// Whether a poll has reported that the topic was recreated with this id.
  [[nodiscard]] bool has_reported(const std::string& topic, const uuid& id) const {
    return recreated_.contains(topic) && recreated_.at(topic) == id;
  }
  /// The same for this very partition.
  [[nodiscard]] bool has_restarted(const topic_partition& where, const uuid& id) const {
    return restarted_.contains(where) && restarted_.at(where) == id;
  }
  /// Moves the position past all or some of a result.
  void move_through(assigned_partition& one, const fetched& result, progress_mark to);
  /// Takes the ends of the log from a result, and the first position if there is none yet. Returns from where to fetch
  /// again if the result must be dropped, because it does not show which of its records are to be skipped.
  [[nodiscard]] std::optional<fetch_start> learn(assigned_partition& one, const fetched& from);
  [[nodiscard]] std::optional<std::int64_t> lag_of(const assigned_partition& one) const {
    return lag_at(one, one.at.offset);
  }
  [[nodiscard]] std::optional<std::int64_t> lag_at(const assigned_partition& one,
                                                   std::optional<std::int64_t> offset) const;
  /// Moves past a result without records. True if has_notices() then.
  bool pass(assigned_partition& one, const fetched& empty);
  /// Whether on_position_moved or on_partition_end may have to be called.
  [[nodiscard]] bool has_notices() const noexcept { return has_new_end_ || has_moves(); }
  /// The partitions, with their ends, for which on_partition_end must be called now: all their records are processed.
  [[nodiscard]] std::vector<std::pair<topic_partition, std::int64_t>> take_new_ends();
  /// The moves for on_position_moved. No records may be returned while there are any.
  [[nodiscard]] bool has_moves() const noexcept { return !moves_.empty(); }
  [[nodiscard]] std::vector<position_move> take_moves() {
    report_failover();
    return std::exchange(moves_, {});
  }
  [[nodiscard]] std::uint64_t moves_count() const noexcept { return moves_count_; }

  // --- failover

  [[nodiscard]] partition_failover& failover() noexcept { return failover_; }
  void report_failover() { failover_.report(states_); }
  /// Replaces the position, because a mirror may have other offsets. Returns where to fetch from; nothing if the group
  /// takes the partition away, or if there was no position yet.
  [[nodiscard]] std::optional<fetch_start> carry_over(const topic_partition& where, assigned_partition& one,
                                                      bool is_of_group);
  /// False if the application seeks to an offset of `former_log`. It then hears of a move from there.
  [[nodiscard]] bool admits_seek(const topic_partition& where, assigned_partition& one, position to);
  /// An application that starts a partition at one of these offsets uses its group.
  void on_looked_up(const positions& found);

  // --- records that the group has handled beyond its committed offset

  /// Whether a poll may return records of this partition now. `skips`: it passes them through skip_handled(). If not,
  /// `removals` gets an offset to commit, and the partition is not wanted until end_removal().
  [[nodiscard]] bool admits(const topic_partition& where, assigned_partition& one, bool skips, positions& removals);
  /// That commit has succeeded or failed.
  void end_removal(const topic_partition& where);
  /// Removes the handled records from the chunks from index `first` on, which were opened from `set`. Returns how many.
  std::size_t skip_handled(const fetched& set, std::vector<record_chunk>& chunks, std::size_t first);
  /// Returns what on_commit_cancelled needs.
  positions on_commit_requested(const positions& what);
  void on_commit_cancelled(const positions& what, const positions& before);
  void on_committed(const positions& what);

  // --- the application's progress, which all commits without explicit offsets read (partition_progress.cpp)

  /// Records from `first` on were read from the queue. Call it before the position moves past them.
  void on_read(assigned_partition& one, progress_mark first);
  /// The application has all records that were read.
  void mark_received() noexcept {
    ++received_round_;
    may_have_unreceived_ = false;
  }
  [[nodiscard]] bool may_have_unreceived() const noexcept { return may_have_unreceived_; }
  /// The application has processed all records that it has received.
  void mark_processed() noexcept { ++processed_round_; }
  /// Ignored if the partition was moved, assigned again or recreated since records were read under `seek_version`.
  /// False if it is not assigned.
  bool advance(const topic_partition& where, std::uint64_t seek_version, progress_report report);
  /// The unprocessed records of these partitions are left to the next owner, so they no longer count as received.
  void withdraw(const partitions& which);
  /// The records that a running handler has committed are processed, whatever becomes of that handler.
  void confirm_commits();
  /// Seeks to the first record that was read but not processed, and takes back a commit of it. Null if there is none.
  assigned_partition* rewind(const topic_partition& where);

  [[nodiscard]] bool has_unprocessed(const assigned_partition& one) const noexcept {
    return one.at.progress.unprocessed.round == processed_round_;
  }
  /// Empty while the position is being looked up.
  [[nodiscard]] std::optional<progress_mark> progress_of(const assigned_partition& one, progress_stage stage) const;
  /// The same as offsets to commit.
  [[nodiscard]] positions offsets_of(const partitions& which, progress_stage stage) const;
  /// The offsets for an automatic commit. `only_stored`: only of partitions with an offset stored in the group.
  [[nodiscard]] positions processed(const partitions& which, bool only_stored = false) const;
  /// The offsets of the partitions that advance() or a seek has changed since the last call.
  [[nodiscard]] positions take_uncommitted(bool waits_for_choices = false);
  /// The application polls, or its listener has returned. Until then, it may still choose another position for a
  /// partition that it has got, sought or committed.
  void end_turn() noexcept { ++turn_; }
  void note_choice(assigned_partition& one) const noexcept { one.chosen_in = turn_; }
  [[nodiscard]] bool is_being_chosen(const assigned_partition& one) const noexcept { return one.chosen_in == turn_; }
  /// The only place that decides when a first position is committed: as soon as it is valid and the application has had
  /// its turn. Returns each once.
  [[nodiscard]] positions take_first_positions(bool commits_automatically);
  void want_first_position(const topic_partition& where,
                           log_state::first_commit when = log_state::first_commit::always);
  [[nodiscard]] bool may_have_first_positions() const noexcept { return may_have_first_positions_; }
  /// These offsets leave out a deleted partition, for which each commit would wait for seconds and then fail. It counts
  /// as deleted if it is stalled because the metadata lacks it, once the coordinator has rejected a commit as well.
  void on_stalls(const std::vector<stall>& stalls);
  void on_commit_failed(const error& why);
  void begin_loop() noexcept {
    uncommitted_.clear();
    may_have_first_positions_ = true;
  }

  /// The ownership ids under which the user knows these partitions. Also fills in their topics and cluster.
  [[nodiscard]] ownership_ids ownership_ids_of(positions& what) const;

 private:
  enum class chooser : std::uint8_t { nobody, application, group };

  [[nodiscard]] assigned_partition& start(const topic_partition& where);
  [[nodiscard]] bool is_group_offset(const topic_partition& where, position from) const;
  void add_move(position_move made);
  /// The first offset after `unfinished_move` is known.
  void finish_move(assigned_partition& one, std::int64_t to);
  [[nodiscard]] bool has_unreceived(const assigned_partition& one) const noexcept {
    return one.at.progress.unreceived.round == received_round_;
  }
  /// Keeps automatic commits from undoing this commit while its records count as unprocessed.
  void keep_committed(assigned_partition& one, const group::stored_offset& offset) const;
  /// Adds nothing, and returns false, if the position is not known.
  bool add_offset(const topic_partition& where, const assigned_partition& one, progress_stage stage,
                  positions& out) const;
  [[nodiscard]] bool is_at_new_end(const assigned_partition& one) const {
    // Not `lag_of(one) == 0`: g++ tests the value of an empty optional first, which Valgrind reports.
    const auto& end = config_.read_committed ? one.log.stable_end : one.log.end_offset;
    return one.at.offset.value_or(-1) >= end.value_or(INT64_MAX) && one.at.reported_end != *one.at.offset;
  }
  /// Must follow each change of a position, or of the end of a log, after which both may be known.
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
  /// The names of the topics that were last subscribed to.
  std::optional<std::set<std::string>> subscribed_;
  /// The assignment of whole topics, and where to begin in them; 0: there is none.
  std::uint64_t whole_topics_ = 0;
  std::uint64_t whole_chosen_in_ = 0;
  position whole_from_ = position::stored();
  /// Partitions of whole topics that were paused before they were found.
  std::set<topic_partition> paused_early_;
  /// The end of a partition was reached without a poll that returned records.
  bool has_new_end_ = false;
  /// Includes all partitions that are at a new end, so that a poll need not visit the idle ones.
  std::set<topic_partition> unreported_ends_;
  std::vector<position_move> moves_;
  std::uint64_t moves_count_ = 0;
  partition_failover failover_;
  std::map<std::string, uuid> recreated_;
  std::map<topic_partition, uuid> restarted_;
  positions looked_up_;
};

}  // namespace kafka::client
