// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/time.hpp"
#include "client/cluster/broker_directory.hpp"
#include "client/cluster/metadata.hpp"
#include "client/consume/group_session.hpp"

namespace kafka::client {

/// While a member joins its group for the first time, opens the connections that it will need afterwards, so that its
/// first record does not wait for one handshake after another. Pure.
class early_connections {
 public:
  /// If the subscribed topics have more leaders than this, the member waits for its assignment and connects only to the
  /// leaders that it needs.
  static constexpr std::size_t leaders_max = 6;

  /// Call this after each step of the group, before its requests are sent. Returns true in the step in which the member
  /// has got its first partitions.
  [[nodiscard]] bool step(const group_session& group, const metadata& cluster, broker_directory& brokers,
                          steady_time now, network_actions& out);

 private:
  enum class stage : std::uint8_t { coordinator, subscription, assignment, done };
  stage next_ = stage::coordinator;
};

}  // namespace kafka::client
