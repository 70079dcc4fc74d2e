// SPDX-License-Identifier: Apache-2.0
// Handles the coordinator's responses. The user's calls and the heartbeats are in consumer_member.cpp.
#include <algorithm>

#include "group/consumer_member.hpp"

namespace kafka::group {

namespace {

/// How often a leaving member tries to report that. After that, the group notices it when the member's session expires.
constexpr unsigned leaves_max = 3;
/// How long it may take, beyond a heartbeat interval, to compute an assignment and to revoke partitions.
constexpr std::chrono::seconds release_time{2};
/// A group whose epoch has grown by this much since a member joined has many members joining.
constexpr std::int32_t busy_epochs = 4;

}  // namespace

void consumer_member::rejoin(const error& why, steady_time now) {
  lose_all(why);
  maybe_joined_ = true;
  if (!is_subscribed() || after_leaving_ == state::gone) return enter(state::leaving, now);
  const bool had_joined = state_ != state::joining;
  enter(state::joining, now);
  // After repeated failures the cause may last, so the next join waits.
  if (!had_joined || vain_joins_ > 0) retry_at_ = now + pause_after(vain_joins_);
  ++vain_joins_;
}

void consumer_member::leave_first(steady_time now) {
  // The response to an earlier join of this static member was lost, so its own old membership blocks the new one. It
  // leaves before it joins again.
  after_leaving_ = state::joining;
  state_ = state::leaving;
  retry(now);
}

void consumer_member::schedule_heartbeat(bool has_joined, bool is_reassigned, steady_time now) {
  // The coordinator leaves out the partitions that other members have yet to release, and does not say whether there
  // are any. That is likely after a change of the target. A new member that gets nothing can count on it: the owners
  // learn of the change with their next heartbeats, at any time within an interval.
  if (!has_joined) early_.on_success(now);
  if (has_joined || (is_reassigned && !early_.is_running())) early_.start(now);
  if (has_joined && target_.empty()) early_.hold_until(now + interval_ + release_time);
  // Many members that all keep their pauses short would be a burden on the coordinator.
  if (has_joined) joined_epoch_ = epoch_;
  if (std::int64_t{epoch_} - joined_epoch_ >= busy_epochs) early_.release();
  next_heartbeat_ = early_.next(now, interval_);
}

void consumer_member::on_accepted(const protocol::consumer_group_heartbeat_response& answer, steady_time now) {
  failures_ = 0;
  maybe_joined_ = is_report_open_ = false;
  set_last_failure({});
  const bool has_joined = state_ == state::joining;
  if (has_joined) {
    enter(state::stable, now);
    joined_at_ = now;
    report_assignment_ = true;
  } else if (now >= joined_at_ + interval_) {
    vain_joins_ = 0;
  }
  if (answer.member_id && !answer.member_id->empty()) member_id_ = *answer.member_id;
  epoch_ = answer.member_epoch;
  if (answer.heartbeat_interval_ms > 0) interval_ = std::chrono::milliseconds(answer.heartbeat_interval_ms);
  bool is_reassigned = false;
  if (answer.assignment) {
    std::set<id_partition> target;
    for (const auto& topic : answer.assignment->topic_partitions) {
      for (const std::int32_t index : topic.partitions) {
        if (index >= 0) target.insert({topic.topic_id, index});
      }
    }
    // The member must also report that it does not own partitions that were removed from the target before it owned
    // them: the group waits for that.
    is_reassigned = target != target_;
    if (is_reassigned) send_owned_ = true;
    set_target(std::move(target));
  }
  schedule_heartbeat(has_joined, is_reassigned, now);
  reconcile();
}

bool consumer_member::on_refused(broker_errc code, error why, steady_time now) {
  send_everything_ = true;
  set_last_failure(why);
  const bool joins = state_ == state::joining;
  switch (code) {
    case broker_errc::not_coordinator:
    case broker_errc::coordinator_not_available:
      retry(now);
      return true;
    case broker_errc::fenced_member_epoch:
      if (joins) {
        leave_first(now);
      } else {
        rejoin(why, now);
      }
      return false;
    case broker_errc::unknown_member_id:
      rejoin(why, now);
      return false;
    case broker_errc::group_id_not_found:
      if (joins) break;  // a classic group has this id, and must stay classic
      rejoin(why, now);
      return false;
    case broker_errc::unreleased_instance_id:
      if (!joins || !maybe_joined_) break;
      // It may be our own membership, from a join whose response was lost.
      maybe_joined_ = false;
      refused_join_ = std::move(why);
      leave_first(now);
      return false;
    case broker_errc::fenced_instance_id:
    case broker_errc::group_max_size_reached:
    case broker_errc::invalid_request:
    case broker_errc::invalid_regular_expression:
    case broker_errc::unsupported_assignor:
    case broker_errc::unsupported_version:
      break;
    default:
      // The error is temporary, or somebody may fix its cause (such as an ACL): the member keeps its partitions
      // meanwhile.
      retry(now);
      return false;
  }
  fail(std::move(why));
  return false;
}

void consumer_member::on_left(const protocol::consumer_group_heartbeat_response* answer, const error& failure,
                              steady_time now) {
  const auto code = answer ? static_cast<broker_errc>(answer->error_code) : broker_errc::none;
  if (failure || is_retriable(code)) {
    retry(now);
    if (failures_ < leaves_max) return;
  }
  const error refused = std::exchange(refused_join_, {});
  epoch_ = -1;
  known_to_coordinator_ = false;
  if (after_leaving_ == state::joining && refused && (failure || code != broker_errc::none)) return fail(refused);
  end_leaving(after_leaving_, now);
  if (state_ != state::gone) after_leaving_ = state::idle;
}

void consumer_member::on_commit_refused(broker_errc code, steady_time now) {
  if (!is_stable()) return;
  error why(code, "OffsetCommit of " + settings_.group_id);
  switch (code) {
    case broker_errc::stale_member_epoch:
      next_heartbeat_ = now;  // its response contains the new epoch
      return;
    case broker_errc::unknown_member_id:
    case broker_errc::group_id_not_found:
    case broker_errc::illegal_generation:
      if (in_flight_) drop_answer_ = true;
      return rejoin(why, now);
    case broker_errc::fenced_instance_id:
      if (in_flight_) drop_answer_ = true;
      return fail(std::move(why));
    default:
      return;
  }
}

bool consumer_member::on_reply(const member_response& answer, const error& failure, const std::string& broker,
                               steady_time now) {
  in_flight_ = false;
  const auto* beat = std::get_if<protocol::consumer_group_heartbeat_response>(&answer);
  if (std::exchange(drop_answer_, false)) {
    send_everything_ = true;  // a full heartbeat gets a full response
    return false;
  }
  const auto code = beat ? static_cast<broker_errc>(beat->error_code) : broker_errc::none;
  if (state_ == state::leaving) {
    on_left(beat, failure, now);
    return static_cast<bool>(failure) || code == broker_errc::not_coordinator ||
           code == broker_errc::coordinator_not_available;
  }
  if (state_ == state::idle || state_ == state::gone) return false;
  if (failure == client_errc::value_not_encodable && !pattern_.empty()) {
    // A broker before 4.0 cannot match patterns. The caller matches them instead and subscribes to names.
    pattern_.clear();
    sent_pattern_ = send_subscription_ = false;
    if (state_ == state::joining) state_ = state::idle;
    next_heartbeat_ = now;
    return false;
  }
  if (failure == client_errc::unsupported_version) {
    fail(failure);
    return false;
  }
  if (failure || !beat) {
    send_everything_ = true;
    set_last_failure(failure ? failure : error(client_errc::malformed_response, "ConsumerGroupHeartbeat to " + broker));
    if (state_ == state::joining) maybe_joined_ = true;
    retry(now);
    return true;
  }
  if (code == broker_errc::none) {
    on_accepted(*beat, now);
    return false;
  }
  std::string context = "ConsumerGroupHeartbeat of " + settings_.group_id + " to " + broker;
  if (beat->error_message && !beat->error_message->empty()) context += ": " + *beat->error_message;
  return on_refused(code, error(code, std::move(context)), now);
}

}  // namespace kafka::group
