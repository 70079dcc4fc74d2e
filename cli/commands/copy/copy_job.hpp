// SPDX-License-Identifier: Apache-2.0
// What the steps of a copy share.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cli/commands/copy/copy_cluster.hpp"
#include "cli/commands/copy/copy_options.hpp"
#include "cli/commands/copy/progress_topic.hpp"
#include "cli/commands/copy/topic_copy.hpp"
#include "cli/session/progress.hpp"

namespace kafka::cli::copying {

class copy_job {
 public:
  /// Connects to both clusters. The arguments must outlive this.
  copy_job(const copy_options& given, interrupts& signals);

  /// Adds a topic, unless it is there.
  topic_copy& add(const std::string& source_name);
  /// The topics that have reached the stage `from`, and have not ended.
  [[nodiscard]] topic_list active(topic_stage from = topic_stage::selected);
  [[nodiscard]] topic_list in_stage(topic_stage stage);
  [[nodiscard]] topic_copy& with_target(std::string_view name);
  /// The selected partitions of a topic's source.
  [[nodiscard]] std::vector<topic_partition> selected(const topic_copy& topic) const;
  [[nodiscard]] bool is_selected(std::int32_t partition) const;

  /// The only way to change a stage.
  void advance(const topic_list& moved, topic_stage stage);
  /// Gives up a topic. The others continue.
  void end(topic_copy& topic, const std::string& cause, topic_stage stage = topic_stage::failed);
  /// The same for topics of `cluster`, which is `source` or `target`.
  void end(const copy_cluster& cluster, const topic_failures& failed);
  [[nodiscard]] std::size_t ended_count() const noexcept { return ended_count_; }
  /// Whether the run is about one topic, whose error is then that of the command.
  [[nodiscard]] bool is_single() const noexcept { return topics.size() == 1 && !options.follows_new; }
  /// Throws std::runtime_error if a topic has ended, or if there are findings that the options do not accept.
  void conclude(const findings& found = {});

  /// Prints the topic's findings, and ends it if the options do not accept all of them.
  void report(topic_copy& topic);
  /// Prints each text once, even with --quiet.
  void warn(const std::string& text);
  /// Prints each text once, as a notice.
  void inform(const std::string& text);
  /// Collects a warning that continues "the target NAME", so that print_target_warnings needs one line for many topics.
  void warn_about_target(const topic_copy& topic, const std::string& text);
  void print_target_warnings();
  /// For a record of this age, in milliseconds, that is written in a transaction.
  void warn_about_markers(std::int64_t age);

  const copy_options& options;
  interrupts& interrupted;
  copy_cluster source;
  copy_cluster target;
  progress_topic progress;
  /// By the name of the source.
  std::map<std::string, topic_copy, std::less<>> topics;
  /// From -z or the target's properties.
  const std::optional<compression> fixed_codec;
  /// See run_claim::run.
  const std::string run;
  /// Unknown until the first producer has started.
  std::optional<bool> uses_transactions;
  bool gets_producer_ids = true;
  /// Whether the only topic has the transactional id of 0.6.0, because the target allows no other.
  bool uses_copy_id = false;
  /// The codecs whose producers may have left a transaction open, or requests without a response.
  std::set<compression> unsettled;
  /// Whether the target is slow to respond to records outside transactions, and so may append them long after a kill.
  std::atomic<bool> is_stalled = false;
  /// The committed records, and the size of their keys and values.
  work_done done;

 private:
  /// Prints all findings but the last that the options do not accept, and returns that one.
  [[nodiscard]] std::string refusal_in(const findings& found);

  interrupts::guard closing_;
  std::set<std::string> warnings_;
  std::map<std::string, std::vector<std::string>> target_warnings_;
  std::size_t ended_count_ = 0;
  bool has_warned_about_markers_ = false;
};

/// Differs for each run, so that runs with different topics do not fence each other; see topic_claims.
[[nodiscard]] std::string transactional_id(const copy_options& options, const std::string& run, compression codec);

}  // namespace kafka::cli::copying
