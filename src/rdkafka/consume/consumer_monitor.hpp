// SPDX-License-Identifier: Apache-2.0
// What a consumer reports for the statistics.
#pragma once

#include <cstdint>
#include <map>

#include "rdkafka/consume/rebalancer.hpp"

namespace kafka::rdkafka {

/// Copies the states of the engine's machines after their steps, since only the engine's thread may look at them.
class consumer_monitor {
 public:
  consumer_monitor(const consumer_context& context, const assignment& partitions, const subscription& topics,
                   const rebalancer& group);

  void on_step(const client::core& machine);
  /// Whether the member has a subscription, but no settled assignment.
  [[nodiscard]] bool is_rebalancing() const;
  [[nodiscard]] role_statistics describe() const;

 private:
  struct fetch_status {
    const char* state = "none";
    std::int32_t leader = -1, leader_epoch = -1;
    bool was_listed = false;
    /// It was deleted, or has not been read for so long that the client no longer follows its topic.
    bool is_gone = false;
  };

  [[nodiscard]] const char* join_state() const;
  [[nodiscard]] partition_statistics describe(const consumed_partition& of) const;

  const consumer_context& context_;
  const assignment& partitions_;
  const subscription& topics_;
  const rebalancer& group_;
  const bool has_statistics_;

  group::membership::state member_ = group::membership::state::idle;
  const char* coordinator_state_ = "init";
  steady_time coordinator_state_since_;
  std::int32_t coordinator_ = -1;
  steady_time metadata_at_ = steady_time::min();
  std::uint64_t seen_plans_ = 0;
  std::map<const consumed_partition*, fetch_status> fetches_;
};

}  // namespace kafka::rdkafka
