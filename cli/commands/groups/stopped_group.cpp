// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/groups/stopped_group.hpp"

#include <map>

#include "cli/session/share_groups.hpp"

namespace kafka::cli {

group_type check_idle(admin_session& admin, const std::string& group) {
  const group_description groups = admin->describe_groups({group}).at(0);
  if (groups.failure == broker_errc::group_id_not_found) return group_type::unknown;
  if (groups.failure) throw error(groups.failure);
  if (groups.state == group_state::empty || groups.state == group_state::dead) return groups.type;
  throw error(client_errc::invalid_state,
              "group " + group + " has active members (its state is " + std::string(to_string(groups.state)) +
                  "); stop them first. A static member, or one that has crashed, stays until its session timeout");
}

std::map<topic_partition, std::int64_t> offsets_before(admin_session& admin, const std::string& group, bool is_share) {
  std::map<topic_partition, std::int64_t> before;
  for (const group_offset_result& each : stored_offsets(admin, group, is_share)) {
    if (each.failure) throw error(each.failure);
    if (each.stored.offset >= 0 || is_share) before[each.stored.partition] = each.stored.offset;
  }
  return before;
}

void store_resets(admin_session& admin, const std::string& group, bool is_share,
                  std::vector<partition_reset>& partitions) {
  std::vector<group_offset> offsets;
  std::map<topic_partition, partition_reset*> sent;
  for (partition_reset& each : partitions) {
    if (each.failure) continue;
    offsets.push_back({each.where, each.after, -1, {}});
    sent.emplace(each.where, &each);
  }
  if (offsets.empty()) return;
  const auto keep = [&](const topic_partition& where, const error& failure) {
    const auto found = sent.find(where);
    if (found != sent.end()) found->second->failure = failure;
  };
  if (is_share) {
    for (const auto& each : admin->alter_share_group_offsets(group, offsets)) keep(each.partition, each.failure);
  } else {
    for (const auto& each : admin->alter_group_offsets(group, offsets)) keep(each.stored.partition, each.failure);
  }
}

}  // namespace kafka::cli
