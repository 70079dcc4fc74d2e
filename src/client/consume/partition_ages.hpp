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

/// Finds out which partitions without a committed offset are old ones that the group has left idle, as Java's client
/// and librdkafka can, and not added ones. Pure.
///
/// A group needs some time to notice an added partition. If it has committed past a record that was written later than
/// that after a partition's first record, it had that partition and committed nothing. For example, partition 2 begins
/// at 09:00, and noticing takes ten minutes. If partition 0 is committed at 50, and its first record after 09:10 has
/// offset 49 or less, partition 2 is old. Kafka appends partitions, so all lower ones are old too.
///
/// One query finds the first records. A binary search over their times follows. A failed query proves nothing.
class partition_ages {
 public:
  struct limits {
    std::chrono::milliseconds time_to_notice{};
    /// The group commits no first positions, so it is likely to leave partitions idle. The time to notice a partition
    /// is then at most the topic's age at that partition's first record: partitions that began together are equally
    /// old.
    bool expects_idle = false;
  };

  partition_ages(std::string topic, const std::vector<std::int32_t>& uncommitted,
                 std::map<std::int32_t, std::int64_t> committed, limits with);

  /// The next query, once. Empty while its results are missing, and at the end.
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
  /// When the group must have noticed each partition, in ascending order.
  std::vector<std::pair<timestamp_ms, std::int32_t>> undecided_;
  std::int32_t old_count_ = 0;
};

}  // namespace kafka::client
