// SPDX-License-Identifier: Apache-2.0
#include "client/consume/group_assignment.hpp"

#include <algorithm>

namespace kafka::client {

void group_assignment::on_assigned(const std::vector<topic_partition>& partitions, const cluster_view& view) {
  for (const topic_partition& where : partitions) ownership_ids_[where] = ++last_ownership_id_;
  if (looks_up_offsets_ && !partitions.empty()) {
    for (const topic_partition& where : partitions) {
      history_.on_assigned(where.topic, view);
      lookups_.add_assigned(where);
    }
    return;
  }
  assignment_change& change = changes_.emplace_back();
  change.what = group::membership_news::kind::assigned;
  change.partitions = partitions;
  for (const topic_partition& where : partitions) change.since[where] = ownership_ids_[where];
}

void group_assignment::update(group::membership& member, const cluster_view& view) {
  using kind = group::membership_news::kind;
  for (group::membership_news& one : member.take_news()) {
    is_lost_ = one.what == kind::lost;
    if (one.what == kind::assigned) {
      on_assigned(one.partitions, view);
      continue;
    }
    if (one.what == kind::revoking) {
      ++open_revocations_;
    } else {
      offsets_.forget({one.partitions.begin(), one.partitions.end()}, one.why);
    }
    if (one.what == kind::lost) {
      overtaken_revocations_ = open_revocations_;
      for (const topic_partition& where : one.partitions) ownership_ids_.erase(where);
    }
    assignment_change& change = changes_.emplace_back();
    change.what = one.what;
    change.why = std::move(one.why);
    for (topic_partition& where : one.partitions) {
      const bool was_reported = !lookups_.cancel_assigned(where);
      if (was_reported) change.partitions.push_back(std::move(where));
    }
  }
}

void group_assignment::on_offsets(group::offsets::positions found, const cluster_view& view) {
  if (found.empty()) return;
  assignment_change& change = changes_.emplace_back();
  change.what = group::membership_news::kind::assigned;
  change.stored = std::move(found);
  for (const auto& [where, offset] : change.stored) {
    change.partitions.push_back(where);
    change.since[where] = ownership_ids_[where];
  }
  history_.classify(change, view);
}

void group_assignment::fail(error why) {
  assignment_change& change = changes_.emplace_back();
  change.what = group::membership_news::kind::failed;
  change.why = std::move(why);
}

error group_assignment::check_commit(const topic_partition& where, std::uint64_t ownership_id,
                                     const group::membership& member) const {
  if (ownership_id == any_ownership_id) return {};
  // This member does not own the partition. The owner has started at the group's committed offset, which a commit from
  // this member would overwrite.
  if (ownership_id == 0 || !member.assigned().contains(where)) {
    return error(broker_errc::illegal_generation, to_string(where) + " is not assigned to this member")
        .with_partition(where);
  }
  // Another member may have had the partition meanwhile, so the group's offset may be beyond the records that this
  // member read before.
  const auto current = ownership_ids_.find(where);
  if (current != ownership_ids_.end() && current->second == ownership_id) return {};
  return error(broker_errc::illegal_generation,
               to_string(where) + " was unassigned and assigned again after the records were read")
      .with_partition(where);
}

void group_assignment::wait_for_commits(pending_release what) {
  const operation_id id = next_release_++;
  offsets_.await(id, what.until);
  releases_.emplace(id, std::move(what));
}

void group_assignment::complete(pending_release what, const error& failure, group::membership& member,
                                steady_time now) {
  if (what.leaves) {
    is_leaving_ = true;
    if (failure) uncommitted_ = offsets_.last_commit_error() ? offsets_.last_commit_error() : failure;
    if (failure) offsets_.fail_commits(failure);  // the group accepts no commits from a member that has left
    member.leave(now);
    member.revoked(now);
    return;
  }
  if (!failure && overtaken_revocations_ == 0) {
    // Further commits of these partitions may have been requested during the wait for the earlier ones. If so, wait
    // again.
    const auto open = offsets_.oldest_open_commits();
    const auto is_open = [&](const topic_partition& where) { return open.contains(where); };
    if (std::ranges::any_of(what.partitions, is_open)) return wait_for_commits(std::move(what));
  }
  if (open_revocations_ > 0) --open_revocations_;
  if (overtaken_revocations_ > 0) {
    // These partitions were lost meanwhile. If the member owns the same partitions now, it got them from a later
    // assignment, and must keep them.
    --overtaken_revocations_;
    return;
  }
  for (const topic_partition& where : what.partitions) ownership_ids_.erase(where);
  offsets_.forget(
      {what.partitions.begin(), what.partitions.end()},
      {broker_errc::rebalance_in_progress, "the partitions were revoked before their offsets were committed"});
  member.revoked(now);
}

void group_assignment::complete_releases(group::membership& member, steady_time now) {
  // Completing one release of partitions may fail pending commits, and so end the wait of another release.
  for (auto over = offsets_.take_committed(); !over.empty(); over = offsets_.take_committed()) {
    for (group::offsets::committed& one : over) {
      if (auto release = releases_.extract(one.done)) {
        complete(std::move(release.mapped()), one.failure, member, now);
      } else {
        committed_.push_back(std::move(one));
      }
    }
  }
}

std::vector<group::offsets::committed> group_assignment::take_committed() {
  // Once the group_session is closed, complete_releases() is no longer called. So the results of waits for commits
  // (`releases_`) are dropped here, and only those of real commits are returned.
  for (group::offsets::committed& one : offsets_.take_committed()) {
    if (releases_.erase(one.done) == 0) committed_.push_back(std::move(one));
  }
  return std::exchange(committed_, {});
}

}  // namespace kafka::client
