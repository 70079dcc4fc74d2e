// SPDX-License-Identifier: Apache-2.0
// The entry of one partition in the partition_table.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <kafka/consumer.hpp>
#include <kafka/error.hpp>

#include "client/consume/assignment_change.hpp"
#include "client/consume/consume_messages.hpp"
#include "client/progress/partition_progress.hpp"
#include "client/progress/skip_filter.hpp"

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
  bool has_reported_not_at_end = false;
  /// The group's committed offset, or -1 if none is known.
  std::int64_t committed = -1;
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
  /// The value of partition_table's `confirmation_round_` when the partition was last assigned, moved by a seek or
  /// committed explicitly; see partition_table::is_provisional.
  std::uint64_t provisional_in = 0;
  bool paused = false;                // by the application
  bool suspended = false;             // by a loop; see partition_table::set_suspended
  bool is_paused_for_memory = false;  // see consumer_reader::pace_fetching
  /// The partition is being revoked or is lost, and the rebalance listener is being told.
  bool is_revoked = false;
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
  /// False if partition_table::unacknowledged_offsets has left the partition out, and nothing can have changed it
  /// since.
  bool is_dirty = true;
  log_state log;
  position_state at;

  /// Arranges that the next known position is reported as a position_move from `from`. If a move is already pending,
  /// its origin is kept.
  void begin_move(const topic_partition& where, std::int64_t from, error cause) {
    if (at.unfinished_move) from = at.unfinished_move->from;
    at.unfinished_move = {where, from, -1, std::move(cause)};
  }
  [[nodiscard]] bool is_assigned_by_group() const noexcept { return ownership_id != 0; }
  [[nodiscard]] bool is_revocable() const noexcept { return is_assigned_by_group() && !is_revoked; }
  /// Whether a failover or a recreation of the topic is in progress, so that an offset may belong to the former log.
  [[nodiscard]] bool is_changing_log() const noexcept {
    if (log.recreation) return true;
    return former_log || at.unfinished_move;
  }
  /// The topic that the user's offsets of this partition belong to; zero if that is not known.
  [[nodiscard]] const uuid& users_topic_id() const noexcept {
    if (former_log) return former_log->topic;
    if (log.topic_id.is_zero()) return log.known_topic_id;
    return log.topic_id;
  }
  /// The id of the topic that a commit of this offset is meant for. Zero means any topic with this name. Until a fetch
  /// has returned the id, a commit of the current position uses `known_topic_id`.
  [[nodiscard]] const uuid& topic_id_for(std::int64_t offset) const noexcept {
    if (log.topic_id.is_zero() && offset == at.offset) return log.known_topic_id;
    return log.topic_id;
  }
};

}  // namespace kafka::client
