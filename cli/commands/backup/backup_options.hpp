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
  /// These two are only for `restore`.
  bool dry_run = false;
  bool keep_records = false;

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

}  // namespace kafka::cli::backups
