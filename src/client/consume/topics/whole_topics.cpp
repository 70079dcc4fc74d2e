// SPDX-License-Identifier: Apache-2.0
#include "client/consume/topics/whole_topics.hpp"

#include <utility>

namespace kafka::client {

void whole_topics::follow(const std::vector<std::string>& names, metadata& cluster, steady_time now) {
  topics_.clear();
  seen_version_ = 0;
  for (const std::string& name : names) {
    topics_.try_emplace(name);
    cluster.want(name, never, now);
  }
}

std::vector<whole_topics::found> whole_topics::take_found(const cluster_view& view) {
  std::vector<found> out;
  if (topics_.empty() || std::exchange(seen_version_, view.version) == view.version) return out;
  for (auto& [name, topic] : topics_) {
    const topic_view* known = view.find(name);
    if (!known) continue;
    if (known->failure) {
      topic.was_missing = topic.was_missing || known->failure == broker_errc::unknown_topic_or_partition;
      continue;
    }
    const bool is_new = topic.partitions > 0 || topic.was_missing;
    for (; topic.partitions < known->partitions.size(); ++topic.partitions) {
      out.push_back({{name, static_cast<std::int32_t>(topic.partitions)}, is_new});
    }
  }
  return out;
}

void whole_topics::add_missing(const cluster_view& view, outage_reporter::findings& out) const {
  for (const auto& [name, topic] : topics_) {
    const topic_view* known = view.find(name);
    if (known && known->failure) out.emplace(name, known->failure);
  }
}

}  // namespace kafka::client
