// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "base/timed_list.hpp"
#include "client/cluster/broker_directory.hpp"
#include "client/cluster/late_effect.hpp"

namespace kafka::client {

/// The state of one connection, and the responses that it waits for. silence_rule maintains these structs, and
/// broker_monitor reads them.
struct watched_link {
  struct awaited {
    request_id id = 0;
    api_key key{};
    /// Until when the broker may legitimately hold back this response, or an earlier response on the connection. The
    /// wait of JoinGroup and SyncGroup for other members is not included.
    steady_time due{};
    late_effect effect = late_effect::none;
    bool expects_response = true;
    /// For a Produce request without idempotence: the union of bit_of() for its topics. Otherwise 0.
    std::uint64_t topics = 0;
  };

  connection_id id = 0;
  /// The broker's node id. For a bootstrap server, this is the id of the broker at that address, or the server's
  /// negative id if no such broker is known.
  std::int32_t node_id = -1;
  client::lane lane = client::lane::control;
  /// silence_rule has opened this connection for its probes, and broker_directory does not know the connection.
  bool is_own = false;
  bool is_bootstrap = false;
  bool is_ready = false;
  /// What closing the connection can cause even without a request in flight, such as after a Produce with acks=0.
  late_effect lasting_effect = late_effect::none;
  std::int16_t metadata_version = -1;
  std::int16_t lookup_version = -1;
  steady_time opened_at{};
  steady_time heard_at{};
  steady_time paused_until{};
  /// When silence_rule is to probe another broker about this one, because the connection's fetches have long been
  /// empty. For a share consumer, ShareFetch responses with records do not reset this time.
  steady_time doubted_at = never;
  /// A round of probes has begun because `doubted_at` had passed, and nothing has shown since that the broker is
  /// healthy.
  bool is_doubted = false;
  /// The requests in flight, in the order in which their responses are expected.
  timed_list<awaited> requests = {};

  static std::uint64_t bit_of(std::string_view topic) { return 1ULL << std::hash<std::string_view>()(topic) % 64; }
  [[nodiscard]] static bool is_of_rebalance(api_key key) noexcept {
    return key == api_key::join_group || key == api_key::sync_group;
  }
  [[nodiscard]] bool waits_for_members() const { return !requests.empty() && is_of_rebalance(requests.front().key); }
  [[nodiscard]] bool carries_records() const { return is_ready && (lane == lane::produce || lane == lane::fetch); }
  /// When the next response is due; `never` if no request is in flight. Until the connection is ready, the time at
  /// which it was opened.
  [[nodiscard]] steady_time due() const {
    if (!is_ready) return opened_at;
    return requests.empty() ? never : std::max(requests.front().due, paused_until);
  }
  /// The worst effect that closing the connection now can have.
  [[nodiscard]] late_effect effect() const {
    late_effect worst = lasting_effect;
    for (const awaited& one : requests) worst = std::max(worst, one.effect);
    return worst;
  }
  void assign_to(broker_directory::broker_lane where) noexcept {
    lane = where.lane;
    is_bootstrap = where.node_id < 0;
    if (node_id < 0 || !is_bootstrap) node_id = where.node_id;
  }
  void clear_doubt() noexcept {
    doubted_at = never;
    is_doubted = false;
  }
};

}  // namespace kafka::client
