// SPDX-License-Identifier: Apache-2.0
// Follows the traffic, and finds the brokers that may be silent. silence_rule_probes.cpp decides whether to close their
// connections.
#include "client/cluster/outages/silence_rule.hpp"

#include <algorithm>
#include <variant>

#include "base/assertion.hpp"

namespace kafka::client {

namespace {

/// JoinGroup and SyncGroup wait for other members. Their responses count as due when their broker has sent nothing for
/// this long.
constexpr std::chrono::seconds rebalance_silence{4};
/// When a connection's fetches have been empty for about this long, another broker may be asked about the leader. A
/// leader that is cut off from its cluster responds to fetches as if nothing were written.
constexpr std::chrono::seconds empty_fetches_max{24};
constexpr std::chrono::seconds round_pause_max{4};
constexpr std::chrono::seconds connect_pause{30};

bool has_records(const protocol::fetch_response& response) {
  return std::ranges::any_of(response.responses, [](const auto& topic) {
    return std::ranges::any_of(topic.partitions, [](const auto& one) { return one.records && !one.records->empty(); });
  });
}

}  // namespace

silence_rule::link* silence_rule::find(connection_id connection) noexcept {
  const auto found = std::ranges::find(links_, connection, &link::id);
  return found == links_.end() ? nullptr : &*found;
}

void silence_rule::await(link& on, link::awaited request) {
  KAFKA_ASSERT(on.is_ready, "requests follow the handshake");
  if (!on.requests.empty()) request.due = std::max(request.due, on.requests.back().due);
  on.requests.add(request.id, request);
  check_at_ = std::min(check_at_, request.due + patience);
}

late_effect silence_rule::effect_of(const outgoing& request, const net::request& sent) const {
  if (sent.key == api_key::produce && (has_producer_id_ || !sent.expects_response)) return late_effect::none;
  // Without a transactional id, the broker only allocates a producer id, so a late request is harmless.
  const auto* const init = get_if<protocol::init_producer_id_request>(&request.request);
  if (init && !init->transactional_id) return late_effect::none;
  // Since KIP-890, each transaction has its own producer epoch, so a late EndTxn cannot end the next transaction.
  if (sent.key == api_key::end_txn && sent.version >= 5) return late_effect::none;
  // The coordinator does not check the epoch of a member that joins or leaves, so it would execute a late request.
  const auto* const heartbeat = get_if<protocol::consumer_group_heartbeat_request>(&request.request);
  if (heartbeat && heartbeat->member_epoch <= 0) return late_effect::write;
  // A static member's late first JoinGroup would get a new member id, and so fence the member that the retry created.
  const auto* const join = get_if<protocol::join_group_request>(&request.request);
  return join && join->group_instance_id && join->member_id.empty() ? late_effect::write : late_effect_of(sent.key);
}

void silence_rule::on_sent(connection_id connection, broker_directory::broker_lane where, const outgoing& request,
                           const net::request& sent, steady_time now) {
  link* const on = find(connection);
  if (!on) return;
  on->assign_to(where);
  // The broker may hold some responses on purpose, as for a fetch. The request's deadline is the request timeout after
  // that wait, so subtracting the timeout gives the time at which the response is due.
  const bool is_held = !link::is_of_rebalance(sent.key) && sent.deadline != never;
  const steady_time due = is_held ? std::max(now, sent.deadline - brokers_.config().request_timeout) : now;
  std::uint64_t topics = 0;
  if (const auto* records = has_producer_id_ ? nullptr : get_if<protocol::produce_request>(&request.request)) {
    for (const auto& topic : records->topic_data) topics |= link::bit_of(topic.name);
  }
  await(*on, {sent.id, sent.key, due, effect_of(request, sent), sent.expects_response, topics});
  ++spare_requests_;
  spare_bytes_ += header_bytes + static_cast<std::int64_t>(sent.body.size);
  // Closing the connection may now do harm even without a request in flight: with acks=0, records may still be on their
  // way, and the end of a share session releases its acquired records.
  if (!sent.expects_response) on->lasting_effect = late_effect::disruption;
  if (sent.key == api_key::share_fetch) on->lasting_effect = late_effect::write;
  if (on->doubted_at == never && (sent.key == api_key::fetch || sent.key == api_key::share_fetch))
    on->doubted_at = now + spread(empty_fetches_max);
  const auto* const lookup = get_if<protocol::find_coordinator_request>(&request.request);
  if (!lookup || request.from == owner::admin) return;
  role& wanted = roles_[lookup->key_type == 0 ? 0 : 1];
  if (wanted.key != lookup->key) wanted = {};
  wanted.key = lookup->key;
  wanted.lookup = sent.id;
}

void silence_rule::forget(connection_id connection, request_id id) {
  if (link* const on = find(connection)) on->requests.erase(id);
}

void silence_rule::on_heard(link& from, steady_time now) {
  // An overdue response has arrived, so the broker was only slow. For a while, no connections are opened for probes,
  // because their logins would burden an overloaded cluster further.
  if (overdue_since_ != never && from.is_ready && overdue_at(from) <= now) connect_at_ = now + connect_pause;
  from.heard_at = now;
  if (witness_ && from.opened_at <= witness_->silent_since) witness_.reset();
}

void silence_rule::on_event(connection_id connection, const net::connection_event& what, steady_time now) {
  link* const on = find(connection);
  if (!on) return;
  if (const auto* response = std::get_if<net::event::response>(&what)) {
    on_heard(*on, now);
    spare_bytes_ += static_cast<std::int64_t>(response->body.size());
  } else if (std::holds_alternative<net::event::progress>(what)) {
    on_heard(*on, now);
  } else if (const auto* failed = std::get_if<net::event::request_failed>(&what)) {
    forget(connection, failed->id);
  } else if (const auto* ready = std::get_if<net::event::ready>(&what)) {
    on_heard(*on, now);
    on->is_ready = true;
    was_last_login_rejected_ = false;
    on->metadata_version = ready->versions.best(api_key::metadata).value_or(-1);
    on->lookup_version = ready->versions.best(api_key::find_coordinator, 3).value_or(-1);  // later versions take lists
    setup_ = std::min(setup_.value_or(duration::max()), now - on->opened_at);
    if (on->is_own && can_ask(*on, now)) ask(*on, protocol::metadata_request(), now);
  } else if (const auto* closed = std::get_if<net::event::closed>(&what)) {
    if (is_rejection(closed->refused)) {
      connect_at_ = now + connect_pause;
      was_last_login_rejected_ = true;
    }
    if (witness_ && witness_->connection == connection && closed->why != client_errc::request_timed_out)
      witness_.reset();
    const link ended = std::move(*on);
    links_.erase(links_.begin() + (on - links_.data()));
    // A connection has failed before it was ready. The broker may limit the connections of each client, so the
    // connections for probes to that broker are closed to make room.
    if (!ended.is_ready)
      close_if(unneeded, [&](const link& one) { return one.is_own && one.node_id == ended.node_id; });
  }
}

void silence_rule::on_response(connection_id connection, request_id id, const any_response& response, steady_time now) {
  if (const auto* fetched = get_if<protocol::fetch_response>(&response)) {
    if (link* const on = has_records(*fetched) ? find(connection) : nullptr) on->clear_doubt();
  } else if (const auto* listing = get_if<protocol::metadata_response>(&response)) {
    judge(connection, *listing, now);
  } else if (const auto* producer = get_if<protocol::init_producer_id_response>(&response)) {
    has_producer_id_ = producer->error_code == 0;
  } else if (const auto* found = get_if<protocol::find_coordinator_response>(&response)) {
    const auto wanted = std::ranges::find(roles_, id, &role::lookup);
    if (wanted == roles_.end() || found->error_code != 0) return;
    judge(*wanted, *found, now);
    wanted->node_id = found->node_id;
    wanted->probe = 0;
    wanted->refusal = {};
  }
}

void silence_rule::on_pause(connection_id connection, steady_time until) {
  if (link* const on = find(connection)) on->paused_until = until;
}

error silence_rule::take_refusal(const outgoing& request) {
  if (request.lane != lane::group && request.from != owner::group) return {};
  for (role& held : roles_) {
    if (held.refusal && held.node_id == request.node) return std::exchange(held.refusal, {});
  }
  return {};
}

void silence_rule::flush(steady_time now) {
  for (const action::open_connection& opening : out_.open) {
    if (opening.connection <= newest_ || opening.is_telemetry) continue;
    newest_ = opening.connection;
    links_.push_back({.id = opening.connection, .opened_at = now});
    if (const auto where = brokers_.find(opening.connection)) links_.back().assign_to(*where);
    check_at_ = std::min(check_at_, now + patience);
    // Close pending attempts to connect to this broker for a probe: when the network returns, they would compete with
    // the new connection in the accept queue. Attempts that began in this step stay, because the driver carries out a
    // step's closes before its opens.
    close_if(unneeded, [now, id = links_.back().node_id](const link& one) {
      return one.is_own && !one.is_ready && one.node_id == id && one.opened_at < now;
    });
  }
  if (!out_.close.empty()) identify();
  if (std::exchange(begins_round_, false)) begin_round(now);
}

void silence_rule::identify() {
  std::erase_if(links_, [this](const link& one) { return !one.is_own && !brokers_.find(one.id); });
  for (link& one : links_) {
    if (const auto where = brokers_.find(one.id)) one.assign_to(*where);
    const node* const server = one.node_id < 0 ? brokers_.find_address(one.node_id) : nullptr;
    if (!server) continue;
    for (const std::int32_t id : brokers_.known()) {
      if (is_same_address(brokers_.address_of(id), *server)) one.node_id = id;
    }
  }
}

steady_time silence_rule::heard_at(std::int32_t node_id) const {
  steady_time last{};
  for (const link& one : links_) {
    if (one.node_id == node_id && !one.is_own) last = std::max(last, one.heard_at);
  }
  return last;
}

steady_time silence_rule::due(const link& one) const {
  if (one.is_own || !setup_) return never;
  if (!one.is_ready) {
    // broker_directory tries other bootstrap servers by itself, and a wait for a login token is not the broker's
    // silence.
    if (one.is_bootstrap || brokers_.awaits_login()) return never;
    return std::max(one.due(), heard_at(one.node_id)) + *setup_;
  }
  if (one.requests.empty() || !one.requests.front().expects_response) return never;
  const steady_time from = std::max(one.due(), one.heard_at);
  if (!one.waits_for_members()) return from;
  // While `witness_` suggests that the network has lost the old connections, the broker's responses on new connections
  // do not show that an old one works.
  const bool may_be_forgotten = witness_ && one.opened_at <= witness_->silent_since;
  return (may_be_forgotten ? from : std::max(from, heard_at(one.node_id))) + rebalance_silence;
}

steady_time silence_rule::overdue_at(const link& one) const {
  const steady_time from = due(one);
  return from == never ? never : from + patience + (one.carries_records() ? duration() : *setup_);
}

silence_rule::duration silence_rule::spread(duration most) {
  return most - duration(random_.below(static_cast<std::uint64_t>(most.count() / 4)));
}

void silence_rule::review(steady_time now) {
  check_at_ = never;
  identify();
  judge_path(now);
  suspects_.clear();
  std::set<std::int32_t> leaders;
  steady_time last_due{};
  for (const link& one : links_) {
    if (const steady_time overdue = overdue_at(one); now < overdue) {
      check_at_ = std::min(check_at_, overdue);
      continue;
    }
    suspects_.insert(one.node_id);
    if (one.carries_records()) leaders.insert(one.node_id);
    last_due = std::max(last_due, due(one));
  }
  if (std::exchange(has_silent_leaders_, !leaders.empty()) || !leaders.empty()) brokers_.set_silent(leaders);
  if (suspects_.empty()) {
    overdue_since_ = silent_since_ = follow_up_at_ = never;
    follow_ups_ = 0;
    if (witness_ && witness_->proof == 0) witness_.reset();
    review_empty_fetches(now);
  } else {
    // A response that arrived just after `last_due` may have been on its way before, so it shows no working connection.
    const auto works = [&](const link& one) {
      return one.opened_at <= last_due && one.heard_at > last_due + patience / 2;
    };
    silent_since_ = std::ranges::any_of(links_, works) ? never : last_due;
    overdue_since_ = std::min(overdue_since_, now);
    if (now >= follow_up_at_) follow_up(now);
    if (now >= round_at_) {
      begins_round_ = true;
      if (has_silent_leaders_) wants_metadata_ = true;
      const duration pause = std::clamp<duration>((now - overdue_since_) / 4, patience, round_pause_max);
      round_at_ = now + (has_silent_leaders_ ? patience : spread(pause));
    }
    check_at_ = std::min({check_at_, round_at_, follow_up_at_});
  }
  if (now >= close_own_at_) close_own_connections();
  check_at_ = std::min(check_at_, close_own_at_);
}

/// Starts a round of probes if a connection's fetches have long been empty, and the client has had enough other traffic
/// (see `traffic_per_probe`). It sets no timer, because each fetch that is sent schedules a call of review().
void silence_rule::review_empty_fetches(steady_time now) {
  link* first = nullptr;
  for (link& one : links_) {
    const bool is_in_use = !one.requests.empty() || now - one.heard_at < patience;
    if (is_in_use && one.doubted_at <= now && (!first || one.doubted_at < first->doubted_at)) first = &one;
  }
  if (!first) return;
  if (close_own_at_ != never) close_own_at_ = now + 2 * empty_fetches_max;
  const std::int64_t price = traffic_per_probe * probe_bytes_;
  if (spare_requests_ < traffic_per_probe || spare_bytes_ < price) return;
  // Charge the probe to the recent traffic. Credit for one more probe may remain, because a broker's response says
  // nothing about that broker's own health, so a second probe may be needed soon.
  spare_requests_ = std::min(spare_requests_ - traffic_per_probe, traffic_per_probe);
  spare_bytes_ = std::min(spare_bytes_ - price, price);
  suspects_.insert(first->node_id);
  begins_round_ = true;
  round_at_ = now + patience;
  first->doubted_at = never;
  first->is_doubted = true;
}

}  // namespace kafka::client
