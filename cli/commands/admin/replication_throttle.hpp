// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/commands/admin/replica_moves.hpp"
#include "cli/session/admin_session.hpp"

namespace kafka::cli {

/// Whether the cluster has certainly not carried out a request that failed in this way.
[[nodiscard]] bool is_rejection(const error& failure);

/// The throttle of one `reassign start` (KIP-73). It has to be in place before the cluster accepts or rejects the
/// moves.
class move_throttle {
 public:
  /// The arguments must outlive this.
  move_throttle(admin_session& admin, const std::vector<replica_placement>& moves, const replicas_by_partition& before)
      : admin_(admin), moves_(moves), before_(before) {}

  /// Limits how many bytes a second each broker sends and takes for the moves. Keeps a limit that brokers have already
  /// for other moves, but for its value. Throws kafka::error, and may then have changed some brokers and topics.
  void apply(std::int64_t bytes_per_second);
  /// Gives brokers and topics the settings that they had before apply(), except what the moves `kept` need. Prints a
  /// warning for each that may keep its throttle.
  void withdraw(const std::vector<replica_placement>& kept);

 private:
  admin_session& admin_;
  const std::vector<replica_placement>& moves_;
  const replicas_by_partition& before_;
  /// The earlier settings of what apply() may have changed.
  std::vector<config_description> earlier_;
};

struct throttle_changes {
  std::vector<config_resource> changed = {};
  /// One error for each broker or topic that could not be read or changed. The others are changed regardless.
  std::vector<error> failed = {};
  /// Of unlimit_partitions: other replicas stay throttled, so the brokers keep their limits.
  bool leaves_others = false;
};

/// Changes the limit of all running brokers that have one. Throws kafka::error.
throttle_changes change_replication_limit(admin_session& admin, std::int64_t bytes_per_second);

/// Removes all such limits from the running brokers and from the topics. Throws kafka::error.
throttle_changes unlimit_replication(admin_session& admin);

/// Takes these partitions out of the throttled replicas of their topics, and with the last ones removes the
/// limits of the brokers. If it finds no such throttle, what it cannot read causes only a warning. Throws kafka::error.
throttle_changes unlimit_partitions(admin_session& admin, const std::vector<replica_placement>& moves);

}  // namespace kafka::cli
