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
/// For a commit that the coordinator alone shall accept or reject, whichever member owns the partition.
inline constexpr std::uint64_t any_ownership_id = UINT64_MAX;

/// What the group reports to the consumer, in order.
struct assignment_change {
  group::membership_news::kind what{};
  /// For revoking and lost: the partitions that the member gives up or has lost. For assigned: the new partitions.
  std::vector<topic_partition> partitions;
  /// For assigned: the committed offset of each partition, which is -1 if the group has none.
  std::map<topic_partition, group::stored_offset> stored;
  /// For assigned: the partitions without a committed offset, each with the reason why it has none.
  std::map<topic_partition, start_cause> causes;
  /// For assigned: the ownership ids to name in commits of these partitions.
  ownership_ids since;
  /// For lost and failed: the cause.
  error why;
  /// For assigned: offset 0 for each partition in `causes` that was created after this member first saw its topic. The
  /// engine may commit these offsets, because the next owner may be unable to tell that the partitions are new.
  group::offsets::positions appeared = {};
};

}  // namespace kafka::client
