// SPDX-License-Identifier: Apache-2.0
#include "client/admin/admin_requests.hpp"

#include <algorithm>

#include "client/admin/operation.hpp"
#include "client/cluster/late_effect.hpp"
#include "client/cluster/router.hpp"

namespace kafka::client {

namespace {

/// Why a reachable broker has not responded by `end`. A request for any broker waits only if all of them throttle.
error why_unanswered(std::int32_t node, const broker_directory& brokers, steady_time end) {
  const auto throttles = [&](std::int32_t id) { return brokers.throttles(id, end); };
  if (node == any_node ? std::ranges::all_of(brokers.known(), throttles) : throttles(node))
    return {broker_errc::throttling_quota_exceeded, "the broker is throttling this client"};
  return {client_errc::request_timed_out, "no response before the timeout"};
}

}  // namespace

void admin_requests::start(operation_id id, std::shared_ptr<admin_operation> call, steady_time deadline) {
  call->set_timeout(config_.request_timeout);
  running_.add(id, {id, std::move(call), deadline}, deadline);
  with_news_.push_back(id);
}

std::vector<request_id> admin_requests::cancel(operation_id id) {
  if (!running_.find(id)) return {};
  std::vector<request_id> open = running_.take(id).requests;
  for (const request_id request : open) in_flight_.erase(request);
  return open;
}

void admin_requests::complete(operation_id id, running& call, const error& unfinished) {
  completed_call done;
  done.id = id;
  done.failure = call.operation->failure(unfinished);
  done.result = call.operation->take_result(unfinished);
  completed_.push_back(std::move(done));
}

void admin_requests::expire(operation_id id, running& call, const broker_directory& brokers) {
  const error& connection_failure = brokers.last_failure();
  for (const request_id request : call.requests) {
    const sent_request& sent = in_flight_.at(request);
    const bool is_known = sent.node != any_node;
    const error& own = is_known ? brokers.why_unreachable(sent.node) : connection_failure;
    // What keeps all connections from logging in is the cause for each broker.
    const error& unreachable = !own && brokers.awaits_login() ? connection_failure : own;
    const error why = unreachable ? unreachable : why_unanswered(sent.node, brokers, call.deadline);
    call.operation->on_timeout(sent.about, why.with_context(std::string(to_string(sent.key)) + " to " +
                                                            (is_known ? brokers.describe(sent.node) : "any broker")));
  }
  complete(id, call,
           connection_failure ? timed_out_after(connection_failure)
                              : error(client_errc::timed_out, "no response before the timeout"));
}

void admin_requests::fail_all(const error& why) {
  for (const running& call : std::exchange(running_, {}))
    completed_.push_back({call.id, call.operation->take_result(why), why});
  in_flight_.clear();
}

void admin_requests::pause(running& call, steady_time now) {
  const backoff pause{config_.retry_backoff, config_.retry_backoff_max};
  if (call.retry_at == never) call.retry_at = now + pause.wait(call.pauses++, random_);
}

void admin_requests::step(request_id& next_id, const broker_directory& brokers, steady_time now,
                          std::vector<outgoing>& out) {
  for (const operation_id id : running_.due(now, std::exchange(with_news_, {}))) {
    running& call = *running_.find(id);
    if (!call.operation->finished() && now < call.deadline) send(id, call, next_id, brokers, now, out);
    if (call.operation->finished()) {
      complete(id, call, {});
    } else if (now >= call.deadline) {
      expire(id, call, brokers);
    } else {
      running_.set_deadline(id, std::min(call.deadline, call.retry_at));
      continue;
    }
    running_.erase(id);
  }
}

namespace {

/// When to give up a request. Any broker can find out whom to ask: one that hangs must not use up the time of a call.
steady_time deadline_of(const any_request& request, steady_time end_of_call, const connection_config& config,
                        steady_time now) {
  const steady_time usual = std::min(end_of_call, now + config.request_timeout);
  if (!holds<protocol::metadata_request>(request) && !holds<protocol::find_coordinator_request>(request)) return usual;
  constexpr std::chrono::seconds least{2};
  return std::min(usual, now + std::max<steady_time::duration>(least, (end_of_call - now) / 2));
}

}  // namespace

std::int32_t admin_requests::choose(const running& call, const broker_directory& brokers) {
  // A broker that answers in vain may be ill, or cut off from the others: every second attempt goes to any of them.
  const std::vector<std::int32_t> known = call.pauses % 2 == 0 ? std::vector<std::int32_t>() : brokers.known();
  if (known.empty()) return any_node;
  const std::int32_t next = known[random_.size_below(known.size())];
  return brokers.why_unreachable(next) ? any_node : next;
}

void admin_requests::send(operation_id id, running& call, request_id& next_id, const broker_directory& brokers,
                          steady_time now, std::vector<outgoing>& out) {
  if (now >= call.retry_at) {
    call.retry_at = never;
    call.operation->end_pause();
    call.has_news = true;
  }
  if (!std::exchange(call.has_news, false)) return;
  for (admin_operation::addressed& request : call.operation->requests()) {
    outgoing message;
    message.from = owner::admin;
    message.id = next_id++;
    message.node = request.node == any_node ? choose(call, brokers) : request.node;
    message.lane = has_own_lane_ ? lane::calls : call.operation->used_lane();
    message.version_max = request.what.version_max;
    message.request = std::move(request.what.request);
    message.deadline = deadline_of(message.request, call.deadline, config_, now);
    message.useless_after = call.deadline;
    in_flight_[message.id] = {
        id, message.node, key_of(message.request), message.deadline, std::move(request.about), request.looks_up};
    call.requests.push_back(message.id);
    out.push_back(std::move(message));
  }
}

namespace {

/// Adds the coordinators that were found.
void add(const protocol::find_coordinator_response& response, std::vector<node>& brokers) {
  if (response.error_code == 0 && response.coordinators.empty())
    brokers.push_back({response.node_id, response.host, response.port, std::nullopt});
  for (const auto& one : response.coordinators) {
    if (one.error_code == 0) brokers.push_back({one.node_id, one.host, one.port, std::nullopt});
  }
}

/// The error of a broker that refuses to answer at all. If it calls the client's metadata outdated (KIP-1102), the
/// error is retriable: another broker, found through the bootstrap servers, will answer.
error refusal_of(const protocol::metadata_response& response, const std::string& broker) {
  const error why(static_cast<broker_errc>(response.error_code), "Metadata to " + broker);
  if (why != broker_errc::rebootstrap_required) return why;
  return why.with_severity(error_class::retriable).with_outcome(write_outcome::not_written);
}

}  // namespace

std::vector<node> admin_requests::on_reply(reply& answer, steady_time now) {
  std::vector<node> brokers;
  const auto* response = get_if<protocol::metadata_response>(&answer.response);
  if (response && response->error_code != 0) {
    answer.failure = refusal_of(*response, answer.broker);
  } else if (response) {
    for (const auto& broker : response->brokers)
      brokers.push_back({broker.node_id, broker.host, broker.port, broker.rack});
  }
  if (const auto* found = get_if<protocol::find_coordinator_response>(&answer.response)) add(*found, brokers);
  const auto found = in_flight_.find(answer.id);
  if (found == in_flight_.end()) return brokers;
  const sent_request sent = std::move(found->second);
  in_flight_.erase(found);
  running* const asking = running_.find(sent.operation);
  if (!asking) return brokers;
  running& call = *asking;
  std::erase(call.requests, answer.id);
  with_news_.push_back(call.id);
  call.operation->on_reply(answer, sent.about, sent.looks_up);
  call.has_news = true;
  if (call.operation->take_failure()) pause(call, now);
  // Another call's timeout, or a new address of the broker, may have closed the connection early.
  if (answer.is_abandoned && late_effect_of(sent.key) == late_effect::cluster_change)
    call.retry_at = std::max(call.retry_at, sent.deadline);
  return brokers;
}

}  // namespace kafka::client
