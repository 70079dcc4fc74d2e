// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/session/admin_session.hpp"

namespace kafka::cli {

/// The first offset of a partition, and the one that its next record will get.
struct offset_bounds {
  std::int64_t oldest = -1;
  std::int64_t newest = -1;
  /// Why an offset is unknown (-1).
  error failure;
};

/// The bounds of a partition, and of a range of time in it.
struct range_bounds {
  offset_bounds bounds;
  /// The first offsets at or after the requested times. -1 if there is no such record, or if no time was requested.
  std::int64_t since_begin = -1;
  std::int64_t since_end = -1;
};

/// Which of these partitions have no leader, and the broker's reason. If the offsets of all were asked for together,
/// those of the others would not be found either.
[[nodiscard]] std::map<topic_partition, error> without_leader(admin_session& admin,
                                                              const std::set<topic_partition>& partitions);

/// Why a list of groups or transactions is incomplete although every broker has answered: it lacks what the partitions
/// of this internal topic hold that have no leader. No error if all have one, or if nothing is known of the topic.
/// `what` is missing.
[[nodiscard]] error why_incomplete(admin_session& admin, const std::string& topic, const std::string& what);

/// Looks up the bounds of all these partitions with one call. `read_committed`: the newest offset is the last stable
/// one, where read_committed consumers stop. Throws kafka::error only if the call failed for all of them.
[[nodiscard]] std::map<topic_partition, range_bounds> look_up_bounds(admin_session& admin,
                                                                     const std::vector<topic_partition>& partitions,
                                                                     std::optional<timestamp_ms> begin,
                                                                     std::optional<timestamp_ms> end,
                                                                     bool read_committed);

/// Looks up the bounds of partitions at their leaders. Throws kafka::error only if the call failed for all of them.
[[nodiscard]] std::map<topic_partition, offset_bounds> look_up_bounds(admin_session& admin,
                                                                      const std::set<topic_partition>& partitions);

/// The queries of admin::list_offsets for the same position in each of these partitions.
template <class Partitions>
[[nodiscard]] std::vector<assignment> queries_at(const Partitions& partitions, const position& wanted) {
  std::vector<assignment> queries;
  queries.reserve(partitions.size());
  for (const topic_partition& where : partitions) queries.push_back({where.topic, where.partition, wanted});
  return queries;
}

}  // namespace kafka::cli
