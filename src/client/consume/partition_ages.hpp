// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <kafka/admin.hpp>
#include <kafka/consumer.hpp>

namespace kafka::client {

/// Finds out which partitions without a committed offset are old, as opposed to recently added. An old partition has no
/// offset if the group has left it idle, which can happen with the Java client and librdkafka. Pure.
///
/// A group needs some time to notice an added partition. Add that time to the timestamp of a partition's first record.
/// If the group has committed past any record that is newer than the sum, it already knew the partition, and just
/// committed nothing for it. For example, partition 2 begins at 09:00, and noticing takes ten minutes. If partition 0
/// is committed at 50, and its first record after 09:10 has offset 49 or less, partition 2 is old. Kafka appends
/// partitions, so all lower ones are old too.
///
/// One query finds the first records. A binary search over their times follows. A failed query proves nothing.
class partition_ages {
 public:
  struct limits {
    std::chrono::milliseconds time_to_notice{};
    /// The group does not commit the start offsets of newly assigned partitions, so it is likely to have no offset for
    /// an idle partition. `time_to_notice` is then capped by the topic's age at that partition's first record, because
    /// partitions that began together are equally old.
    bool expects_idle = false;
  };

  partition_ages(std::string topic, const std::vector<std::int32_t>& uncommitted,
                 std::map<std::int32_t, std::int64_t> committed, limits with);

  /// Returns each offset query once. Empty while the results of the last query are missing, and after the search.
  [[nodiscard]] std::vector<assignment> take_query() { return std::exchange(query_, {}); }
  void on_results(const std::vector<offset_result>& results);

  [[nodiscard]] bool is_over() const noexcept { return has_first_records_ && undecided_.empty(); }
  [[nodiscard]] const std::string& topic() const noexcept { return topic_; }
  /// How many partitions are known to be old.
  [[nodiscard]] std::int32_t old_count() const noexcept { return old_count_; }

 private:
  void on_first_records(const std::vector<offset_result>& results);
  void on_later_records(const std::vector<offset_result>& results);

  std::string topic_;
  std::map<std::int32_t, std::int64_t> committed_;
  limits limits_;
  std::vector<assignment> query_;
  bool has_first_records_ = false;
  /// The partitions whose age is still open, each with the time by which the group must have noticed it, sorted by
  /// time.
  std::vector<std::pair<timestamp_ms, std::int32_t>> undecided_;
  std::int32_t old_count_ = 0;
};

}  // namespace kafka::client
