// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/router.hpp"

#include <algorithm>
#include <variant>

#include "base/assertion.hpp"
#include "base/deadline.hpp"
#include "base/error_parts.hpp"
#include "client/cluster/older_brokers.hpp"
#include "client/cluster/outages/silence_rule.hpp"
#include "client/cluster/telemetry_meter.hpp"
#include "client/config/consumer_group_versions.hpp"
#include "protocol/kafka_releases.hpp"
#include "protocol/version_limits.hpp"

namespace kafka::client {

namespace {

bool is_version_limit(api_key key, std::int16_t version, const connection_config& config) {
  protocol::version_limits limits;
  return !limits.add(config.api_versions_max) && limits.capped(key, INT16_MAX) == version;
}

/// Adds the user's limit to an error that a higher version of the request might have avoided.
error with_version_limit(const error& why, const outgoing& request, const connection_config& config) {
  const bool is_unencodable = why == client_errc::value_not_encodable;
  protocol::version_limits limits;
  if ((!is_unencodable && why != client_errc::unsupported_version) || limits.add(config.api_versions_max)) return why;
  const api_key key = key_of(request.request);
  const std::int16_t limit = limits.capped(key, request.version_max);
  if (limit == request.version_max) return why;
  protocol::encoded_message unused;
  if (is_unencodable && !request.request.codec().encode(request.request.storage(), limit, unused)) return why;
  return error(why.code(), why.cause() + "; api.max.versions limits " + std::string(to_string(key)) + " to version " +
                               std::to_string(limit));
}

template <class Request>
std::int32_t throttle_of(const Request& response) {
  if constexpr (requires { response.throttle_time_ms; }) {
    return response.throttle_time_ms;
  } else {
    return 0;
  }
}
std::int32_t throttle_of(const remote_response& response) {
  return response.call->throttle_time_ms();
}

std::string request_name(api_key key, std::int16_t version) {
  return std::string(to_string(key)) + " v" + std::to_string(version);
}

/// Kafka does not list REBOOTSTRAP_REQUIRED as retriable, because its client handles it below the requests. For those,
/// it is a broker that cannot be reached.
error as_misrouting(const error& why) {
  return why.with_severity(error_class::retriable);
}

/// Whether this is a fetch for the connection of an offset query.
bool borrows(const outgoing& request) {
  return request.from == owner::fetcher && request.lane != lane::fetch &&
         holds<protocol::fetch_request>(request.request);
}

bool is_commit(const outgoing& request) {
  return holds<protocol::offset_commit_request>(request.request);
}

}  // namespace

api_key key_of(const any_request& request) {
  if (const auto* remote = get_if<remote_request>(&request)) return remote->call->key();
  return visit(
      [](const auto& typed) {
        if constexpr (requires { typed.api; }) {
          return typed.api.key;
        } else {
          return api_key{};
        }
      },
      request);
}

router::router(const connection_config& config, std::vector<node> bootstrap, std::uint64_t seed, network_actions& out)
    : directory_(config, std::move(bootstrap), seed),
      silence_(std::make_unique<silence_rule>(directory_, seed + 8, out)),
      pacer_(config, seed + 7),
      out_(out) {}

router::~router() = default;

void router::submit(outgoing&& request, steady_time now) {
  KAFKA_ASSERT(!sent_.contains(request.id), "each request has its own id, and so its own reply");
  if (error why = silence_->take_refusal(request)) {
    const std::string broker = directory_.describe(request.node);
    return fail(std::move(request), broker, std::move(why), write_outcome::not_written);
  }
  if (!pacer_.admits(request)) return delayed_.push_back({std::move(request)});
  if (!can_send_at_once(request, now)) return enqueue(std::move(request), now);
  const broker_directory::broker_lane where{request.node, request.lane};
  send_one(std::move(request), where.node_id, where.lane, now);
}

bool router::can_send_at_once(const outgoing& request, steady_time now) {
  const broker_directory::broker_lane where{request.node, request.lane};
  if (request.node == any_node || request.deadline <= now) return false;
  if (is_commit(request)) return false;  // send_waiting() decides
  if (waiting_.contains(where) || muted_until_.contains(where) || directory_.is_lent(where)) return false;
  return directory_.acquire(where.node_id, where.lane, now, out_) == broker_directory::state::ready;
}

bool router::awaits_lent(broker_directory::broker_lane where) {
  if (!directory_.is_lent(where)) return false;
  if (directory_.ready_link(where.node_id, where.lane).in_flight == 0 && !muted_until_.contains(where)) return false;
  if (!directory_.replace_lent(where)) return true;
  muted_until_.erase(where);
  return false;
}

void router::enqueue(outgoing&& request, steady_time now) {
  const broker_directory::broker_lane where{request.node, request.lane};
  waiting_[where].add(std::move(request), now);
}

bool router::take_back(request_id id) {
  if (std::erase_if(delayed_, [id](const delayed_request& one) { return one.request.id == id; }) != 0) return true;
  for (auto& [where, waiting] : waiting_) {
    if (waiting.erase(id)) return true;
  }
  const auto found = sent_.find(id);
  if (found == sent_.end() || !take_back_ || !take_back_(found->second.connection, id)) return false;
  forget(found);
  return true;
}

void router::keep_only_telemetry() {
  delayed_.clear();
  std::erase_if(waiting_, [](const auto& one) { return one.first.lane != lane::telemetry; });
  std::erase_if(sent_, [](const auto& one) { return one.second.from != owner::telemetry; });
  directory_.close_all_but_telemetry(out_);
  silence_->close_own_connections();
}

void router::take(connection_id connection, net::connection_event& what, steady_time now) {
  directory_.attempts().on_event(connection, what, now);
  silence_->on_event(connection, what, now);
  std::visit([&](auto& typed) { handle(connection, typed, now); }, what);
  for (const auto& [where, why] : silence_->take_abandoned()) {
    if (const auto queued = waiting_.find(where); queued != waiting_.end())
      fail_all(queued->second, directory_.describe(where.node_id), why);
  }
}

void router::handle(connection_id connection, net::event::ready& ready, steady_time) {
  directory_.ready(connection, std::move(ready.versions), out_);
}

void router::pause(connection_id connection, broker_directory::broker_lane where, std::chrono::milliseconds time,
                   steady_time now) {
  if (time.count() <= 0) return;
  steady_time& until = muted_until_[where];
  until = std::max(until, now + time);
  if (directory_.is_lent(where)) muted_until_[{where.node_id, lane::fetch}] = until;
  directory_.throttled(where, now, until, out_);
  silence_->on_pause(connection, until);
  out_.postpone.push_back({connection, time});
}

void router::handle(connection_id connection, net::event::closed& closed, steady_time now) {
  if (closed.why == broker_errc::rebootstrap_required) closed.why = as_misrouting(closed.why);
  closed.why = directory_.judge(closed.why, closed.refused, now);
  const auto where = directory_.closed(connection, closed.why, now, out_, closed.refused);
  if (!where) return;
  // Requests that wait for this connection fail at once, because another broker may be better than waiting for the
  // back-off.
  const auto queued = waiting_.find(*where);
  if (queued == waiting_.end()) return;
  fail_all(queued->second, directory_.describe(where->node_id), closed.why);
}

void router::fail_all(queue& waiting, const std::string& broker, const error& why) {
  for (outgoing& request : waiting.take_all()) fail(std::move(request), broker, why, write_outcome::not_written);
}

void router::fail(outgoing&& request, const std::string& broker, error why, write_outcome outcome) {
  KAFKA_ASSERT(!sent_.contains(request.id), "a request gets one reply");
  pacer_.failed(pacer::question_of(request), why);
  why = with_version_limit(why, request, directory_.config());
  reply done;
  done.id = request.id;
  done.broker = broker;
  done.failure = broker.empty() ? std::move(why)
                                : why.with_context(std::string(to_string(key_of(request.request))) + " to " + broker);
  done.outcome = outcome;
  replies_.push_back({request.from, std::move(done)});
}

broker_directory::link* router::forget(std::unordered_map<request_id, sent_request>::iterator sent) {
  const auto where = directory_.find(sent->second.connection);
  silence_->forget(sent->second.connection, sent->first);
  sent_.erase(sent);
  if (!where) return nullptr;
  broker_directory::link& link = directory_.ready_link(where->node_id, where->lane);
  if (link.in_flight > 0) --link.in_flight;
  return &link;
}

void router::finish(request_id id, reply&& done) {
  const auto found = sent_.find(id);
  if (found == sent_.end()) return;
  const sent_request sent = found->second;
  if (done.failure) pacer_.failed(sent.asked, done.failure);
  broker_directory::link* const link = forget(found);
  if (link) link->let_down = static_cast<bool>(done.failure);
  done.is_abandoned =
      done.outcome == write_outcome::unknown && (!link || done.failure == client_errc::request_timed_out);
  done.id = id;
  done.broker = directory_.describe(sent.where.node_id);
  done.version = sent.version;
  done.connection = sent.connection;
  if (sent.from == owner::transaction && link) {
    const auto& versions = link->versions;
    done.second_transactions = versions.feature_level("transaction.version") >= 2 &&
                               versions.at_least(api_key::produce, 12) && versions.at_least(api_key::end_txn, 5) &&
                               versions.at_least(api_key::txn_offset_commit, 5);
  }
  if (sent.from == owner::group && link) {
    const auto& versions = link->versions;
    const auto is_supported = [&](needed_version one) { return versions.at_least(one.key, one.version); };
    done.consumer_groups =
        versions.feature_level("group.version") >= 1 && std::ranges::all_of(consumer_group_versions, is_supported);
    done.commits_by_id = versions.at_least(api_key::offset_commit, 10);
  }
  if (done.failure) {
    done.failure = done.failure.with_context(request_name(sent.key, sent.version) + " to " + done.broker);
  }
  replies_.push_back({sent.from, std::move(done)});
}

error router::judge_source(const sent_request& sent, const any_response& response, steady_time now) {
  if (sent.key == api_key::find_coordinator) directory_.on_coordinator_lookup(sent.connection, now, out_);
  const auto* metadata = get_if<protocol::metadata_response>(&response);
  if (!metadata) return {};
  if (static_cast<broker_errc>(metadata->error_code) == broker_errc::rebootstrap_required) directory_.start_anew(out_);
  if (metadata->error_code != 0 || !metadata->cluster_id || !net::identifies_cluster(*metadata->cluster_id)) return {};
  const error foreign = directory_.on_cluster_id(sent.connection, *metadata->cluster_id, now - sent.at, now, out_);
  return foreign ? as_misrouting(foreign) : foreign;
}

void router::handle(connection_id connection, net::event::response& response, steady_time now) {
  const shared_bytes body = std::move(response.body);  // so that its memory is free before callbacks run
  const auto found = sent_.find(response.id);
  if (found == sent_.end()) {
    const std::chrono::milliseconds throttle = silence_->on_answer(connection, response.id, body, now);
    if (const auto where = directory_.find(connection)) return pause(connection, *where, throttle, now);
    return silence_->on_pause(connection, now + throttle);
  }
  const sent_request& sent = found->second;
  directory_.heard(sent.connection, now);
  reply done;
  done.timing = {body.size(), std::max(now - response.transfer, sent.at) - sent.at, response.transfer};
  if (sent.call) {
    done.failure = sent.call->decode(body, sent.version);
    done.response = remote_response{sent.call};
  } else {
    done.failure = sent.codec->decode(body, sent.version, done.response);
  }
  if (!done.failure) done.failure = judge_source(sent, done.response, now);
  if (done.failure) {
    // Later responses on this connection cannot be trusted either.
    const bool is_foreign = done.failure == broker_errc::rebootstrap_required;
    done.outcome = is_foreign ? write_outcome::not_written : write_outcome::unknown;
    if (is_foreign) done.response = any_response();
    out_.close.push_back({sent.connection, done.failure});
  } else {
    pacer_.answered(sent.asked, done.response, now - sent.at);
    const std::chrono::milliseconds throttle(
        visit([](const auto& typed) { return throttle_of(typed); }, done.response));
    if (meter_ && sent.from != owner::telemetry) {
      const std::int32_t node_id = directory_.find(sent.connection).value_or(sent.where).node_id;
      meter_->on_response(node_id, sent.key, now - sent.at, static_cast<std::int32_t>(throttle.count()));
    }
    pause(sent.connection, directory_.find(sent.connection).value_or(sent.where), throttle, now);
    silence_->on_response(connection, response.id, done.response, now);
  }
  finish(response.id, std::move(done));
}

void router::handle(connection_id, net::event::written_out& written, steady_time) {
  finish(written.id, {});
}

void router::handle(connection_id, net::event::request_failed& failed, steady_time) {
  reply done;
  done.failure = std::move(failed.why);
  done.outcome = failed.outcome;
  finish(failed.id, std::move(done));
}

void router::send_one(outgoing&& request, std::int32_t node_id, lane on, steady_time now) {
  KAFKA_ASSERT(now < request.deadline, "a request fails at its deadline");
  broker_directory::link& link = directory_.ready_link(node_id, on);
  const api_key key = key_of(request.request);
  const auto version = link.versions.best(key, request.version_max);
  if (!version) {
    error why = explain_unsendable(request, key, link.versions);
    return fail(std::move(request), directory_.describe(node_id), std::move(why), write_outcome::not_written);
  }
  if (fit_to_version(request.request, *version) && is_version_limit(key, *version, directory_.config()) &&
      !std::exchange(has_reported_unstable_offsets_, true)) {
    out_.log.push_back({log_level::warning,
                        "api.max.versions limits OffsetFetch to a version without require_stable, so offset lookups do "
                        "not wait for open transactions, and their records may be processed twice"});
  }
  if (omits_fields_ && omit_as_librdkafka(request.request, *version) && !std::exchange(has_reported_omission_, true)) {
    out_.log.push_back({log_level::warning, "group.instance.id has no effect on " + directory_.describe(node_id) +
                                                ": it " + protocol::requirement_of(api_key::join_group, 5)});
  }
  action::send_request send;
  const error failure = request.request.codec().encode(request.request.storage(), *version, send.request.body);
  if (failure) {
    error why = explain_unsendable(request, key, link.versions, failure);
    return fail(std::move(request), directory_.describe(node_id), std::move(why), write_outcome::not_written);
  }
  send.connection = link.id;
  send.request.id = request.id;
  send.request.key = key;
  send.request.version = *version;
  send.request.deadline = request.deadline;
  if (request.from == owner::metadata) {
    last_refresh_ = request.id;
    // Its short timeout must not close the connection while an earlier write waits.
    const auto used = std::ranges::find(silence_->links(), link.id, &watched_link::id);
    if (used != silence_->links().end() && used->effect() >= late_effect::write)
      send.request.deadline = std::max(request.deadline, deadline_after(now, directory_.config().request_timeout));
  }
  send.request.deadline_max = request.useless_after;
  send.request.expects_response = request.expects_response;
  ++link.in_flight;
  link.is_lent = borrows(request);
  silence_->on_sent(link.id, {node_id, on}, request, send.request, now);
  auto* remote = get_if<remote_request>(&request.request);
  sent_[request.id] = {request.from,
                       link.id,
                       {node_id, on},
                       *version,
                       &request.request.codec(),
                       key,
                       pacer::question_of(request),
                       now,
                       remote ? std::move(remote->call) : nullptr};
  out_.send.push_back(std::move(send));
}

bool router::is_paused(broker_directory::broker_lane where, queue& waiting, steady_time now) const {
  const auto pause = muted_until_.find(where);
  if (pause == muted_until_.end()) return false;
  waiting.pause(now, pause->second);
  return true;
}

void router::fail_late(queue& waiting, std::int32_t node_id, steady_time now) {
  for (outgoing& late : waiting.take_late(now)) {
    const error& own = directory_.why_unreachable(node_id);
    const error& last = own == client_errc::authentication_failed ? own : directory_.last_failure();
    const char* otherwise = muted_until_.contains({node_id, late.lane})
                                ? "the broker is throttling this client (quota exceeded)"
                                : "no connection became ready in time";
    error why = error_parts::caused_by(last, {client_errc::request_timed_out, last ? last.message() : otherwise});
    fail(std::move(late), node_id == any_node ? "any broker" : directory_.describe(node_id), std::move(why),
         write_outcome::not_written);
  }
}

void router::send_waiting(std::int32_t node_id, lane on, queue& waiting, steady_time now) {
  const bool is_lent = awaits_lent({node_id, on});
  const bool waits = is_paused({node_id, on}, waiting, now) || is_lent;
  fail_late(waiting, node_id, now);
  if (waiting.empty() || waits) return;
  const auto state = directory_.acquire(node_id, on, now, out_);
  if (state == broker_directory::state::connecting || state == broker_directory::state::waiting) return;
  if (state == broker_directory::state::refused) {
    return fail_all(waiting, directory_.describe(node_id), directory_.why_refused(node_id, now));
  }
  if (state == broker_directory::state::ready) {
    // The short timeout of a refresh would close the connection, and the broker could still execute the commit after
    // newer ones. A response that is arriving may take longer than the commit can wait here.
    const broker_directory::link& link = directory_.ready_link(node_id, on);
    const auto refresh = sent_.find(last_refresh_);
    const bool is_refreshing = refresh != sent_.end() && refresh->second.connection == link.id;
    if (is_refreshing && link.transfer_until <= now && waiting.has_any(is_commit)) return;
  }
  std::vector<outgoing> ready = waiting.take_all();
  if (const auto fetch = std::ranges::find_if(ready, borrows); fetch != ready.end()) {
    // Everything else that waits for this connection goes first.
    std::rotate(fetch, fetch + 1, ready.end());
    send_to_any(now);
  }
  for (outgoing& request : ready) {
    if (state == broker_directory::state::unknown) {
      fail(std::move(request), directory_.describe(node_id),
           {client_errc::connect_failed, "the broker is not in the cluster metadata"}, write_outcome::not_written);
    } else {
      send_one(std::move(request), node_id, on, now);
    }
  }
}

void router::send_to_any(steady_time now) {
  for (auto& [where, waiting] : waiting_) {
    if (where.node_id != any_node || waiting.empty()) continue;
    const auto node_id = directory_.choose(where.lane, now);
    const bool is_lent = node_id && awaits_lent({*node_id, where.lane});
    const bool waits = (node_id && is_paused({*node_id, where.lane}, waiting, now)) || is_lent;
    fail_late(waiting, any_node, now);
    if (const error& why = directory_.why_refused(any_node, now)) fail_all(waiting, {}, why);
    // While all brokers pause after rejected logins, the machines retry, so that they can report that reason.
    const error& last = directory_.last_failure();
    // A final rejection gets here if a connection of another lane is still open.
    const bool is_reported = last.retriable() || exceeds_login_limit(last, directory_.config().security);
    if (!node_id && last == client_errc::authentication_failed && is_reported) fail_all(waiting, {}, last);
    if (waiting.empty() || !node_id) continue;
    const auto state = directory_.acquire_for_any(*node_id, where.lane, now, out_);
    if (state != broker_directory::state::ready || waits) continue;
    for (outgoing& request : waiting.take_all()) send_one(std::move(request), *node_id, where.lane, now);
  }
}

void router::release_delayed(steady_time now) {
  pacer_.set_time(now);
  for (auto next = delayed_.begin(); next != delayed_.end();) {
    // A pause that outlasted the deadline would count as a failure, and so hold back each repetition too.
    if (next->due == never)
      next->due =
          std::min(pacer_.due(pacer::question_of(next->request), now), now + (next->request.deadline - now) / 2);
    if (next->due > now && next->request.deadline > now) {
      ++next;
      continue;
    }
    enqueue(std::move(next->request), now);  // flush() fails it if its deadline has passed
    next = delayed_.erase(next);
  }
}

void router::flush(steady_time now) {
  release_delayed(now);
  directory_.close_unused(now, out_);
  std::erase_if(muted_until_, [&](const auto& entry) { return entry.second <= now; });
  for (auto& [where, waiting] : waiting_) {
    if (where.node_id != any_node && !waiting.empty()) send_waiting(where.node_id, where.lane, waiting, now);
  }
  send_to_any(now);
  std::erase_if(waiting_, [](const auto& entry) { return entry.second.empty(); });
  silence_->flush(now);
}

steady_time router::deadline() const {
  steady_time first = directory_.unused_at();
  for (const delayed_request& one : delayed_) first = std::min({first, one.due, one.request.deadline});
  for (const auto& [where, waiting] : waiting_) {
    if (waiting.empty()) continue;
    first = std::min(first, waiting.deadline());
    const auto pause = muted_until_.find(where);
    if (pause != muted_until_.end()) {
      first = std::min(first, pause->second);
    } else if (where.node_id == any_node) {
      first = std::min(first, directory_.next_retry(where.lane));
    } else {
      first = std::min(first, directory_.retry_at(where.node_id, where.lane));
    }
  }
  for (const auto& [where, until] : muted_until_) first = std::min(first, until);
  return first;
}

}  // namespace kafka::client
