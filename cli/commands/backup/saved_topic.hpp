// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "cli/commands/backup/backup_options.hpp"
#include "cli/commands/copy/copy_cluster.hpp"
#include "cli/commands/settings/resources.hpp"
#include "cli/session/progress.hpp"

namespace kafka::cli::backups {

/// The key in saved_topic::partitions for edited records without a partition, which the producer chooses.
inline constexpr std::int32_t any_partition = -1;

/// The line of TOPIC.cfg that identifies the saved topic. It is a comment, so that earlier releases ignore it.
inline constexpr std::string_view id_prefix = "# topic id ";
[[nodiscard]] inline std::string id_line_of(const uuid& id) {
  return std::string(id_prefix) + id.str();
}

struct saved_partition {
  std::int64_t records = 0;
  std::int64_t line_bytes = 0;
  /// The partition in the target before the restore, and its last record.
  offset_span log = {};
  std::optional<std::size_t> last_hash = {};
  /// -1 if the broker has set it.
  timestamp_ms last_timestamp = -1;
  bool has_append_time = false;
  /// The numbers of the saved records, from 1, that equal that last record, and whether their timestamps do too. Only
  /// the numbers that the offsets suggest are compared.
  std::map<std::int64_t, bool> matches = {};
  /// Whether that record also equals a later saved one than the size of the log suggests.
  bool matches_later = false;
  /// How many records an earlier restore has written.
  std::int64_t restored = 0;
  /// The source offset of the last record. INT64_MAX once an edited record has none, or breaks their order.
  std::int64_t last_offset = -1;
  /// From this source offset on, the records have consecutive offsets.
  std::int64_t gapless_from = 0;

  /// The offset in the target of its first saved record.
  [[nodiscard]] std::int64_t first_offset() const { return log.to - restored; }
};

/// A topic of a backup, and what the target has of it.
struct saved_topic {
  /// Of its files, without their extensions. Empty if only cluster.yaml has the topic.
  std::string path = {};
  std::int64_t records = 0;
  /// Its settings in the source, as far as the backup has them, and those of them that it inherited.
  copying::topic_settings in_source = {};
  copying::topic_settings inherited = {};
  std::map<std::int32_t, saved_partition> partitions = {};
  /// A timestamp before 1970 never makes its segment overdue, so those have a minimum of their own.
  timestamp_ms earliest = INT64_MAX;
  std::optional<timestamp_ms> earliest_before_1970 = {};
  timestamp_ms latest = 0;
  bool has_null_key = false;
  /// Whether an edit has removed the timestamp of a line.
  bool lacks_timestamps = false;
  /// The sizes of its largest batch of one record, without and with compression. They cover only the records that
  /// may exceed `measured_above`.
  std::int64_t largest_bytes = 0;
  std::int64_t largest_compressed = 0;
  std::int64_t measured_above = INT64_MAX;
  /// Of all records, in bytes. No record is larger.
  std::int64_t longest_line = 0;
  /// For each partition and each offset that a group has committed there: the number of records that are before this
  /// offset, but not before a lower one.
  std::map<std::int32_t, std::map<std::int64_t, std::int64_t>> committed = {};
  /// The size of the file, relative to that of its lines.
  double compression_ratio = 1;
  /// In the target before the restore: its partitions, its offsets, and how many saved records are still to be written.
  std::int32_t existing_partitions = 0;
  std::int64_t existing_records = 0;
  std::int64_t missing = 0;
  /// Its id in the target when its settings were last compared.
  uuid id = {};
  /// Its id_line_of() in the source. Empty before release 0.11.0 and Kafka 2.8.
  std::string source_id_line = {};
  /// The age after which the target deletes records.
  std::int64_t retention_ms = INT64_MAX;
  /// See settings_choice.
  bool may_reject_records = false;
  std::int64_t batch_bytes_max = INT64_MAX;
  bool ends_with_append_time = false;
  std::string required_codec = {};

  /// Whether the target is the very topic that was saved. Without an id: whether its logs reach the saved offsets,
  /// which restored logs only do if these began at 0 and had no gaps.
  [[nodiscard]] bool may_be_original() const;
};
using saved_topics = std::map<std::string, saved_topic>;

/// What to do about damage to a file that all topics need, and to one of a single topic.
inline constexpr const char* correct_file = "; correct that file, or use an intact backup";
inline constexpr const char* omit_topic = "; use an intact backup, or name the topics that are intact";
/// Throws std::runtime_error.
[[noreturn]] void refuse(const std::string& damage, const char* remedy = omit_topic);
/// False for an empty file.
[[nodiscard]] bool ends_with_line_feed(const std::string& path);

/// The functions that read files throw std::runtime_error for a damaged backup. `take` throws one for a wrong line, and
/// the error ends with `remedy`. Returns the size of the file.
std::uint64_t read_lines(const std::string& path, const char* remedy, const interrupts& interrupted,
                         const std::function<void(std::string_view)>& take);

/// How the comment of cluster.yaml begins that gives the number of lines in another file.
[[nodiscard]] inline std::string line_count_comment(const char* file) {
  return std::string("# kafka-cli backup: lines in ") + file + ": ";
}
/// Calls `take` for each line of a file that a backup has only if there is something to put into it. Throws if it has
/// fewer lines than cluster.yaml says.
void read_optional_file(const std::string& directory, const char* file, const interrupts& interrupted,
                        const std::function<void(std::string_view)>& take);
[[nodiscard]] saved_topics read_counts(const std::string& directory, const interrupts& interrupted);
/// Adds the topics that only `declared` has, and removes from both what is not selected.
void select(const backup_options& options, saved_topics& topics, settings::resources& declared);
/// Reads the files of the topics, and compares their records with the last ones of the target.
void check_files(saved_topics& topics, const interrupts& interrupted);
/// Sets the sizes of the topic's largest batch, if one may exceed `limit`. That reads its file again.
void measure_large_records(saved_topic& topic, std::int64_t limit, int zstd_level, const interrupts& interrupted);
/// Whether the first records of each partition, as many as `counts` says, are all older than the saved retention.ms, or
/// than that of the target.
[[nodiscard]] bool are_overdue(const saved_topic& topic, std::map<std::int32_t, std::int64_t> counts, timestamp_ms now,
                               const interrupts& interrupted);
/// How many saved records of its partition precede an offset in `committed`. 0 if edits have made that uncertain.
[[nodiscard]] std::int64_t records_before(const saved_topic& topic, const group_offset& committed);

void read_last_records(copying::copy_cluster& target, saved_topics& topics);
/// Sets `restored` and `missing`. Returns false if the target has records that no restore of this backup has written.
[[nodiscard]] bool find_progress(saved_topic& topic);

}  // namespace kafka::cli::backups
