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
  /// While no poll is open: nothing is committed that no handler has received.
  void judge_commit();

 private:
  void receive(const record_view& record);
  [[nodiscard]] bool has_unread_below(std::int32_t partition, std::int64_t offset);

  const fake_cluster& cluster_;
  std::string group_;
  bool subscribes_;
  /// By partition, the offset after the highest one received.
  std::map<std::int32_t, std::int64_t> next_;
};

}  // namespace kafka::test
