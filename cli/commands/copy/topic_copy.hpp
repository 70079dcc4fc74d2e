// SPDX-License-Identifier: Apache-2.0
// The state of one topic, and of its partitions, during a copy.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <kafka/admin.hpp>

#include "cli/commands/copy/copy_checks.hpp"
#include "cli/commands/copy/tombstone_watch.hpp"

namespace kafka::cli::copying {

/// How far a target partition is known to have no records of another producer.
struct target_watch {
  std::int64_t checked_to = 0;
  /// Whether the marker of this process's last transaction is expected at the offset `checked_to`.
  bool awaits_marker = false;
  /// The offset of another producer's first record after the stored progress; -1: none was found.
  std::int64_t first_other = -1;
  /// Whether the record at `first_other` is from an earlier process of this copy, whose Produce request arrived after
  /// this process had taken over.
  bool is_late_run = false;
};

struct partition_copy {
  /// `stored` is the partition's progress as it was last committed to the progress topic, and `page` is the progress
  /// that the next commit will write. `full_pages` are pages before `page` that have become full and are not written
  /// yet.
  std::optional<progress_page> stored = {};
  progress_page page = {};
  std::vector<progress_page> full_pages = {};
  /// `end` is the source offset at which reading stops, except with --follow. `likely_end` is the end for computing the
  /// lag. For a range of time, it is where the range ends if timestamps ascend; with --follow, it is the source's
  /// latest known end.
  std::int64_t end = 0;
  std::int64_t likely_end = 0;
  /// The source's last stable offset when the partition was planned.
  std::int64_t source_end = 0;
  position start = position::oldest();
  /// Whether the progress (`page.next`) has stopped at a source record that was left out as outside the range, so that
  /// a later copy with a wider range can begin there. Reset when a later record is copied.
  bool is_held = false;
  /// Whether the target may have records that an earlier copy process has written, but that no progress page lists.
  bool has_unlisted = false;
  bool has_skipped_forwarded = false;
  target_watch watch = {};
  tombstone_watch tombstones = {};

  /// The source offset at which this process began to copy, and how many records it has read and written up to its last
  /// commit.
  std::int64_t first = 0;
  std::int64_t read = 0;
  std::int64_t written = 0;
  /// How many records were read and written since the last commit.
  std::int64_t open_read = 0;
  std::int64_t open_written = 0;
};

/// The records that a copy in the other direction has written to the topic that is now the source.
struct forwarded_records {
  /// The offsets of the forwarded records, keyed by partition and by the offset after the last record of each entry.
  /// They come from the progress of the opposite copy, so `offset_run::target` is an offset in this copy's source.
  std::map<std::pair<std::int32_t, std::int64_t>, offset_run> runs;
  /// The producer ids of the copy in the opposite direction. They also identify records that its stored progress does
  /// not list, but older ids are lost when the progress topic is compacted.
  std::set<std::int64_t> producers;
  /// By partition, two offsets in this copy's target, which has the originals of the forwarded records: the log start
  /// offset, and the offset that the stored progress of the opposite copy has reached.
  std::map<std::int32_t, std::pair<std::int64_t, std::int64_t>> originals;

  /// The log start offset of the target partition, which has the originals of the forwarded records. A record whose
  /// original was before this offset must be copied back and not skipped, because the original is deleted.
  [[nodiscard]] std::optional<std::int64_t> oldest_original(std::int32_t partition) const;
  /// Whether `record` is the copy of an original at or after the offset `oldest`. False if `oldest` is unset.
  [[nodiscard]] bool contains(const record_view& record, std::optional<std::int64_t> oldest) const;
};

/// How far the command has got with copying a topic. README.md explains the stages.
enum class topic_stage : std::uint8_t {
  selected,
  idle,
  admitted,
  claimed,
  held,
  started,
  // In the following stages, the topic is no longer copied, and its progress is no longer written.
  failed,
  deleted,
  taken_over,
};

struct topic_copy {
  /// Identifies the copy in the progress topic; see copy_name().
  std::string name = {};
  /// The descriptions of both topics. A topic that does not exist has a name, but no partitions.
  topic_description source = {};
  topic_description target = {};
  std::optional<new_topic> to_create = {};
  std::map<std::int32_t, partition_copy> partitions = {};
  /// The source records that came from the target, and are skipped when copying back.
  forwarded_records forwarded = {};

  /// The findings that have not been reported yet.
  findings found = {};
  /// Why this process has stopped copying the topic. Empty until then.
  std::string cause = {};
  /// The record by which this process has announced that it copies the topic. Reset once the record has been written
  /// again with `has_ended`.
  std::optional<run_claim> claim = {};
  /// Whether the source topic was created after the command had started.
  bool is_new = false;
  bool is_source_compacted = false;
  /// The source's delete.retention.ms.
  std::int64_t tombstone_retention_ms = INT64_MAX;
  /// By partition, the timestamp of the first record to copy, if the checks have looked it up.
  std::map<std::int32_t, timestamp_ms> next_record_times = {};
  /// The target's retention.bytes; INT64_MAX if it has no such limit.
  std::int64_t retention_bytes = INT64_MAX;
  /// Whether the target's partition count makes producers send a key to another partition than its copies.
  bool misplaces_keys = false;
  /// Whether check_record() has already added its finding about keys.
  bool has_noted_keys = false;
  /// Since when the source topic, and the target topic, have been missing from the metadata.
  std::optional<std::chrono::steady_clock::time_point> source_missing_since = {};
  std::optional<std::chrono::steady_clock::time_point> target_missing_since = {};
  /// How often fetching has failed with an offset out of range since a record was last copied.
  int lost_positions = 0;

  compression codec = compression::none;
  bool doubts_codec = false;
  /// What the target's compression.type demands, once that is known.
  std::optional<compression> target_codec = {};
  bool has_time_before_1970 = false;
  /// There is one producer for each codec. This is the codec of the producer that last wrote the topic's progress
  /// pages; unset at the start of each `copy_session`.
  std::optional<compression> pages_codec = {};
  /// The size of the keys and values that were copied since the last commit.
  std::uint64_t open_bytes = 0;

  /// Adds a finding if the target would have the record in the wrong partition, or reject its timestamp.
  void check_record(const record_view& record);
  /// Adds a finding if the target would reject a timestamp that check_record() has seen.
  void check_codec();
  /// Adds the finding that the copy may have missed a tombstone.
  void doubt_tombstones();
  /// Lets check_record() add its findings again. Call it if they may have been discarded.
  void forget_checks() noexcept { has_noted_keys = has_time_before_1970 = false; }

  [[nodiscard]] topic_stage stage() const noexcept { return stage_; }
  [[nodiscard]] bool has_ended() const noexcept { return stage_ >= topic_stage::failed; }
  [[nodiscard]] bool has_open_records() const noexcept;
  /// The number of source offsets that remain to be copied.
  [[nodiscard]] std::int64_t lag() const noexcept;
  /// The state to show to the user, such as `behind` or `current`; see docs/copying.md.
  [[nodiscard]] const char* state() const noexcept;

 private:
  friend class copy_job;
  topic_stage stage_ = topic_stage::selected;
};

/// Points into `copy_job::topics`. Most steps of a copy can give up a topic, so each step gets a fresh list from
/// copy_job.
using topic_list = std::vector<topic_copy*>;

[[nodiscard]] std::int64_t lag_of(const partition_copy& part) noexcept;
/// `side` is &topic_copy::source or &topic_copy::target.
[[nodiscard]] std::vector<std::string> names_of(const topic_list& topics, topic_description topic_copy::* side);
/// Joins the first five names, and counts the rest: `a, b, c, d, e and 7 more`.
[[nodiscard]] std::string list_names(const std::vector<std::string>& names);

}  // namespace kafka::cli::copying
