// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/consume/followed_topics.hpp"

#include <set>
#include <utility>

namespace kafka::cli {

followed_topics::followed_topics(const std::vector<assignment>& first) {
  for (const assignment& one : first) begins_.emplace(topic_partition{one.topic, one.partition}, one.from);
}

std::optional<std::vector<assignment>> followed_topics::note(
    const std::vector<topic_description>& there, const std::function<progress(const topic_partition&)>& progress_of) {
  std::set<topic_partition> fresh;
  bool changed = false;
  for (const topic_description& topic : there) {
    if (topic.failure || topic.partitions.empty()) continue;
    const uuid before = std::exchange(ids_[topic.name], topic.id);
    const bool recreated = !before.is_zero() && before != topic.id;
    if (recreated) {
      // The new topic may have fewer partitions.
      changed = std::erase_if(begins_, [&](const auto& one) { return one.first.topic == topic.name; }) > 0 || changed;
    }
    for (const partition_description& each : topic.partitions) {
      const topic_partition where{topic.name, each.partition};
      if (begins_.contains(where)) continue;
      changed = true;
      begins_.emplace(where, position::oldest());
      // The consumer may have noticed first that the topic was created again, and may have read some of it.
      if (!recreated || progress_of(where).topic_id != topic.id) fresh.insert(where);
    }
  }
  if (!changed) return std::nullopt;
  std::vector<assignment> out;
  for (const auto& [where, begin] : begins_) {
    assignment& one = out.emplace_back(assignment{where.topic, where.partition, begin});
    if (fresh.contains(where)) continue;
    const progress read = progress_of(where);
    // A partition that was being read loses its position only when its topic is recreated.
    if (!read.topic_id.is_zero()) one.from = position::oldest();
    if (read.next) one.from = position::at(*read.next);
  }
  return out;
}

}  // namespace kafka::cli
