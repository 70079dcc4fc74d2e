// SPDX-License-Identifier: Apache-2.0
// The part of broker_directory that detects brokers which belong to another cluster, or whose metadata lags behind
// that of their own cluster.
#include <algorithm>

#include "client/cluster/broker_directory.hpp"

namespace kafka::client {

namespace {

/// Connections that a client opens soon after it has learned the cluster id (within `trust_min` plus
/// `trusted_round_trips` round trips, and at most `trust_max`) need not verify their cluster, unless a connection was
/// lost. Verifying would delay the start, and an address can hardly have passed to another broker so soon.
constexpr auto trust_min = std::chrono::milliseconds(100);
constexpr int trusted_round_trips = 12;
constexpr auto trust_max = std::chrono::seconds(10);

/// If a broker's metadata seems outdated, look_elsewhere() connects to another broker, unless the lane already has this
/// many connections.
constexpr std::size_t sources_max = 3;
/// This many coordinator lookups in a series, over at least this time, suggest that the broker's metadata is outdated.
constexpr unsigned vain_lookups = 3;
constexpr auto vain_lookups_time = std::chrono::seconds(1);
/// A longer pause between two coordinator lookups ends a series of lookups. This is more than an attempt to reach a
/// coordinator takes by default.
constexpr auto lookup_pause_max = std::chrono::minutes(1);

}  // namespace

void broker_directory::identify(broker_lane where, link& made, action::open_connection& opening,
                                steady_time now) const {
  if (!config_.check_cluster) return;
  made.is_unverified = cluster_id_.empty();
  made.may_be_foreign = !cluster_id_.empty() && where.node_id < 0 && has_lost_cluster();
  if (cluster_id_.empty() || made.may_be_foreign) return;
  const bool is_harmless = fetches_by_id_ && where.lane == lane::fetch;
  made.is_unverified = where.node_id >= 0 && !has_lost_connection_ && (now < trusted_until_ || is_harmless);
  opening.cluster_id = cluster_id_;
  opening.node_id = std::max(where.node_id, -1);
  opening.verifies_cluster = !made.is_unverified;
}

bool broker_directory::has_lost_cluster() const {
  return std::ranges::none_of(
      brokers_, [](const auto& one) { return one.second.in_metadata && !one.second.is_lost && !one.second.silent; });
}

bool broker_directory::may_be_replaced() const {
  const auto is_misrouted = [](const auto& one) {
    return one.second.last_failure == broker_errc::rebootstrap_required;
  };
  return has_lost_cluster() && std::ranges::any_of(brokers_, is_misrouted);
}

error broker_directory::on_cluster_id(connection_id connection, const std::string& cluster_id,
                                      steady_time::duration round_trip, steady_time now, network_actions& out) {
  const auto where = find(connection);
  link* const from = where ? &ready_link(where->node_id, where->lane) : nullptr;
  if (config_.check_cluster && !cluster_id_.empty() && cluster_id != cluster_id_) {
    if (!from || from->is_unverified) return net::foreign_cluster(cluster_id, cluster_id_);
    // The connection leads to another cluster, which the client accepts: either no broker of the former cluster was
    // reachable when the connection was opened, or a proxy has switched the connection over.
    out.log.push_back({log_level::warning, "cluster " + cluster_id + " has replaced cluster " + cluster_id_ + " at " +
                                               describe(where->node_id) + "; continuing with the new cluster"});
    for (auto next = lanes_.begin(); next != lanes_.end();) {
      const connection_id other = next++->first;
      if (other != connection) close_link(other, "the cluster was replaced", out);
    }
  }
  if (from) from->is_unverified = from->may_be_foreign = false;
  if (cluster_id_ == cluster_id) return {};
  cluster_id_ = cluster_id;
  trusted_until_ = now + std::min<steady_time::duration>(trust_min + trusted_round_trips * round_trip, trust_max);
  return {};
}

void broker_directory::on_misrouting(const broker& entry, network_actions& out) {
  has_misrouting_ = true;
  if (entry.failures < 2 || entry.address.id < 0) return;
  // The broker has failed repeatedly, so new metadata has not helped. After a failover, all addresses may lead to
  // another cluster while the old one still responds on the connections that were open. Only new connections can show
  // that, so the idle control connections are closed.
  for (auto next = lanes_.begin(); next != lanes_.end();) {
    const auto [connection, where] = *next++;
    const link& open = ready_link(where.node_id, where.lane);
    if (where.lane == lane::control && open.ready && open.in_flight == 0)
      close_link(connection, "reconnecting to refresh the metadata", out);
  }
}

void broker_directory::look_elsewhere(connection_id connection, steady_time now, network_actions& out) {
  const auto where = find(connection);
  if (!where || gate_.is_in_doubt()) return;
  const lane on = where->lane;
  ready_link(where->node_id, on).lagged_at = now;
  const node& lagging = address_of(where->node_id);
  const broker* best = nullptr;
  std::size_t sources = 0;
  for (const auto& [id, entry] : brokers_) {
    if (const auto open = entry.links.find(on); open != entry.links.end()) {
      const bool is_untried = open->second.lagged_at == steady_time{} && entry.failures == 0 && !entry.silent;
      if ((is_untried && open->second.ready) || ++sources == sources_max) return;
      continue;
    }
    const bool is_same = is_same_address(entry.address, lagging);
    if (!entry.in_metadata || entry.silent || is_same || backing_off(entry, now) || throttles(id, now)) continue;
    if (!best || entry.last_tried < best->last_tried) best = &entry;
  }
  if (best) open_early(best->address.id, on, now, out);
}

void broker_directory::on_coordinator_lookup(connection_id connection, steady_time now, network_actions& out) {
  const auto where = find(connection);
  if (!where) return;
  link& asked = ready_link(where->node_id, where->lane);
  // Metadata shows a move sooner than the coordinator's refused handshake, and causes no back-off.
  if (asked.may_be_foreign) has_misrouting_ = true;
  auto& series = asked.lookups;
  if (series.count == 0 || now - series.last > lookup_pause_max) series = {now, now, 0};
  series.last = now;
  if (++series.count < vain_lookups || now - series.first < vain_lookups_time) return;
  series.count = 0;
  look_elsewhere(connection, now, out);
}

}  // namespace kafka::client
