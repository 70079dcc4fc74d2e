// SPDX-License-Identifier: Apache-2.0
#include "fake/telemetry_receiver.hpp"

#include <algorithm>

namespace kafka::fake {

namespace {

/// The size of a broker's cache.
constexpr std::size_t client_instances_max = 16384;

}  // namespace

void telemetry_receiver::subscribe(fake_telemetry_subscription subscription) {
  if (!subscription_ || subscription_->metrics != subscription.metrics ||
      subscription_->interval != subscription.interval) {
    ++subscription_id_;
  }
  subscription_ = std::move(subscription);
  instances_.clear();
}

telemetry_receiver::instance& telemetry_receiver::instance_of(std::int32_t node, const uuid& id) {
  if (instances_.size() >= client_instances_max && !instances_.contains({node, id}))
    instances_.erase(instances_.begin());
  return instances_[{node, id}];
}

broker_errc telemetry_receiver::admit_subscription_request(std::int32_t node, const uuid& id, steady_time now) {
  instance& client = instance_of(node, id);
  if (std::max(client.asked_at, client.pushed_at) <= now - subscription_->interval) {
    client.asked_at = now;
  } else if (is_strict_ && client.last_error != broker_errc::unknown_subscription_id &&
             client.last_error != broker_errc::unsupported_compression_type) {
    return broker_errc::throttling_quota_exceeded;
  }
  return client.last_error = broker_errc::none;
}

broker_errc telemetry_receiver::admit_push(const fake_telemetry_push& push, std::int32_t subscription_id) {
  if (push.instance_id.is_zero()) return broker_errc::invalid_request;
  if (!is_strict_) return broker_errc::none;
  instance& client = instance_of(push.node, push.instance_id);
  if (std::exchange(client.is_terminated, push.terminating)) return broker_errc::invalid_request;
  if (client.asked_at > client.pushed_at || client.pushed_at <= push.arrived - subscription_->interval) {
    client.pushed_at = push.arrived;
  } else if (!push.terminating) {
    return broker_errc::throttling_quota_exceeded;
  }
  return subscription_id == subscription_id_ ? broker_errc::none : broker_errc::unknown_subscription_id;
}

void telemetry_receiver::record(fake_telemetry_push push, std::size_t count_max) {
  instance_of(push.node, push.instance_id).last_error = push.rejected;
  pushes_.push_back(std::move(push));
  if (pushes_.size() > count_max) pushes_.pop_front();
}

}  // namespace kafka::fake
