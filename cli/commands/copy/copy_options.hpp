// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/commands/command.hpp"
#include "cli/session/reading_range.hpp"
#include "cli/session/registry_session.hpp"

namespace kafka::cli::copying {

inline constexpr const char* default_progress_topic = "_kafka-cli-copy";

struct copy_options {
  /// The source cluster.
  cluster_options cluster;
  /// The target cluster. With `has_own_target`, it has none of the source's properties; without, it equals `cluster`.
  cluster_options target;
  bool has_own_target = false;
  registry_options source_registry;
  registry_options target_registry;

  std::vector<std::string> topics;
  std::optional<std::string> pattern;
  std::optional<std::string> target_topic;
  /// The partitions to copy from each topic. Empty: all partitions.
  std::vector<std::int32_t> partitions;
  std::string range_text = "oldest";
  reading_range range;
  std::vector<std::string> groups;

  std::string progress_topic = default_progress_topic;
  std::optional<std::string> codec;
  /// The replication factor of the target topics that the command creates. -1: that of the source topic, but at most
  /// the number of the target's brokers.
  std::int16_t replication_factor = -1;
  /// The most records to copy per second. Unset: no limit.
  std::optional<double> rate;
  bool follows = false;
  bool follows_new = false;
  bool cuts_over = false;
  bool appends = false;
  bool forces = false;
  bool without_transactions = false;
  bool dry_run = false;
  bool json = false;
  bool shows_status = false;
  watch_options watch;
};

/// Runs `kafka-cli copy`.
void copy_topics(const copy_options& options, context& work);

}  // namespace kafka::cli::copying
