// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <mutex>
#include <optional>
#include <vector>

#include <kafka/metrics.hpp>

#include "base/time.hpp"
#include "client/cluster/broker_conditions.hpp"
#include "client/cluster/wire.hpp"
#include "protocol/records/record_chunk.hpp"

namespace kafka::client {

/// Counts what a consumer does, one poll or request at a time. Any thread may read it.
class consume_metrics {
 public:
  /// A poll begins: its thread has finished with the records of the last one.
  void begin_poll(steady_time now);
  /// Counts the records that a poll is about to return; there must be some.
  void count(const std::vector<record_chunk>& polled, steady_time now);
  /// From now on, the application uses this share of its capacity, from 0 to 1. Polls set it too, unless
  /// `is_measured_by_loop`.
  void set_load(double share, bool is_measured_by_loop, steady_time now);
  /// The time so far, weighted by that share.
  [[nodiscard]] steady_time::duration busy_time(steady_time now) const;
  void count(const observed_request& fetch);
  void update(const broker_condition& broker);
  void update(std::vector<stall> now);
  void count_commit(steady_time::duration took, bool failed);
  /// The member is in this generation of the group now; negative: in none.
  void count_generation(std::int32_t generation);
  void count_rebalance(steady_time::duration took);
  void count_lost(std::size_t partitions);
  /// Does not fill in lag and prefetched bytes, which are measured and not counted.
  [[nodiscard]] consumer_metrics snapshot(steady_time now = never) const;

 private:
  /// These two with the lock.
  [[nodiscard]] steady_time::duration busy_until(steady_time now) const;
  void change_load(double share, steady_time now);

  /// Used only by the polling thread.
  std::optional<steady_time> returned_at_;
  mutable std::mutex mutex_;
  std::int32_t generation_ = -1;
  double load_ = 0;
  bool is_measured_by_loop_ = false;
  steady_time load_since_{};
  steady_time::duration busy_before_{};
  consumer_metrics counted_;
  broker_conditions brokers_;
};

}  // namespace kafka::client
