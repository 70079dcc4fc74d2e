// SPDX-License-Identifier: Apache-2.0
#include "client/consume/group_stalls.hpp"

#include <algorithm>
#include <utility>

namespace kafka::client {

namespace {

/// When the member has waited to join, or has had no partitions, for this long, it requests the group's description, so
/// that the response arrives before a stall would be reported to the application.
constexpr std::chrono::seconds status_wanted_after{5};
/// The longest pause between requests for the status. A member may have no partitions for days, because other members
/// own them all.
constexpr std::chrono::minutes status_pause_max{5};

bool is_usual_in_rebalance(const error& refusal) {
  return refusal == broker_errc::member_id_required || refusal == broker_errc::rebalance_in_progress;
}

}  // namespace

void group_stalls::on_refusal(error why) {
  if (!is_usual_in_rebalance(why)) {
    last_refusal_ = std::move(why);
  } else if (!was_refused()) {
    // An error that is usual in a rebalance does not replace an unusual one, which shows why the member has to join
    // again. Kafka does not call these errors retriable, but the member retries, so librdkafka's API must not pass them
    // to the application.
    last_refusal_ = why.with_severity(error_class::retriable);
  }
}

bool group_stalls::was_refused() const {
  return last_refusal_ && !is_usual_in_rebalance(last_refusal_);
}

std::optional<topic_partition> group_stalls::free_partition(const std::set<std::string>& topics,
                                                            const cluster_view& view) const {
  if (!status_) return std::nullopt;
  for (const std::string& name : topics) {
    const topic_view* topic = view.find(name);
    if (!topic || topic->failure) continue;
    for (std::size_t index = 0; index < topic->partitions.size(); ++index) {
      topic_partition where{name, static_cast<std::int32_t>(index)};
      if (!status_->taken.contains(where)) return where;
    }
  }
  return std::nullopt;
}

std::optional<stall> group_stalls::check(const member_state& member, const std::set<std::string>& topics,
                                         const cluster_view& view, steady_time now, steady_time::duration step,
                                         const std::function<error()>& why_waiting) {
  using standing = group::membership::standing;
  // The standing `unproven` means that the member has joined, but that its earlier memberships ended at once. The new
  // one may end in the same way, so `joining_` is not reset until a heartbeat succeeds.
  if (member.standing != standing::unproven || member.lacks_offsets) {
    joining_.check(member.standing == standing::joining || member.lacks_offsets, member.partitions_waiting, step);
  }
  if (joining_.lasts() < explained_) explained_ = {};
  const std::chrono::milliseconds unexplained = joining_.lasts() - explained_;
  idle_.check(member.has_nothing, static_cast<std::uint64_t>(member.generation), step);
  if (idle_.lasts() < stall_check) status_pause_ = status_wanted_after;

  const bool is_long_idle = member.has_nothing && idle_.lasts() >= status_wanted_after;
  const bool may_be_explained = is_long_idle || (member.awaits_group && unexplained >= status_wanted_after);
  status_wanted_ = may_be_explained && now >= status_due_;

  // An explanation holds until the next one is overdue, so that the stall does not come and go.
  const std::chrono::seconds tolerated = awaits_others() ? stall_threshold : stall_check;
  std::optional<stall> out;
  if (unexplained >= tolerated) {
    out = stall{{}, unexplained, why_waiting()};
  } else if (const auto free = is_long_idle ? free_partition(topics, view) : std::nullopt) {
    const std::string what = "this member has no partitions, although no member is assigned " + to_string(*free);
    out = stall{{}, idle_.lasts(), {client_errc::timed_out, what}};
  } else if (unexplained < stall_check) {
    last_refusal_ = {};
  }
  stalled_ = out && out->lasts >= stall_threshold ? out->last_error : error();
  return out;
}

bool group_stalls::take_status_request(steady_time now) {
  if (!std::exchange(status_wanted_, false)) return false;
  status_due_ = now + status_pause_;
  status_pause_ = std::min<std::chrono::milliseconds>(2 * status_pause_, status_pause_max);
  return true;
}

void group_stalls::on_status(std::optional<group_status> status, std::string_view awaited_in) {
  status_ = std::move(status);
  if (!status_) return;
  const std::string state = status_->state;
  if (state != group_status::awaits_joins && state != group_status::awaits_assignment) return;
  status_.reset();  // during a rebalance, the status does not show who owns the partitions
  idle_ = {};
  // If the member is waiting for this phase of the rebalance, the wait so far is explained. That does not apply to a
  // member that the coordinator has rejected: it may be waiting, again and again, for its own former membership to
  // expire.
  if (state != awaited_in || was_refused()) return;
  explained_ = joining_.lasts();
  last_refusal_ = {};
  status_pause_ = status_wanted_after;
}

}  // namespace kafka::client
