// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "cli/commands/backup/saved_topic.hpp"

namespace kafka::cli::backups {

/// The settings that decide whether a topic accepts and keeps the saved records.
inline constexpr std::array deciding_settings{"cleanup.policy",
                                              "compression.type",
                                              "max.message.bytes",
                                              "message.timestamp.after.max.ms",
                                              "message.timestamp.before.max.ms",
                                              "message.timestamp.difference.max.ms",
                                              "message.timestamp.type",
                                              "retention.bytes",
                                              "retention.ms"};

struct settings_choice {
  /// What the topic gets in addition to its own settings, or instead of them.
  copying::topic_settings added;
  std::vector<std::string> warnings;
  /// Why brokers would reject records.
  std::vector<std::string> rejections;
  /// The age after which the topic deletes records.
  std::int64_t retention_ms = INT64_MAX;
};

/// `own`: what cluster.yaml or the target sets for the topic. `defaults`: what it inherits in the target, as far as
/// that is known. A topic with records gets no settings. Pure.
[[nodiscard]] settings_choice choose_settings(const std::string& name, const saved_topic& topic,
                                              const copying::topic_settings& own, copying::topic_settings defaults,
                                              bool keep_records, timestamp_ms now);

}  // namespace kafka::cli::backups
