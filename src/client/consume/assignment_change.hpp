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

/// For each partition, an id that is new each time the group assigns it to this member. Commits name the id, so that
/// outdated ones can be rejected: a partition may be lost and assigned again before a poll reports the loss, and
/// another member may have committed a higher offset meanwhile.
using ownership_ids = std::map<topic_partition, std::uint64_t>;
/// An ownership id that skips the client's check of ownership, so that only the coordinator accepts or rejects the
/// commit.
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
  /// For assigned: offset 0 for each partition in `causes` that was created after this member first saw its topic,
  /// which includes all partitions of a recreated topic and, after a failover, of the known topics. The engine may
  /// commit these offsets, because the next owner may be unable to tell that the partitions are new.
  group::offsets::positions appeared = {};
};

}  // namespace kafka::client
