// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include <kafka/consumer.hpp>

namespace kafka::client {

/// The special timestamps in ListOffsets requests for the end of a partition and for its start.
inline constexpr std::int64_t latest_timestamp = -1;
inline constexpr std::int64_t earliest_timestamp = -2;

/// The timestamp with which a ListOffsets request finds this position. An absolute position needs no request.
[[nodiscard]] constexpr std::int64_t lookup_timestamp(position wanted) noexcept {
  if (wanted.what() == position::kind::oldest) return earliest_timestamp;
  return wanted.what() == position::kind::timestamp ? wanted.value() : latest_timestamp;
}

}  // namespace kafka::client
