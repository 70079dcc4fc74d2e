// SPDX-License-Identifier: Apache-2.0
// The user's calls, and which request is due. member_answers.cpp handles the responses.
#include "group/member.hpp"

#include <algorithm>

#include "group/assignor_call.hpp"
#include "group/member_bytes.hpp"

namespace kafka::group {

member::member(member_settings settings, std::uint64_t seed) : member_base(std::move(settings), seed) {
  const auto cooperates = [](const auto& one) { return one->supports(rebalance_protocol::cooperative); };
  if (!settings_.assignors.empty() && std::all_of(settings_.assignors.begin(), settings_.assignors.end(), cooperates)) {
    how_ = rebalance_protocol::cooperative;
  }
}

void member::subscribe(std::set<std::string> topics, steady_time now) {
  if (state_ == state::gone || topics == subscribed_) return;
  if (subscribed_.empty() && state_ != state::idle) returns_ = true;
  subscribed_ = std::move(topics);
  update_wanted();
  if (subscribed_.empty()) {
    if (state_ == state::idle || state_ == state::leaving) return;
    if (in_flight_) drop_answer_ = true;  // its result is no longer wanted
    announce_revoking({owned_.begin(), owned_.end()}, state::leaving);
    return;
  }
  if (state_ == state::idle) return begin(now);
  rejoin_wanted_ = true;
  if (state_ == state::stable) begin_rejoin(now);
}

void member::begin(steady_time now) {
  if (ever_polled_ && !subscribed_.empty()) begin_rejoin(now);
}

void member::begin_rejoin(steady_time now) {
  rejoin_wanted_ = false;
  if (how_ == rebalance_protocol::eager && !owned_.empty()) {
    return announce_revoking({owned_.begin(), owned_.end()}, state::joining);
  }
  // Partitions of topics that are no longer subscribed to are revoked in any case.
  std::vector<topic_partition> unwanted;
  for (const topic_partition& one : owned_) {
    if (!subscribed_.contains(one.topic)) unwanted.push_back(one);
  }
  if (!unwanted.empty()) return announce_revoking(std::move(unwanted), state::joining);
  enter(state::joining, now);
}

void member::announce_revoking(std::vector<topic_partition> partitions, state then) {
  if (partitions.empty()) {
    enter(then, seen_);
    return;
  }
  after_revoking_ = then;
  to_revoke_ = partitions;
  state_ = state::revoking;
  news_.push_back({membership_news::kind::revoking, partitions, {}});
}

void member::revoked(steady_time now) {
  if (state_ != state::revoking) return;
  for (const topic_partition& one : std::exchange(to_revoke_, {})) owned_.erase(one);
  enter(after_revoking_, now);
}

void member::leave(steady_time now) {
  leaving_for_good_ = true;
  if (state_ == state::gone) return;
  // Without an id there is nothing to tell the coordinator, so it need not be found either.
  const bool is_unknown = state_ == state::joining && member_id_.empty() && !in_flight_;
  if (state_ == state::idle || is_unknown || (state_ == state::leaving && !is_member())) {
    state_ = state::gone;
    return;
  }
  if (state_ == state::leaving) return;
  if (state_ == state::revoking) {
    to_revoke_.assign(owned_.begin(), owned_.end());
    after_revoking_ = state::leaving;
    return;
  }
  if (in_flight_) drop_answer_ = true;
  seen_ = now;
  announce_revoking({owned_.begin(), owned_.end()}, state::leaving);
}

void member::lose_all(const error& why) {
  if (owned_.empty()) return;
  news_.push_back({membership_news::kind::lost, {owned_.begin(), owned_.end()}, why});
  owned_.clear();
  to_revoke_.clear();
}

void member::rejoin(const error& why, steady_time now) {
  lose_all(why);
  forget_membership(false);
  join_anew(now);
}

void member::forget_membership(bool keep_id) {
  generation_ = -1;
  if (!keep_id) member_id_.clear();
  leader_ = false;
  review_at_ = never;
}

void member::join_anew(steady_time now) {
  if (subscribed_.empty() || leaving_for_good_) return enter(state::leaving, now);
  begin_rejoin(now);
  if (vain_joins_ > 0) retry_at_ = now + pause_after(vain_joins_ - 1);
  ++vain_joins_;
}

void member::update_wanted() {
  std::set<std::string> all = subscribed_;
  for (const subscribed_member& one : members_) all.insert(one.topics.begin(), one.topics.end());
  wanted_ = std::make_shared<const std::set<std::string>>(std::move(all));
}

bool member::topics_changed() const {
  if (!leader_ || watch_begins_) return false;
  // Racks do not matter to a group in which no member has one.
  const bool by_racks =
      std::any_of(members_.begin(), members_.end(), [](const auto& one) { return one.rack && !one.rack->empty(); });
  return !std::equal(topics_.begin(), topics_.end(), topics_at_assignment_.begin(), topics_at_assignment_.end(),
                     [by_racks](const auto& now, const auto& before) {
                       return now.first == before.first && now.second.partitions == before.second.partitions &&
                              (!by_racks || now.second.racks == before.second.racks);
                     });
}

void member::set_topics(std::map<std::string, assignor_topic> topics, bool complete, steady_time now) {
  topics_ = std::move(topics);
  topics_complete_ = complete;
  if (watch_begins_ && complete) {
    watch_begins_ = false;
    topics_at_assignment_ = topics_;
  }
  if (state_ == state::assigning && complete) assign_as_leader(now);
  if (state_ == state::stable && complete && topics_changed()) begin_rejoin(now);
}

protocol::join_group_request member::make_join() {
  protocol::join_group_request out;
  out.group_id = settings_.group_id;
  out.session_timeout_ms = static_cast<std::int32_t>(settings_.session_timeout.count());
  out.rebalance_timeout_ms = static_cast<std::int32_t>(settings_.max_poll_interval.count());
  out.member_id = member_id_;
  out.group_instance_id = settings_.instance_id;
  out.protocol_type = "consumer";
  for (const auto& one : settings_.assignors) {
    subscribed_member self;
    self.topics = {subscribed_.begin(), subscribed_.end()};
    self.rack = settings_.rack;
    self.owned = {owned_.begin(), owned_.end()};
    self.generation = last_generation_;
    const auto ask = [&] { self.user_data = one->user_data({self.topics, last_assigned_, last_generation_}); };
    if (error thrown = call_assignor(*one, ask)) {
      fail(std::move(thrown));
      break;
    }
    auto& offered = out.protocols.emplace_back();
    offered.name = one->name();
    offered.metadata = subscription_bytes(self);
  }
  return out;
}

protocol::sync_group_request member::make_sync() const {
  protocol::sync_group_request out;
  out.group_id = settings_.group_id;
  out.generation_id = generation_;
  out.member_id = member_id_;
  out.group_instance_id = settings_.instance_id;
  out.protocol_type = "consumer";
  out.protocol_name = protocol_name_;
  out.assignments = assignments_;
  return out;
}

std::optional<member_request> member::next_request(steady_time now) {
  seen_ = now;
  expire(now);
  if (in_flight_ || now < retry_at_) return std::nullopt;
  switch (state_) {
    case state::joining: {
      protocol::join_group_request join = make_join();
      if (state_ == state::gone) return std::nullopt;  // an assignor has thrown
      in_flight_ = true;
      return join;
    }
    case state::syncing:
      in_flight_ = true;
      return make_sync();
    case state::stable:
      // A review that keeps failing must not displace the heartbeats.
      if (now >= review_at_ && topics_complete_ && !std::exchange(was_reviewing_, true)) {
        in_flight_ = true;
        return protocol::describe_groups_request{{settings_.group_id}, false, {}};
      }
      [[fallthrough]];
    case state::revoking:
    case state::assigning:
      if (!is_member() || (now < next_heartbeat_ && !was_reviewing_)) return std::nullopt;
      was_reviewing_ = false;
      in_flight_ = true;
      return protocol::heartbeat_request{settings_.group_id, generation_, member_id_, settings_.instance_id, {}};
    case state::leaving:
      // The coordinator keeps the place of a static member for its return. A member that has only received its id must
      // leave, too, because the coordinator waits for it.
      if (member_id_.empty() || settings_.instance_id) {
        forget_membership(true);
        end_leaving(leaving_for_good_ ? state::gone : state::idle, now);
        return next_request(now);
      }
      in_flight_ = leave_asked_ = true;
      return protocol::leave_group_request{settings_.group_id, member_id_, {}, {}};
    case state::idle:
    case state::gone:
      break;
  }
  return std::nullopt;
}

steady_time member::deadline() const {
  if (state_ == state::idle || state_ == state::gone) return never;
  const steady_time first = expiry();
  if (in_flight_) return first;
  const bool beats = state_ == state::stable || state_ == state::revoking || state_ == state::assigning;
  const steady_time review = state_ == state::stable && topics_complete_ ? review_at_ : never;
  if (beats && is_member()) return std::min(first, std::max(std::min(next_heartbeat_, review), retry_at_));
  return beats ? first : std::min(first, retry_at_);
}

}  // namespace kafka::group
