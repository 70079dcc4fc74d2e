// SPDX-License-Identifier: Apache-2.0
// The committed offsets of groups in a backup. README.md describes their file.
#pragma once

#include "cli/commands/backup/saved_topic.hpp"
#include "cli/commands/settings/report.hpp"

namespace kafka::cli::backups {

inline constexpr const char* groups_file = "groups";
/// Offsets in the source, by group.
using saved_groups = std::map<std::string, std::vector<group_offset>>;

/// The offsets of all groups in these sorted partitions. Warns about those that cannot be read, and throws only after a
/// signal. Once `is_late` returns true, it omits the groups after the current batch.
[[nodiscard]] saved_groups fetch_groups(admin_session& admin, const std::vector<topic_partition>& partitions,
                                        const std::function<bool()>& is_late);
/// The text of the file. It omits groups without offsets.
[[nodiscard]] std::string to_lines(const saved_groups& groups);

/// The groups that `options` select, with their offsets in `topics`, and notes those offsets there for check_files().
/// Throws std::runtime_error if the file is damaged, or lacks a named group.
[[nodiscard]] saved_groups read_groups(const backup_options& options, saved_topics& topics,
                                       const interrupts& interrupted);

/// Why each group cannot be positioned now. Omits those that can.
[[nodiscard]] std::map<std::string, std::string> obstacles_of(const saved_groups& groups, admin_session& admin);
/// Commits the offset of each group's next unprocessed record, unless the group is further already. `logs` are the
/// partitions after the restore. Adds a problem for each group that fails.
void position_groups(const saved_groups& groups, const saved_topics& topics, const copying::partition_spans& logs,
                     admin_session& admin, settings::problem_log& problems);

}  // namespace kafka::cli::backups
