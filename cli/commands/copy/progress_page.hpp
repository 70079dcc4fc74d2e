// SPDX-License-Identifier: Apache-2.0
// The stored progress of a copy; see README.md. Every later release must read it. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/types.hpp>

namespace kafka::cli::copying {

/// What this release writes. 0.6.0 rejects it, and must: it would copy a topic that a run has claimed.
inline constexpr std::int64_t format_version = 2;

/// Records that have consecutive offsets in both the source and the target.
struct offset_run {
  std::int64_t source = 0;
  std::int64_t target = 0;
  std::int64_t count = 0;

  [[nodiscard]] bool continues_with(const offset_run& next) const noexcept {
    return next.source == source + count && next.target == target + count;
  }
  friend bool operator==(const offset_run&, const offset_run&) = default;
};

/// Where the records of a part of a partition went. A partition's last page is also the state of its copy.
///
/// Offsets are noted when they are acknowledged, because after compaction or retention on either side, counting
/// records would give other results. The last page is rewritten under the same key until it is full, so that the
/// compacted topic keeps only a few bytes per transaction.
struct progress_page {
  static constexpr std::size_t runs_max = 128;

  std::int32_t partition = 0;
  std::int64_t number = 0;
  /// Tells the pages of this copy from those of an earlier one between topics of the same names.
  timestamp_ms started = 0;
  uuid source_id = {};
  uuid target_id = {};
  /// How many partitions the source had at the start.
  std::int64_t partitions = 0;
  /// The text of --from. If it ends with a time, the timestamps that it meant at first; otherwise `time_to` is -1.
  std::string range = {};
  timestamp_ms time_from = -1;
  timestamp_ms time_to = -1;
  /// The source offsets at which the copy began, and from which it has left out no record.
  std::int64_t begin = 0;
  std::int64_t complete_from = 0;
  /// The page covers the source offsets from `from` up to, not including, `next`.
  std::int64_t from = 0;
  std::int64_t next = 0;
  std::int64_t target_from = 0;
  /// Of the last copied record in the source; -1: unknown.
  std::int32_t leader_epoch = -1;
  /// Of this page and all earlier ones.
  std::int64_t records = 0;
  bool is_appended = false;
  /// Whether a run without transactions may have written records that no page lists.
  bool may_repeat = false;
  std::vector<offset_run> runs = {};
  /// The target offset of the first record of another writer that copied records follow; -1: there is none.
  std::int64_t others_from = -1;
  /// The target offset after the last record of a failed run that the copy writes a second time; 0: there is none.
  std::int64_t repeats_end = 0;
  /// The last run without transactions has skipped the copies of the target's records from this offset on.
  std::optional<std::int64_t> skips_from = {};
  /// Of the text that it was read from.
  std::int64_t version = format_version;

  /// The offsets after the last copied record.
  [[nodiscard]] std::int64_t source_end() const noexcept {
    return runs.empty() ? from : runs.back().source + runs.back().count;
  }
  [[nodiscard]] std::int64_t target_end() const noexcept {
    return runs.empty() ? target_from : runs.back().target + runs.back().count;
  }
  /// Whether runs have left out records. A range of time does so by design.
  [[nodiscard]] bool lacks_records() const noexcept { return complete_from != begin && time_to < 0; }

  /// Adds records that follow the earlier ones. If the page is full, returns it and becomes the next one.
  [[nodiscard]] std::optional<progress_page> add(const offset_run& run);
  /// The target offset for a reader that is at this source offset. Nothing if the page does not cover it.
  [[nodiscard]] std::optional<std::int64_t> translate(std::int64_t offset) const noexcept;

  friend bool operator==(const progress_page&, const progress_page&) = default;
};

/// A run's statement that it copies a topic. Of the claims that have not ended, the one with the highest rank holds.
struct run_claim {
  /// Random. It is part of the run's transactional ids.
  std::string run = {};
  /// The offset up to which the run had read the progress topic, so a later run has a higher one.
  std::int64_t turn = 0;
  bool follows = false;
  bool has_transactions = false;
  bool has_ended = false;
  /// Why the run gave up the topic. Empty if it did not.
  std::string failure = {};
  bool has_heartbeat = false;
  /// See copy_job::uses_copy_id.
  bool uses_copy_id = false;

  [[nodiscard]] bool outranks(const run_claim& other) const noexcept {
    return turn != other.turn ? turn > other.turn : run > other.run;
  }
  friend bool operator==(const run_claim&, const run_claim&) = default;
};

/// A heartbeat has the key of a claim for this name, which no copy has. So releases without heartbeats ignore it.
inline constexpr const char* heartbeats = "heartbeat";

/// Identifies a copy within its target cluster.
[[nodiscard]] std::string copy_name(const std::string& source_cluster, const std::string& source,
                                    const std::string& target);
[[nodiscard]] std::string page_key(const std::string& copy, const progress_page& page);
[[nodiscard]] std::string claim_key(const std::string& copy, std::string_view run);
[[nodiscard]] std::string_view copy_name_in(std::string_view key) noexcept;
/// The text of the partition in the key of a page.
[[nodiscard]] std::string_view partition_in(std::string_view key) noexcept;
/// Nothing if it is not the key of a claim.
[[nodiscard]] std::optional<std::string_view> run_in(std::string_view key) noexcept;

[[nodiscard]] std::string encode_page(const progress_page& page);
/// Throws std::runtime_error if the text is damaged or has an unknown version.
[[nodiscard]] progress_page decode_page(std::string_view text);
[[nodiscard]] std::string encode_claim(const run_claim& claim);
/// Throws like decode_page.
[[nodiscard]] run_claim decode_claim(std::string_view text);
/// See copy_job::is_stalled.
[[nodiscard]] std::string encode_heartbeat(bool is_stalled);
[[nodiscard]] bool decode_heartbeat(std::string_view text);

}  // namespace kafka::cli::copying
