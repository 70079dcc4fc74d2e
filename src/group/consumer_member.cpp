// SPDX-License-Identifier: Apache-2.0
// The user's calls, the steps towards the target, and which heartbeat is due. consumer_member_answers.cpp handles the
// responses.
#include "group/consumer_member.hpp"

#include <algorithm>

namespace kafka::group {

namespace {

constexpr std::int32_t joining_epoch = 0;
constexpr std::int32_t leaving_epoch = -1;
constexpr std::int32_t leaving_for_a_while_epoch = -2;  // a static member that will return

/// A random UUID (version 4) in Kafka's text form. Never starts with '-', which command lines would take for an option.
std::string made_up_id(random_source& random) {
  std::string out;
  do {
    uuid made;
    for (std::uint8_t& byte : made.bytes) byte = static_cast<std::uint8_t>(random.next() >> 56U);
    made.bytes[6] = static_cast<std::uint8_t>((made.bytes[6] & 0x0FU) | 0x40U);
    made.bytes[8] = static_cast<std::uint8_t>((made.bytes[8] & 0x3FU) | 0x80U);
    out = made.str();
  } while (out.front() == '-');
  return out;
}

}  // namespace

consumer_member::consumer_member(member_settings settings, std::uint64_t seed)
    : member_base(std::move(settings), seed), member_id_(made_up_id(random_)) {}

// --- the user --------------------------------------------------------------------------------------------------------

void consumer_member::subscribe(std::set<std::string> topics, steady_time now) {
  if (state_ == state::gone || (pattern_.empty() && topics == *topics_)) return;
  topics_ = std::make_shared<const std::set<std::string>>(std::move(topics));
  pattern_.clear();
  subscription_changed(now);
}

bool consumer_member::subscribe_matching(const std::string& pattern, steady_time now) {
  if (state_ == state::gone || pattern == pattern_) return true;
  topics_ = std::make_shared<const std::set<std::string>>();
  pattern_ = pattern;
  subscription_changed(now);
  return true;
}

void consumer_member::subscription_changed(steady_time now) {
  send_subscription_ = true;
  if (state_ == state::idle) return begin(now);
  if (is_subscribed()) {
    if (state_ == state::revoking && after_revoking_ == state::leaving && after_leaving_ != state::gone) {
      after_revoking_ = state::stable;
    }
    returns_ = state_ == state::leaving;
    return;
  }
  if (after_leaving_ != state::gone) after_leaving_ = state::idle;
  if (state_ == state::leaving) return;
  if (state_ == state::revoking) {
    after_revoking_ = state::leaving;
    return;
  }
  if (in_flight_) drop_answer_ = true;
  retry_at_ = now;
  announce_revoking(owned_, state::leaving);
}

void consumer_member::begin(steady_time now) {
  if (ever_polled_ && is_subscribed()) enter(state::joining, now);
}

void consumer_member::announce_revoking(std::set<id_partition> partitions, state then) {
  if (partitions.empty()) {
    failures_ = 0;
    state_ = then;
    return;
  }
  membership_news news;
  news.what = membership_news::kind::revoking;
  for (const auto& [topic, index] : partitions) news.partitions.push_back({names_.at(topic), index});
  std::sort(news.partitions.begin(), news.partitions.end());
  news_.push_back(std::move(news));
  to_revoke_ = std::move(partitions);
  after_revoking_ = then;
  state_ = state::revoking;
}

void consumer_member::revoked(steady_time now) {
  if (state_ != state::revoking) return;
  for (const id_partition& one : std::exchange(to_revoke_, {})) {
    owned_.erase(one);
    assigned_.erase({names_.at(one.first), one.second});
  }
  if (after_revoking_ == state::leaving && !owned_.empty()) return announce_revoking(owned_, state::leaving);
  // The answer to a heartbeat that was sent meanwhile must not be taken for the answer to the leaving.
  if (after_revoking_ == state::leaving && in_flight_) drop_answer_ = true;
  enter(after_revoking_, now);
  send_owned_ = true;
  reconcile();
}

void consumer_member::leave(steady_time now) {
  after_leaving_ = state::gone;
  // Without a heartbeat there is nothing to tell the coordinator, so it need not be found either.
  if (!known_to_coordinator_ && (state_ == state::joining || state_ == state::leaving)) state_ = state::gone;
  switch (state_) {
    case state::assigning:
    case state::syncing:
    case state::leaving:
    case state::gone:
      return;
    case state::idle:
      state_ = state::gone;
      return;
    case state::revoking:
      // The pending revoked() then covers all owned partitions: a leaving member does not ask the user again.
      to_revoke_ = owned_;
      after_revoking_ = state::leaving;
      return;
    case state::joining:
    case state::stable:
      if (in_flight_) drop_answer_ = true;
      retry_at_ = now;
      return announce_revoking(owned_, state::leaving);
  }
}

void consumer_member::lose_all(const error& why) {
  epoch_ = -1;
  set_target({});
  to_revoke_.clear();
  if (owned_.empty()) return;
  owned_.clear();
  membership_news news;
  news.what = membership_news::kind::lost;
  news.partitions.assign(assigned_.begin(), assigned_.end());
  news.why = why;
  news_.push_back(std::move(news));
  assigned_.clear();
}

// --- the target ------------------------------------------------------------------------------------------------------

void consumer_member::set_target(std::set<id_partition> target) {
  target_ = std::move(target);
  unknown_.clear();
  for (const auto& [topic, index] : target_) {
    if (!names_.contains(topic)) unknown_.insert(topic);
  }
}

void consumer_member::set_names(const std::map<uuid, std::string>& names) {
  names_.insert(names.begin(), names.end());
  std::erase_if(unknown_, [this](const uuid& topic) { return names_.contains(topic); });
  // The coordinator may give a partition that the report lacks to another member. Only its response tells.
  if (!is_report_open_) reconcile();
}

void consumer_member::reconcile() {
  if (state_ != state::stable) return;  // one step at a time: revoked() continues
  std::set<id_partition> removed;
  std::set_difference(owned_.begin(), owned_.end(), target_.begin(), target_.end(),
                      std::inserter(removed, removed.end()));
  if (!removed.empty()) return announce_revoking(std::move(removed), state::stable);
  membership_news news;
  news.what = membership_news::kind::assigned;
  for (const id_partition& one : target_) {
    const auto name = names_.find(one.first);
    if (name != names_.end() && owned_.insert(one).second) {
      assigned_.insert({name->second, one.second});
      assigned_ids_[name->second] = one.first;
      news.partitions.push_back({name->second, one.second});
    }
  }
  if (!news.partitions.empty()) send_owned_ = true;
  if (!news.partitions.empty() || (report_assignment_ && unknown_.empty())) {
    // Reported even without new partitions: callers may wait for the end of the rebalance.
    report_assignment_ = false;
    std::sort(news.partitions.begin(), news.partitions.end());
    news_.push_back(std::move(news));
  }
}

// --- heartbeats ------------------------------------------------------------------------------------------------------

protocol::consumer_group_heartbeat_request consumer_member::make_heartbeat() {
  const bool joins = state_ == state::joining;
  const bool all = joins || send_everything_;
  protocol::consumer_group_heartbeat_request out;
  out.group_id = settings_.group_id;
  out.member_id = member_id_;
  out.member_epoch = joins ? joining_epoch : epoch_;
  out.instance_id = settings_.instance_id;
  if (all) {
    out.rack_id = settings_.rack;
    out.rebalance_timeout_ms = static_cast<std::int32_t>(settings_.max_poll_interval.count());
    out.server_assignor = settings_.remote_assignor;
  }
  if (all || send_subscription_) {
    out.subscribed_topic_names.emplace(topics_->begin(), topics_->end());
    // Null means "unchanged", and a static member inherits its predecessor's pattern.
    if (!pattern_.empty() || sent_pattern_ || settings_.instance_id) out.subscribed_topic_regex = pattern_;
    sent_pattern_ = sent_pattern_ || !pattern_.empty();
  }
  if (all || send_owned_) {
    is_report_open_ = true;
    auto& owned = out.topic_partitions.emplace();
    for (const auto& [topic, index] : owned_) {
      if (owned.empty() || owned.back().topic_id != topic) owned.emplace_back().topic_id = topic;
      owned.back().partitions.push_back(index);
    }
  }
  known_to_coordinator_ = true;
  send_everything_ = send_subscription_ = send_owned_ = false;
  return out;
}

protocol::consumer_group_heartbeat_request consumer_member::make_leave() const {
  protocol::consumer_group_heartbeat_request out;
  out.group_id = settings_.group_id;
  out.member_id = member_id_;
  out.member_epoch = settings_.instance_id ? leaving_for_a_while_epoch : leaving_epoch;
  out.instance_id = settings_.instance_id;
  return out;
}

std::optional<member_request> consumer_member::next_request(steady_time now) {
  expire(now);
  if (in_flight_ || now < retry_at_) return std::nullopt;
  switch (state_) {
    case state::joining:
      in_flight_ = true;
      return make_heartbeat();
    case state::stable:
    case state::revoking: {
      const bool at_once = state_ == state::stable && (send_owned_ || send_subscription_);
      if (!at_once && now < next_heartbeat_) return std::nullopt;
      in_flight_ = true;
      return make_heartbeat();
    }
    case state::leaving:
      if (!known_to_coordinator_) {
        on_left(nullptr, {}, now);
        return state_ == state::joining ? next_request(now) : std::nullopt;
      }
      in_flight_ = true;
      return make_leave();
    case state::idle:
    case state::assigning:
    case state::syncing:
    case state::gone:
      break;
  }
  return std::nullopt;
}

steady_time consumer_member::deadline() const {
  if (state_ == state::idle || state_ == state::gone) return never;
  const steady_time first = expiry();
  if (in_flight_) return first;
  if (state_ != state::stable && state_ != state::revoking) return std::min(first, retry_at_);
  const bool at_once = state_ == state::stable && (send_owned_ || send_subscription_);
  return std::min(first, at_once ? retry_at_ : std::max(next_heartbeat_, retry_at_));
}

}  // namespace kafka::group
