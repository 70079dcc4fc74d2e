// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <string>
#include <utility>

#include <kafka/fake_cluster.hpp>
#include <kafka/record.hpp>

namespace kafka::test {

/// The judge of what one asynchronous consumer, alone in its group, reads from the topic `t`. For one strand.
class polled_records {
 public:
  /// After a rebalance, a consumer that `subscribes` may get records again.
  polled_records(const fake_cluster& cluster, std::string group, bool subscribes)
      : cluster_(cluster), group_(std::move(group)), subscribes_(subscribes) {}

  /// A poll that is cancelled loses no records.
  void judge_poll(const records& found);
  /// Nothing is committed that no handler has received.
  void judge_commit();
  /// The same for what position_of returns for partition 0.
  void judge_position(std::int64_t position);
  /// An offset of partition 0 to which a seek skips nothing.
  [[nodiscard]] std::int64_t any_earlier_offset();
  /// Also applies to a poll that is pending.
  void sought(std::int64_t offset);

 private:
  void receive(const record_view& record);
  [[nodiscard]] bool has_records(std::int32_t partition, std::int64_t from, std::int64_t to) const;

  const fake_cluster& cluster_;
  std::string group_;
  bool subscribes_;
  /// By partition, the offset after the highest one received.
  std::map<std::int32_t, std::int64_t> reached_;
  /// The same, but a seek lowers it unless a rebalance may undo the seek.
  std::map<std::int32_t, std::int64_t> next_;
};

}  // namespace kafka::test
