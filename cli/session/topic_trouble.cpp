// SPDX-License-Identifier: Apache-2.0
#include "cli/session/topic_trouble.hpp"

#include <algorithm>

#include <kafka/admin.hpp>

#include "cli/text/integer.hpp"

namespace kafka::cli {
namespace {

/// 0 if the broker does not say.
std::size_t in_sync_min(admin& client, const std::string& topic) {
  error failure;
  for (const config_description& description : client.describe_configs({{.name = topic}}, failure)) {
    for (const config_entry& one : description.entries) {
      if (one.name != "min.insync.replicas") continue;
      return static_cast<std::size_t>(parse_integer(one.value.value_or("")).value_or(0));
    }
  }
  return 0;
}

}  // namespace

error why_not_stored(const cluster_options& options, const std::string& topic, std::optional<std::int32_t> partition) {
  admin_config config = make_admin_config(options);
  config.api_timeout = std::chrono::seconds(1);
  admin client(std::move(config));
  error failure;
  const std::vector<topic_description> topics = client.describe_topics({topic}, failure);
  if (failure || topics.empty()) return {};
  const std::size_t least = in_sync_min(client, topic);
  for (const partition_description& each : topics.front().partitions) {
    if (partition && each.partition != *partition) continue;
    if (each.leader < 0) return each.failure;
    // Since Kafka 3.7, a topic needs no more replicas than it has.
    const std::size_t needed = std::min(least, each.replicas.size());
    if (each.in_sync_replicas.size() >= needed) continue;
    return {broker_errc::not_enough_replicas, to_string(topic_partition{topic, each.partition}) + " has " +
                                                  std::to_string(each.in_sync_replicas.size()) +
                                                  " in-sync replica(s) but needs " + std::to_string(needed)};
  }
  return {};
}

}  // namespace kafka::cli
