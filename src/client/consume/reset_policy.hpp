// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <optional>

#include <kafka/config.hpp>
#include <kafka/consumer.hpp>

namespace kafka::client {

/// Where a consumer without a position starts; nothing if the user must decide. `now` is the wall-clock time.
[[nodiscard]] inline std::optional<position> reset_position(offset_reset policy, const consumer_config& config,
                                                            timestamp_ms now) {
  switch (policy) {
    case offset_reset::earliest:
      return position::oldest();
    case offset_reset::latest:
      return position::newest();
    case offset_reset::by_duration:
      return position::since(std::max<timestamp_ms>(now - config.offset_reset_duration.count(), 0));
    case offset_reset::none:
      break;
  }
  return std::nullopt;
}

}  // namespace kafka::client
