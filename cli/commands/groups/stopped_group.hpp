// SPDX-License-Identifier: Apache-2.0
// Changes the offsets of a group that has no members.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "cli/commands/groups/offset_reset_plan.hpp"
#include "cli/session/admin_session.hpp"

namespace kafka::cli {

/// Throws if the group has members. They would continue at their own positions and commit those, which would undo the
/// change. Returns the kind of the group, which is unknown if the group does not exist.
[[nodiscard]] group_type check_idle(admin_session& admin, const std::string& group);

/// The offsets that the group has, by partition. That of a share group is -1 until it has acknowledged a record.
[[nodiscard]] std::map<topic_partition, std::int64_t> offsets_before(admin_session& admin, const std::string& group,
                                                                     bool is_share);

/// Commits `after` of the partitions without a failure, and gives those that the broker refuses their failure. This
/// also clears the progress that the group has stored beyond these offsets.
void store_resets(admin_session& admin, const std::string& group, bool is_share,
                  std::vector<partition_reset>& partitions);

}  // namespace kafka::cli
