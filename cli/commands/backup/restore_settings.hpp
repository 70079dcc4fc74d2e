// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "cli/commands/backup/saved_topic.hpp"

namespace kafka::cli::backups {

/// The settings of the target that matter besides copying::keeping_settings. The source's values of these do not.
inline constexpr std::array other_deciding_settings{"compression.type", "max.compaction.lag.ms",
                                                    "message.timestamp.before.max.ms",
                                                    "message.timestamp.difference.max.ms", "segment.bytes"};

/// Inherited settings that a restore can do without. The user may lack the permission to alter them.
inline constexpr std::array optional_settings{"delete.retention.ms", "message.timestamp.type", "min.compaction.lag.ms"};

/// What is known about a topic's settings in the target.
struct target_settings {
  /// The topic's own settings now, and those that the restore is about to set.
  copying::topic_settings present;
  copying::topic_settings wanted;
  copying::topic_settings defaults;
};

struct settings_choice {
  /// What the topic gets in addition to its own settings, or instead of them.
  copying::topic_settings added;
  std::vector<std::string> warnings;
  /// Why brokers would reject, change or remove the records that are to be written.
  std::vector<std::string> rejections;
  /// The age after which the topic deletes records.
  std::int64_t retention_ms = INT64_MAX;
  /// Whether a record may exceed a size limit below that of the source. Only sending it shows that.
  bool may_reject_records = false;
  /// The largest batch that the topic accepts.
  std::int64_t batch_bytes_max = INT64_MAX;
  /// Whether the topic has CreateTime only until its records are written.
  bool ends_with_append_time = false;
  /// The producer's compression.type, if the topic would reject records in batches that it has to recompress.
  std::string required_codec;
};

/// A topic that needs no records gets no settings, unless it is empty. Pure.
[[nodiscard]] settings_choice choose_settings(const std::string& name, const saved_topic& topic,
                                              const target_settings& target, const backup_options& options,
                                              timestamp_ms now);

/// The value that replaces an exceeded `limit` of retention.ms or retention.bytes, if the saved records need `needed`.
[[nodiscard]] std::string raised_retention(const saved_topic& topic, const std::string& key, std::int64_t limit,
                                           std::int64_t needed, const backup_options& options);

}  // namespace kafka::cli::backups
