// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <kafka/consumer.hpp>

#include "cli/session/admin_session.hpp"

namespace kafka::cli {

/// Nothing if the setting cannot be read.
[[nodiscard]] std::optional<bool> has_compaction(admin& client, const std::string& topic);

/// Decides when a command that is to read a whole topic has done so. Compaction may replace an unread record by one
/// after the end that the command has looked up, so that it would lack that key. A reader sees that as a gap in the
/// log. After a gap, the end therefore moves to the head of the log, until the way there has no further gap.
class compacted_ends {
 public:
  /// The arguments must outlive this.
  compacted_ends(const cluster_options& cluster, interrupts& interrupted)
      : cluster_(cluster), interrupted_(interrupted) {}

  /// Saves the lookup of this topic's cleanup.policy.
  void note_policy(const std::string& topic, bool is_compacted) { is_compacted_[topic] = is_compacted; }

  /// Call it when `reader` has reached `end`. Returns where to end instead, or `end`.
  std::int64_t extend(const consumer& reader, const topic_partition& where, std::int64_t end);

  /// Whether an end was moved. The caller should then note the positions after each poll, and not only after an empty
  /// one: the last offset may be a transaction marker, and the records after it could have a further gap.
  [[nodiscard]] bool has_extended() const noexcept { return !deadlines_.empty(); }

  /// The partitions whose heads were not reached in time. After its first end, a partition gets as long again as the
  /// command took until then, plus --timeout.
  [[nodiscard]] const std::vector<topic_partition>& outrun() const noexcept { return outrun_; }
  [[nodiscard]] static std::string describe(const std::vector<topic_partition>& outrun);

 private:
  using clock = std::chrono::steady_clock;

  /// Also true if the setting cannot be read.
  bool is_compacted(const std::string& topic);

  const cluster_options& cluster_;
  interrupts& interrupted_;
  const clock::time_point began_ = clock::now();
  std::map<std::string, bool> is_compacted_;
  /// The end that each partition has last reached. Gaps before it are dealt with.
  std::map<topic_partition, std::int64_t> checked_ends_;
  std::map<topic_partition, clock::time_point> deadlines_;
  std::vector<topic_partition> outrun_;
};

}  // namespace kafka::cli
