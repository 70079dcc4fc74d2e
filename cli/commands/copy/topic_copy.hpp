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
  /// Whether the marker of this run's last transaction is expected there.
  bool awaits_marker = false;
  /// The offset of another writer's first record after the stored progress; -1: none was found.
  std::int64_t first_other = -1;
  /// Whether that writer is a run of this copy, whose request arrived after a takeover.
  bool is_late_run = false;
};

struct partition_copy {
  /// The last page as it is committed, and as it will be. `full_pages` precede it, and are not written yet.
  std::optional<progress_page> stored = {};
  progress_page page = {};
  std::vector<progress_page> full_pages = {};
  /// The source offset at which reading ends, unless the copy follows the source. A range of time ends at `likely_end`
  /// if timestamps ascend. When following, `likely_end` is the end of the source.
  std::int64_t end = 0;
  std::int64_t likely_end = 0;
  position start = position::oldest();
  /// Whether the record at `page.next` is outside the range. A later run with a wider range must begin there.
  bool is_held = false;
  /// Whether unlisted records of an earlier run may follow the listed ones.
  bool has_unlisted = false;
  bool has_skipped_forwarded = false;
  target_watch watch = {};

  /// Where this command began, and the records of its committed transactions.
  std::int64_t first = 0;
  std::int64_t read = 0;
  std::int64_t written = 0;
  /// The same since the last commit.
  std::int64_t open_read = 0;
  std::int64_t open_written = 0;
};

/// The records that a copy in the other direction has written to a source.
struct forwarded_records {
  /// By partition and end offset in that source, which is their `target`.
  std::map<std::pair<std::int32_t, std::int64_t>, offset_run> runs;
  /// These also identify unlisted records, but compaction of the progress topic removes the older ones.
  std::set<std::int64_t> producers;
  /// By partition: where the log of the originals begins, and where the unlisted ones do.
  std::map<std::int32_t, std::pair<std::int64_t, std::int64_t>> originals;

  /// Where the log of the originals begins. Copies of earlier ones are not skipped, because they would then be lost.
  [[nodiscard]] std::optional<std::int64_t> oldest_original(std::int32_t partition) const;
  /// Whether it is the copy of a record at or after the offset `oldest`.
  [[nodiscard]] bool contains(const record_view& record, std::optional<std::int64_t> oldest) const;
};

/// README.md has a diagram.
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
  /// See copy_name.
  std::string name = {};
  /// Each has only its name while it is missing.
  topic_description source = {};
  topic_description target = {};
  std::optional<new_topic> to_create = {};
  std::map<std::int32_t, partition_copy> partitions = {};
  /// Skipped on the way back.
  forwarded_records forwarded = {};

  /// Not reported yet.
  findings found = {};
  /// Why it has ended.
  std::string cause = {};
  /// That of this run, until its end is stored.
  std::optional<run_claim> claim = {};
  /// Whether it was created after the command had started.
  bool is_new = false;
  bool is_source_compacted = false;
  bool has_size_retention = false;
  /// Since when brokers do not know the source, and the target.
  std::optional<std::chrono::steady_clock::time_point> source_missing_since = {};
  std::optional<std::chrono::steady_clock::time_point> target_missing_since = {};
  /// How often the source has lacked the next offset, since a record was last copied.
  int lost_positions = 0;

  compression codec = compression::none;
  bool doubts_codec = false;
  /// The codec of the producer that has last stored its pages in this session.
  std::optional<compression> pages_codec = {};
  /// The size of the keys and values since the last commit.
  std::uint64_t open_bytes = 0;

  [[nodiscard]] topic_stage stage() const noexcept { return stage_; }
  [[nodiscard]] bool has_ended() const noexcept { return stage_ >= topic_stage::failed; }
  [[nodiscard]] bool has_open_records() const noexcept;
  /// The source offsets that remain to be copied.
  [[nodiscard]] std::int64_t lag() const noexcept;
  /// One of the words that docs/copying.md lists.
  [[nodiscard]] const char* state() const noexcept;

 private:
  friend class copy_job;
  topic_stage stage_ = topic_stage::selected;
};

/// Most steps can end a topic, so each gets its list from copy_job anew.
using topic_list = std::vector<topic_copy*>;

[[nodiscard]] std::int64_t lag_of(const partition_copy& part) noexcept;
/// `side` is &topic_copy::source or &topic_copy::target.
[[nodiscard]] std::vector<std::string> names_of(const topic_list& topics, topic_description topic_copy::* side);
/// `a, b, c and 7 more`.
[[nodiscard]] std::string list_names(const std::vector<std::string>& names);

}  // namespace kafka::cli::copying
