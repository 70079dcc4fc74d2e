// SPDX-License-Identifier: Apache-2.0
// Asks other brokers about the silent brokers that silence_rule.cpp has found, and closes the connections that the
// responses show to be useless.
#include <algorithm>
#include <tuple>

#include "base/assertion.hpp"
#include "base/deadline.hpp"
#include "client/cluster/outages/silence_rule.hpp"
#include "client/cluster/router.hpp"

namespace kafka::client {

namespace {

/// Once a new connection has shown that the network works, an old silent connection is closed after at most this time,
/// plus a margin, if its requests are harmless to repeat (late_effect::none).
constexpr std::chrono::seconds repeatable_wait_max{3};
constexpr std::chrono::minutes own_idle_max{1};
constexpr std::chrono::minutes verdicts_remembered{5};
constexpr unsigned verdict_doublings_max = 8;

/// The factor by which recent closings of connections (history::verdicts) lengthen the wait before connections are
/// closed again.
int backoff_factor(auto& past, steady_time now) {
  if (now - past.judged_at > verdicts_remembered) past.verdicts = 0;
  return 1 << std::min(past.verdicts, verdict_doublings_max);
}

/// Whether `listing` shows, for the topics of this connection's non-idempotent Produce requests, that the broker was
/// replaced. That is not so if a topic is missing, or has a leaderless partition with a replica on this broker, which
/// may then lead it again.
bool has_successors(const watched_link& of, const protocol::metadata_response& listing) {
  const auto waits = [&](const auto& one) {
    return one.leader_id < 0 && std::ranges::count(one.replica_nodes, of.node_id);
  };
  std::uint64_t led = 0;
  std::uint64_t waiting = 0;
  for (const auto& topic : listing.topics)
    (std::ranges::any_of(topic.partitions, waits) ? waiting : led) |= watched_link::bit_of(topic.name.value_or(""));
  return std::ranges::none_of(of.requests, [&](const auto& one) { return (one.topics & (waiting | ~led)) != 0; });
}

}  // namespace

std::size_t silence_rule::close_if(const std::string& why, const std::function<bool(const link&)>& applies) {
  return std::erase_if(links_, [&](const link& one) {
    if (!applies(one)) return false;
    KAFKA_ASSERT(one.effect() != late_effect::cluster_change, "a change of the cluster waits for its timeout");
    brokers_.abandon(one.id, why, out_);
    return true;
  });
}

void silence_rule::close_own_connections(connection_id except) {
  if (except == 0) close_own_at_ = never;
  close_if(unneeded, [&](const link& one) {
    const bool may_prove = except != 0 && witness_ && one.node_id == witness_->node_id;
    return one.is_own && one.id != except && !may_prove;
  });
}

// --- probes

void silence_rule::begin_round(steady_time now) {
  identify();
  // If the last round of probes got no response and follow_up() has already run, this round leaves it to follow_up() to
  // open connections.
  const bool may_connect = std::exchange(is_answered_, false) || follow_ups_ == 0;
  if (close_own_at_ != never) close_own_at_ = now + own_idle_max;
  const bool is_overdue = overdue_since_ != never;
  if (is_overdue) {
    follow_up_at_ = std::min(follow_up_at_, now + answer_time + *setup_ / 2);
    check_at_ = std::min(check_at_, follow_up_at_);
  }
  // If a leader is silent, the client's own Metadata request serves as the probe. Otherwise another broker is asked. A
  // bootstrap server may be the silent broker under another name, but at first it is asked anyway, because a new
  // connection would cost a login.
  const bool is_asked = has_silent_leaders_ || ask_elsewhere(is_overdue && now - overdue_since_ < 2 * patience, now) ||
                        (may_connect && connect_to_one(brokers_.known(), now));
  if (!is_asked && is_overdue) (void)ask_elsewhere(true, now);
  if (!witness_ && silent_since_ != never) choose_witness(now);
}

void silence_rule::follow_up(steady_time now) {
  follow_up_at_ = never;
  const bool is_all_silent = !is_answered_ && silent_since_ != never;
  const bool needs_other = !is_answered_ && (!ask_elsewhere(false, now) || is_all_silent);
  // attempt_budget may allow only one of these three connections, so each follow-up begins with a different one.
  for (unsigned first = follow_ups_++, turn = first; turn < first + 3; ++turn) {
    if (turn % 3 == 0 && witness_ && witness_->proof == 0) connect(witness_->node_id, now, true);
    if (turn % 3 == 1 && needs_other) connect_to_one(brokers_.known(), now);
    if (turn % 3 == 2 && is_all_silent) connect_to_one(brokers_.bootstrap_servers(), now);  // brokers may have moved
  }
}

bool silence_rule::can_ask(const link& one, steady_time now) const {
  // Metadata version 0 would list all topics. Produce connections get no probes, because with acks=0, a quota mutes a
  // connection without notice.
  if (one.metadata_version < 1 || one.lane == lane::produce || one.paused_until > now) return false;
  if (one.requests.empty()) return true;
  const steady_time free_at = one.requests.front().due;
  return one.lane == lane::fetch && one.requests.size() == 1 && free_at <= now + answer_time &&
         now <= free_at + *setup_;
}

bool silence_rule::can_be_probed(std::int32_t node_id) {
  return !histories_[node_id].is_unlisted && suspects_.size() > suspects_.count(node_id);
}

bool silence_rule::ask_elsewhere(bool trusts_bootstrap, steady_time now) {
  const auto rank = [this](const link& one) {
    return std::tuple(suspects_.contains(one.node_id), one.node_id < 0, !one.requests.empty(),
                      histories_[one.node_id].asked_at, one.lane == lane::group);
  };
  link* best = nullptr;
  for (link& one : links_) {
    if (!can_ask(one, now) || !can_be_probed(one.node_id) || (one.node_id < 0 && !trusts_bootstrap)) continue;
    if (!best || rank(one) < rank(*best)) best = &one;
  }
  if (best) ask(*best, protocol::metadata_request(), now);
  return best != nullptr;
}

bool silence_rule::connect_to_one(const std::vector<std::int32_t>& nodes, steady_time now) {
  std::optional<std::tuple<steady_time, bool, std::uint64_t, std::int32_t>> best;
  for (const std::int32_t id : nodes) {
    if (!can_be_probed(id) || brokers_.throttles(id, now)) continue;
    const std::tuple rank(histories_[id].asked_at, suspects_.contains(id), random_.next(), id);
    if (!best || rank < *best) best = rank;
  }
  if (best) connect(std::get<3>(*best), now);
  return best.has_value();
}

void silence_rule::connect(std::int32_t node_id, steady_time now, bool must_be_new) {
  const node* const address = brokers_.find_address(node_id);
  if (!address || now < connect_at_ || brokers_.is_login_in_doubt() || brokers_.awaits_login()) return;
  // After a rejected login, connect only if a response is overdue. The password may have changed, which open
  // connections survive, and repeating the old one may lock the account.
  if (was_last_login_rejected_ && overdue_since_ == never) return;
  histories_[node_id].asked_at = now;
  const auto leads_there = [&](const link& one) {
    const node* const other = brokers_.find_address(one.node_id);
    return other && is_same_address(*other, *address);
  };
  const auto is_earlier = [&](const link& one) { return one.is_own && leads_there(one); };
  const auto earlier = std::ranges::find_if(links_, is_earlier);
  if (earlier != links_.end() && !must_be_new && can_ask(*earlier, now)) {
    ask(*earlier, protocol::metadata_request(), now);
    return;
  }
  const auto is_opening = [&](const link& one) { return !one.is_own && !one.is_ready && leads_there(one); };
  if (std::ranges::any_of(links_, is_opening)) return;  // net::dialer repeats that attempt
  // A large cluster survives the loss of several brokers, so attempt_budget tolerates more hanging handshakes before it
  // denies this attempt.
  const bool is_large = brokers_.known().size() > 3;
  // An earlier attempt to connect is replaced unless it is recent, because TCP retries it ever more rarely, and does
  // not look up the name again.
  const steady_time recently = now - patience - answer_time - 2 * *setup_;
  if ((earlier != links_.end() && earlier->opened_at > recently) ||
      !brokers_.attempts().spend(*address, now, is_large ? 4 : 2))
    return;
  close_if(unneeded, is_earlier);
  const connection_id id = brokers_.new_connection_id();
  brokers_.attempts().on_open(id, *address, now);
  links_.push_back({.id = id, .node_id = node_id, .is_own = true, .opened_at = now});
  out_.open.push_back({.connection = id, .host = address->host, .port = address->port, .is_telemetry = true});
  close_own_at_ = now + own_idle_max;
}

request_id silence_rule::ask(link& on, const any_request& probe, steady_time now) {
  KAFKA_ASSERT(on.lane != lane::produce, "no probe delays records");
  net::request sent{.id = next_probe_++, .key = key_of(probe)};
  sent.version = sent.key == api_key::metadata ? on.metadata_version : on.lookup_version;
  // A missed deadline closes the connection, which a probe should not cause. So the probe gets a deadline after those
  // of the requests that follow it.
  const std::chrono::milliseconds timeout = brokers_.config().request_timeout;
  sent.deadline = deadline_after(deadline_after(now + patience, timeout), timeout);
  if (probe.codec().encode(probe.storage(), sent.version, sent.body)) return 0;
  histories_[on.node_id].asked_at = now;
  await(on, {sent.id, sent.key, now});
  out_.send.push_back({on.id, std::move(sent)});
  return on.requests.back().id;
}

void silence_rule::choose_witness(steady_time now) {
  const auto is_old = [this](const link& one) { return one.opened_at <= silent_since_; };
  if (std::ranges::count_if(links_, is_old) < 2) return;  // one silent connection does not implicate the network
  const auto worth = [&](const link& one) {
    if (!is_old(one) || one.paused_until > now) return 0;
    if (one.requests.empty()) return can_ask(one, now) ? 2 : 0;
    const link::awaited& oldest = one.requests.front();
    if (oldest.key == api_key::metadata && oldest.due == now) return 3;
    // Produce, Fetch and ListOffsets may wait for a disk or for other brokers, so their silence says nothing about the
    // network.
    const bool may_be_slow = one.carries_records() || oldest.key == api_key::list_offsets;
    return !may_be_slow && one.effect() == late_effect::none ? 1 : 0;
  };
  const auto rank = [&](const link& one) { return std::pair(worth(one) != 0 && one.node_id >= 0, worth(one)); };
  const auto best = std::ranges::max_element(links_, {}, rank);
  if (worth(*best) == 0) return;
  if (best->requests.empty()) ask(*best, protocol::metadata_request(), now);
  const bool is_anonymous = best->node_id < 0;
  witness_ = witness{best->id, is_anonymous ? *suspects_.rbegin() : best->node_id, is_anonymous, silent_since_,
                     best->requests.front().due};
}

void silence_rule::ask_for_coordinators(link& on, steady_time now) {
  for (role& held : roles_) {
    const auto waits = [&](const link& one) {
      return one.node_id == held.node_id && (one.lane == lane::control || one.lane == lane::group) &&
             overdue_at(one) <= now;
    };
    if (held.node_id < 0 || held.node_id == on.node_id || std::ranges::none_of(links_, waits)) continue;
    const auto key_type = static_cast<std::int8_t>(&held - roles_.data());
    held.probe = ask(on, protocol::find_coordinator_request{.key = held.key, .key_type = key_type}, now);
  }
}

// --- evidence

std::chrono::milliseconds silence_rule::on_answer(connection_id connection, request_id id, const shared_bytes& body,
                                                  steady_time now) {
  const link* const on = find(connection);
  if (!on || on->requests.empty() || on->requests.front().id != id) return {};
  const api_key key = on->requests.front().key;
  forget(connection, id);
  spare_bytes_ -= static_cast<std::int64_t>(body.size());
  any_response response;
  if (key == api_key::find_coordinator) {
    if (codec_of<protocol::find_coordinator_request>().decode(body, on->lookup_version, response)) return {};
    const auto& found = *get_if<protocol::find_coordinator_response>(&response);
    if (const auto held = std::ranges::find(roles_, id, &role::probe); held != roles_.end()) judge(*held, found, now);
    return std::chrono::milliseconds(found.throttle_time_ms);
  }
  if (codec_of<protocol::metadata_request>().decode(body, on->metadata_version, response)) return {};
  const auto& listing = *get_if<protocol::metadata_response>(&response);
  probe_bytes_ = header_bytes + static_cast<std::int64_t>(body.size());
  // A quick response on a new connection to the broker of `witness_` shows that the network has lost the old
  // connection. After a slow response, the old connection may merely be slower. Even a broker of another cluster proves
  // that the network works.
  const bool is_quick = now - on->opened_at <= answer_time + 2 * *setup_;
  if (witness_ && witness_->proof == 0 && witness_->node_id == on->node_id && is_quick) {
    witness_->proof = connection;
    check_at_ = witness_->proven_at = now;
  }
  const std::string& expected = brokers_.cluster_id();
  if (brokers_.config().check_cluster && !expected.empty() && listing.cluster_id != expected) {
    close_if("its broker belongs to another cluster",
             [&](const link& one) { return one.id == connection && one.is_own; });
    return {};
  }
  if (on->is_own && can_be_probed(on->node_id) && on->node_id >= 0) close_own_connections(connection);
  if (judge(connection, listing, now)) {
    std::vector<node> listed;
    listed.reserve(listing.brokers.size());
    for (const auto& one : listing.brokers) listed.push_back({one.node_id, one.host, one.port, one.rack});
    brokers_.update(listed, out_);
  }
  return std::chrono::milliseconds(listing.throttle_time_ms);
}

bool silence_rule::judge(connection_id source, const protocol::metadata_response& response, steady_time now) {
  identify();
  if (!find(source) || response.error_code != 0 || response.brokers.empty()) return false;
  const std::int32_t from = find(source)->node_id;
  const auto entry_of = [&](std::int32_t id) {
    const auto found = std::ranges::find(response.brokers, id, &protocol::metadata_response::broker::node_id);
    return found == response.brokers.end() ? nullptr : &*found;
  };
  const auto is_gone = [&](std::int32_t id) {
    const node* const known = id >= 0 ? brokers_.find_address(id) : nullptr;
    const auto* const listed = entry_of(id);
    return known && (listed ? !is_same_address(*listed, *known) : id != from);
  };
  // A broker that is cut off still lists itself, so only another broker's response shows that it is back.
  for (auto& [id, past] : histories_) {
    if (past.is_unlisted && id != from && entry_of(id)) past = {};
  }
  std::set<std::int32_t> gone;
  for (link& one : links_) {
    if (one.node_id < 0 ? std::ranges::any_of(brokers_.known(), is_gone) : is_gone(one.node_id)) {
      gone.insert(one.node_id);
    } else if (from >= 0 && one.node_id != from && !histories_[from].is_unlisted) {
      one.clear_doubt();
    }
  }
  bool is_evidence = false;
  for (const std::int32_t id : gone) {
    const std::string what = id < 0         ? "may be a broker that is gone from"
                             : entry_of(id) ? "has another address in"
                                            : "is no longer in";
    if (!abandon(id, &response, what + " the cluster metadata of " + brokers_.describe(from), now)) continue;
    histories_[id].is_unlisted = id >= 0 && !entry_of(id);
    is_evidence = true;
  }
  if (is_evidence) {
    // Close the bootstrap connections that may lead to a broker that is gone, so that the next Metadata and
    // FindCoordinator requests do not go to that broker under another name.
    close_if("reconnecting to refresh the metadata", [&](const link& one) {
      return one.is_bootstrap && one.id != source && gone.contains(one.node_id) && one.effect() == late_effect::none;
    });
  }
  link* const on = find(source);
  if (on && can_be_probed(from) && !std::exchange(is_answered_, true) && response.throttle_time_ms == 0)
    ask_for_coordinators(*on, now);
  return is_evidence;
}

void silence_rule::judge(const role& held, const protocol::find_coordinator_response& response, steady_time now) {
  if (response.error_code != 0 || response.node_id < 0 || held.node_id < 0 || response.node_id == held.node_id) return;
  identify();
  abandon(held.node_id, nullptr, "broker " + std::to_string(response.node_id) + " now coordinates " + held.key, now);
}

bool silence_rule::abandon(std::int32_t node_id, const protocol::metadata_response* listing,
                           const std::string& evidence, steady_time now) {
  const auto is_meant = [&](lane on) { return listing || on == lane::control || on == lane::group; };
  const auto applies = [&](const link& one) {
    if (one.node_id != node_id || !is_meant(one.lane)) return false;
    const bool is_replaced = node_id >= 0 && (one.lane != lane::produce || has_successors(one, *listing));
    return one.effect() <= (is_replaced ? late_effect::write : late_effect::disruption);
  };
  history& past = histories_[node_id];
  const steady_time limit = now - (backoff_factor(past, now) - 1) * patience;
  const bool is_late =
      std::ranges::any_of(links_, [&](const link& one) { return applies(one) && overdue_at(one) <= limit; });
  // A broker that is cut off from its cluster responds to other requests, but completes no rebalance and has no new
  // records.
  const auto is_fruitless = [&](const link& one) {
    return applies(one) && (one.waits_for_members() ? one.requests.front().due + 2 * patience <= limit
                                                    : one.is_doubted && one.opened_at <= limit);
  };
  if (!is_late && std::ranges::none_of(links_, is_fruitless)) return false;
  ++past.verdicts;
  past.judged_at = now;
  const std::string why = (is_late ? "the broker is not responding and " : "the broker may be cut off and ") + evidence;
  out_.log.push_back({log_level::warning, brokers_.describe(node_id) + ": " + why});
  close_if(why, applies);
  const error failure(client_errc::connection_lost, why);
  for (const lane on : {lane::control, lane::produce, lane::fetch, lane::group, lane::calls}) {
    if (is_meant(on)) abandoned_.push_back({{node_id, on}, failure});
  }
  for (role& held : roles_) {
    if (held.node_id == node_id) held.refusal = failure;
  }
  // A silent leader has already caused a Metadata request, and its failed requests will cause another.
  if (listing && !has_silent_leaders_) wants_metadata_ = true;
  check_at_ = now;
  return true;
}

void silence_rule::judge_path(steady_time now) {
  if (!witness_ || witness_->proof == 0) return;
  const witness seen = *witness_;
  KAFKA_ASSERT(seen.proof != seen.connection && seen.proven_at <= now, "another connection has proven the path");
  history& past = histories_[any_node];
  const duration margin = (answer_time / 2 + *setup_ / 2) * backoff_factor(past, now);
  // TCP doubles its pause after each retransmission. So after a network outage, an intact connection may stay silent
  // for as long as the outage lasted.
  const steady_time since = find(seen.connection) ? seen.asked_at : std::min(seen.asked_at, seen.silent_since);
  const duration outage = seen.proven_at - since;
  const steady_time certain_at = seen.proven_at + outage + margin;
  const steady_time likely_at = std::min(certain_at, seen.proven_at + repeatable_wait_max + margin);
  check_at_ = std::min(check_at_, now < likely_at ? likely_at : now < certain_at ? certain_at : never);
  const auto is_old = [&](const link& one) {
    return one.is_ready ? one.opened_at <= seen.silent_since : one.id < seen.proof;
  };
  if (now < likely_at) return;
  const std::string why =
      "the open connections are silent, but a new one to " + brokers_.describe(seen.node_id) + " works";
  const late_effect allowed = now >= certain_at && !seen.is_anonymous ? late_effect::disruption : late_effect::none;
  const std::size_t closed =
      close_if(why, [&](const link& one) { return is_old(one) && one.paused_until <= now && one.effect() <= allowed; });
  if (closed != 0) out_.log.push_back({log_level::warning, why + "; reconnecting"});
  if (now < certain_at) return;
  witness_.reset();
  ++past.verdicts;
  past.judged_at = now;
}

}  // namespace kafka::client
