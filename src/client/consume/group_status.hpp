// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include <kafka/config.hpp>
#include <kafka/types.hpp>

#include "client/cluster/wire.hpp"

namespace kafka::client {

/// What explains why a member of a group waits for long, or has no partitions.
struct group_status {
  /// Of a classic group, in Kafka's words. In these two, it waits for members, which may take minutes.
  std::string state;
  static constexpr std::string_view awaits_joins = "PreparingRebalance";
  static constexpr std::string_view awaits_assignment = "CompletingRebalance";
  /// What other members have, or will get.
  std::set<topic_partition> taken;
  /// Only what they have. Empty during a rebalance, when partitions may be between two members.
  std::set<topic_partition> held;
  bool rebalances = false;
};

[[nodiscard]] any_request ask_status(const std::string& group_id, group_protocol protocol);
/// No value if the coordinator does not tell.
[[nodiscard]] std::optional<group_status> status_in(const any_response& response, const std::string& own_member_id);

}  // namespace kafka::client
