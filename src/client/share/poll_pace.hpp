// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "client/share/share_demand.hpp"

namespace kafka::client {

/// Adapts the share_demand to the application's polling, so that few records are acquired only to be released again.
/// Pure.
class poll_pace {
 public:
  /// Call this each time a poll looks for records.
  [[nodiscard]] share_demand adapt(share_demand demand, steady_time now) noexcept {
    if (began_at_ == never) begin(now);
    if (is_slow_) demand.is_exact = true;
    demand.until = std::max(demand.until, began_at_ + demand_min);
    demand.surplus_timeout = surplus_timeout_;
    return demand;
  }
  /// Call this when a poll returns. Returns the time until which its share_demand should stay in force, or `never` if
  /// no poll had begun.
  steady_time end(std::size_t records, steady_time now) noexcept {
    if (began_at_ == never) return never;
    const steady_time until = began_at_ + demand_min;
    began_at_ = never;
    was_short_ = now < until;
    returned_ = static_cast<std::int64_t>(records);
    ended_at_ = now;
    return until;
  }
  void on_surplus_released() noexcept { is_slow_ = true; }

 private:
  /// The minimum time for which the consumer fetches on behalf of a poll, even if the poll returns earlier. Without it,
  /// polls with a very short timeout would never receive a record.
  static constexpr std::chrono::milliseconds demand_min{100};
  /// An application that needs less than this per record no longer counts as slow, so brokers may again send more
  /// records than it has asked for. At this pace, it processes a large batch well before surplus records are
  /// released.
  static constexpr std::chrono::microseconds quick_record{100};
  static constexpr std::chrono::seconds surplus_timeout_max{20};

  void begin(steady_time now) noexcept {
    began_at_ = now;
    const steady_time::duration pause = now - ended_at_;
    if (returned_ > 0) {
      if (pause < returned_ * quick_record) is_slow_ = false;
    } else if (was_short_) {
      // The application polls briefly and rarely, so acquired records must be kept until its next poll.
      surplus_timeout_ = std::clamp<steady_time::duration>(2 * pause, surplus_timeout_min, surplus_timeout_max);
    } else {
      surplus_timeout_ = surplus_timeout_min;
    }
  }

  steady_time began_at_ = never;
  // These describe the last poll.
  steady_time ended_at_{};
  std::int64_t returned_ = 0;
  bool was_short_ = false;

  bool is_slow_ = false;
  steady_time::duration surplus_timeout_ = surplus_timeout_min;
};

}  // namespace kafka::client
