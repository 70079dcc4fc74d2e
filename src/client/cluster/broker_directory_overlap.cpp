// SPDX-License-Identifier: Apache-2.0
// The part of broker_directory that connects to further servers in parallel while a request that any broker can answer
// is waiting for a slow connection attempt.
#include <algorithm>

#include "base/deadline.hpp"
#include "client/cluster/broker_directory.hpp"

namespace kafka::client {

namespace {

/// How long a login may pause before another server is tried. The broker may have to look up the user in a slow
/// directory service.
constexpr std::chrono::milliseconds login_silence_max{8000};
/// How long a server that has accepted the connection may stay silent before another one is tried. The time is
/// multiplied by the number of pending attempts. It is longer than `net::overlap_delay`, because the server may be
/// overloaded, and so may the others.
constexpr std::chrono::milliseconds accepted_silence_max{1000};

}  // namespace

broker_directory::state broker_directory::acquire_for_any(std::int32_t node_id, lane on, steady_time now,
                                                          network_actions& out) {
  auto& links = brokers_.at(node_id).links;
  const bool is_for_any = !links.contains(on) || links.at(on).is_for_any;
  const state result = acquire(node_id, on, now, out);
  overlap_at_.erase(on);
  if (result != state::connecting) return result;
  links.at(on).is_for_any = is_for_any;
  if (!awaited_login_) overlap_at_[on] = overlap(on, now, out);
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
  // The delay before the next attempt grows with the number of pending ones, so that a client without a network does
  // not connect to a whole large cluster.
  const int count = static_cast<int>(pending.size());
  const std::chrono::milliseconds delay = net::overlap_delay * count;
  steady_time due{};
  for (const std::int32_t id : pending) {
    const link& open = ready_link(id, on);
    const bool may_log_in = open.reached == stage::responding || !config_.socks5_username.empty();
    const auto wait = may_log_in                        ? login_silence_max
                      : open.reached == stage::accepted ? accepted_silence_max * count
                                                        : delay;
    due = std::max(due, deadline_after(std::max(open.quiet_since, login_arrived_at_), wait));
  }
  if (now < due) return due;
  const auto next = choose(on, now, pending);
  const bool is_new = next && !brokers_.at(*next).links.contains(on);
  if (is_new) {
    const node& address = address_of(*next);
    const bool is_untried = brokers_.at(*next).last_tried == steady_time{};
    if (!(is_untried ? attempts_.spend_on_untried(address, now) : attempts_.spend(address, now))) return now + delay;
  }
  if (is_new && acquire(*next, on, now, out) == state::connecting) {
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

void broker_directory::on_accepted(connection_id connection, net::event::accepted how, steady_time now,
                                   network_actions& out) {
  const auto where = find(connection);
  if (!where) return;
  const bool must_fail_fast = config_.bootstrap_connect_timeout.count() > 0 && !bootstrap_timeout_.is_made();
  const auto extra = must_fail_fast ? std::chrono::milliseconds() : attempts_.extra_time(how, config_, now);
  if (extra.count() > 0) out.postpone.push_back({connection, extra});
  link& open = ready_link(where->node_id, where->lane);
  // A connect that TCP had to repeat suggests a full accept queue, so the next server is tried later.
  open.quiet_since = how.was_delayed ? deadline_after(now, config_.connect_timeout_max - config_.connect_timeout) : now;
  end_overlap(*where, connection, open.reached = stage::accepted, out);
}

void broker_directory::on_handshake_progress(connection_id connection, steady_time now, network_actions& out) {
  const auto where = find(connection);
  if (!where) return;
  link& open = ready_link(where->node_id, where->lane);
  open.quiet_since = now;
  if (!open.ready) end_overlap(*where, connection, open.reached = stage::responding, out);
}

void broker_directory::end_overlap(broker_lane ahead, connection_id by, stage reached, network_actions& out) {
  const broker& leading = brokers_.at(ahead.node_id);
  for (const std::int32_t id : connecting_nodes(ahead.lane)) {
    const link& open = ready_link(id, ahead.lane);
    if (!open.is_for_any || !open.overlaps || open.reached >= reached) continue;
    // A server that responds quickly and then fails must not keep displacing one that works.
    const bool is_worse =
        leading.failures > brokers_.at(id).failures && leading.last_failure != client_errc::connect_failed;
    if (reached != stage::decided && (leading.silent || is_worse)) continue;
    if (open.id < by) out.log.push_back({log_level::info, describe(id) + " has not responded, unlike " + leading.name});
    close_link(open.id, "another server has responded first", out);
  }
}

void broker_directory::end_later_attempts(lane on, connection_id timed_out, network_actions& out) {
  for (const std::int32_t id : connecting_nodes(on)) {
    const link& later = ready_link(id, on);
    if (later.is_for_any && later.id > timed_out && later.reached == stage::accepted)
      close_link(later.id, "the attempt that it overlapped has timed out", out);
  }
}

}  // namespace kafka::client
