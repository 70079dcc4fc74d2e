// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/types.hpp>

#include "client/consume/start_rule.hpp"
#include "group/membership.hpp"
#include "group/offsets.hpp"

namespace kafka::client {

/// For each partition, the number of the assignment that gave it to this member. A partition may be lost and assigned
/// again before a poll reports the loss. Meanwhile, another member may have read it and committed a higher offset.
using ownership_ids = std::map<topic_partition, std::uint64_t>;
/// For a commit that the coordinator alone shall judge, whoever has the partition.
inline constexpr std::uint64_t any_ownership_id = UINT64_MAX;

/// What the group reports to the consumer, in order.
struct assignment_change {
  group::membership_news::kind what{};
  /// Revoking and lost: the partitions that go. Assigned: the new partitions, with their stored offsets below.
  std::vector<topic_partition> partitions;
  /// For assigned: the stored offset of each partition; -1: nothing is stored.
  std::map<topic_partition, group::stored_offset> stored;
  /// For assigned: the partitions without a stored offset.
  std::map<topic_partition, start_cause> causes;
  /// For assigned: the ownership ids to name in commits of these partitions.
  ownership_ids since;
  /// For lost and failed.
  error why;
  /// For assigned: offset 0 for those of `causes` that are newer than this member, which its successor may not see.
  group::offsets::positions appeared = {};
};

}  // namespace kafka::client
