// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <vector>

#include "base/backoff.hpp"
#include "base/time.hpp"

namespace kafka::client {

/// Spaces the logins of a client that brokers reject although they have accepted it before. Pure.
///
/// The pause of a broker doubles with each of its rejections, and counts from the last attempt at any broker that
/// rejects the client. So a single rejection costs little time, and a revoked password soon causes only one failed
/// login in ten seconds, however many brokers there are. Brokers that have not rejected the client are not held back.
class login_pacer {
 public:
  /// A connection to this broker is being opened.
  void begin(std::int32_t node_id, steady_time now) noexcept;
  void rejected(std::int32_t node_id, steady_time now, random_source& random);
  /// If this broker had rejected the client, the cause has probably passed for the others, too.
  void accepted(std::int32_t node_id) noexcept;
  /// The broker is gone, or fails for another reason.
  void forget(std::int32_t node_id) noexcept;
  /// Gives each broker one attempt without a pause.
  void release() noexcept;

  /// When the next connection to this broker may be opened.
  [[nodiscard]] steady_time turn_of(std::int32_t node_id) const noexcept;

 private:
  struct rejecting_broker {
    std::int32_t node_id = 0;
    unsigned rejections = 0;  // in a row
    bool is_released = false;
  };

  std::vector<rejecting_broker> brokers_;  // the latest rejection comes last
  steady_time attempted_at_{};
  /// The same for all brokers, because one with a larger factor would never have its turn.
  double jitter_ = 1;
};

}  // namespace kafka::client
