// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/metrics.hpp>

#include "base/time.hpp"
#include "client/cluster/broker_conditions.hpp"
#include "client/produce/accumulator.hpp"
#include "client/produce/produce_messages.hpp"

namespace kafka::client {

/// Counts what a producer does, one batch or request at a time. Any thread may read it.
class produce_metrics {
 public:
  void count(const completed_batch& done);
  void count(const observed_request& seen);
  void update(const broker_condition& broker);
  void update(std::vector<stall> now);
  [[nodiscard]] producer_metrics snapshot(steady_time now = never) const;
  /// The last error of a stalled partition of this topic, or of any topic if it is empty. No error if there is none.
  [[nodiscard]] error why_stalled(std::string_view topic) const;

  /// Records that failed after their call had returned, but before they were in a batch. snapshot() omits them.
  void count_unbatched_failures(std::string_view topic, std::uint64_t records);
  void add_unbatched_failures(producer_metrics& to) const;

 private:
  mutable std::mutex mutex_;
  producer_metrics counted_;
  broker_conditions brokers_;
  std::map<std::string, std::uint64_t> unbatched_failures_;
};

/// What is reported about a batch to the user's observer.
[[nodiscard]] produce_observation observation_of(const completed_batch& done) noexcept;

}  // namespace kafka::client
