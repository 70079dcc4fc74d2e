// SPDX-License-Identifier: Apache-2.0
// The files cluster.yaml and quotas of a backup. README.md describes them.
#pragma once

#include "cli/commands/backup/saved_topic.hpp"

namespace kafka::cli::backups {

inline constexpr const char* quotas_file = "quotas";

/// Removes the quotas that cluster.yaml cannot express, and returns them as the text of `quotas_file`.
[[nodiscard]] std::string take_other_quotas(settings::resources& state);
/// Removes and returns the ACLs that it cannot express.
[[nodiscard]] std::vector<acl_binding> take_unknown_acls(settings::resources& state);
/// The text of cluster.yaml. Throws std::runtime_error if it is too large for a restore.
[[nodiscard]] std::string to_settings_file(const settings::resources& state);
/// Adds a comment to that text with the number of `lines` in another file.
void announce(std::string& settings_text, const char* file, std::string_view lines);

/// Reads both files. `files` has the path of cluster.yaml, to which the result refers. Throws std::runtime_error or
/// usage_error for a damaged file.
[[nodiscard]] settings::resources read_settings(const std::vector<std::string>& files, const std::string& directory,
                                                const saved_topics& counted, const interrupts& interrupted);

}  // namespace kafka::cli::backups
