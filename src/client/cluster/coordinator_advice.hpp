// SPDX-License-Identifier: Apache-2.0
// A coordinator keeps its state in an internal topic. A cluster with fewer brokers than that topic's replication factor
// cannot create it, and responds for ever as if the coordinator were only starting. The client's errors therefore name
// the broker settings to check.
#pragma once

#include <string>
#include <string_view>

#include <kafka/error.hpp>

namespace kafka::client {

inline constexpr std::string_view group_coordinator_advice =
    "if this persists, check that the broker setting offsets.topic.replication.factor (default 3) does not exceed the "
    "number of brokers";
inline constexpr std::string_view transaction_coordinator_advice =
    "if this persists, check that the broker settings transaction.state.log.replication.factor (default 3) and "
    "transaction.state.log.min.isr (default 2) do not exceed the number of brokers";
inline constexpr std::string_view share_coordinator_advice =
    "if this persists, check that the broker settings share.coordinator.state.topic.replication.factor (default 3) and "
    "share.coordinator.state.topic.min.isr (default 2) do not exceed the number of brokers";

/// Adds the advice to COORDINATOR_NOT_AVAILABLE. Other errors stay as they are.
[[nodiscard]] inline error with_coordinator_advice(const error& why, std::string_view advice) {
  if (why != broker_errc::coordinator_not_available) return why;
  return {broker_errc::coordinator_not_available, why.cause() + "; " + std::string(advice)};
}

}  // namespace kafka::client
