// SPDX-License-Identifier: Apache-2.0
#include "client/consume/early_connections.hpp"

#include <optional>
#include <set>
#include <string>

namespace kafka::client {

namespace {

using node_ids = std::set<std::int32_t>;

/// The leaders of all partitions of these topics. Returns no value until there is metadata for all the topics.
std::optional<node_ids> leaders_of_topics(const std::set<std::string>& topics, const cluster_view& view) {
  if (topics.empty()) return std::nullopt;
  node_ids out;
  for (const std::string& name : topics) {
    const topic_view* topic = view.find(name);
    if (!topic) return std::nullopt;
    for (const partition_view& one : topic->partitions) {
      if (one.leader >= 0) out.insert(one.leader);
    }
  }
  return out;
}

node_ids leaders_of_partitions(const std::set<topic_partition>& partitions, const cluster_view& view) {
  node_ids out;
  for (const topic_partition& where : partitions) {
    const partition_view* known = view.find(where.topic, where.partition);
    if (known && known->leader >= 0) out.insert(known->leader);
  }
  return out;
}

}  // namespace

bool early_connections::step(const group_session& group, const metadata& cluster, broker_directory& brokers,
                             steady_time now, network_actions& out) {
  if (next_ == stage::done || !group.coordinator().is_known()) return false;
  const group::membership& member = group.membership();
  if (member.stands() == group::membership::standing::outside) return false;
  if (next_ == stage::coordinator) {
    next_ = stage::subscription;
    // The member needs the coordinator's group connection at once, so the bootstrap connection is reused for that if
    // possible. It needs the control connection only later, to fetch the committed offsets of its assignment.
    brokers.reuse_bootstrap(group.coordinator().node_id(), lane::group, now);
    brokers.connect_early(group.coordinator().node_id(), lane::group, now, out);
    brokers.connect_early(group.coordinator().node_id(), lane::control, now, out);
  }
  node_ids leaders;
  if (!member.assigned().empty()) {
    next_ = stage::done;
    leaders = leaders_of_partitions(member.assigned(), cluster.view());
  } else if (next_ == stage::subscription) {
    const std::optional<node_ids> all = leaders_of_topics(group.known_topics(cluster), cluster.view());
    if (all) next_ = stage::assignment;
    if (all && all->size() <= leaders_max) leaders = *all;
  }
  for (const std::int32_t leader : leaders) brokers.connect_early(leader, lane::fetch, now, out);
  return next_ == stage::done;
}

}  // namespace kafka::client
