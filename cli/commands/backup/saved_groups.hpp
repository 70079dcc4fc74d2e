// SPDX-License-Identifier: Apache-2.0
// The committed offsets of groups in a backup. README.md describes their file.
#pragma once

#include "cli/commands/backup/saved_topic.hpp"

namespace kafka::cli::backups {

inline constexpr const char* groups_file = "groups";
/// Offsets in the source, by group.
using saved_groups = std::map<std::string, std::vector<group_offset>>;

/// The offsets of all groups in these sorted partitions. Warns about the groups that this user may not describe, and
/// adds to `gaps` why any others are missing. Throws only after a signal.
[[nodiscard]] saved_groups fetch_groups(admin_session& admin, const std::vector<topic_partition>& partitions,
                                        std::vector<std::string>& gaps);
/// The text of the file. It omits groups without offsets.
[[nodiscard]] std::string to_lines(const saved_groups& groups);

/// The groups that `options` select, with their offsets in `topics`, and notes those offsets there for check_files().
/// Throws std::runtime_error if the file is damaged, or lacks a named group.
[[nodiscard]] saved_groups read_groups(const backup_options& options, saved_topics& topics,
                                       const interrupts& interrupted);

}  // namespace kafka::cli::backups
