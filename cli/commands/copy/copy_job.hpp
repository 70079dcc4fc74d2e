// SPDX-License-Identifier: Apache-2.0
// What the steps of a copy share.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/commands/copy/copy_cluster.hpp"
#include "cli/commands/copy/copy_options.hpp"
#include "cli/commands/copy/progress_topic.hpp"

namespace kafka::cli::copying {

struct partition_copy {
  /// The last page as it is committed, and as it will be.
  std::optional<progress_page> stored = {};
  progress_page page = {};
  /// The source offset at which reading ends, unless the copy follows the source. A range of time ends at `likely_end`
  /// if timestamps ascend.
  std::int64_t end = 0;
  std::int64_t likely_end = 0;
  position start = position::oldest();
  /// Whether the record at `page.next` is outside the range. A later run with a wider range must begin there.
  bool is_held = false;

  /// Where this command began, and the records of its committed transactions.
  std::int64_t first = 0;
  std::int64_t read = 0;
  std::int64_t written = 0;
};

struct topic_copy {
  /// See copy_name.
  std::string name = {};
  topic_description source = {};
  /// Has only its name while it is missing.
  topic_description target = {};
  std::optional<new_topic> to_create = {};
  topic_settings target_settings = {};
  std::map<std::int32_t, partition_copy> partitions = {};
};

class copy_job {
 public:
  /// Connects to both clusters. The arguments must outlive this.
  copy_job(const copy_options& given, interrupts& signals);

  /// Prints the findings. Throws std::runtime_error if the options do not accept all of them.
  void report(const findings& found);
  /// Prints each text once, even with --quiet.
  void warn(const std::string& text);

  /// The selected partitions of a topic's source.
  [[nodiscard]] std::vector<topic_partition> selected(const topic_copy& topic) const;
  /// Does not depend on the range or on other topics, so that a run fences every earlier one that shares its progress.
  [[nodiscard]] std::string transactional_id(const topic_copy& topic) const {
    return options.progress_topic + ':' + topic.name;
  }

  const copy_options& options;
  interrupts& interrupted;
  copy_cluster source;
  copy_cluster target;
  progress_topic progress;
  std::vector<topic_copy> topics;
  /// Unknown until the first producer has started.
  std::optional<bool> uses_transactions;
  bool gets_producer_ids = true;

 private:
  interrupts::guard closing_;
  std::set<std::string> warnings_;
};

}  // namespace kafka::cli::copying
