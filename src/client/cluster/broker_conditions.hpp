// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>

#include "base/time.hpp"
#include "client/cluster/wire.hpp"

namespace kafka::client {

/// The last reported state of each broker, for the metrics of producers and consumers.
class broker_conditions {
 public:
  void update(const broker_condition& broker) { known_[broker.node_id] = broker; }
  /// Fills in the present state of `brokers`, which are producer_metrics::brokers or consumer_metrics::brokers.
  template <class Brokers>
  void add_to(Brokers& brokers, steady_time now) const {
    for (const auto& [id, reported] : known_) {
      auto& broker = brokers[id];
      broker.connected = reported.connected;
      broker.throttled = now < reported.throttled_until;
      broker.last_error = reported.failure;
    }
  }

 private:
  std::map<std::int32_t, broker_condition> known_;
};

}  // namespace kafka::client
