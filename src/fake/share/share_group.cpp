// SPDX-License-Identifier: Apache-2.0
#include "fake/share/share_group.hpp"

#include "fake/cluster_state.hpp"

namespace kafka::fake {

partition_set share_group::target_of(const std::string& id) const {
  partition_set out;
  for (const std::string& name : members_.at(id).topics) {
    const topic_state* const topic = state_.find_topic(std::string_view(name));
    if (!topic) continue;
    std::size_t subscribers = 0;
    std::size_t rank = 0;
    for (const auto& [other, one] : members_) {
      if (other == id) rank = subscribers;
      subscribers += one.topics.count(name);
    }
    const std::size_t count = topic->partitions.size();
    const std::size_t sharing = (subscribers + count - 1) / count;
    for (std::size_t slot = rank; slot < count * sharing; slot += subscribers) {
      const share_key key{topic->id, static_cast<std::int32_t>(slot / sharing)};
      if (partitions_.contains(key)) out.insert(key);
    }
  }
  return out;
}

refusal share_group::heartbeat(const protocol::share_group_heartbeat_request& request, const std::string& client_id,
                               instant now, protocol::share_group_heartbeat_response& response) {
  const std::string& id = request.member_id;
  if (!members_.contains(id)) {
    if (request.member_epoch != 0)
      return {broker_errc::unknown_member_id, "Member " + id + " is not a member of group " + settings_.group() + "."};
    if (std::ssize(members_) >= settings_.number("share.max.size"))
      return {broker_errc::group_max_size_reached, "The share group is full."};
  }
  member& one = members_[id];
  if (request.member_epoch > 0 && request.member_epoch != one.epoch && request.member_epoch != one.previous_epoch)
    return {broker_errc::fenced_member_epoch, "The member must join again."};
  response.member_id = id;
  if (request.member_epoch < 0) {
    members_.erase(id);
    ++epoch_;
    response.member_epoch = -1;
    return {};
  }
  one.client_id = client_id;
  one.expires = now.steady + settings_.time("share.session.timeout.ms");
  if (request.rack_id) one.rack = request.rack_id;
  if (const auto& names = request.subscribed_topic_names) {
    const std::set<std::string> topics(names->begin(), names->end());
    if (std::exchange(one.topics, topics) != topics) has_changed_ = true;
  }
  if (std::exchange(has_changed_, false)) ++epoch_;
  if (one.epoch != epoch_) one.previous_epoch = std::exchange(one.epoch, epoch_);
  const partition_set target = target_of(id);
  if (std::exchange(one.assigned, target) != target || request.subscribed_topic_names) {
    auto& topics = response.assignment.emplace().topic_partitions;
    for (const auto& [topic, index] : target) {
      if (topics.empty() || topics.back().topic_id != topic) topics.push_back({topic});
      topics.back().partitions.push_back(index);
    }
  }
  response.member_epoch = epoch_;
  response.heartbeat_interval_ms = settings_.number("share.heartbeat.interval.ms");
  // As in Kafka, new partitions are initialized after the answer, and a later one assigns them.
  for (const std::string& name : one.topics) {
    const topic_state* const topic = state_.find_topic(std::string_view(name));
    for (std::int32_t index = 0; topic && index < std::ssize(topic->partitions); ++index) {
      if (!partitions_.contains({topic->id, index})) set_start({topic->id, index}, -1);
    }
  }
  return {};
}

void share_group::set_start(const share_key& key, std::int64_t offset) {
  partitions_.erase(key);
  partitions_.try_emplace(key, state_, settings_.group(), key, offset);
  has_changed_ = true;
}

bool share_group::forget_topic(const uuid& id) {
  const bool had = std::erase_if(partitions_, [&](const auto& one) { return one.first.first == id; }) > 0;
  has_changed_ = has_changed_ || had;
  return had;
}

steady_time share_group::deadline() const noexcept {
  steady_time first = never;
  for (const auto& [id, one] : members_) first = std::min(first, one.expires);
  for (const auto& [key, one] : partitions_) first = std::min(first, one.deadline());
  return first;
}

void share_group::advance(instant now) {
  if (std::erase_if(members_, [&](const auto& one) { return one.second.expires <= now.steady; }) > 0) ++epoch_;
  for (auto& [key, one] : partitions_) one.advance(now);
}

}  // namespace kafka::fake
