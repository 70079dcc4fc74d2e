// SPDX-License-Identifier: Apache-2.0
// The result of `topics analyze`. analysis_findings.cpp judges it, and analysis_report.cpp prints it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/commands/topics/topic_tally.hpp"

namespace kafka::cli {

/// What is known before a topic is read.
struct analysis_scope {
  std::string topic;
  std::size_t partition_count = 0;
  /// Those that are read, in ascending order.
  std::vector<std::int32_t> partitions;
  reading_range range;
  /// If the range is a sample: how many offsets these partitions have in all.
  std::optional<std::int64_t> sampled_from;
  /// Unknown without the permission to describe the topic's settings.
  std::optional<bool> is_compacted;
};

struct topic_analysis {
  const analysis_scope& scope;
  const topic_tally& tally;
  /// False if a signal or an error has ended reading.
  bool is_complete;
  hot_keys::ranking by_records;
  hot_keys::ranking by_bytes;

  [[nodiscard]] const topic_tally::partition_counts& counts_of(std::int32_t partition) const {
    return tally.partitions[static_cast<std::size_t>(partition)];
  }
};

struct topic_finding {
  /// A stable name for scripts.
  const char* kind;
  std::string text;
};

/// The one that fits all checked keys. Null if there is none, or if that could be chance.
[[nodiscard]] const known_partitioner* fitting_partitioner(const topic_tally& tally);
[[nodiscard]] std::vector<topic_finding> findings_of(const topic_analysis& analysis);

void append_analysis(std::string& out, const topic_analysis& analysis);
/// One object on one line.
void append_analysis_json(std::string& out, const topic_analysis& analysis);

/// `2.50`
[[nodiscard]] std::string ratio_text(std::uint64_t dividend, std::uint64_t divisor);
/// `40.0%`, rounded down, so that 100% means all.
[[nodiscard]] std::string percentage_text(std::uint64_t part, std::uint64_t whole);
/// In quotes, or in hexadecimal if the key is not printable text.
[[nodiscard]] std::string hot_key_text(const hot_keys::entry& key);

}  // namespace kafka::cli
