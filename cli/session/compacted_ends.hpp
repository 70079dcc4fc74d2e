// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <kafka/consumer.hpp>

#include "cli/session/admin_session.hpp"
#include "cli/text/table.hpp"

namespace kafka::cli {

/// Nothing if the setting cannot be read.
[[nodiscard]] inline std::optional<bool> has_compaction(admin& client, const std::string& topic) {
  error unknown;
  for (const config_description& described : client.describe_configs({{.name = topic}}, unknown)) {
    for (const config_entry& each : described.entries) {
      if (each.name == "cleanup.policy" && each.value) return each.value->find("compact") != std::string::npos;
    }
  }
  return std::nullopt;
}

/// Compaction may replace an unread record by one after the end that a command has looked up, so that it would lack
/// that key. This moves the end of such a partition to the head of the log.
class compacted_ends {
 public:
  /// The arguments must outlive this.
  compacted_ends(const cluster_options& cluster, interrupts& interrupted)
      : cluster_(cluster), interrupted_(interrupted) {}

  /// Saves the lookup of this topic's cleanup.policy.
  void note_compacted(const std::string& topic) { is_compacted_[topic] = true; }

  /// Call it when `reader` has reached `end` and has passed offsets without records. Returns where to end instead.
  std::int64_t extend(const consumer& reader, const topic_partition& where, std::int64_t end) {
    // Compaction stops at an open transaction, and so does the lag. In this order, the head is never underestimated.
    const std::int64_t lag = reader.lag_of(where).value_or(0);
    const std::int64_t position = reader.position_of(where).value_or(0);
    const std::int64_t head = std::min(position + lag, std::max(position, reader.end_offset_of(where).value_or(0)));
    if (head <= end || !is_compacted(where.topic)) return end;
    // A reader that is slower than the producers would never get there.
    const clock::time_point now = clock::now();
    if (now < deadlines_.try_emplace(where, now + (now - began_) + cluster_.timeout).first->second) return head;
    outrun_.push_back(where);
    return end;
  }

  /// Whether an end was moved. The caller must then note the positions after each poll, and not only after an empty
  /// one: the last offset may be a transaction marker, and the next transaction would move the head again.
  [[nodiscard]] bool has_extended() const noexcept { return !deadlines_.empty(); }

  /// The partitions whose heads were not reached in time.
  [[nodiscard]] const std::vector<topic_partition>& outrun() const noexcept { return outrun_; }
  [[nodiscard]] static std::string describe(const std::vector<topic_partition>& outrun) {
    return "keys of " + text_of(outrun) +
           " may be missing, because compaction may have replaced records by later ones that were not read; pause the "
           "producers, or raise --timeout";
  }

 private:
  using clock = std::chrono::steady_clock;

  /// Also true if the setting cannot be read.
  bool is_compacted(const std::string& topic) {
    const auto [known, is_new] = is_compacted_.try_emplace(topic, true);
    if (is_new) known->second = has_compaction(*admin_session(cluster_, interrupted_), topic).value_or(true);
    return known->second;
  }

  const cluster_options& cluster_;
  interrupts& interrupted_;
  const clock::time_point began_ = clock::now();
  std::map<std::string, bool> is_compacted_;
  std::map<topic_partition, clock::time_point> deadlines_;
  std::vector<topic_partition> outrun_;
};

}  // namespace kafka::cli
