// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/consume/member_ends.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace kafka::cli {

std::vector<topic_partition> member_ends::unknown(std::vector<topic_partition> partitions) const {
  std::erase_if(partitions, [this](const topic_partition& where) { return ends_.contains(where); });
  return partitions;
}

bool member_ends::note(const topic_partition& where, std::optional<std::int64_t> position, std::int64_t end) {
  if (position && *position > end) return false;
  ends_.emplace(where, end);
  return true;
}

std::optional<std::int64_t> member_ends::passed(const topic_partition& where, std::int64_t offset) const {
  const auto found = ends_.find(where);
  return found != ends_.end() && offset >= found->second ? std::optional(found->second) : std::nullopt;
}

bool is_left_out(const group_description& group, const std::string& member_id,
                 const std::vector<topic_partition>& wanted) {
  if (group.state != group_state::stable) return false;
  bool is_member = false;
  std::set<topic_partition> taken;
  for (const described_member& each : group.members) {
    if (each.member_id == member_id) {
      is_member = each.assignment.empty() && (!each.target || each.target->empty());
    } else {
      taken.insert(each.assignment.begin(), each.assignment.end());
    }
  }
  return is_member &&
         std::all_of(wanted.begin(), wanted.end(), [&](const topic_partition& where) { return taken.contains(where); });
}

}  // namespace kafka::cli
