// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/admin/plan_warnings.hpp"

#include <algorithm>
#include <set>

#include "cli/text/table.hpp"

namespace kafka::cli {
namespace {

std::vector<std::string> for_stopped_brokers(std::set<std::int32_t> ids, const std::vector<node>& running,
                                             const char* text) {
  for (const node& each : running) ids.erase(each.id);
  std::vector<std::string> out;
  out.reserve(ids.size());
  for (const std::int32_t id : ids) out.push_back("broker " + std::to_string(id) + text);
  return out;
}

}  // namespace

std::vector<std::string> drain_warnings(const std::vector<topic_description>& topics,
                                        const std::vector<node>& running) {
  std::set<std::int32_t> used;
  for (const topic_description& topic : topics) {
    for (const partition_description& each : topic.partitions) used.insert(each.replicas.begin(), each.replicas.end());
  }
  return for_stopped_brokers(used, running, " is down, so the plan moves its replicas away");
}

std::vector<std::string> rack_warnings(const std::vector<node>& brokers) {
  std::vector<std::string> out;
  for (const node& each : brokers) {
    if (!each.rack.value_or("").empty()) continue;
    out.push_back("broker " + std::to_string(each.id) +
                  " has no broker.rack, so it counts as a rack of its own and may get more replicas than the others");
  }
  if (out.size() == brokers.size()) out.clear();
  return out;
}

std::vector<std::string> start_warnings(const std::vector<replica_placement>& plan, const replicas_by_partition& before,
                                        const std::vector<node>& running) {
  std::set<std::int32_t> added;
  std::vector<topic_partition> lowered;
  for (const replica_placement& each : plan) {
    const auto old = before.find(each.partition);
    if (old == before.end()) continue;
    if (each.replicas->size() < old->second.size()) lowered.push_back(each.partition);
    for (const std::int32_t id : *each.replicas) {
      if (std::ranges::count(old->second, id) == 0) added.insert(id);
    }
  }
  std::vector<std::string> out = for_stopped_brokers(added, running, " is not running, so no move to it can finish");
  std::ranges::sort(lowered);
  if (!lowered.empty()) out.push_back("the plan lowers the replication factor of " + text_of(lowered));
  return out;
}

}  // namespace kafka::cli
