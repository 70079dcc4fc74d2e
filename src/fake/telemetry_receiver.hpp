// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <utility>

#include <kafka/fake_telemetry.hpp>

#include "base/time.hpp"

namespace kafka::fake {

/// The metrics subscription, what each node remembers of client instances, and the received pushes (KIP-714). Follows
/// Kafka's ClientMetricsManager.
class telemetry_receiver {
 public:
  void subscribe(fake_telemetry_subscription subscription);
  /// No value: the nodes do not list the telemetry APIs.
  [[nodiscard]] const std::optional<fake_telemetry_subscription>& subscription() const noexcept {
    return subscription_;
  }
  /// Changes with the metrics and the interval.
  [[nodiscard]] std::int32_t subscription_id() const noexcept { return subscription_id_; }
  /// From now on, requests are not rejected for their time or their subscription id.
  void accept_everything() noexcept { is_strict_ = false; }

  /// Each returns why the request is rejected, or `none`.
  [[nodiscard]] broker_errc admit_subscription_request(std::int32_t node, const uuid& id, steady_time now);
  [[nodiscard]] broker_errc admit_push(const fake_telemetry_push& push, std::int32_t subscription_id);

  /// Keeps the newest `count_max` pushes.
  void record(fake_telemetry_push push, std::size_t count_max);
  [[nodiscard]] const std::deque<fake_telemetry_push>& pushes() const noexcept { return pushes_; }

 private:
  struct instance {
    steady_time asked_at = steady_time::min();
    steady_time pushed_at = steady_time::min();
    broker_errc last_error = broker_errc::none;
    bool is_terminated = false;
  };
  [[nodiscard]] instance& instance_of(std::int32_t node, const uuid& id);

  std::optional<fake_telemetry_subscription> subscription_;
  std::int32_t subscription_id_ = 0;
  bool is_strict_ = true;
  std::map<std::pair<std::int32_t, uuid>, instance> instances_;
  std::deque<fake_telemetry_push> pushes_;
};

}  // namespace kafka::fake
