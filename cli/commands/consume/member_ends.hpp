// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <kafka/group_admin.hpp>
#include <kafka/types.hpp>

namespace kafka::cli {

/// How far a member of a group reads: up to the end that each partition had when the member first got it. A partition
/// that it loses and gets again keeps its end, so that reading ends however often the group rebalances.
class member_ends {
 public:
  /// Those of the partitions whose end is not known.
  [[nodiscard]] std::vector<topic_partition> unknown(std::vector<topic_partition> partitions) const;
  /// Notes the end of a partition that is read at `position`, if that is known. Returns false and notes nothing if the
  /// position is after the end: then the consumer is about to reset it, or the partition's new leader is not up to
  /// date.
  bool note(const topic_partition& where, std::optional<std::int64_t> position, std::int64_t end);

  /// The end of the partition if `offset` is not before it.
  [[nodiscard]] std::optional<std::int64_t> passed(const topic_partition& where, std::int64_t offset) const;

 private:
  std::map<topic_partition, std::int64_t> ends_;
};

/// Whether the group has nothing for this member: the rebalance is over, and others have all `wanted` partitions.
[[nodiscard]] bool is_left_out(const group_description& group, const std::string& member_id,
                               const std::vector<topic_partition>& wanted);

}  // namespace kafka::cli
