// SPDX-License-Identifier: Apache-2.0
// The state that all steps of one `kafka-cli copy` process share: the options, both clusters, the progress topic and
// the copied topics.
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

  /// Returns the topic with this source name, after adding it to `topics` if it is missing.
  topic_copy& add(const std::string& source_name);
  /// The topics in the stage `from` or a later one, except those that are no longer copied (`topic_copy::has_ended`).
  [[nodiscard]] topic_list active(topic_stage from = topic_stage::selected);
  [[nodiscard]] topic_list in_stage(topic_stage stage);
  [[nodiscard]] topic_copy& with_target(std::string_view name);
  /// The partitions of the source topic that -p selects; without -p, all its partitions.
  [[nodiscard]] std::vector<topic_partition> selected(const topic_copy& topic) const;
  [[nodiscard]] bool is_selected(std::int32_t partition) const;

  /// Moves the topics to a later stage. No other function changes a topic's stage.
  void advance(const topic_list& moved, topic_stage stage);
  /// Stops copying a topic because of `cause`. The other topics are still copied.
  void end(topic_copy& topic, const std::string& cause, topic_stage stage = topic_stage::failed);
  /// Stops copying each topic in `failed`, whose keys are topic names in `cluster`. `cluster` is `source` or `target`.
  void end(const copy_cluster& cluster, const topic_failures& failed);
  [[nodiscard]] std::size_t ended_count() const noexcept { return ended_count_; }
  /// Whether the command copies only one topic. That topic's error then becomes the error of the command.
  [[nodiscard]] bool is_single() const noexcept { return topics.size() == 1 && !options.follows_new; }
  /// Throws std::runtime_error if copying any topic was given up, or if `found` has a problem that the options
  /// (--force, --append) do not accept.
  void conclude(const findings& found = {});

  /// Reports the problems in `topic.found`, and stops copying the topic unless the options (--force, --append) accept
  /// all of them.
  void report(topic_copy& topic);
  /// Prints a warning, even with --quiet, unless this job has printed the same text before.
  void warn(const std::string& text);
  /// Prints a notice, unless this job has printed the same text before.
  void inform(const std::string& text);
  /// Collects a warning for print_target_warnings, which prints one line for all topics with the same text. `text` is
  /// the rest of a sentence that begins with "the target NAME".
  void warn_about_target(const topic_copy& topic, const std::string& text);
  void print_target_warnings();
  /// Warns once that transaction markers get the time of the copy, if `age` is above a minute. `age` is that of a
  /// record that is copied in a transaction, in milliseconds.
  void warn_about_markers(std::int64_t age);

  const copy_options& options;
  interrupts& interrupted;
  copy_cluster source;
  copy_cluster target;
  progress_topic progress;
  /// All topics of this job by the name of the source topic, including those that are no longer copied.
  std::map<std::string, topic_copy, std::less<>> topics;
  /// The codec that -z or the target's properties select for all topics. Unset: each topic keeps its source's codec.
  const std::optional<compression> fixed_codec;
  /// The random id of this run of the command. It is part of the transactional ids, and identifies the run in the
  /// progress topic.
  const std::string run;
  /// Whether records are copied in transactions. Unset until the first producer for copied records has started.
  std::optional<bool> uses_transactions;
  bool gets_producer_ids = true;
  /// There is one producer for each codec. This set has the codecs whose producers may have left a transaction open, or
  /// requests without a response.
  std::set<compression> unsettled;
  /// Whether a copy without transactions has been waiting 1.5 seconds or more for the target's responses. The target
  /// may then append the pending records long after this process has been killed. The heartbeats in the progress topic
  /// carry this flag, so that a process that takes over waits longer.
  std::atomic<bool> is_stalled = false;
  /// The number of committed records, and the size of their keys and values.
  work_done done;

 private:
  /// Returns the text of the last finding that the options (--force, --append) do not accept, or an empty string.
  /// Prints all other findings.
  [[nodiscard]] std::string refusal_in(const findings& found);

  interrupts::guard closing_;
  std::set<std::string> warnings_;
  std::map<std::string, std::vector<std::string>> target_warnings_;
  std::size_t ended_count_ = 0;
  bool has_warned_about_markers_ = false;
};

/// The transactional id of the producer for `codec`. It contains `run`, the random id of a run of the command, so that
/// concurrent copies of different topics do not fence each other.
[[nodiscard]] std::string transactional_id(const copy_options& options, const std::string& run, compression codec);

}  // namespace kafka::cli::copying
