// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "cli/commands/command.hpp"
#include "cli/session/topic_choice.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli::backups {

struct backup_options {
  cluster_options cluster = {};
  std::string directory = {};
  std::vector<std::string> topics = {};
  std::optional<std::string> pattern = {};
  /// Only for `backup`, and only names the default.
  bool waits_for_groups = true;
  /// `backup` saves no groups, and `restore` positions none.
  bool omits_groups = false;
  /// These are only for `restore`.
  bool dry_run = false;
  /// With neither of these, a retention limit that saved records exceed is raised.
  bool keep_records = false;
  bool keep_limits = false;
  std::vector<std::string> excluded = {};
  /// No list, or an empty one, selects all groups.
  std::optional<std::vector<std::string>> groups = {};

  [[nodiscard]] bool selects_topics() const { return !topics.empty() || pattern; }
};

inline void declare_selection(const command& of, backup_options& to) {
  of.add("DIRECTORY", to.directory, "The directory of the backup").required();
  of.add("TOPIC,-t,--topic", to.topics, "Only these topics, and no ACLs or quotas");
  of.add("--pattern", to.pattern, "The same for the topics whose full name matches this regular expression");
}

inline void check_options(backup_options& options) {
  if (options.directory.empty()) throw usage_error("the name of the directory is empty");
  if (options.selects_topics()) check_names_or_pattern(options.topics, options.pattern);
}

/// For waits that brokers end by themselves: by default, they abort an abandoned transaction within 70 seconds, and
/// give up on a lagging replica within 45.
inline cluster_options with_long_timeout(cluster_options options) {
  if (!std::exchange(options.timeout_given, true)) options.timeout = std::chrono::seconds(90);
  return options;
}

}  // namespace kafka::cli::backups
