// SPDX-License-Identifier: Apache-2.0
// Handles the coordinator's responses. The user's calls and the requests are in member.cpp.
#include <algorithm>

#include "group/assignor_call.hpp"
#include "group/member.hpp"
#include "group/member_bytes.hpp"

namespace kafka::group {

namespace {

/// The assignor that leaves out partitions until their owners have revoked them, and assigns them in another round. The
/// user's own assignors may leave out partitions on purpose.
constexpr std::string_view leaves_some_for_later = "cooperative-sticky";

/// Returns an error if the assignment is invalid. The user's own assignors could produce one.
error fault_of(const group_assignment& made, const std::vector<subscribed_member>& members) {
  std::set<topic_partition> given;
  for (const auto& [id, what] : made) {
    const auto member =
        std::find_if(members.begin(), members.end(), [&](const auto& one) { return one.member_id == id; });
    for (const topic_partition& where : what.partitions) {
      if (!given.insert(where).second) {
        return {client_errc::invalid_argument, to_string(where) + " was assigned to two members"};
      }
      const bool subscribes = member != members.end() && std::find(member->topics.begin(), member->topics.end(),
                                                                   where.topic) != member->topics.end();
      if (!subscribes) {
        return {client_errc::invalid_argument,
                to_string(where) + " was assigned to " + id + ", which is not subscribed to the topic"};
      }
    }
  }
  return {};
}

}  // namespace

void member::on_error(broker_errc code, error why, bool& coordinator_moved, steady_time now) {
  switch (code) {
    case broker_errc::fenced_instance_id:
      // Another member uses our instance id. Joining again would only fence that member.
      return fail(std::move(why));
    case broker_errc::unknown_member_id:
    case broker_errc::illegal_generation:
      // Our partitions may already belong to other members.
      lose_all(why);
      forget_membership(code == broker_errc::illegal_generation);
      return join_anew(now);
    case broker_errc::not_coordinator:
    case broker_errc::coordinator_not_available:
      coordinator_moved = true;
      break;
    default:
      break;
  }
  const bool passes = is_retriable(code);
  set_last_failure(std::move(why));
  // A coordinator that could not store the assignment has started another round.
  if (state_ == state::syncing && !passes) return join_anew(now);
  retry(now);
}

void member::schedule_heartbeat(bool is_first, steady_time now) {
  // A cooperative rebalance that revokes partitions has a second round, and the coordinator waits for every member to
  // join it. Only the leader and the members that revoke know whether this one does.
  const bool is_cooperative = std::any_of(settings_.assignors.begin(), settings_.assignors.end(), [&](const auto& one) {
    return one->name() == protocol_name_ && one->supports(rebalance_protocol::cooperative);
  });
  const bool expects_second_round = is_cooperative && (!leader_ || may_lack_some_);
  // After a first join, other members that were started at the same time may follow.
  if (state_ == state::stable && (is_first || expects_second_round)) {
    early_.start(now);
  } else {
    early_.stop();
  }
  next_heartbeat_ = early_.next(now, settings_.heartbeat_interval);
}

bool member::succeeds(const std::string& member_id) const {
  // The id of a static member is its instance id, a hyphen and a UUID.
  return settings_.instance_id && member_id.size() == member_id_.size() &&
         member_id.starts_with(*settings_.instance_id + '-');
}

bool member::on_join(const protocol::join_group_response& answer, const std::string& broker, steady_time now) {
  const auto code = static_cast<broker_errc>(answer.error_code);
  bool moved = false;
  if (code == broker_errc::member_id_required) {
    // Join again at once with the id from the response (KIP-394). Without an id in it, or if this member already has
    // one, the retry waits.
    if (answer.member_id.empty() || !member_id_.empty()) retry(now);
    member_id_ = answer.member_id;
    return false;
  }
  if (code == broker_errc::rebalance_in_progress) {
    retry(now);
    return false;
  }
  if (code != broker_errc::none) {
    on_error(code, error(code, "JoinGroup " + settings_.group_id + " to " + broker), moved, now);
    return moved;
  }
  member_id_ = answer.member_id;
  generation_ = answer.generation_id;
  protocol_name_ = answer.protocol_name.value_or("");
  // Before KIP-814, a static leader that returns is given its former id as the leader's, and no members. To the
  // coordinator it is the leader all the same, so no other member can start a rebalance for added partitions.
  has_inherited_ = answer.leader == member_id_ ? answer.skip_assignment : succeeds(answer.leader);
  leader_ = answer.leader == member_id_ || has_inherited_;
  next_heartbeat_ = now + settings_.heartbeat_interval;
  members_.clear();
  assignments_.clear();
  watch_begins_ = may_lack_some_ = false;
  if (!leader_ || has_inherited_) {
    if (leader_) {  // a static leader that returned: the assignment stays, but the leader still watches the topics
      for (const auto& one : answer.members) {
        members_.push_back(read_subscription(one.member_id, one.group_instance_id, one.metadata));
      }
      watch_begins_ = may_lack_some_ = true;
    }
    update_wanted();
    enter(state::syncing, now);
    return false;
  }
  std::set<std::string> seen;
  for (const auto& one : answer.members) {
    if (!seen.insert(one.member_id).second) continue;
    members_.push_back(read_subscription(one.member_id, one.group_instance_id, one.metadata));
  }
  update_wanted();
  topics_complete_ = false;  // others may subscribe to topics that were never looked up
  enter(state::assigning, now);
  return false;
}

void member::assign_as_leader(steady_time now) {
  const auto used = std::find_if(settings_.assignors.begin(), settings_.assignors.end(),
                                 [&](const auto& one) { return one->name() == protocol_name_; });
  if (used == settings_.assignors.end()) {
    return fail({broker_errc::inconsistent_group_protocol,
                 "the group chose the assignor " + protocol_name_ + ", which is not configured on this member"});
  }
  topics_at_assignment_ = topics_;
  group_assignment made;
  if (error thrown = call_assignor(**used, [&] { made = (*used)->assign(topics_, members_); })) return fail(thrown);
  if (error wrong = fault_of(made, members_)) return fail(wrong.with_context("assignor " + protocol_name_));
  assignments_.clear();
  std::set<topic_partition> given;
  for (const auto& [id, what] : made) {
    assignments_.push_back({id, assignment_bytes(what), {}});
    given.insert(what.partitions.begin(), what.partitions.end());
  }
  may_lack_some_ = !is_everything(given);
  enter(state::syncing, now);
}

bool member::on_sync(const protocol::sync_group_response& answer, const std::string& broker, steady_time now) {
  const auto code = static_cast<broker_errc>(answer.error_code);
  bool moved = false;
  if (code == broker_errc::rebalance_in_progress) {
    join_anew(now);
    return false;
  }
  if (code != broker_errc::none) {
    on_error(code, error(code, "SyncGroup " + settings_.group_id + " to " + broker), moved, now);
    return moved;
  }
  member_assignment got;
  if (error bad = read_assignment(answer.assignment, got)) {
    set_last_failure(std::move(bad));
    join_anew(now);
    return false;
  }
  last_assigned_ = got.partitions;
  const bool is_first = std::exchange(last_generation_, generation_) < 0;
  for (const auto& one : settings_.assignors) {
    if (one->name() != protocol_name_) continue;
    if (error thrown = call_assignor(*one, [&] { one->on_assignment(got, generation_); })) {
      fail(std::move(thrown));
      return false;
    }
  }
  adopt(check_assignment(got, is_first), now);
  schedule_heartbeat(is_first, now);
  return false;
}

std::set<topic_partition> member::check_assignment(const member_assignment& got, bool is_first) {
  std::set<topic_partition> out(got.partitions.begin(), got.partitions.end());
  // A static member gets its predecessor's assignment, whatever it subscribes to (KAFKA-12759). Any other assignment
  // was made for the subscription that this member has sent, so another rebalance would have the same result.
  const bool may_be_inherited = is_first && settings_.instance_id;
  // If the subscription has changed since then, the next rebalance is due anyway.
  if (!may_be_inherited && (accepts_other_topics_ || rejoin_wanted_)) return out;
  const auto is_other = [this](const topic_partition& one) { return !subscribed_.contains(one.topic); };
  // A follower's JoinGroup starts a rebalance only if its metadata has changed. The generation in it has.
  if (std::erase_if(out, is_other) > 0 && may_be_inherited) rejoin_wanted_ = true;
  return out;
}

bool member::is_everything(const std::set<topic_partition>& given) const {
  for (const auto& [name, topic] : topics_) {
    for (std::int32_t index = 0; index < topic.partitions; ++index) {
      if (!given.contains({name, index})) return false;
    }
  }
  return true;
}

void member::on_review(const protocol::describe_groups_response& answer, steady_time now) {
  review_at_ = never;
  was_reviewing_ = false;
  if (state_ != state::stable || !leader_) return;
  std::vector<subscribed_member> described;
  std::set<topic_partition> given;
  for (const auto& group : answer.groups) {
    const auto code = static_cast<broker_errc>(group.error_code);
    if (is_retriable(code)) review_at_ = now + settings_.heartbeat_interval;
    if (code != broker_errc::none) return;  // without permission to describe the group, nothing can be done
    for (const auto& one : group.members) {
      member_assignment what;
      if (read_assignment(one.member_assignment, what)) return;
      given.insert(what.partitions.begin(), what.partitions.end());
      if (members_.empty()) described.push_back(read_subscription(one.member_id, {}, one.member_metadata));
    }
  }
  if (!is_everything(given)) return begin_rejoin(now);
  if (described.empty()) return;
  const topic_names own = wanted_;
  members_ = std::move(described);
  update_wanted();
  if (*wanted_ == *own) return;
  // The topics of the other members are reviewed when they are known.
  watch_begins_ = true;
  topics_complete_ = false;
  review_at_ = now;
}

void member::adopt(std::set<topic_partition> target, steady_time now) {
  std::vector<topic_partition> added;
  std::vector<topic_partition> removed;
  std::set_difference(target.begin(), target.end(), owned_.begin(), owned_.end(), std::back_inserter(added));
  std::set_difference(owned_.begin(), owned_.end(), target.begin(), target.end(), std::back_inserter(removed));
  enter(state::stable, now);
  if (settings_.times_own_session) session_ends_ = now + settings_.session_timeout;
  set_last_failure({});
  const bool is_reviewed = leader_ && may_lack_some_ && protocol_name_ == leaves_some_for_later;
  review_at_ = has_inherited_ ? now : is_reviewed ? now + settings_.session_timeout : never;
  owned_.insert(added.begin(), added.end());
  // Reported even without new partitions: callers may wait for the end of the rebalance.
  news_.push_back({membership_news::kind::assigned, std::move(added), {}});
  if (!removed.empty()) {
    // Cooperative: partitions that move to other members are revoked first. The group then assigns them in another
    // round (KIP-429).
    return announce_revoking(std::move(removed), state::joining);
  }
  if (rejoin_wanted_ || (topics_complete_ && topics_changed())) begin_rejoin(now);
}

bool member::on_heartbeat(const protocol::heartbeat_response& answer, const std::string& broker, steady_time now) {
  const auto code = static_cast<broker_errc>(answer.error_code);
  next_heartbeat_ = early_.next(now, settings_.heartbeat_interval);
  bool moved = false;
  if (code == broker_errc::none) {
    failures_ = 0;
    if (early_.on_success(now)) vain_joins_ = 0;
    if (settings_.times_own_session) session_ends_ = now + settings_.session_timeout;
    set_last_failure({});
  } else if (code == broker_errc::rebalance_in_progress) {
    if (state_ == state::stable) begin_rejoin(now);
  } else {
    on_error(code, error(code, "Heartbeat of " + settings_.group_id + " to " + broker), moved, now);
  }
  return moved;
}

void member::on_commit_refused(broker_errc code, steady_time now) {
  if (state_ != state::stable && state_ != state::revoking) return;
  if (code == broker_errc::rebalance_in_progress) {
    if (state_ == state::stable) begin_rejoin(now);
    return;
  }
  bool moved = false;
  if (in_flight_) drop_answer_ = true;
  on_error(code, error(code, "OffsetCommit of " + settings_.group_id), moved, now);
}

bool member::on_reply(const member_response& answer, const error& failure, const std::string& broker, steady_time now) {
  in_flight_ = false;
  seen_ = now;
  if (std::exchange(leave_asked_, false)) {  // the response does not matter: this member id is not used again
    forget_membership(false);
    end_leaving(leaving_for_good_ ? state::gone : state::idle, now);
    return false;
  }
  if (std::exchange(drop_answer_, false)) {
    if (const auto* joined = std::get_if<protocol::join_group_response>(&answer)) {
      if (!joined->member_id.empty()) member_id_ = joined->member_id;
      if (joined->error_code == 0) generation_ = joined->generation_id;
    }
    return false;
  }
  if (was_reviewing_ && failure == client_errc::unsupported_version) {
    review_at_ = never;
    return false;
  }
  if (failure) {
    if (was_reviewing_) review_at_ = now + settings_.heartbeat_interval;
    set_last_failure(failure);
    retry(now);
    return true;
  }
  if (const auto* join = std::get_if<protocol::join_group_response>(&answer)) return on_join(*join, broker, now);
  if (const auto* sync = std::get_if<protocol::sync_group_response>(&answer)) return on_sync(*sync, broker, now);
  if (const auto* beat = std::get_if<protocol::heartbeat_response>(&answer)) return on_heartbeat(*beat, broker, now);
  if (const auto* response = std::get_if<protocol::describe_groups_response>(&answer)) on_review(*response, now);
  return false;
}

}  // namespace kafka::group
