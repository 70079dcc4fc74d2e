// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>

namespace kafka::client {

/// The default and the minimum of the brokers' share.delivery.count.limit.
inline constexpr int default_delivery_limit = 5;
inline constexpr int delivery_limit_min = 2;

/// How close a delivery is to the group's limit. The group skips a record that is released on its last delivery.
enum class delivery_stage : std::uint8_t {
  first,             ///< The first delivery, with at least two more to come.
  early,             ///< A redelivery, with at least two more to come.
  next_may_be_last,  ///< Only one more delivery is certain.
  may_be_last,       ///< The limit is unknown, or the configured one is reached but not that of the brokers.
  last,
};

/// Whether a release leaves two deliveries: one for the next member, and one in case that member dies.
[[nodiscard]] constexpr bool has_spare_delivery(delivery_stage stage) noexcept {
  return stage == delivery_stage::first || stage == delivery_stage::early;
}

/// What a member knows of its group's share.delivery.count.limit. 0 stands for "unknown". Any thread may use it.
class delivery_limit {
 public:
  explicit delivery_limit(int configured) noexcept : configured_(configured) {}

  /// consumer_config::share_delivery_count_limit.
  [[nodiscard]] int configured() const noexcept { return configured_; }
  /// The limit in the last response to DescribeConfigs; 0 before the first one, and after a denial.
  [[nodiscard]] int confirmed() const noexcept { return confirmed_; }
  void confirm(int limit) noexcept { confirmed_ = limit; }

  /// The limit according to the brokers, or else to the application.
  [[nodiscard]] int known() const noexcept {
    const int from_brokers = confirmed_;
    return from_brokers != 0 ? from_brokers : configured_;
  }
  /// The known limit, or else the brokers' default.
  [[nodiscard]] int expected() const noexcept {
    const int limit = known();
    return limit != 0 ? limit : default_delivery_limit;
  }
  /// The lowest limit that the group may have. Whatever could lose a record must assume this one.
  [[nodiscard]] int lowest() const noexcept { return lowest_given(known()); }

  /// `deliveries` exceeds the limit if that was lowered while the record was waiting at the broker.
  [[nodiscard]] delivery_stage stage_of(int deliveries) const noexcept {
    const int limit = known();
    if (limit != 0 && deliveries >= limit) return delivery_stage::last;
    const int deliveries_left = lowest_given(limit) - deliveries;
    if (deliveries_left <= 0) return delivery_stage::may_be_last;
    if (deliveries_left == 1) return delivery_stage::next_may_be_last;
    return deliveries == 1 ? delivery_stage::first : delivery_stage::early;
  }

 private:
  [[nodiscard]] int lowest_given(int known_limit) const noexcept {
    if (known_limit == 0) return delivery_limit_min;
    if (configured_ == 0) return known_limit;
    return std::min(known_limit, configured_);
  }

  const int configured_;
  std::atomic<int> confirmed_{0};
};

}  // namespace kafka::client
