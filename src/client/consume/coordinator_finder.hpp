// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include <kafka/config.hpp>
#include <kafka/error.hpp>

#include "base/backoff.hpp"
#include "base/time.hpp"
#include "client/cluster/wire.hpp"

namespace kafka::client {

/// Finds the coordinator of a group. Pure.
///
/// At most one request is in flight, and none while the coordinator is known. The pause between requests grows until
/// on_confirmed() is called, so brokers that name the wrong node cause no storm of requests.
class coordinator_finder {
 public:
  coordinator_finder(const connection_config& config, std::uint64_t seed)
      : pause_{config.retry_backoff, config.retry_backoff_max}, random_(seed) {}

  [[nodiscard]] bool is_known() const noexcept { return node_id_ >= 0; }
  [[nodiscard]] bool is_asking() const noexcept { return is_in_flight_; }
  /// The coordinator's node id, or -1 while the coordinator is not known.
  [[nodiscard]] std::int32_t node_id() const noexcept { return node_id_; }
  /// Why the coordinator is not known. Empty if it is known, or if nothing has failed.
  [[nodiscard]] const error& last_failure() const noexcept { return last_failure_; }

  /// The request to send to any broker, if one is due.
  [[nodiscard]] std::optional<protocol::find_coordinator_request> next_request(const std::string& group_id,
                                                                               steady_time now);
  /// Returns the coordinator that the response names. If there is none, last_failure() says why.
  [[nodiscard]] std::optional<node> on_reply(const reply& answer, steady_time now);
  /// Call this when the node has responded as the group's coordinator. It resets the backoff.
  void on_confirmed() noexcept { failures_ = 0; }
  /// The node is not the coordinator any more, or cannot be reached. `why` may be empty.
  void on_lost(const error& why, steady_time now);
  [[nodiscard]] steady_time deadline() const noexcept { return is_known() || is_in_flight_ ? never : retry_at_; }

 private:
  void retry(error why, steady_time now);

  backoff pause_;
  random_source random_;
  std::int32_t node_id_ = -1;
  bool is_in_flight_ = false;
  unsigned failures_ = 0;
  steady_time retry_at_{};
  error last_failure_;
};

}  // namespace kafka::client
