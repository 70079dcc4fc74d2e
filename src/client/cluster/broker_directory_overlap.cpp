// SPDX-License-Identifier: Apache-2.0
// The part of broker_directory that tries further servers while requests for any broker wait for a connection.
#include <algorithm>

#include "client/cluster/broker_directory.hpp"

namespace kafka::client {

namespace {

/// How long a login may pause before another one begins. The broker may have to ask a slow directory about the user.
constexpr std::chrono::milliseconds login_silence_max{8000};

}  // namespace

broker_directory::state broker_directory::acquire_for_any(std::int32_t node_id, lane on, steady_time now,
                                                          network_actions& out) {
  auto& links = brokers_.at(node_id).links;
  const bool is_for_any = !links.contains(on) || links.at(on).is_for_any;
  const state result = acquire(node_id, on, now, out);
  overlap_at_.erase(on);
  if (result != state::connecting) return result;
  links.at(on).is_for_any = is_for_any;
  if (!gate_.is_in_doubt() && !awaited_login_) overlap_at_[on] = overlap(on, now, out);
  return result;
}

std::vector<std::int32_t> broker_directory::connecting_nodes(lane on) const {
  std::vector<std::int32_t> out;
  for (const auto& [connection, where] : lanes_) {
    if (where.lane == on && !brokers_.at(where.node_id).links.at(on).ready) out.push_back(where.node_id);
  }
  return out;
}

steady_time broker_directory::overlap(lane on, steady_time now, network_actions& out) {
  std::vector<std::int32_t> pending = connecting_nodes(on);
  // The delay grows, so that a client without a network does not connect to a whole large cluster.
  const std::chrono::milliseconds delay = net::overlap_delay * static_cast<int>(pending.size());
  steady_time due{};
  for (const std::int32_t id : pending) {
    const link& open = ready_link(id, on);
    const bool may_log_in = open.has_responded || !config_.socks5_username.empty();
    due = std::max(due, std::max(open.quiet_since, login_arrived_at_) + (may_log_in ? login_silence_max : delay));
  }
  if (now < due) return due;
  const auto next = choose(on, now, pending);
  if (next && !brokers_.at(*next).links.contains(on) && acquire(*next, on, now, out) == state::connecting) {
    ready_link(*next, on).is_for_any = true;
    pending.push_back(*next);
    for (const std::int32_t id : pending) ready_link(id, on).overlaps = true;
    return now + delay;
  }
  due = never;
  for (const auto& [id, entry] : brokers_) {
    if (backing_off(entry, now)) due = std::min(due, next_attempt(entry));
  }
  return due;
}

void broker_directory::on_handshake_progress(connection_id connection, steady_time now, network_actions& out) {
  const auto where = find(connection);
  if (!where) return;
  link& open = ready_link(where->node_id, where->lane);
  open.quiet_since = now;
  if (std::exchange(open.has_responded, true) || !open.is_redundant()) return;
  const auto is_ahead = [&](std::int32_t id) {
    const broker& other = brokers_.at(id);
    const link& begun = other.links.at(where->lane);
    // A server that responds quickly and then fails must not keep displacing one that works.
    return id != where->node_id && begun.has_responded && now < begun.quiet_since + login_silence_max &&
           !other.silent && other.failures <= brokers_.at(where->node_id).failures;
  };
  if (std::ranges::any_of(connecting_nodes(where->lane), is_ahead))
    close_link(connection, "another server has responded first", out);
}

void broker_directory::end_overlap(broker_lane decided, connection_id by, network_actions& out) {
  for (const std::int32_t id : connecting_nodes(decided.lane)) {
    const link& open = ready_link(id, decided.lane);
    if (!open.is_redundant()) continue;
    if (open.id < by)
      out.log.push_back({log_level::info, describe(id) + " has not responded, unlike " + describe(decided.node_id)});
    close_link(open.id, "another server has responded first", out);
  }
}

}  // namespace kafka::client
