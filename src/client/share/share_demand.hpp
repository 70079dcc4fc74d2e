// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "base/time.hpp"

namespace kafka::client {

/// The usual and minimum time for which acquired records wait for the application before they count as surplus, and are
/// released to other members. poll_pace may lengthen it.
inline constexpr std::chrono::seconds surplus_timeout_min{2};

/// How many records the application is waiting for.
struct share_demand {
  std::int32_t records = 0;
  /// If false, a broker may exceed `records` to complete the last batch.
  bool is_exact = false;
  /// A fetch that skips aborted or compacted offsets may request up to this many records.
  std::int32_t records_max = 0;
  /// When the consumer stops fetching for this poll. A fetch's wait at the broker ends then too, except for a minimum
  /// of a few milliseconds.
  steady_time until = never;
  steady_time::duration surplus_timeout = surplus_timeout_min;
  /// From this time, the application wants exactly `records_later` records.
  steady_time shrinks_at = never;
  std::int32_t records_later = 0;
  /// An exact demand waits at all brokers if they are at most this many, and otherwise at one at a time.
  std::size_t brokers_max = 0;
};

}  // namespace kafka::client
