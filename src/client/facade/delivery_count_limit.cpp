// SPDX-License-Identifier: Apache-2.0
// kafka::delivery_count_limit, on top of the public calls of kafka::admin.
#include <charconv>

#include <kafka/admin.hpp>
#include <kafka/share_consumer.hpp>

#include "base/construct.hpp"

namespace kafka {

int delivery_count_limit(admin& cluster, const std::string& group) {
  const auto look_up = [&](const config_resource& resource, std::string_view key) {
    const auto described = cluster.describe_configs({resource}).at(0);
    if (described.failure) throw described.failure;
    int out = 0;
    for (const auto& entry : described.entries) {
      if (entry.name == key && entry.value)
        std::from_chars(entry.value->data(), entry.value->data() + entry.value->size(), out);
    }
    return out;
  };
  if (const int own = look_up({config_resource::kind::group, group}, "share.delivery.count.limit")) return own;
  // Before Kafka 4.3, a group has no limit of its own, and the broker's setting applies to all groups.
  const std::string broker = std::to_string(cluster.describe_cluster().brokers.at(0).id);
  if (const int common = look_up({config_resource::kind::broker, broker}, "group.share.delivery.count.limit"))
    return common;
  throw error(client_errc::unsupported_version,
              "broker " + broker + " does not report group.share.delivery.count.limit");
}

// --- without exceptions

int delivery_count_limit(admin& cluster, const std::string& group, error& failure) {
  return call_or_report(failure, [&] { return delivery_count_limit(cluster, group); });
}

}  // namespace kafka
