// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/backup/group_lookup.hpp"

#include "cli/session/topic_offsets.hpp"

namespace kafka::cli::backups {
namespace {

std::vector<topic_description> describe(admin_session& admin, const std::vector<topic_partition>& partitions) {
  std::vector<std::string> names;
  for (const topic_partition& where : partitions) {
    if (names.empty() || names.back() != where.topic) names.push_back(where.topic);
  }
  error ignored;
  return admin->describe_topics(names, ignored);
}

group_lookup::result look_up(admin_session& admin, const std::vector<topic_partition>& partitions, bool omits_groups) {
  group_lookup::result found;
  auto stable = std::async(std::launch::async, [&] { return ends_of(admin, partitions, true); });
  if (!omits_groups) found.groups = fetch_groups(admin, partitions, found.gaps);
  found.stable = stable.get();
  if (found.groups.empty()) return found;
  std::vector<topic_partition> answered = partitions;  // the others would only time out again
  std::erase_if(answered, [&](const topic_partition& where) { return !found.stable.contains(where); });
  auto ends = std::async(std::launch::async, [&] { return ends_of(admin, answered, false); });
  found.topics = describe(admin, partitions);
  found.ends = ends.get();
  return found;
}

}  // namespace

partition_offsets ends_of(admin_session& admin, const std::vector<topic_partition>& partitions, bool read_committed) {
  const std::vector<assignment> queries = queries_at(partitions, position::newest());
  partition_offsets ends;
  error ignored;
  for (const offset_result& each : admin->list_offsets(queries, read_committed, ignored)) {
    if (!each.failure) ends[{each.topic, each.partition}] = each.offset;
  }
  return ends;
}

group_lookup::group_lookup(admin_session& admin, std::vector<topic_partition> partitions, bool omits_groups)
    : admin_(admin),
      result_(std::async(std::launch::async, look_up, std::ref(admin), std::move(partitions), omits_groups)) {}

group_lookup::~group_lookup() {
  if (result_.valid()) (void)admin_->close(std::chrono::milliseconds(0));
}

}  // namespace kafka::cli::backups
