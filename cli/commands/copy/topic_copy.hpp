// SPDX-License-Identifier: Apache-2.0
// What a run knows about one topic.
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

namespace kafka::cli::copying {

/// How far a target partition is known to have no records of another writer.
struct target_watch {
  std::int64_t checked_to = 0;
  /// Whether the marker of this run's last transaction is expected at `checked_to`.
  bool awaits_marker = false;
  /// The offset of another writer's first record after the stored progress; -1: none was found.
  std::int64_t first_other = -1;
  /// Whether the record at `first_other` is from an earlier run of this copy, whose request arrived after a takeover.
  bool is_late_run = false;
};

struct partition_copy {
  /// `stored` is the last page as it was committed, and `page` is what the next commit will write. `full_pages` precede
  /// `page`, and are not written yet.
  std::optional<progress_page> stored = {};
  progress_page page = {};
  std::vector<progress_page> full_pages = {};
  /// `end` is the source offset at which reading stops, except with --follow. `likely_end` is the end for computing the
  /// lag. For a range of time, it is where the range ends if timestamps ascend; with --follow, it is the source's
  /// latest known end.
  std::int64_t end = 0;
  std::int64_t likely_end = 0;
  position start = position::oldest();
  /// Whether `page.next` is held at a record outside the range. It must not advance over that record, because a later
  /// run with a wider range must begin there.
  bool is_held = false;
  /// Whether the target may have records of an earlier run that no page lists.
  bool has_unlisted = false;
  bool has_skipped_forwarded = false;
  target_watch watch = {};

  /// The source offset at which this run began, and how many records it has read and written up to its last commit.
  std::int64_t first = 0;
  std::int64_t read = 0;
  std::int64_t written = 0;
  /// How many records were read and written since the last commit.
  std::int64_t open_read = 0;
  std::int64_t open_written = 0;
};

/// The records that a copy in the other direction has written to this run's source topic.
struct forwarded_records {
  /// The offsets of these records, by partition and end offset. They come from the other copy's pages, so
  /// `offset_run::target` is an offset in this run's source.
  std::map<std::pair<std::int32_t, std::int64_t>, offset_run> runs;
  /// The producer ids of the other copy. They also identify records that no page lists, but older ids are lost when the
  /// progress topic is compacted.
  std::set<std::int64_t> producers;
  /// By partition, two offsets in this run's target, which has the originals: the log start offset, and the offset from
  /// which the other copy's pages list no records.
  std::map<std::int32_t, std::pair<std::int64_t, std::int64_t>> originals;

  /// The log start offset of the partition that has the originals. Copies of earlier records must not be skipped,
  /// because their originals are deleted.
  [[nodiscard]] std::optional<std::int64_t> oldest_original(std::int32_t partition) const;
  /// Whether `record` is the copy of an original at or after the offset `oldest`. False if `oldest` is unset.
  [[nodiscard]] bool contains(const record_view& record, std::optional<std::int64_t> oldest) const;
};

/// How far a run has got with a topic. README.md explains the stages.
enum class topic_stage : std::uint8_t {
  selected,
  idle,
  admitted,
  claimed,
  held,
  started,
  // A topic that has reached one of the following gets no more records and pages.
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
  /// Why the run has stopped copying the topic. Empty until then.
  std::string cause = {};
  /// This run's claim on the topic. Reset once the end of the claim is stored.
  std::optional<run_claim> claim = {};
  /// Whether the source topic was created after the command had started.
  bool is_new = false;
  bool is_source_compacted = false;
  bool has_size_retention = false;
  /// Since when the source topic, and the target topic, have been missing from the metadata.
  std::optional<std::chrono::steady_clock::time_point> source_missing_since = {};
  std::optional<std::chrono::steady_clock::time_point> target_missing_since = {};
  /// How often fetching has failed with an offset out of range since a record was last copied.
  int lost_positions = 0;

  compression codec = compression::none;
  bool doubts_codec = false;
  /// The codec of the producer that last wrote the topic's pages in this session.
  std::optional<compression> pages_codec = {};
  /// The size of the keys and values since the last commit.
  std::uint64_t open_bytes = 0;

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

/// Points into `copy_job::topics`. Most steps can end a topic, so each step gets a fresh list from copy_job.
using topic_list = std::vector<topic_copy*>;

[[nodiscard]] std::int64_t lag_of(const partition_copy& part) noexcept;
/// `side` is &topic_copy::source or &topic_copy::target.
[[nodiscard]] std::vector<std::string> names_of(const topic_list& topics, topic_description topic_copy::* side);
/// Joins the first five names, and counts the rest: `a, b, c, d, e and 7 more`.
[[nodiscard]] std::string list_names(const std::vector<std::string>& names);

}  // namespace kafka::cli::copying
