// SPDX-License-Identifier: Apache-2.0
// The rule: a backup has the records that were committed before it started, each key of a compacted topic, and whole
// transactions, except for those that commit later, in the topics that a warning names. Nothing else excuses a
// difference after exit code 0. After exit code 1, a directory that remains may lack only what the errors name.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "copy/migration.hpp"
#include "copy/topic_configs.hpp"

namespace kafka::test {

inline constexpr std::array group_names{"billing", "audit"};

/// What a group had committed when a backup started, and when it had ended.
struct saved_group {
  std::optional<std::int64_t> first;
  std::int64_t last = 0;
};

struct saved_partition {
  /// By their numbers, as the source had them.
  std::map<int, fake_record> records;
  std::map<std::string, saved_group> groups;
};

struct saved_topic {
  std::vector<saved_partition> partitions;
  config_values configs;
};

struct saved_backup {
  std::string directory;
  std::map<std::string, saved_topic> topics;
};

/// Judges one run of `backup`.
class backup_judge {
 public:
  /// Starts the run. No `topics`: all.
  backup_judge(migration& both, std::string directory, const words& topics, words options);

  /// Call it before a topic is deleted.
  void keep_topic(const std::string& name);
  /// Call it when the run has ended. Returns the backup if the run has left one.
  [[nodiscard]] std::optional<saved_backup> judge_exit(bool is_disturbed);
  [[nodiscard]] cli_process& process() const { return *process_; }

 private:
  /// A topic at the end of the run, or just before its deletion.
  struct topic_state {
    source_topic known;
    config_values configs;
    /// The numbers of the records that it still has.
    std::set<int> held;
  };
  /// The numbers in a topic's file, by partition.
  using file_numbers = std::map<int, std::vector<int>>;

  [[nodiscard]] topic_state state_of(const std::string& name) const;
  /// Of the topics that have had this name during the run, the one from which these records are.
  [[nodiscard]] topic_state origin_of(const std::string& name, const file_numbers& numbers) const;
  /// Whether the run has failed, and one of its errors has both phrases.
  [[nodiscard]] bool admits(std::string_view subject, std::string_view cause) const;
  [[nodiscard]] bool has_line_with(std::string_view subject, std::string_view cause) const;
  /// Frees the restores from positioning the groups that the run admits to lack.
  void excuse_groups(saved_backup& saved) const;
  void judge_failure(bool is_disturbed) const;
  /// Whether the source was written or has lost something since the run started.
  [[nodiscard]] bool has_changed() const;
  [[nodiscard]] saved_partition judge_partition(const topic_partition& where, const topic_state& origin,
                                                const std::vector<int>& numbers) const;
  void judge_missing(const topic_partition& where, const topic_state& origin, const saved_partition& saved) const;
  void judge_transactions(const saved_backup& saved, const std::map<std::string, topic_state>& origins) const;

  migration& both_;
  const std::string directory_;
  const words selected_;
  /// The source when the run started.
  const std::map<std::string, source_topic> at_start_ = both_.topics;
  const int next_number_ = both_.next_number;
  std::map<std::string, std::vector<topic_state>> deleted_;
  /// Otherwise, an injected bug is left to the judge of the restores.
  const bool takes_injection_ = chance(50);
  cli_process* process_ = nullptr;
};

}  // namespace kafka::test
