// SPDX-License-Identifier: Apache-2.0
// The format of the records in the progress topic; see README.md. Every later release must be able to read this format.
// Does no IO.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/types.hpp>

namespace kafka::cli::copying {

/// The version that is written. Version 1 has no `run_claim` records.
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

/// A record in the progress topic that maps a range of a partition's source offsets to the offsets of their copies. A
/// partition has a numbered series of such pages, and its last page also holds the state from which the copy continues.
///
/// Target offsets are taken from the Produce responses, because after compaction or retention on either side, counting
/// records would give other results. The last page is rewritten under the same key until it is full, so that the
/// compacted topic keeps only a few bytes per transaction.
struct progress_page {
  static constexpr std::size_t runs_max = 128;

  std::int32_t partition = 0;
  std::int64_t number = 0;
  /// When the copy began. Distinguishes its pages from those of an earlier copy between topics of the same names.
  timestamp_ms started = 0;
  uuid source_id = {};
  uuid target_id = {};
  /// How many partitions the source had at the start.
  std::int64_t partitions = 0;
  /// The text of --from. If the range ends with a time, `time_from` and `time_to` are the timestamps that it meant when
  /// the range was first used; otherwise both are -1. `time_from` is also -1 if the range does not begin with a time.
  std::string range = {};
  timestamp_ms time_from = -1;
  timestamp_ms time_to = -1;
  /// `begin` is the source offset at which the copy began. From the source offset `complete_from` on, no record was
  /// left out.
  std::int64_t begin = 0;
  std::int64_t complete_from = 0;
  /// The page covers the source offsets from `from` up to, not including, `next`.
  std::int64_t from = 0;
  std::int64_t next = 0;
  std::int64_t target_from = 0;
  /// The leader epoch that the last copied record has in the source; -1: unknown, or cleared so that a restarted copy
  /// continues at `next` and not directly after that record.
  std::int32_t leader_epoch = -1;
  /// The number of records that this page and all earlier pages of the partition list.
  std::int64_t records = 0;
  bool is_appended = false;
  /// Whether the target may have copied records that no progress page lists yet. Without transactions, records are
  /// written before their page, so a crash can leave such records.
  bool may_repeat = false;
  std::vector<offset_run> runs = {};
  /// The target offset of another producer's first record, once copied records have been written after it; otherwise
  /// -1.
  std::int64_t others_from = -1;
  /// A target offset after all known duplicates. A duplicate is a record that a failed copy process has written and
  /// that the copy writes a second time. 0: no duplicate is known.
  std::int64_t repeats_end = 0;
  /// Set when a topic is copied back to its original cluster without transactions. The copy has then skipped the source
  /// records that are copies of target records at or after this target offset.
  std::optional<std::int64_t> skips_from = {};
  /// Set if the source is compacted; see tombstone_watch::current_at.
  std::optional<timestamp_ms> current_at = {};
  /// The format version of the text from which the page was decoded.
  std::int64_t version = format_version;

  /// The offsets after the last copied record, in the source and in the target.
  [[nodiscard]] std::int64_t source_end() const noexcept {
    return runs.empty() ? from : runs.back().source + runs.back().count;
  }
  [[nodiscard]] std::int64_t target_end() const noexcept {
    return runs.empty() ? target_from : runs.back().target + runs.back().count;
  }
  /// Whether the copy has left out source records after `begin`. False for a range that ends with a time, which leaves
  /// out records by design.
  [[nodiscard]] bool lacks_records() const noexcept { return complete_from != begin && time_to < 0; }
  /// False if the range ends with a time, and leaves out a record with this timestamp.
  [[nodiscard]] bool includes_time(timestamp_ms time) const noexcept {
    return time_to < 0 || (time >= time_from && time < time_to);
  }

  /// Adds copied records that follow those in `runs`. If they need a new entry and `runs` is full, returns the full
  /// page, and this object becomes the partition's next page.
  [[nodiscard]] std::optional<progress_page> add(const offset_run& run);
  /// The target offset for a reader that is at this source offset. Nothing if the page does not cover the offset.
  [[nodiscard]] std::optional<std::int64_t> translate(std::int64_t offset) const noexcept;

  friend bool operator==(const progress_page&, const progress_page&) = default;
};

/// A record in the progress topic by which a run (one invocation of `kafka-cli copy`) announces that it copies a topic.
/// If several runs have unfinished claims on a topic, the run whose claim outranks() the others may copy it.
struct run_claim {
  /// The run's random id, which is also part of its transactional ids.
  std::string run = {};
  /// The offset up to which the copy process had read the progress topic when it wrote this claim. A process that
  /// starts later has read further, so the claim with the higher offset wins.
  std::int64_t turn = 0;
  bool follows = false;
  bool has_transactions = false;
  bool has_ended = false;
  /// The error because of which the process has stopped copying the topic. Empty if there was none.
  std::string failure = {};
  /// Whether the run had the transactional id `PROGRESS_TOPIC:COPY`, which its successor must fence. Only read from
  /// stored claims.
  bool uses_copy_id = false;

  [[nodiscard]] bool outranks(const run_claim& other) const noexcept {
    return turn != other.turn ? turn > other.turn : run > other.run;
  }
  friend bool operator==(const run_claim&, const run_claim&) = default;
};

/// Takes the place of the copy's name in the key of a heartbeat record: `claim_key(heartbeats, run)`. copy_name() never
/// returns this text.
inline constexpr const char* heartbeats = "heartbeat";

/// The name that identifies the copy of one source topic to one target topic. The keys of that copy's records in the
/// progress topic begin with it.
[[nodiscard]] std::string copy_name(const std::string& source_cluster, const std::string& source,
                                    const std::string& target);
[[nodiscard]] std::string page_key(const std::string& copy, const progress_page& page);
[[nodiscard]] std::string claim_key(const std::string& copy, std::string_view run);
[[nodiscard]] std::string_view copy_name_in(std::string_view key) noexcept;
/// The partition number in the record key of a `progress_page`, as text.
[[nodiscard]] std::string_view partition_in(std::string_view key) noexcept;
/// The id of the copy process (`run_claim::run`) in the record key of a `run_claim` or a heartbeat. Nothing for any
/// other key.
[[nodiscard]] std::optional<std::string_view> run_in(std::string_view key) noexcept;

[[nodiscard]] std::string encode_page(const progress_page& page);
/// Throws std::runtime_error if the text is damaged or has an unknown version.
[[nodiscard]] progress_page decode_page(std::string_view text);
[[nodiscard]] std::string encode_claim(const run_claim& claim);
/// Throws like decode_page.
[[nodiscard]] run_claim decode_claim(std::string_view text);
/// The value of a heartbeat record. `is_stalled`: the process is waiting unusually long for Produce responses; see
/// copy_job::is_stalled.
[[nodiscard]] std::string encode_heartbeat(bool is_stalled);
[[nodiscard]] bool decode_heartbeat(std::string_view text);

}  // namespace kafka::cli::copying
