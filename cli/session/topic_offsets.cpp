// SPDX-License-Identifier: Apache-2.0
#include "cli/session/topic_offsets.hpp"

#include "cli/text/table.hpp"

namespace kafka::cli {

std::map<topic_partition, error> without_leader(admin_session& admin, const std::set<topic_partition>& partitions) {
  std::vector<std::string> topics;
  for (const topic_partition& where : partitions) {
    if (topics.empty() || topics.back() != where.topic) topics.push_back(where.topic);
  }
  std::map<topic_partition, error> out;
  for (const topic_description& topic : admin->describe_topics(topics)) {
    for (const partition_description& each : topic.partitions) {
      topic_partition where{topic.name, each.partition};
      if (each.leader < 0 && partitions.contains(where)) out.emplace(std::move(where), each.failure);
    }
  }
  return out;
}

error why_incomplete(admin_session& admin, const std::string& topic, const std::string& what) {
  std::vector<topic_partition> unled;
  error unknown;
  for (const topic_description& reported : admin->describe_topics({topic}, unknown)) {
    for (const partition_description& each : reported.partitions) {
      if (each.leader < 0) unled.push_back({topic, each.partition});
    }
  }
  if (unled.empty()) return {};
  return {broker_errc::coordinator_not_available,
          what + " in " + text_of(unled) + " are missing because no leader is available"};
}

std::map<topic_partition, offset_bounds> look_up_bounds(admin_session& admin,
                                                        const std::set<topic_partition>& partitions) {
  std::map<topic_partition, offset_bounds> bounds;
  for (auto& [where, one] : look_up_bounds(admin, {partitions.begin(), partitions.end()}, {}, {}, false))
    bounds.emplace(where, std::move(one.bounds));
  return bounds;
}

std::map<topic_partition, range_bounds> look_up_bounds(admin_session& admin,
                                                       const std::vector<topic_partition>& partitions,
                                                       std::optional<timestamp_ms> begin,
                                                       std::optional<timestamp_ms> end, bool read_committed) {
  std::vector<assignment> queries;
  for (const topic_partition& where : partitions) {
    queries.push_back({where.topic, where.partition, position::oldest()});
    queries.push_back({where.topic, where.partition, position::newest()});
    if (begin) queries.push_back({where.topic, where.partition, position::since(*begin)});
    if (end) queries.push_back({where.topic, where.partition, position::since(*end)});
  }
  std::map<topic_partition, range_bounds> out;
  if (queries.empty()) return out;
  const std::vector<offset_result> offsets = admin->list_offsets(queries, read_committed);
  auto next = offsets.begin();
  for (const topic_partition& where : partitions) {
    range_bounds& one = out[where];
    const auto take = [&](std::int64_t& to) {
      if (next->failure) one.bounds.failure = next->failure;
      to = next++->offset;
    };
    take(one.bounds.oldest);
    take(one.bounds.newest);
    if (begin) take(one.since_begin);
    if (end) take(one.since_end);
  }
  return out;
}

}  // namespace kafka::cli
