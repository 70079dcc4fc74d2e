// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "copy/migration.hpp"

namespace kafka::test {

/// Faults of one cluster that lose no data and pass by themselves. Failed and slow requests are only those of the runs.
class disturbances {
 public:
  disturbances(fake_cluster& cluster, const char* role, int nodes, std::vector<api_key> requests);

  /// Fails or delays a few requests, or loses their responses. The first API is the most likely.
  void disturb_requests();
  /// For a while, a node takes seconds to append.
  void slow_down();
  /// Delays the next Produce request.
  void delay_append(millis time);
  /// Restarts a node, drops its connections, or lets it lead this partition, which makes it a replica.
  void disturb_node(const topic_partition& where);
  /// Disturbs no further request. Returns when none is delayed any more, or `early` before that.
  void heal(millis early = 0ms);

  /// Until when the faults so far may have held up a request.
  [[nodiscard]] millis felt_until() const { return felt_until_; }

 private:
  void feel_for(millis time);

  fake_cluster& cluster_;
  const char* role_;
  int nodes_;
  std::vector<api_key> requests_;
  std::vector<fake_cluster::control_id> controls_;
  millis felt_until_ = -1ms;
};

}  // namespace kafka::test
