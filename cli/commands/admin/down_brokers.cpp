// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/admin/down_brokers.hpp"

#include <algorithm>
#include <set>

namespace kafka::cli {
namespace {

std::vector<node> brokers_with_replicas(admin_session& admin, error& unknown) {
  const std::vector<std::string> names = admin->list_topics(true, unknown);
  if (names.empty()) return {};
  std::set<std::int32_t> ids;
  for (const topic_description& topic : admin->describe_topics(names, unknown)) {
    for (const partition_description& each : topic.partitions) ids.insert(each.replicas.begin(), each.replicas.end());
  }
  std::vector<node> out;
  out.reserve(ids.size());
  for (const std::int32_t id : ids) out.push_back({.id = id});
  return out;
}

}  // namespace

std::vector<node> find_down_brokers(admin_session& admin, const std::vector<node>& running, error& unknown) {
  std::vector<node> down = admin->list_fenced_brokers(unknown);
  if (unknown == client_errc::unsupported_version) down = brokers_with_replicas(admin, unknown);
  if (unknown == client_errc::closed) throw error(unknown);
  std::erase_if(down, [&](const node& each) { return std::ranges::count(running, each.id, &node::id) > 0; });
  return down;
}

}  // namespace kafka::cli
