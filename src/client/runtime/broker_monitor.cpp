// SPDX-License-Identifier: Apache-2.0
#include "client/runtime/broker_monitor.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "base/deadline.hpp"
#include "client/cluster/metadata.hpp"
#include "client/cluster/outages/silence_rule.hpp"

namespace kafka::client {

const watched_link* broker_monitor::find(connection_id connection) const {
  const auto found = std::ranges::find(source_->links(), connection, &watched_link::id);
  return found == source_->links().end() || found->is_own || found->is_bootstrap ? nullptr : &*found;
}

steady_time broker_monitor::overdue_at(std::int32_t node_id, const broker& one) const {
  steady_time first = never;
  for (const watched_link& each : source_->links()) {
    // A JoinGroup or SyncGroup response is never overdue: the coordinator holds it while it waits for the other group
    // members, whose timeouts this client does not know.
    if (each.node_id == node_id && !each.is_own && !each.is_bootstrap && !each.waits_for_members())
      first = std::min(first, each.due());
  }
  return deadline_after(std::max(first, one.returned_at), patience);
}

void broker_monitor::on_step(const network_actions& step, steady_time now) {
  if (step.open.empty() && step.send.empty() && step.postpone.empty()) return;
  const std::lock_guard lock(mutex_);
  const auto watch = [this](const watched_link& used) -> broker& {
    deadline_ = std::min(deadline_, deadline_after(used.due(), patience));
    return brokers_[used.node_id];
  };
  for (const action::open_connection& open : step.open) {
    const watched_link* const on = find(open.connection);
    if (!on) continue;
    broker& used = watch(*on);
    used.opened = open;
    used.removed_at = never;
  }
  for (const action::send_request& sent : step.send) {
    if (const watched_link* const on = find(sent.connection)) watch(*on);
  }
  for (const auto& [connection, by] : step.postpone) {
    const watched_link* const on = find(connection);
    if (on && on->is_ready) watch(*on).throttled_until = std::max(watch(*on).throttled_until, now + by);
  }
}

void broker_monitor::on_metadata(const metadata& cluster, steady_time now) {
  if (std::exchange(seen_metadata_, cluster.view().version) == cluster.view().version) return;
  const std::vector<std::int32_t> listed = source_->brokers().known();
  const std::lock_guard lock(mutex_);
  for (auto& [id, one] : brokers_) {
    const bool belongs = std::ranges::find(listed, id) != listed.end() || cluster.has_replica_on(id);
    one.removed_at = belongs ? never : std::min(one.removed_at, now + removal_patience);
  }
}

void broker_monitor::on_event(connection_id connection, const net::connection_event& what, steady_time now) {
  const std::lock_guard lock(mutex_);
  const watched_link* const on = find(connection);
  if (is_check(connection)) source_->brokers().attempts().on_event(connection, what, now);
  const auto is_checked = [=](const auto& one) { return one.second.checks == connection; };
  const auto found = on ? brokers_.find(on->node_id) : std::ranges::find_if(brokers_, is_checked);
  if (found == brokers_.end()) return;
  broker& peer = found->second;
  const bool is_ready = std::holds_alternative<net::event::ready>(what);
  const bool is_moving = std::holds_alternative<net::event::progress>(what) && on && on->is_ready;
  if (is_ready || is_moving || std::holds_alternative<net::event::response>(what)) {
    on_life(found->first, peer, now);
    peer.refuses = peer.refuses && !is_ready;
    if (on) return;
    peer.can_check = true;
  } else if (const auto* failed = std::get_if<net::event::request_failed>(&what); failed && on) {
    if (failed->why == client_errc::connection_lost) peer.has_failed = true;
    // A request can time out before this monitor counts its response as overdue, because `request_timeout` may be
    // shorter than `patience`. Such a timeout also counts as a missed response, unless it came so early that it says
    // nothing about the broker.
    const auto half = std::min(patience, source_->brokers().config().request_timeout) / 2;
    const bool is_late = failed->why == client_errc::request_timed_out && on->due() <= now - half;
    if (is_late && !on->waits_for_members()) peer.missed_at = std::min(peer.missed_at, now);
  } else if (const auto* closed = std::get_if<net::event::closed>(&what)) {
    if (!on) peer.checks = 0;
    if (closed->refused != refusal::none && closed->refused != refusal::passing) peer.refuses = true;
    // Only a connection of the core that closes before it is ready counts as a failure here. A healthy broker also
    // closes idle connections, and a broker at its connection limit rejects the extra connection that this monitor
    // opens for its health checks.
    if (on && !on->is_ready) peer.has_failed = true;
    if (!on || peer.has_failed) peer.check_at = now + retry_interval;
  } else {
    return;
  }
  deadline_ = now;
}

void broker_monitor::on_life(std::int32_t node_id, broker& alive, steady_time now) {
  if (alive.is_unreachable(now)) {
    alive.returned_at = now;
    deadline_ = std::min(deadline_, now + patience);
  } else if (std::min(overdue_at(node_id, alive), alive.missed_at) <= now) {
    alive.slow_until = now + slow_period;
    deadline_ = std::min(deadline_, now + check_interval);
  }
  alive.has_failed = alive.is_suspected = false;
  alive.missed_at = alive.asked_at = alive.suspects_at = never;
  alive.check_at = now + check_interval;
}

void broker_monitor::on_end() {
  const std::lock_guard lock(mutex_);
  for (auto& [id, one] : brokers_) one.missed_at = one.asked_at = never;
  deadline_ = never;
}

network_actions broker_monitor::check(steady_time now) {
  const std::lock_guard lock(mutex_);
  // A broker may be silent because the client has lost its network. So when one broker does not respond to its health
  // check, check all brokers: otherwise the idle ones would still be reported as fine.
  for (auto& [id, one] : brokers_) {
    if (now < one.suspects_at) continue;
    one.suspects_at = never;
    for (const std::int32_t other : source_->brokers().known()) {
      if (brokers_.contains(other)) brokers_[other].is_suspected = true;
    }
  }
  network_actions out;
  deadline_ = never;
  for (auto& [id, one] : brokers_) deadline_ = std::min({check(id, one, now, out), deadline_, one.suspects_at});
  return out;
}

steady_time broker_monitor::check(std::int32_t node_id, broker& one, steady_time now, network_actions& out) {
  const steady_time overdue = overdue_at(node_id, one);
  if (overdue <= now) one.missed_at = std::min(one.missed_at, overdue);
  if (!one.has_failed && !one.is_suspected && one.missed_at == never) {
    if (one.checks != 0 && now < one.slow_until) return std::min(overdue, one.slow_until);
    if (one.checks != 0) out.close.push_back({std::exchange(one.checks, 0), {}});
    return overdue;
  }
  if (!is_read_.load(std::memory_order_relaxed)) return now + net::overlap_delay;
  if (now < one.check_at) return one.check_at;
  // The core may have no reason to connect again to a broker that has failed, so only a health check can show that the
  // broker is back. Unless a response is overdue, the check waits until the metadata lists the broker.
  broker_directory& brokers = source_->brokers();
  const node& address = brokers.address_of(node_id);
  const bool needs_check = !one.refuses && (overdue <= now || std::ranges::count(brokers.known(), node_id) != 0);
  if (needs_check && !send_check(address, one, now, out)) {
    // The attempt_budget allows no new connection for the health check. The wait then counts as a check without a
    // response only if the whole cluster seems to hang: handshakes are slow, and no connection has received anything
    // recently.
    const auto works = [now](const watched_link& each) { return now < each.heard_at + retry_interval; };
    const bool hangs = brokers.attempts().is_slow(address, now) && std::ranges::none_of(source_->links(), works);
    if (hangs || one.missed_at == never) one.asked_at = hangs ? std::min(one.asked_at, now) : never;
    return now + net::overlap_delay;
  }
  if (one.asked_at == never && !one.has_failed && !one.is_suspected) one.suspects_at = now + check_patience;
  one.asked_at = std::min(one.asked_at, now);
  return one.check_at = now + retry_interval;
}

bool broker_monitor::send_check(const node& address, broker& one, steady_time now, network_actions& out) {
  // If the core is already connecting to this broker, that handshake shows whether the broker is alive.
  const auto is_opening = [&](const watched_link& each) {
    return each.node_id == address.id && !each.is_ready && find(each.id);
  };
  if (std::ranges::any_of(source_->links(), is_opening)) return true;
  broker_directory& brokers = source_->brokers();
  if (one.checks == 0) {
    if (!brokers.attempts().spend(address, now)) return false;
    action::open_connection& opening = out.open.emplace_back(one.opened);
    opening.connection = one.checks = next_id_++;
    opening.host = address.host;
    opening.port = address.port;
    brokers.attempts().on_open(one.checks, address, now);
  } else if (one.can_check) {
    // The health check is an ApiVersions v0 request, which every broker supports and which has an empty body.
    const steady_time limit = deadline_after(now, std::max(brokers.config().request_timeout, check_patience));
    out.send.push_back({one.checks, {.id = next_id_++, .key = api_key::api_versions, .deadline = limit}});
  }
  one.can_check = false;
  return true;
}

std::map<std::int32_t, broker_state> broker_monitor::states(steady_time now) const {
  is_read_.store(true, std::memory_order_relaxed);
  const std::lock_guard lock(mutex_);
  std::map<std::int32_t, broker_state> out;
  for (const auto& [id, one] : brokers_) {
    // An overdue response does not change the state at once, because a health check must first show whether the broker
    // is slow or unreachable. If that is still undecided after the time that a check needs, the broker counts as slow.
    // This can happen in the first call of states(), because no checks are sent before it.
    const bool stays_late = one.missed_at <= now - check_patience - check_interval;
    if (one.is_unreachable(now)) {
      out[id] = now < one.removed_at ? broker_state::unreachable : broker_state::fine;
    } else if (now < one.throttled_until) {
      out[id] = broker_state::throttled;
    } else {
      out[id] = now < one.slow_until || stays_late ? broker_state::slow : broker_state::fine;
    }
  }
  return out;
}

}  // namespace kafka::client
