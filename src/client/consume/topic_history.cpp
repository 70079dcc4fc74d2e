// SPDX-License-Identifier: Apache-2.0
#include "client/consume/topic_history.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace kafka::client {

void topic_history::update(group::offsets& offsets, bool is_needed) {
  if (is_needed && !std::exchange(is_requested_, true)) offsets.ask_extent();
  const auto reported = offsets.take_extent();
  if (!reported) return;
  is_known_ = true;
  for (const auto& [topic, count] : *reported) {
    std::int32_t& known = read_before_[topic];
    known = std::max(known, count);
  }
}

void topic_history::on_assigned(const std::string& topic, const cluster_view& view) {
  const topic_view* known = view.find(topic);
  topics_.try_emplace(topic, known ? first_seen{known->id, known->partitions.size()} : first_seen{});
}

void topic_history::classify(assignment_change& assigned, const cluster_view& view) {
  std::set<std::string> recreated;
  for (auto& [where, stored] : assigned.stored) {
    first_seen& first = topics_[where.topic];
    const topic_view* topic = view.find(where.topic);
    if (topic && !topic->id.is_zero() && topic->id != first.id) {
      // All records of the new topic arrived while the old one was being read.
      if (!first.id.is_zero()) {
        first.partitions = 0;
        recreated.insert(where.topic);
      }
      first.id = topic->id;
    }
    if (recreated.contains(where.topic)) assigned.made_again.insert(where);
    const bool is_new_to_member = static_cast<std::size_t>(where.partition) >= first.partitions;
    const auto before = read_before_.find(where.topic);
    const bool is_new_to_group = before != read_before_.end() && where.partition >= before->second;
    if (is_new_to_member || is_new_to_group) assigned.added_later.insert(where);
    stored.topic = first.id;
  }
}

}  // namespace kafka::client
