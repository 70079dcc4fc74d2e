// SPDX-License-Identifier: Apache-2.0
#include "client/runtime/broker_monitor.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "base/deadline.hpp"
#include "client/cluster/metadata.hpp"

namespace kafka::client {

broker_monitor::link* broker_monitor::find(connection_id connection) {
  for (link& one : links_) {
    if (one.opened.connection == connection) return &one;
  }
  return nullptr;
}

void broker_monitor::attribute(link& one, const broker_directory& brokers) {
  const auto where = brokers.find(one.opened.connection);
  if (!where || where->node_id < 0) return;
  one.node_id = where->node_id;
  broker& used = brokers_[one.node_id];
  used.opened = one.opened;
  used.removed_at = never;
}

void broker_monitor::await(link& on, request_id id, steady_time overdue_at) {
  // A broker does not begin a request while it holds an earlier one of the connection.
  if (!on.requests.empty()) overdue_at = std::max(overdue_at, on.requests.back().overdue_at);
  on.requests.push_back({id, overdue_at});
  deadline_ = std::min(deadline_, overdue_at);
}

void broker_monitor::postpone(link& on, steady_time overdue_at) {
  for (awaited& one : on.requests) one.overdue_at = std::max(one.overdue_at, overdue_at);
}

steady_time broker_monitor::overdue_at(const net::request& sent, steady_time now) const {
  // These wait for the other members, whose timeouts the client does not know.
  if (sent.key == api_key::join_group || sent.key == api_key::sync_group) return never;
  // If the broker may hold the response, the deadline is the request timeout after that time.
  return deadline_after(std::max(now, sent.deadline - request_timeout_), patience);
}

steady_time broker_monitor::overdue_at(std::int32_t node_id) const {
  steady_time first = never;
  for (const link& one : links_) {
    if (one.node_id == node_id && !one.requests.empty() && !is_check(one.opened.connection))
      first = std::min(first, one.requests.front().overdue_at);
  }
  return first;
}

void broker_monitor::on_step(const network_actions& step, const broker_directory& brokers, steady_time now) {
  if (step.close.empty() && step.open.empty() && step.postpone.empty() && step.send.empty()) return;
  const std::lock_guard lock(mutex_);
  for (const action::close_connection& close : step.close) {
    if (link* const closing = find(close.connection)) closing->is_closing = true;
  }
  for (const action::open_connection& open : step.open) {
    if (open.is_telemetry) continue;
    links_.push_back({open});
    attribute(links_.back(), brokers);
    await(links_.back(), 0, now + patience);
  }
  for (const auto& [connection, by] : step.postpone) {
    link* const paused = find(connection);
    if (!paused || paused->node_id < 0) continue;
    postpone(*paused, now + by + patience);
    steady_time& until = brokers_[paused->node_id].throttled_until;
    until = std::max(until, now + by);
  }
  for (const auto& [connection, request] : step.send) {
    link* const on = find(connection);
    if (!on) continue;
    if (on->node_id < 0) attribute(*on, brokers);  // the connection to a bootstrap server may become that of a broker
    await(*on, request.id, overdue_at(request, now));
  }
}

void broker_monitor::on_metadata(const metadata& cluster, const broker_directory& brokers, steady_time now) {
  if (std::exchange(seen_metadata_, cluster.view().version) == cluster.view().version) return;
  const std::vector<std::int32_t> listed = brokers.known();
  const std::lock_guard lock(mutex_);
  for (auto& [id, one] : brokers_) {
    const bool belongs = std::ranges::find(listed, id) != listed.end() || cluster.has_replica_on(id);
    one.removed_at = belongs ? never : std::min(one.removed_at, now + removal_patience);
  }
}

void broker_monitor::on_event(connection_id connection, const net::connection_event& what, steady_time now) {
  const std::lock_guard lock(mutex_);
  link* const on = find(connection);
  if (!on) return;
  const auto finish = [on](request_id id) {
    std::erase_if(on->requests, [id](const awaited& one) { return one.id == id; });
  };
  if (const auto* response = std::get_if<net::event::response>(&what)) {
    on_life(on->node_id, now);
    finish(response->id);
  } else if (const auto* written = std::get_if<net::event::written_out>(&what)) {
    finish(written->id);
  } else if (std::holds_alternative<net::event::progress>(what)) {
    if (on->is_ready) on_life(on->node_id, now);
  } else if (std::holds_alternative<net::event::ready>(what)) {
    on_life(on->node_id, now);
    on->is_ready = true;
    on->requests.clear();
    if (on->node_id >= 0) brokers_[on->node_id].refuses = false;
  } else if (const auto* failed = std::get_if<net::event::request_failed>(&what)) {
    on_failure(*on, *failed, now);
    finish(failed->id);
  } else if (const auto* closed = std::get_if<net::event::closed>(&what)) {
    on_closed(*on, *closed, now);
    links_.erase(links_.begin() + (on - links_.data()));
  }
  if (is_check(connection)) deadline_ = now;
}

void broker_monitor::on_life(std::int32_t node_id, steady_time now) {
  if (node_id < 0) return;
  broker& alive = brokers_[node_id];
  if (alive.is_unreachable(now)) {
    // It is not slow just because it has been away.
    for (link& one : links_) {
      if (one.node_id == node_id) postpone(one, now + patience);
    }
    deadline_ = std::min(deadline_, now + patience);
  } else if (std::min(overdue_at(node_id), alive.missed_at) <= now) {
    alive.slow_until = now + slow_period;
    deadline_ = std::min(deadline_, now + check_interval);
  }
  alive.has_failed = false;
  alive.missed_at = alive.asked_at = alive.suspects_at = never;
  alive.check_at = now + check_interval;
}

void broker_monitor::on_failure(const link& on, const net::event::request_failed& failed, steady_time now) {
  if (on.node_id < 0 || on.requests.empty() || is_check(on.opened.connection)) return;
  broker& owing = brokers_[on.node_id];
  if (failed.why == client_errc::connection_lost && !on.is_closing) owing.has_failed = true;
  // request_timeout may be shorter than the patience. A call with a very short timeout says nothing about its broker.
  const auto enough =
      failed.why == client_errc::request_timed_out ? std::min(patience, request_timeout_) / 2 : patience;
  if (on.requests.front().overdue_at - patience <= now - enough) owing.missed_at = std::min(owing.missed_at, now);
  deadline_ = now;
}

void broker_monitor::on_closed(const link& ended, const net::event::closed& how, steady_time now) {
  if (ended.node_id < 0 || ended.is_closing || !how.why) return;
  broker& peer = brokers_[ended.node_id];
  if (how.refused != refusal::none) peer.refuses = true;
  // It is normal that a broker closes an idle connection. One that is at its limit rejects that of a check.
  if (!ended.is_ready && !is_check(ended.opened.connection)) peer.has_failed = true;
  if (!ended.is_ready || peer.has_failed) peer.check_at = now + retry_interval;
  deadline_ = now;
}

void broker_monitor::forget(connection_id connection, request_id request) {
  const std::lock_guard lock(mutex_);
  if (link* const on = find(connection))
    std::erase_if(on->requests, [request](const awaited& one) { return one.id == request; });
}

void broker_monitor::on_end() {
  const std::lock_guard lock(mutex_);
  links_.clear();
  for (auto& [id, one] : brokers_) one.missed_at = one.asked_at = never;
  deadline_ = never;
}

broker_monitor::link* broker_monitor::check_link(std::int32_t node_id) {
  for (link& one : links_) {
    if (one.node_id == node_id && is_check(one.opened.connection) && !one.is_closing) return &one;
  }
  return nullptr;
}

network_actions broker_monitor::check(const broker_directory& brokers, steady_time now) {
  const std::lock_guard lock(mutex_);
  network_actions out;
  for (auto& [id, one] : brokers_) {
    if (now < one.suspects_at) continue;
    one.suspects_at = never;
    suspect_all(brokers, now);
  }
  deadline_ = never;
  for (auto& [id, one] : brokers_) {
    const steady_time next = check(id, one, brokers, now, out);
    deadline_ = std::min({deadline_, next, one.suspects_at});
  }
  return out;
}

/// If a broker is silent because the client has lost its network, the idle ones are not fine either.
void broker_monitor::suspect_all(const broker_directory& brokers, steady_time now) {
  for (const std::int32_t id : brokers.known()) {
    if (const auto found = brokers_.find(id); found != brokers_.end())
      found->second.asked_at = std::min(found->second.asked_at, now);
  }
}

steady_time broker_monitor::check(std::int32_t node_id, broker& one, const broker_directory& brokers, steady_time now,
                                  network_actions& out) {
  const steady_time overdue = overdue_at(node_id);
  if (overdue > now && !one.has_failed && one.missed_at == never && one.asked_at == never) {
    link* const unneeded = check_link(node_id);
    if (!unneeded) return overdue;
    if (now < one.slow_until) return std::min(overdue, one.slow_until);
    unneeded->is_closing = true;
    out.close.push_back({unneeded->opened.connection, {}});
    return overdue;
  }
  if (now < one.check_at) return one.check_at;
  if (one.asked_at == never && !one.has_failed) one.suspects_at = now + check_patience;
  one.asked_at = std::min(one.asked_at, now);
  one.check_at = now + retry_interval;
  // The core may have no reason to connect again to a broker that has failed. Metadata shows when it is back.
  const std::vector<std::int32_t> listed = brokers.known();
  const node* const address = brokers.find_address(node_id);
  if (address && !one.refuses && (overdue <= now || std::ranges::find(listed, node_id) != listed.end()))
    ask(node_id, *address, now, out);
  return one.check_at;
}

void broker_monitor::ask(std::int32_t node_id, const node& address, steady_time now, network_actions& out) {
  // A handshake is as good as a check.
  if (std::ranges::any_of(links_, [&](const link& one) { return one.node_id == node_id && !one.is_ready; })) return;
  if (link* const open = check_link(node_id)) {
    if (!open->requests.empty()) return;
    open->requests.push_back({next_id_++});
    // Every broker knows version 0, and it has no content.
    net::request asked{.id = open->requests.back().id,
                       .key = api_key::api_versions,
                       .deadline = deadline_after(now, std::max(request_timeout_, check_patience))};
    out.send.push_back({open->opened.connection, std::move(asked)});
    return;
  }
  action::open_connection opening = brokers_[node_id].opened;
  opening.connection = next_id_++;
  opening.host = address.host;
  opening.port = address.port;
  links_.push_back({opening, node_id});
  out.open.push_back(std::move(opening));
}

std::map<std::int32_t, broker_state> broker_monitor::states(steady_time now) const {
  is_read_.store(true, std::memory_order_relaxed);
  const std::lock_guard lock(mutex_);
  std::map<std::int32_t, broker_state> out;
  for (const auto& [id, one] : brokers_) {
    // Until a check has shown the cause of a delay, the state stays as it was. Before the first call there was none.
    const bool stays_late = std::min(overdue_at(id), one.missed_at) <= now - check_patience - check_interval;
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
