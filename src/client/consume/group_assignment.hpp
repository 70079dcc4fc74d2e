// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/types.hpp>

#include "base/time.hpp"
#include "client/cluster/cluster_view.hpp"
#include "client/cluster/wire.hpp"
#include "client/consume/assignment_change.hpp"
#include "client/consume/offset_lookups.hpp"
#include "client/consume/topics/topic_history.hpp"
#include "group/membership.hpp"
#include "group/offsets.hpp"

namespace kafka::client {

/// The partitions of a member, from their assignment until they are released or lost. Pure.
///
/// What always holds:
/// - Each assignment of a partition has a new ownership id, and check_commit() accepts only the current one, or
///   `any_ownership_id`.
/// - With `looks_up_offsets`, a partition is reported as assigned when its committed offset is known. A partition that
///   is revoked or lost before then is never reported.
/// - The group learns that partitions are released only when their commits have completed, or when time is up.
class group_assignment {
 public:
  /// Without `looks_up_offsets`, assignments are reported at once and whole, without committed offsets.
  group_assignment(group::offsets& offsets, offset_lookups& lookups, topic_history& history,
                   bool looks_up_offsets = true)
      : offsets_(offsets), lookups_(lookups), history_(history), looks_up_offsets_(looks_up_offsets) {}

  /// Processes the member's latest assignments, revocations and losses. take_changes() returns the results.
  void update(group::membership& member, const cluster_view& view);
  /// Reports the assigned partitions whose offsets have arrived.
  void on_offsets(group::offsets::positions found, const cluster_view& view);
  /// Reports that the membership has ended.
  void fail(error why);
  [[nodiscard]] std::vector<assignment_change> take_changes() { return std::exchange(changes_, {}); }

  /// Why an offset that was read under this ownership id (0: none) must not be committed; no error if it may be.
  [[nodiscard]] error check_commit(const topic_partition& where, std::uint64_t ownership_id,
                                   const group::membership& member) const;

  /// Releases revoked partitions when the open commits have completed, at `until` at the latest.
  void release(std::vector<topic_partition> partitions, steady_time until) {
    wait_for_commits({std::move(partitions), false, until});
  }
  /// Leaves the group when the open commits have completed, at `until` at the latest.
  void leave(steady_time until) { wait_for_commits({{}, true, until}); }
  /// Completes the releases that need not wait any more.
  void complete_releases(group::membership& member, steady_time now);
  [[nodiscard]] bool is_releasing() const noexcept { return !releases_.empty(); }
  /// Whether the member was told to leave.
  [[nodiscard]] bool is_leaving() const noexcept { return is_leaving_; }
  /// Whether the last news of the member is that it has lost its partitions.
  [[nodiscard]] bool is_lost() const noexcept { return is_lost_; }
  /// Why leave() has dropped offsets that were not committed yet; empty if it has dropped none.
  [[nodiscard]] const error& uncommitted() const noexcept { return uncommitted_; }
  /// The results of commits. `offsets_` reports them together with the ends of this class's waits for commits, which
  /// are filtered out here.
  [[nodiscard]] std::vector<group::offsets::committed> take_committed();

 private:
  struct pending_release {
    std::vector<topic_partition> partitions;
    bool leaves = false;
    steady_time until = never;
  };

  void on_assigned(const std::vector<topic_partition>& partitions, const cluster_view& view);
  void wait_for_commits(pending_release what);
  /// If the wait has ended before the commits had completed, `failure` says why.
  void complete(pending_release what, const error& failure, group::membership& member, steady_time now);

  group::offsets& offsets_;
  offset_lookups& lookups_;
  topic_history& history_;
  bool looks_up_offsets_;

  ownership_ids ownership_ids_;
  std::uint64_t last_ownership_id_ = 0;
  std::vector<assignment_change> changes_;

  /// Revocations that were reported and not completed yet, and how many of them were still open when the member lost
  /// its partitions.
  std::size_t open_revocations_ = 0;
  std::size_t overtaken_revocations_ = 0;
  /// The releases that wait for commits, by the operation id under which `offsets_` reports the end of the wait. These
  /// ids are higher than the ids of commits.
  std::map<operation_id, pending_release> releases_;
  operation_id next_release_ = operation_id{1} << 63U;
  bool is_leaving_ = false;
  bool is_lost_ = false;
  error uncommitted_;
  std::vector<group::offsets::committed> committed_;
};

}  // namespace kafka::client
