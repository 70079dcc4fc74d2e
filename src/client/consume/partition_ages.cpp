// SPDX-License-Identifier: Apache-2.0
#include "client/consume/partition_ages.hpp"

#include <algorithm>
#include <cstdlib>
#include <limits>

namespace kafka::client {

partition_ages::partition_ages(std::string topic, const std::vector<std::int32_t>& uncommitted,
                               std::map<std::int32_t, std::int64_t> committed, limits with)
    : topic_(std::move(topic)), committed_(std::move(committed)), limits_(with) {
  for (const std::int32_t partition : uncommitted) query_.push_back({topic_, partition, position::since(0)});
  for (const auto& [partition, offset] : committed_) query_.push_back({topic_, partition, position::since(0)});
}

void partition_ages::on_results(const std::vector<offset_result>& results) {
  std::exchange(has_first_records_, true) ? on_later_records(results) : on_first_records(results);
  for (const offset_result& one : results) {
    // A partition whose query has failed is not queried again, because its leader might delay each further query.
    if (one.failure) committed_.erase(one.partition);
  }
  if (committed_.empty()) undecided_.clear();
  if (undecided_.empty()) return;
  const position noticed = position::since(undecided_[undecided_.size() / 2].first);
  for (const auto& [partition, offset] : committed_) query_.push_back({topic_, partition, noticed});
}

void partition_ages::on_first_records(const std::vector<offset_result>& results) {
  constexpr timestamp_ms time_max = std::numeric_limits<timestamp_ms>::max();
  const auto has_time = [](const offset_result& one) { return !one.failure && one.offset >= 0 && one.timestamp >= 0; };
  timestamp_ms oldest = time_max;
  timestamp_ms topic_began = time_max;
  for (const offset_result& one : results) {
    if (!has_time(one) || !committed_.contains(one.partition)) continue;
    oldest = std::min(oldest, one.timestamp);
    // After retention, the oldest record says nothing about the topic's age.
    if (one.offset == 0) topic_began = std::min(topic_began, one.timestamp);
  }
  for (const offset_result& one : results) {
    if (!has_time(one) || committed_.contains(one.partition)) continue;
    // When partitions are added, a group that commits each partition's start offset at once has offsets for exactly the
    // lower partitions, and the records of the added ones may have old event times. To avoid skipping those records,
    // such a partition counts as old only if its first record is also about as old as the oldest record of the
    // committed partitions.
    const bool looks_added =
        !limits_.expects_idle && committed_.size() > 1 && one.partition > committed_.rbegin()->first;
    if (looks_added && std::abs(one.timestamp - oldest) > limits_.time_to_notice.count()) continue;
    timestamp_ms margin = limits_.time_to_notice.count();
    if (limits_.expects_idle && topic_began <= one.timestamp) margin = std::min(margin, one.timestamp - topic_began);
    if (one.timestamp < time_max - margin) undecided_.emplace_back(one.timestamp + margin + 1, one.partition);
  }
  std::ranges::sort(undecided_);
}

void partition_ages::on_later_records(const std::vector<offset_result>& results) {
  const auto is_committed = [this](const offset_result& one) {
    return !one.failure && one.offset >= 0 && one.offset < committed_.at(one.partition);
  };
  const auto asked = undecided_.begin() + std::ssize(undecided_) / 2;
  if (std::ranges::none_of(results, is_committed)) return void(undecided_.erase(asked, undecided_.end()));
  for (auto old = undecided_.begin(); old <= asked; ++old) old_count_ = std::max(old_count_, old->second + 1);
  undecided_.erase(undecided_.begin(), asked + 1);
}

}  // namespace kafka::client
