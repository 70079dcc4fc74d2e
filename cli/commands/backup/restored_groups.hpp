// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "cli/commands/backup/saved_groups.hpp"
#include "cli/commands/settings/report.hpp"

namespace kafka::cli::backups {

/// Positions the saved groups in the target. Each call adds a problem for each group that fails, and throws
/// kafka::error if a lookup fails as a whole.
class restored_groups {
 public:
  /// The references must outlive this.
  restored_groups(const saved_groups& groups, const saved_topics& topics, settings::problem_log& problems,
                  const cluster_options& cluster, interrupts& interrupted);

  /// Changes nothing.
  void check();
  /// Moves each offset that is beyond the end of a partition with missing records to the first saved record. It is from
  /// an earlier topic of that name, and would look like progress once the records are written.
  void rewind_stale_offsets();
  /// Commits the offset of each group's next unprocessed record, unless the group is further already. `logs` are the
  /// partitions after the restore.
  void position(const partition_spans& logs);

 private:
  using offset_map = std::map<topic_partition, group_offset>;
  using reached_offsets = std::map<topic_partition, std::int64_t>;
  /// Chooses what to commit for a group, from its translated offsets and those that it has in the target.
  using choice =
      std::function<std::vector<group_offset>(const std::string& group, offset_map wanted, const reached_offsets&)>;

  /// The groups without members. Adds a problem for each other one.
  std::vector<group_query> idle_groups();
  /// Returns for each group that has not failed whether it was moved.
  std::map<std::string, bool> move(const choice& choose);
  void fail(const std::string& group, const std::string& why);

  const saved_groups& groups_;
  const saved_topics& topics_;
  settings::problem_log& problems_;
  /// Exists if there are groups. A coordinator may have many commits to work through, so this has a long timeout.
  std::optional<admin_session> admin_;
};

}  // namespace kafka::cli::backups
