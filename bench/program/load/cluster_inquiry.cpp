// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/cluster_inquiry.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "bench/program/units.hpp"

namespace kafka::bench {
namespace {

std::string config_value(const config_description& described, std::string_view name) {
  const auto found = std::ranges::find(described.entries, name, &config_entry::name);
  return found == described.entries.end() ? "" : found->value.value_or("");
}

/// No request returns the release. The highest metadata.version that a broker supports identifies it.
std::string broker_version(admin& cluster, std::int32_t broker) {
  constexpr std::array<std::pair<int, const char*>, 12> first_levels{{{31, "4.4 or later"},
                                                                      {30, "4.3"},
                                                                      {28, "4.2"},
                                                                      {26, "4.1"},
                                                                      {22, "4.0"},
                                                                      {21, "3.9"},
                                                                      {20, "3.8"},
                                                                      {15, "3.7"},
                                                                      {12, "3.6"},
                                                                      {9, "3.5"},
                                                                      {8, "3.4"},
                                                                      {1, "3.3"}}};
  error untold;
  for (const cluster_feature& each : cluster.describe_features(untold).features) {
    for (const auto& [level, release] : first_levels) {
      if (each.name == "metadata.version" && each.highest >= level) return release;
    }
  }
  const auto configs = cluster.describe_configs({{config_resource::kind::broker, std::to_string(broker)}}, untold);
  const std::string protocol = configs.empty() ? "" : config_value(configs[0], "inter.broker.protocol.version");
  return protocol.empty() ? "" : protocol.substr(0, protocol.find('-')) + " or later";
}

/// 0 means unknown.
void keep_lowest(std::uint32_t& lowest, double count) {
  if (count >= 1 && count <= INT32_MAX && (lowest == 0 || count < lowest)) lowest = static_cast<std::uint32_t>(count);
}

}  // namespace

cluster_facts ask_for_facts(admin& cluster, const std::vector<std::string>& topics) {
  error untold;
  const cluster_description described = cluster.describe_cluster(untold);
  cluster_facts facts{.id = described.cluster_id};
  if (described.brokers.empty()) return facts;
  for (const node& each : described.brokers) facts.brokers[each.id] = each.host + ":" + std::to_string(each.port);
  facts.version = broker_version(cluster, described.brokers.front().id);
  for (const topic_description& topic : cluster.describe_topics(topics, untold)) {
    for (const partition_description& each : topic.partitions)
      keep_lowest(facts.replication_factor, static_cast<double>(each.replicas.size()));
  }
  std::vector<config_resource> resources;
  resources.reserve(topics.size());
  for (const std::string& each : topics) resources.push_back({.name = each});
  for (const config_description& topic : cluster.describe_configs(resources, untold))
    keep_lowest(facts.min_in_sync_replicas, parse_count(config_value(topic, "min.insync.replicas")).value_or(0));
  return facts;
}

void add_facts(const cluster_facts& facts, named_values& settings) {
  if (!facts.id.empty()) set_value(settings, "cluster id", facts.id);
  if (!facts.version.empty()) set_value(settings, "brokers' version", facts.version);
  if (facts.replication_factor != 0) set_value(settings, "replication factor", count_text(facts.replication_factor));
  if (facts.min_in_sync_replicas != 0)
    set_value(settings, "min.insync.replicas", count_text(facts.min_in_sync_replicas));
}

}  // namespace kafka::bench
