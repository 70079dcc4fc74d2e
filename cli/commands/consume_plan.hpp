// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/consumer.hpp>

#include "cli/session/topic_offsets.hpp"
#include "cli/text/starting_point.hpp"

namespace kafka::cli {

/// The start position in a partition. The bounds may be unknown if `from` does not need them.
[[nodiscard]] position begin_of(starting_point from, const offset_bounds& bounds);

/// The message for partitions that end before the start offset `begin`. `ends` are their end offsets. Names the first
/// few.
[[nodiscard]] std::string describe_short(std::int64_t begin, const std::map<topic_partition, std::int64_t>& ends);

/// The timestamps from `begin` up to, not including, `end`.
struct time_range {
  timestamp_ms begin = 0;
  timestamp_ms end = 0;
  /// Whether timestamps are taken to ascend in each partition.
  bool is_ordered = false;
};

/// Tracks how far each partition is to be read, and when everything is read. Partitions without an end are read
/// forever.
class reading_limits {
 public:
  /// Reads the partition up to, not including, the offset `end`; `begin` is where it starts, -1 if that is not known.
  /// `likely_end`: where the broker's index ends a range of time. That may be a transaction marker, which has the time
  /// of its commit, so it does not limit reading.
  void add(std::int32_t partition, std::int64_t begin, std::int64_t end, std::optional<std::int64_t> likely_end = {});
  /// The partition is read from `begin` instead, although it may have had nothing to read. total() does not change.
  void move_begin(std::int32_t partition, std::int64_t begin);

  /// Whether a record is wanted. Notes that everything before it was read.
  bool take(std::int32_t partition, std::int64_t offset) {
    const auto index = static_cast<std::size_t>(partition);
    if (index >= limits_.size() || !limits_[index].bounded) return true;
    return take_bounded(limits_[index], offset);
  }
  /// Whether a record that take() has accepted is in the range. Timestamps that producers set need not ascend, so a
  /// later one ends the partition only if a broker has set it, or with time_range::is_ordered.
  bool take_time(std::int32_t partition, const time_range& range, timestamp_ms timestamp, timestamp_type type);
  /// `extend` is called whenever a partition reaches its end, and returns the same end or a later one.
  void extend_with(std::function<std::int64_t(std::int32_t partition, std::int64_t end)> extend) {
    extend_ = std::move(extend);
  }
  /// The partitions that were finished since the last call.
  [[nodiscard]] std::vector<std::int32_t> take_finished() { return std::exchange(newly_finished_, {}); }
  /// To be called when everything before `position` was read or left out by the broker.
  void set_position(std::int32_t partition, std::int64_t position);

  /// True once every partition with an end was read up to it; false if there is none.
  [[nodiscard]] bool finished() const noexcept { return bounded_ > 0 && open_ == 0; }
  /// The partitions that still have something to read before their end.
  [[nodiscard]] std::vector<std::int32_t> unfinished() const;
  /// How many offsets there are to read; nothing if some beginning is not known. Not each of them has a record.
  [[nodiscard]] std::optional<std::uint64_t> total() const noexcept { return total_; }
  /// How many of them are not read yet.
  [[nodiscard]] std::uint64_t left() const noexcept;
  /// Whether a partition is read beyond its likely end.
  [[nodiscard]] bool scans_after_likely_ends() const noexcept;
  /// Whether records of a range of time can remain only if timestamps do not ascend.
  [[nodiscard]] bool has_passed_time_range() const noexcept;

 private:
  struct limit {
    bool bounded = false;
    bool finished = false;
    std::int64_t end = 0;
    std::int64_t next = 0;
    std::int64_t likely_end = 0;
    /// A record after the range of time was read.
    bool has_later_record = false;
  };
  bool take_bounded(limit& of, std::int64_t offset) {
    of.next = offset + 1;
    if (of.next >= of.end) reach_end(of);
    return offset < of.end;
  }
  void reach_end(limit& of);
  void finish(limit& of);

  /// By partition: a topic's partitions are numbered from 0.
  std::vector<limit> limits_;
  std::function<std::int64_t(std::int32_t, std::int64_t)> extend_;
  std::vector<std::int32_t> newly_finished_;
  std::size_t bounded_ = 0;
  std::size_t open_ = 0;
  std::optional<std::uint64_t> total_ = 0;
};

/// The limits of several topics. Either all partitions have an end or none has.
class topics_limits {
 public:
  /// The limits of a topic, created by the first call.
  [[nodiscard]] reading_limits& of(std::string_view topic);

  bool take(std::string_view topic, std::int32_t partition, std::int64_t offset) {
    if (topics_.empty()) return true;
    // Records come in batches of one topic each.
    if (topics_[last_].name != topic) {
      for (last_ = 0; last_ + 1 < topics_.size() && topics_[last_].name != topic;) ++last_;
    }
    return topics_[last_].name != topic || topics_[last_].limits.take(partition, offset);
  }
  /// Wants only the records of this time. All partitions must have an end.
  void set_times(time_range range) noexcept { times_ = range; }
  /// Like the other overload, and also checks the timestamp.
  bool take(const record_view& record) {
    if (!take(record.topic(), record.partition(), record.offset())) return false;
    return !times_ ||
           topics_[last_].limits.take_time(record.partition(), *times_, record.timestamp(), record.timestamp_type());
  }
  /// See reading_limits::extend_with. Applies to the topics that exist now.
  void extend_with(const std::function<std::int64_t(const topic_partition&, std::int64_t end)>& extend);
  /// Whether the partitions have ends.
  [[nodiscard]] bool bounded() const noexcept { return !topics_.empty(); }
  [[nodiscard]] bool finished() const noexcept;
  [[nodiscard]] std::optional<std::uint64_t> total() const noexcept;
  [[nodiscard]] std::uint64_t left() const noexcept;
  [[nodiscard]] bool scans_after_likely_ends() const noexcept;
  /// Whether the rest of a range of time is read only in case that timestamps do not ascend.
  [[nodiscard]] bool has_passed_time_range() const noexcept;
  /// How much is read, from 0 to 1; nothing if the total is not known.
  [[nodiscard]] std::optional<double> share() const noexcept;
  [[nodiscard]] std::vector<topic_partition> unfinished() const;
  /// Takes over how far the partitions are read, because offsets without a record may be the last before an end.
  /// Call it only when all records that polls returned were taken.
  void set_positions(const consumer& reader);
  /// Stops fetching the finished partitions. While one of them is written to, polls might otherwise never be empty.
  void pause_finished(consumer& reader);

 private:
  struct topic_entry {
    std::string name;
    reading_limits limits;
  };
  /// In the order in which they were added. There are few.
  std::vector<topic_entry> topics_;
  std::size_t last_ = 0;
  std::optional<time_range> times_;
};

/// The offsets at which open transactions keep partitions from being read.
using blocked_offsets = std::map<topic_partition, std::int64_t>;

/// Which partitions are read, from where on, and how far.
struct reading_plan {
  std::vector<assignment> partitions;
  topics_limits limits;
  /// The partitions whose bounds cannot be looked up now, because they have no leader, for example. They are not read.
  std::map<topic_partition, error> failed = {};
  /// The partitions that end at an open transaction, because the command only wants the latest readable records.
  blocked_offsets hidden = {};
};

/// The error for partitions that were not read. Names the first few.
[[nodiscard]] error describe_failed(const std::map<topic_partition, error>& failed);

}  // namespace kafka::cli
