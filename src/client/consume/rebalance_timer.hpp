// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "base/time.hpp"
#include "group/membership.hpp"

namespace kafka::client {

/// Measures how long a group member takes for each rebalance. Pure.
class rebalance_timer {
 public:
  using state = group::membership::state;

  /// Call it whenever the member may have changed. Returns the duration of a rebalance that has just ended.
  [[nodiscard]] std::optional<steady_time::duration> update(state current, std::int32_t generation, steady_time now) {
    if (current == state::idle || current == state::leaving || current == state::gone) {
      *this = {};
      return std::nullopt;
    }
    if (current != state::stable) {
      began_at_ = std::min(began_at_, now);
      has_joined_ = has_joined_ || current != state::revoking;
      return std::nullopt;
    }
    // A rebalance is over once the member is stable with a new generation, or after a join. With KIP-848, a member that
    // has given up partitions is stable before it gets its next epoch. A member that joins again may get the generation
    // that it had.
    if (generation == generation_ && !has_joined_) return std::nullopt;
    generation_ = generation;
    has_joined_ = false;
    return now - std::min(std::exchange(began_at_, never), now);
  }

 private:
  steady_time began_at_ = never;
  std::int32_t generation_ = -1;
  bool has_joined_ = false;
};

}  // namespace kafka::client
