// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <vector>

#include "client/cluster/broker_directory.hpp"
#include "client/cluster/late_effect.hpp"

namespace kafka::client {

/// What one connection waits for. silence_rule keeps these, and broker_monitor reads them.
struct watched_link {
  struct awaited {
    request_id id = 0;
    api_key key{};
    /// The end of the time for which the broker may hold this response, or an earlier one.
    steady_time due{};
    late_effect effect = late_effect::none;
    bool expects_response = true;
    /// For records without idempotence: the bit_of() each topic.
    std::uint64_t topics = 0;
  };

  connection_id id = 0;
  /// For a bootstrap server: the broker at that address, or its own negative id if there is none.
  std::int32_t node_id = -1;
  client::lane lane = client::lane::control;
  /// The rule has opened it for probes, and the directory does not know it.
  bool is_own = false;
  bool is_bootstrap = false;
  bool is_ready = false;
  /// What its end can cause even without a request in flight.
  late_effect lasting_effect = late_effect::none;
  std::int16_t metadata_version = -1;
  std::int16_t lookup_version = -1;
  steady_time opened_at{};
  steady_time heard_at{};
  steady_time paused_until{};
  /// When its empty fetches make the broker a suspect.
  steady_time doubted_at = never;
  /// A probe about that was sent, and nothing has cleared the broker since.
  bool is_doubted = false;
  /// In the order of the responses.
  std::vector<awaited> requests = {};

  static std::uint64_t bit_of(std::string_view topic) { return 1ULL << std::hash<std::string_view>()(topic) % 64; }
  [[nodiscard]] static bool is_of_rebalance(api_key key) noexcept {
    return key == api_key::join_group || key == api_key::sync_group;
  }
  [[nodiscard]] bool waits_for_members() const { return !requests.empty() && is_of_rebalance(requests.front().key); }
  [[nodiscard]] bool carries_records() const { return is_ready && (lane == lane::produce || lane == lane::fetch); }
  /// When the next response, or the end of the handshake, is due; `never` if nobody waits for one.
  [[nodiscard]] steady_time due() const {
    if (!is_ready) return opened_at;
    return requests.empty() ? never : std::max(requests.front().due, paused_until);
  }
  /// The worst that closing it now can cause.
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
