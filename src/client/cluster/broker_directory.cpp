// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/broker_directory.hpp"

#include <algorithm>
#include <limits>
#include <tuple>

#include "base/deadline.hpp"
#include "base/error_parts.hpp"
#include "base/everlasting.hpp"

namespace kafka::client {

namespace {

/// A message counts as being in transit for this long after its last progress.
constexpr auto transfer_pause_max = std::chrono::seconds(4);
/// How long a broker that refused a new client is left alone while other brokers are tried.
constexpr auto refused_pause = std::chrono::seconds(10);
/// How long an early connection waits for its first request. Joining a new group takes three seconds by default.
constexpr auto unused_max = std::chrono::seconds(10);
/// Queries and seeks that are further apart than this may be the only ones.
constexpr auto idle_calls_max = std::chrono::seconds(30);
/// For rebootstrap_quickly(). librdkafka's default back-off then stays below a second.
constexpr unsigned quick_doublings_max = 3;

/// A broker that throttles all the time is logged this often.
constexpr auto throttling_report_interval = std::chrono::minutes(1);

/// The telemetry connection may outlast all others, and says nothing about whether the application's requests can be
/// sent.
constexpr auto serves_application = [](const auto& link) { return link.first != lane::telemetry; };
constexpr auto is_ready_for_application = [](const auto& link) {
  return link.second.ready && serves_application(link);
};

}  // namespace

broker_directory::broker_directory(const connection_config& config, std::vector<node> bootstrap, std::uint64_t seed)
    : config_(config),
      random_(seed),
      logins_(config.security.rejected_login_timeout),
      bootstrap_timeout_(config.bootstrap_connect_timeout, bootstrap.size()) {
  network_actions none;
  set_bootstrap(std::move(bootstrap), none);
}

void broker_directory::set_bootstrap(std::vector<node> bootstrap, network_actions& out) {
  std::int32_t id = (brokers_.empty() ? 0 : std::min(brokers_.begin()->first, 0)) - 1;
  for (auto one = brokers_.begin(); one != brokers_.end() && one->first < 0;) {
    const node& known = one->second.address;
    if (std::erase_if(bootstrap, [&](const node& each) { return is_same_address(each, known); }) > 0) {
      ++one;
      continue;
    }
    close_all(one->second, "the address is no longer a bootstrap server", out);
    changed_.erase(one->first);
    logins_.forget(one->first);
    one = brokers_.erase(one);
  }
  // A random start spreads the clients of one configuration over its bootstrap servers.
  for (std::size_t left = bootstrap.size(); left > 1; --left) {
    std::swap(bootstrap[left - 1], bootstrap[static_cast<std::size_t>(random_.below(left))]);
  }
  for (node& server : bootstrap) {
    server.id = id--;
    broker& entry = brokers_[server.id];
    entry.name = to_string(server);
    entry.address = std::move(server);
  }
}

void broker_directory::add(const node& address, network_actions& out) {
  broker& entry = brokers_[address.id];
  const bool moved = !entry.address.host.empty() && !is_same_address(entry.address, address);
  if (moved) outages_.forget(entry.address);
  if (!(entry.address == address)) entry.name = to_string(address);
  entry.address = address;
  entry.in_metadata = true;
  entry.outdated = entry.is_lost = false;
  if (!moved) return;
  entry.failures = 0;
  entry.retry_at = {};
  logins_.forget(address.id);
  close_all(entry, "the broker's address changed", out);
}

void broker_directory::close_all(broker& entry, const char* why, network_actions& out) {
  changed_.insert(entry.address.id);
  for (auto& [on, open] : entry.links) {
    lanes_.erase(open.id);
    out.close.push_back({open.id, {client_errc::connection_lost, why}});
  }
  entry.links.clear();
}

void broker_directory::close_link(connection_id connection, const char* why, network_actions& out) {
  const broker_lane where = lanes_.extract(connection).mapped();
  out.close.push_back({connection, {client_errc::connection_lost, why}});
  brokers_.at(where.node_id).links.erase(where.lane);
  changed_.insert(where.node_id);
}

void broker_directory::close_lanes(bool of_telemetry, std::int32_t except, network_actions& out) {
  for (auto next = lanes_.begin(); next != lanes_.end();) {
    const auto [connection, where] = *next++;
    if ((where.lane == lane::telemetry) == of_telemetry && where.node_id != except)
      close_link(connection, "the connection is not needed", out);
  }
}

void broker_directory::update(const std::vector<node>& brokers, network_actions& out, bool is_outdated) {
  if (brokers.empty()) return;  // a broker that has just started may name none, but no cluster is without brokers
  for (auto& [id, entry] : brokers_) {
    const bool stays = is_outdated && !entry.silent && std::ranges::any_of(entry.links, is_ready_for_application);
    entry.in_metadata = entry.in_metadata && stays;
  }
  for (const node& address : brokers) {
    const auto known = brokers_.find(address.id);
    const bool stays = known != brokers_.end() && known->second.in_metadata;
    if (!stays && address.id >= 0 && !address.host.empty()) add(address, out);
  }
}

void broker_directory::ask_bootstrap_next() {
  if (config_.metadata_recovery == metadata_recovery::none) return;
  for (auto& [id, entry] : brokers_) entry.silent = id >= 0;
}

void broker_directory::start_anew(network_actions& out) {
  if (config_.metadata_recovery == metadata_recovery::none) return;
  out.log.push_back({log_level::info, "the cluster requires this client to reconnect to the bootstrap servers"});
  for (auto& [id, entry] : brokers_) {
    entry.in_metadata = false;
    entry.outdated = id >= 0;  // requests in flight there continue
    if (id < 0) close_all(entry, "reconnecting to refresh the metadata", out);
  }
}

void broker_directory::learn(const std::vector<node>& brokers, network_actions& out) {
  for (const node& address : brokers) {
    if (address.id >= 0 && !address.host.empty()) add(address, out);
  }
}

broker_directory::state broker_directory::acquire(std::int32_t node_id, lane on, steady_time now,
                                                  network_actions& out) {
  const auto found = brokers_.find(node_id);
  if (found == brokers_.end()) return state::unknown;
  broker& entry = found->second;
  const auto open = entry.links.find(on);
  if (open != entry.links.end()) {
    open->second.unused_until = never;
    open->second.is_for_any = false;
    if (open->second.idle_until != never) open->second.idle_until = now + idle_calls_max;
    return open->second.ready ? state::ready : state::connecting;
  }
  if (why_refused(node_id, now)) return state::refused;
  if (backing_off(entry, now) || is_trying_again()) return state::waiting;
  if (node_id >= 0 && take_over(entry, on, on, now)) return state::ready;
  link& made = entry.links[on];
  made.id = next_connection_++;
  made.quiet_since = now;
  if (on != lane::telemetry) entry.last_tried = now;
  if (on == lane::calls && closes_idle_calls_ && now >= entry.keeps_calls_until) {
    made.idle_until = now + idle_calls_max;
    unused_at_ = std::min(unused_at_, made.idle_until);
  }
  attempts_.on_open(made.id, entry.address, now);
  bootstrap_timeout_.begin(now);
  logins_.begin(node_id, now);
  lanes_[made.id] = {node_id, on};
  action::open_connection open_it{made.id, entry.address.host, entry.address.port};
  identify({node_id, on}, made, open_it, now);
  open_it.is_telemetry = on == lane::telemetry;
  out.open.push_back(std::move(open_it));
  return state::connecting;
}

void broker_directory::connect_early(std::int32_t node_id, lane on, steady_time now, network_actions& out) {
  const auto found = brokers_.find(node_id);
  if (found == brokers_.end() || gate_.is_in_doubt()) return;
  const broker& entry = found->second;
  if (!entry.links.contains(on) && entry.failures == 0 && !entry.outdated) open_early(node_id, on, now, out);
}

void broker_directory::open_early(std::int32_t node_id, lane on, steady_time now, network_actions& out) {
  if (acquire(node_id, on, now, out) != state::connecting) return;
  out.open.back().is_early = true;
  ready_link(node_id, on).unused_until = now + unused_max;
  unused_at_ = std::min(unused_at_, now + unused_max);
}

void broker_directory::reuse_bootstrap(std::int32_t node_id, lane on, steady_time now) {
  const auto found = brokers_.find(node_id);
  if (found != brokers_.end() && !found->second.links.contains(on)) take_over(found->second, lane::control, on, now);
}

bool broker_directory::is_lent(broker_lane where) const {
  if (where.lane == lane::produce || where.lane == lane::fetch) return false;
  const auto found = brokers_.find(where.node_id);
  if (found == brokers_.end()) return false;
  const auto open = found->second.links.find(where.lane);
  return open != found->second.links.end() && open->second.is_lent;
}

bool broker_directory::replace_lent(broker_lane where) {
  auto& links = brokers_.at(where.node_id).links;
  const auto found = links.find(lane::fetch);
  if (found == links.end() || !found->second.ready || found->second.in_flight > 0) return false;
  link& for_fetches = found->second;
  link& for_queries = links.at(where.lane);
  std::swap(for_fetches, for_queries);
  std::swap(for_fetches.idle_until, for_queries.idle_until);  // belongs to the lane
  for_fetches.is_lent = false;
  lanes_.at(for_fetches.id).lane = lane::fetch;
  lanes_.at(for_queries.id).lane = where.lane;
  changed_.insert(where.node_id);
  return true;
}

lane broker_directory::control_or_calls(std::int32_t node_id, steady_time now) {
  reuse_bootstrap(node_id, lane::control, now);
  const auto found = brokers_.find(node_id);
  return found != brokers_.end() && found->second.links.contains(lane::control) ? lane::control : lane::calls;
}

void broker_directory::close_unused(steady_time now, network_actions& out) {
  if (now < unused_at_) return;
  unused_at_ = never;
  const bool has_control = std::any_of(brokers_.lower_bound(0), brokers_.end(), [](const auto& one) {
    const auto open = one.second.links.find(lane::control);
    return open != one.second.links.end() && open->second.ready && open->second.unused_until == never;
  });
  for (auto& [id, entry] : brokers_) {
    for (auto next = entry.links.begin(); next != entry.links.end();) {
      link& open = next->second;
      const bool is_idle = open.ready && open.in_flight == 0;
      const bool is_replaced = id < 0 && has_control && is_idle;
      // Requests may be waiting for the end of a quota's pause.
      if (now >= open.idle_until && (!is_idle || now <= open.paused_until)) open.idle_until = now + idle_calls_max;
      if (const steady_time until = std::min(open.unused_until, open.idle_until); now < until && !is_replaced) {
        unused_at_ = std::min(unused_at_, until);
        ++next;
        continue;
      }
      if (now >= open.idle_until) entry.keeps_calls_until = deadline_after(now, config_.connections_max_idle);
      out.close.push_back({open.id, {client_errc::connection_lost, "the connection is not needed"}});
      lanes_.erase(open.id);
      changed_.insert(id);
      next = entry.links.erase(next);
    }
  }
}

bool broker_directory::take_over(broker& entry, lane from, lane to, steady_time now) {
  for (auto& [id, server] : brokers_) {
    if (id >= 0) break;  // the bootstrap servers come first
    if (!is_same_address(server.address, entry.address)) continue;
    const auto open = server.links.find(from);
    if (open == server.links.end() || !open->second.ready || server.throttled_until > now) continue;
    if (open->second.may_be_foreign) continue;
    lanes_[open->second.id] = {entry.address.id, to};
    entry.links[to] = std::move(open->second);
    server.links.erase(open);
    changed_.insert(entry.address.id);
    return true;
  }
  return false;
}

broker_directory::link& broker_directory::ready_link(std::int32_t node_id, lane on) {
  return brokers_.at(node_id).links.at(on);
}

bool broker_directory::bootstrap_is_over() const {
  return config_.metadata_recovery == metadata_recovery::none && !may_be_replaced() &&
         std::any_of(brokers_.begin(), brokers_.end(), [](const auto& one) { return one.second.in_metadata; });
}

std::optional<std::int32_t> broker_directory::choose(lane on, steady_time now, std::span<const std::int32_t> pending) {
  const std::int32_t first = bootstrap_is_over() ? 0 : std::numeric_limits<std::int32_t>::min();
  const broker* best = nullptr;
  const bool needs_bootstrap = may_be_replaced();
  const auto pauses = [&](const broker& entry) {
    const auto open = entry.links.find(on);
    return open != entry.links.end() && open->second.paused_until > now;
  };
  // Another connection to a broker that pauses would only evade the quota.
  const auto pauses_elsewhere = [&](const broker& entry) {
    return std::any_of(brokers_.begin(), brokers_.end(), [&](const auto& one) {
      return pauses(one.second) && is_same_address(one.second.address, entry.address);
    });
  };
  const auto rank = [&](const broker& entry) {
    const auto open = entry.links.find(on);
    if (pauses(entry)) return 3;
    if (open != entry.links.end()) return open->second.ready ? 0 : 1;
    // If two brokers do not respond, all may have new addresses.
    if (entry.address.id < 0 && pending.size() == 2) return 1;
    // A bootstrap server may be the broker that pauses, under another name.
    if (entry.address.id < 0 || pauses_elsewhere(entry)) return 4;
    return entry.in_metadata ? 2 : 5;
  };
  for (const auto& [id, entry] : brokers_) {
    if (id < first || (entry.links.find(on) == entry.links.end() && backing_off(entry, now))) continue;
    if (entry.outdated || (id >= 0 && !entry.in_metadata && std::ranges::none_of(entry.links, serves_application)))
      continue;
    const auto has_same_address = [this, &own = entry.address](std::int32_t other) {
      return is_same_address(address_of(other), own);
    };
    if (!pending.empty() && (rank(entry) == 0 || std::ranges::any_of(pending, has_same_address))) continue;
    // A broker that failed on one connection may hang on the others too.
    const auto worth = [&](const broker& one) {
      const bool is_suspect = (one.failures > 0 || one.silent) && !(needs_bootstrap && one.address.id < 0);
      const auto open = one.links.find(on);
      const steady_time lagged_at = open == one.links.end() ? steady_time{} : open->second.lagged_at;
      return std::tuple(is_suspect, rank(one), lagged_at, one.last_tried);
    };
    if (!best || worth(entry) < worth(*best)) best = &entry;
  }
  if (!best) return std::nullopt;
  return best->address.id;
}

std::int32_t broker_directory::choose_for_telemetry(std::int32_t current, bool has_failed,
                                                    random_source& random) const {
  std::int32_t chosen = -1;
  int best = 0;
  std::uint64_t equals = 0;
  // Known brokers are preferred only if some lack telemetry: the clients of one partition would all choose its leader.
  const bool is_mixed = std::any_of(brokers_.begin(), brokers_.end(),
                                    [](const auto& one) { return one.second.offers_telemetry == false; });
  for (const auto& [id, entry] : brokers_) {
    if (!entry.in_metadata || entry.offers_telemetry == false) continue;
    const bool is_suspect = entry.failures > 0 || entry.silent || (id == current && has_failed);
    if (id == current && !is_suspect) return id;
    // After a failure, a broker that was never tried is as good as any: the others may all be down.
    const int worth = is_suspect ? 1 : is_mixed && entry.offers_telemetry && !has_failed ? 3 : 2;
    if (worth > best) equals = 0;
    best = std::max(best, worth);
    if (worth == best && random.below(++equals) == 0) chosen = id;
  }
  return chosen;
}

bool broker_directory::gives_names_up(const error& why, steady_time now) {
  if (why != client_errc::resolve_failed) unresolved_since_ = never;
  if (!unresolved_since_) unresolved_since_ = now;
  const std::chrono::milliseconds limit = config_.bootstrap_resolve_timeout;
  return limit.count() > 0 && *unresolved_since_ != never && now - *unresolved_since_ >= limit;
}

steady_time broker_directory::next_attempt(const broker& entry) const noexcept {
  return std::max(entry.retry_at, logins_.turn_of(entry.address.id));
}

bool broker_directory::backing_off(const broker& entry, steady_time now) const noexcept {
  return next_attempt(entry) > now && !(gate_.is_in_doubt() && entry.refused_for);
}

bool broker_directory::is_trying_again() const noexcept {
  if (!gate_.is_in_doubt()) return false;
  return std::any_of(brokers_.begin(), brokers_.end(),
                     [](const auto& one) { return std::ranges::any_of(one.second.links, serves_application); });
}

const error& broker_directory::why_refused(std::int32_t node_id, steady_time now) const {
  const error& everywhere = gate_.closed(now);
  if (everywhere || gate_.is_in_doubt()) return everywhere;
  const auto found = brokers_.find(node_id);
  if (found == brokers_.end() || next_attempt(found->second) <= now) return everlasting<error>();
  // Requests wait for the result of an attempt that is in progress.
  const auto is_opening = [](const auto& one) { return !one.second.ready && serves_application(one); };
  if (was_accepted_ && std::ranges::any_of(found->second.links, is_opening)) return everlasting<error>();
  return found->second.refused_for;
}

error broker_directory::judge(const error& why, refusal refused, steady_time now) const {
  const bool is_retried = was_accepted_ && !(is_rejection(refused) && logins_.is_final(now));
  return is_retried && why ? why.with_severity(error_class::retriable) : why;
}

void broker_directory::user_called(steady_time now) {
  if (!gate_.is_in_doubt()) return;
  gate_.user_called(now);
  if (!gate_.closed(now)) last_failure_ = {};  // so that the next failure is reported even if it is the same
}

void broker_directory::end_login_pauses() noexcept {
  logins_.release();
  for (auto& [id, entry] : brokers_) {
    if (entry.refused_for) entry.retry_at = {};
  }
}

void broker_directory::credentials_changed() {
  if (gate_.is_in_doubt()) last_failure_ = {};  // as in user_called()
  gate_.credentials_changed();
  end_login_pauses();
}

void broker_directory::on_accepted_elsewhere() {
  if (std::exchange(was_accepted_, true)) return;
  gate_.accepted();
  end_login_pauses();
}

void broker_directory::on_refusal(broker& entry, refusal refused, const error& why, steady_time now) {
  entry.refused_for = why;
  // The address may have passed to another cluster, which rejects the client before it can be identified.
  has_misrouting_ = has_misrouting_ || entry.address.id >= 0;
  if (was_accepted_ && !logins_.is_final(now)) {
    gate_.accepted();
    return logins_.rejected(entry.address.id, now, random_);
  }
  if (was_accepted_) logins_.give_up();
  entry.retry_at = now + refused_pause;
  bool others = false;
  for (const auto& [id, one] : brokers_) {
    const bool is_ready = std::ranges::any_of(one.links, is_ready_for_application);
    if (is_ready) return;  // a broker accepts this client, so its settings are not at fault
    others = others || (!one.refused_for && !one.outdated && (id < 0 || one.in_metadata));
  }
  // The KDC has no principal for a removed broker that is still in bootstrap.servers, but it has for the others.
  const bool is_for_all = refused == refusal::login && error_parts::remedy_of(why) != remedy::host_name;
  if (is_for_all || !others) gate_.refused(why, now);
}

void broker_directory::heard(connection_id connection, steady_time) {
  was_accepted_ = true;
  const auto where = find(connection);
  if (!where) return;
  broker& entry = brokers_.at(where->node_id);
  entry.silent = false;
  entry.links.at(where->lane).transfer_until = {};
}

void broker_directory::moved(connection_id connection, const net::event::progress& transfer, steady_time now) {
  const auto where = find(connection);
  if (!where || !ready_link(where->node_id, where->lane).ready) return;
  heard(connection, now);
  link& open = ready_link(where->node_id, where->lane);
  open.transfer = transfer;
  open.transfer_until = now + transfer_pause_max;
}

std::string broker_directory::slow_transfer(std::int32_t node_id, lane on, steady_time now) const {
  const auto found = brokers_.find(node_id);
  if (found == brokers_.end()) return {};
  const auto open = found->second.links.find(on);
  if (open == found->second.links.end() || open->second.transfer_until <= now) return {};
  const auto [arrived, size] = open->second.transfer;
  if (size == 0) return "the request is still being sent";
  return std::to_string(arrived) + " of " + std::to_string(size) + " bytes of the response have arrived";
}

void broker_directory::set_silent(const std::set<std::int32_t>& leaders) {
  for (auto& [id, entry] : brokers_) {
    // A bootstrap server may be one of these brokers under another id.
    entry.silent = std::ranges::any_of(leaders, [this, &own = entry.address](std::int32_t leader) {
      return own.id < 0 ? is_same_address(address_of(leader), own) : own.id == leader;
    });
  }
}

void broker_directory::abandon(connection_id connection, const std::string& why, network_actions& out) {
  if (!find(connection)) return out.close.push_back({connection, {client_errc::connection_lost, why}});
  has_lost_connection_ = true;
  close_link(connection, why.c_str(), out);
}

std::vector<std::int32_t> broker_directory::bootstrap_servers() const {
  std::vector<std::int32_t> out;
  if (bootstrap_is_over()) return out;
  for (auto one = brokers_.begin(); one != brokers_.end() && one->first < 0; ++one) out.push_back(one->first);
  return out;
}

std::optional<broker_directory::broker_lane> broker_directory::find(connection_id connection) const {
  const auto found = lanes_.find(connection);
  if (found == lanes_.end()) return std::nullopt;
  return found->second;
}

void broker_directory::ready(connection_id connection, protocol::api_versions versions, network_actions& out) {
  const auto where = find(connection);
  if (!where) return;
  broker& entry = brokers_.at(where->node_id);
  link& open = entry.links.at(where->lane);
  open.ready = true;
  open.versions = std::move(versions);
  ++connections_created_;
  const bool offers = open.versions.at_least(api_key::get_telemetry_subscriptions, 0) &&
                      open.versions.at_least(api_key::push_telemetry, 0);
  if (std::exchange(entry.offers_telemetry, offers) != offers) {
    offers_telemetry_ = std::any_of(brokers_.begin(), brokers_.end(),
                                    [](const auto& one) { return one.second.offers_telemetry == true; });
  }
  if (auto line = outages_.connected(entry.address, entry.name)) out.log.push_back(std::move(*line));
  if (!entry.silent) end_overlap(*where, connection, stage::decided, out);
  if (rebootstraps_quickly_ && entry.failures > 0 && has_lost_cluster()) {
    for (auto& [id, other] : brokers_) {
      if (other.refused_for) continue;
      other.retry_at = {};
      other.failures = std::min(other.failures, 1U);
    }
  }
  entry.failures = 0;
  entry.is_lost = false;
  entry.retry_at = {};
  entry.refused_for = {};
  entry.last_failure = {};
  changed_.insert(where->node_id);
  last_failure_ = {};
  unresolved_since_ = never;
  bootstrap_timeout_.made();
  gate_.accepted();
  logins_.accepted(where->node_id);
  // A listener that requires SASL also completes the handshake of a client without it. Only a response is proof then.
  const security_protocol layers = config_.security.protocol;
  was_accepted_ = was_accepted_ || layers == security_protocol::sasl_plaintext || layers == security_protocol::sasl_ssl;
}

std::optional<broker_directory::broker_lane> broker_directory::closed(connection_id connection, const error& why,
                                                                      steady_time now, network_actions& out,
                                                                      refusal refused) {
  const auto where = find(connection);
  if (!where) return std::nullopt;
  broker& entry = brokers_.at(where->node_id);
  const link open = entry.links.at(where->lane);
  lanes_.erase(connection);
  entry.links.erase(where->lane);
  changed_.insert(where->node_id);
  has_lost_connection_ = has_lost_connection_ || open.ready || where->node_id >= 0;
  // The cluster may have gone, so connections that were begun on trust begin again, to be verified.
  for (auto next = lanes_.begin(); open.ready && !cluster_id_.empty() && next != lanes_.end();) {
    const auto [other, to] = *next++;
    const link& begun = brokers_.at(to.node_id).links.at(to.lane);
    if (to.node_id >= 0 && begun.is_unverified && !begun.ready) close_link(other, "its cluster must be verified", out);
  }
  if (where->lane == lane::telemetry) return where;
  // It is normal that the peer closes an idle connection; the next use opens a new one at once. When a broker goes
  // away, all its connections end together, which counts as one failure.
  const bool idle = open.in_flight == 0 && !open.let_down;
  if (open.ready && (idle || entry.failures > 0)) return where;
  const bool is_refused = is_rejection(refused);
  if (open.unused_until != never && !is_refused) return where;
  const backoff pause{config_.reconnect_backoff, config_.reconnect_backoff_max};
  const bool is_quick = rebootstraps_quickly_ && where->node_id < 0 && !is_refused && has_lost_cluster();
  // Before a client that fails fast gives up, it tries each address of the name, and the pauses would add up.
  const bool skips_address = refused == refusal::passing && open.reached != stage::connecting &&
                             config_.bootstrap_connect_timeout.count() > 0 && !bootstrap_timeout_.is_made();
  const unsigned doublings = is_quick ? std::min(entry.failures, quick_doublings_max) : entry.failures;
  entry.retry_at = now + pause.wait(skips_address ? 0 : doublings, random_);
  const error own = error_parts::without_subject(why);  // what reports it names the broker
  entry.last_failure = own;
  if (auto line = outages_.failed(entry.address, entry.name, own, now)) out.log.push_back(std::move(*line));
  ++entry.failures;
  entry.is_lost = true;
  if (why == broker_errc::rebootstrap_required) on_misrouting(entry, out);
  // An answer from a peer that is not Kafka explains more than a later timeout.
  const bool known_better = last_failure_ == client_errc::not_kafka && why == client_errc::request_timed_out;
  if (!known_better) {
    const error reported = own.with_context(entry.name);
    last_failure_ = bootstrap_timeout_.is_made() ? reported : with_advice(reported);
  }
  entry.refused_for = {};  // who only cannot be reached is tried again after the usual pauses
  is_refused ? on_refusal(entry, refused, why, now) : logins_.forget(where->node_id);
  if (is_refused && gate_.is_in_doubt()) end_overlap(*where, connection, stage::decided, out);
  if (open.overlaps && open.reached == stage::accepted && why == client_errc::request_timed_out)
    end_later_attempts(where->lane, connection, out);
  if (gives_names_up(why, now)) give_up(for_good(last_failure_), now);
  give_up(bootstrap_timeout_.failed(where->node_id, entry.name, own, refused, now), now);
  if (gate_.closed(now)) return where;  // calls fail with the reason
  if (const error news = bootstrap_timeout_.take_news(now)) {
    const std::string effect = "no broker is reachable yet, so calls are waiting: ";
    out.log.push_back({log_level::error, effect + news.message()});
  }
  return where;
}

void broker_directory::give_up(error why, steady_time now) {
  // A broker that refuses this client says more.
  if (!why || gate_.closed(now)) return;
  last_failure_ = std::move(why);
  gate_.refused(last_failure_, now);
}

void broker_directory::login_awaited(const error& why, bool has_failed, steady_time now) {
  if (!last_failure_ || awaits_login()) last_failure_ = why;
  awaited_login_ = why;
  login_arrived_at_ = now;
  if (has_failed) give_up(bootstrap_timeout_.login_failed(why, now), now);
}

void broker_directory::throttled(broker_lane where, steady_time now, steady_time until, network_actions& out) {
  const std::int32_t node_id = where.node_id;
  const auto found = brokers_.find(node_id);
  if (found == brokers_.end()) return;
  broker& entry = found->second;
  if (const auto open = entry.links.find(where.lane); open != entry.links.end()) {
    open->second.paused_until = until;
  }
  if (where.lane == lane::telemetry) return;
  entry.throttled_until = std::max(entry.throttled_until, until);
  changed_.insert(node_id);
  if (entry.reported_throttling != steady_time::min() && now < entry.reported_throttling + throttling_report_interval)
    return;
  entry.reported_throttling = now;
  const auto pause = std::chrono::duration_cast<std::chrono::milliseconds>(until - now);
  out.log.push_back({log_level::warning, describe(node_id) + " is throttling this client for " +
                                             std::to_string(pause.count()) +
                                             " ms because the client exceeded its quota"});
}

std::vector<broker_condition> broker_directory::take_conditions() {
  std::vector<broker_condition> out;
  if (changed_.empty()) return out;
  for (const std::int32_t id : std::exchange(changed_, {})) {
    const auto found = brokers_.find(id);
    if (id < 0 || found == brokers_.end()) continue;
    const broker& entry = found->second;
    const bool connected = std::ranges::any_of(entry.links, is_ready_for_application);
    out.push_back({id, connected, entry.last_failure, entry.throttled_until});
  }
  return out;
}

std::string broker_directory::describe(std::int32_t node_id) const {
  const auto found = brokers_.find(node_id);
  if (found != brokers_.end()) return found->second.name;
  return "broker (id " + std::to_string(node_id) + ")";
}

std::vector<std::int32_t> broker_directory::known() const {
  const bool any = std::any_of(brokers_.begin(), brokers_.end(), [](auto& one) { return one.second.in_metadata; });
  std::vector<std::int32_t> out;
  for (const auto& [id, entry] : brokers_) {
    if (any ? entry.in_metadata : id < 0) out.push_back(id);
  }
  return out;
}

const error& broker_directory::why_unreachable(std::int32_t node_id) const {
  const auto found = brokers_.find(node_id);
  return found != brokers_.end() ? found->second.last_failure : everlasting<error>();
}

steady_time broker_directory::retry_at(std::int32_t node_id, lane on) const {
  const auto found = brokers_.find(node_id);
  if (found == brokers_.end() || found->second.links.contains(on) || is_trying_again()) return never;
  return next_attempt(found->second);
}

steady_time broker_directory::next_retry(lane on) const {
  steady_time first = never;
  if (is_trying_again()) return never;
  const bool past_bootstrap = bootstrap_is_over();
  for (const auto& [id, entry] : brokers_) {
    if (entry.outdated || (past_bootstrap && id < 0)) continue;
    if (entry.links.contains(on)) return overlap_at_.contains(on) ? overlap_at_.at(on) : never;
    if (id < 0 || entry.in_metadata) first = std::min(first, next_attempt(entry));
  }
  return first;
}

}  // namespace kafka::client
