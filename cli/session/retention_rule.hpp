// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <kafka/types.hpp>

#include "cli/session/admin_session.hpp"

namespace kafka::cli {

/// The value of a retention limit that leaves `margin` beyond what records need, so that the topic stays bounded.
[[nodiscard]] inline std::int64_t raised_limit(std::int64_t needed, std::int64_t margin) noexcept {
  return margin >= INT64_MAX - needed ? -1 : needed + margin;
}

/// In milliseconds, and at most INT64_MAX.
[[nodiscard]] inline std::int64_t age_of(timestamp_ms timestamp, timestamp_ms now) noexcept {
  return now - std::max(timestamp, now - INT64_MAX);
}

/// The retention.ms of a topic with these settings. INT64_MAX if a record's timestamp cannot get it deleted.
[[nodiscard]] std::int64_t retention_ms_of(const std::map<std::string, std::string>& settings);

/// The command with which a topic keeps a record of this age for another `retention_ms`.
[[nodiscard]] std::string command_to_keep(const std::string& topic, std::int64_t age, std::int64_t retention_ms);

/// Why a record is refused, and the remedies: the rest of a sentence about its timestamp. `age` is that of the oldest
/// record that the remedy should keep.
[[nodiscard]] std::string describe_overdue(const std::string& topic, std::optional<std::int32_t> partition,
                                           std::int64_t age, std::int64_t retention_ms);

/// Decides whether a topic loses a record that is written with an old timestamp. Brokers delete segments only from the
/// start of a log, by their largest timestamp, so a record lasts as long as any newer one before it. A record is
/// therefore lost only if it is older than retention.ms, and its partition has no *recent* record: one that is younger
/// than half that limit. Commands that add to an existing topic refuse such records, and no others. Not thread-safe.
class retention_rule {
 public:
  /// What becomes of an overdue record in a partition.
  enum class outlook : std::uint8_t { kept, lost, unknown };

  /// No partition has a recent record until look_up() or note_record() says so.
  retention_rule(std::string topic, std::int32_t partitions, std::int64_t retention_ms);

  /// The timestamp -1 stands for the current time.
  [[nodiscard]] bool is_overdue(timestamp_ms timestamp, timestamp_ms now) const noexcept {
    return timestamp != -1 && age_of(timestamp, now) > retention_ms_;
  }
  [[nodiscard]] bool is_recent(timestamp_ms timestamp, timestamp_ms now) const noexcept {
    return timestamp == -1 || age_of(timestamp, now) <= retention_ms_ / 2;
  }

  /// Asks the leaders for recent records, which needs only the Describe permission. Returns why an outlook is unknown.
  [[nodiscard]] error look_up(admin_session& admin, timestamp_ms now);
  /// Whether the result of look_up() still holds. That is long enough for its cost not to count.
  [[nodiscard]] bool is_current(timestamp_ms now) const noexcept { return now <= current_until_; }
  /// The partition will get this record before those that are judged later.
  void note_record(std::int32_t partition, timestamp_ms timestamp, timestamp_ms now);

  /// Unknown for a partition that the topic lacks.
  [[nodiscard]] outlook outlook_of(std::int32_t partition) const noexcept;
  /// The partitions whose outlook is `kept`.
  [[nodiscard]] const std::vector<std::int32_t>& keeping() const noexcept { return keeping_; }
  /// The number of partitions whose outlook is `lost`.
  [[nodiscard]] std::int32_t losing_count() const noexcept { return losing_count_; }
  [[nodiscard]] std::int32_t partition_count() const noexcept { return static_cast<std::int32_t>(outlooks_.size()); }

 private:
  /// Gives a losing partition another outlook.
  void spare(std::int32_t partition, outlook found);

  std::string topic_;
  std::int64_t retention_ms_;
  std::vector<outlook> outlooks_;
  std::vector<std::int32_t> keeping_;
  std::int32_t losing_count_;
  timestamp_ms current_until_ = INT64_MIN;
};

}  // namespace kafka::cli
