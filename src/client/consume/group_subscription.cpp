// SPDX-License-Identifier: Apache-2.0
#include "client/consume/group_subscription.hpp"

#include <map>
#include <utility>

namespace kafka::client {

void group_subscription::set_topics(std::set<std::string> topics, metadata& cluster, steady_time now) {
  topics_ = std::move(topics);
  pattern_.clear();
  if (client_matches_ || is_listing_) cluster.want_matching(nullptr, now);
  client_matches_ = is_listing_ = false;
  for (const std::string& topic : topics_) cluster.want(topic, never, now);
}

void group_subscription::set_pattern(std::string pattern, topic_matcher own) {
  own_matcher_ = std::move(own);
  topics_.clear();
  pattern_ = std::move(pattern);
  client_matches_ = false;
  listed_.reset();
}

error group_subscription::pass_to(group::membership& member, metadata& cluster, steady_time now) {
  member.accept_other_topics(rules_.accepts_other_topics || !pattern_.empty());
  if (pattern_.empty()) {
    member.subscribe(topics_, now);
    return {};
  }
  if (!coordinator_can_match_ || !member.subscribe_matching(pattern_, now)) return match_in_client(cluster, now);
  if (!lists_topics_) return {};
  std::string problem;  // only the coordinator has to understand the pattern
  topic_matcher matcher = matcher_of(pattern_, problem);
  is_listing_ = matcher != nullptr;
  cluster.want_matching(std::move(matcher), now);
  return {};
}

const std::set<std::string>* group_subscription::listed_topics(const metadata& cluster) const noexcept {
  if (pattern_.empty()) return &topics_;
  const auto& found = client_matches_ ? cluster.matching() : listed_;
  return found ? &*found : nullptr;
}

error group_subscription::match_in_client(metadata& cluster, steady_time now) {
  client_matches_ = true;
  is_listing_ = false;
  std::string problem;
  auto matcher = own_matcher_ ? own_matcher_ : matcher_of(pattern_, problem);
  if (!matcher) {
    // The pattern was meant for the coordinator, whose syntax for patterns differs from the client's.
    return {client_errc::invalid_argument,
            "the coordinator does not support patterns, and the client cannot compile " + pattern_ + ": " + problem};
  }
  cluster.want_matching(std::move(matcher), now, rules_.patterns_match_internal_topics);
  passed_version_ = 0;
  return {};
}

error group_subscription::update(group::membership& member, metadata& cluster, steady_time now) {
  error failure;
  if (!pattern_.empty() && !client_matches_ && !coordinator_can_match_) failure = match_in_client(cluster, now);
  if (is_listing_ && cluster.matching()) {
    is_listing_ = false;
    listed_ = cluster.matching();
    cluster.want_matching(nullptr, now);
  }
  if (std::exchange(is_metadata_stale_, false)) cluster.invalidate();
  pass_metadata(member, cluster, now);
  return failure;
}

void group_subscription::pass_metadata(group::membership& member, metadata& cluster, steady_time now) {
  const group::topic_names wanted = member.wanted_topics();
  const bool same_view = passed_version_ == cluster.view().version;
  if (!same_view) {
    std::erase_if(ids_, [&](const auto& one) { return !cluster.follows(one.first); });
    for (const auto& [name, topic] : cluster.view().topics) {
      if (!topic.id.is_zero() && group::differ(std::exchange(ids_[name], topic.id), topic.id))
        member.on_topic_recreated(now);
    }
  }
  if (!same_view || passed_ids_ != member.wanted_ids()) {
    passed_ids_ = member.wanted_ids();
    std::map<uuid, std::string> names;
    for (const uuid& id : passed_ids_) {
      if (const topic_view* topic = cluster.view().find(id)) names[id] = topic->name;
    }
    cluster.want_ids(passed_ids_, now);
    member.set_names(names);
  }
  if (same_view && passed_topics_ == wanted && !member.needs_topics()) return;
  if (!same_view && client_matches_ && cluster.matching()) member.subscribe(*cluster.matching(), now);
  std::map<std::string, assignor_topic> known;
  bool complete = true;
  for (const std::string& name : *wanted) {
    const topic_view* topic = cluster.view().find(name);
    if (!topic) {
      cluster.want(name, now, now);
      complete = false;
    } else if (!topic->partitions.empty() &&
               !(rules_.revokes_deleted_topics && topic->failure == broker_errc::unknown_topic_or_partition)) {
      assignor_topic& reported = known[name];
      reported.partitions = static_cast<std::int32_t>(topic->partitions.size());
      if (member.wants_racks()) reported.racks = cluster.racks_of(name);
    }
  }
  passed_version_ = cluster.view().version;
  passed_topics_ = wanted;
  member.set_topics(std::move(known), complete, now);
}

}  // namespace kafka::client
