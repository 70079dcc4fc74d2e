// SPDX-License-Identifier: Apache-2.0
#include "client/runtime/traffic_meter.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <variant>

#include "client/runtime/guarded.hpp"

namespace kafka::client {

traffic_meter::traffic_meter(std::string client_id, request_observer on_request, log_handler log,
                             const broker_monitor& monitor)
    : client_id_(std::move(client_id)), on_request_(std::move(on_request)), log_(std::move(log)), monitor_(monitor) {}

traffic_meter::link* traffic_meter::find(connection_id connection) {
  for (link& one : links_) {
    if (one.id == connection) return &one;
  }
  return nullptr;
}

void traffic_meter::on_step(const network_actions& step, const broker_directory& brokers) {
  if (brokers.cluster_id() != cluster_id_) {
    const std::lock_guard lock(mutex_);
    cluster_id_ = brokers.cluster_id();
  }
  for (const action::close_connection& close : step.close) {
    if (link* const closing = find(close.connection)) closing->is_closing = true;
  }
  for (const action::open_connection& open : step.open) links_.push_back({open.connection, open.host, open.port});
  if (!on_request_) return;
  if (const auto response = std::exchange(arrived_, std::nullopt)) {
    const auto rejected = std::ranges::find_if(step.close, [&](const action::close_connection& close) {
      return close.connection == response->connection && close.why != client_errc::connection_lost;
    });
    end_request(response->request, response->bytes, rejected == step.close.end() ? nullptr : &rejected->why);
  }
  for (const action::send_request& send : step.send) begin_request(send, brokers);
}

void traffic_meter::on_event(connection_id connection, const net::connection_event& what) {
  if (const auto* response = std::get_if<net::event::response>(&what)) {
    if (on_request_) arrived_ = arrived_response{connection, response->id, response->body.size()};
    return;
  }
  if (const auto* written = std::get_if<net::event::written_out>(&what)) return end_request(written->id, 0, nullptr);
  if (const auto* failed = std::get_if<net::event::request_failed>(&what)) {
    return end_request(failed->id, 0, &failed->why);
  }
  link* const changed = find(connection);
  if (!changed) return;
  if (const auto* closed = std::get_if<net::event::closed>(&what)) {
    end_link(*changed, *closed);
    links_.erase(links_.begin() + (changed - links_.data()));
  } else if (std::holds_alternative<net::event::ready>(what)) {
    changed->is_ready = true;
    const std::lock_guard lock(mutex_);
    ++counts_.created;
  }
}

void traffic_meter::end_link(const link& ended, const net::event::closed& how) {
  const std::lock_guard lock(mutex_);
  if (how.refused == refusal::login || how.refused == refusal::renewal) ++counts_.logins_failed;
  if (ended.is_ready) {
    ++counts_.closed;
  } else if (how.why && !ended.is_closing) {
    ++counts_.failed;
  }
}

void traffic_meter::begin_request(const action::send_request& send, const broker_directory& brokers) {
  open_request& added = requests_.add(send.request.id, {});
  added.id = send.request.id;
  added.queued_at = std::chrono::steady_clock::now();
  added.known.api = send.request.key;
  added.known.version = send.request.version;
  added.known.request_bytes = send.request.body.size;
  // The node id is looked up for each request, because a connection to a bootstrap server may later become the
  // connection of a known broker.
  if (const auto where = brokers.find(send.connection)) added.known.broker.node_id = std::max(where->node_id, -1);
  if (const link* const on = find(send.connection)) {
    added.host = on->host;
    added.known.broker.port = on->port;
  }
}

void traffic_meter::forget(request_id request) {
  requests_.erase(request);
}

void traffic_meter::end_request(request_id id, std::uint64_t response_bytes, const error* failure) {
  if (!requests_.find(id)) return;
  open_request ended = requests_.take(id);
  if (is_silent_.load()) return;
  request_observation& seen = ended.known;
  seen.broker.host = ended.host;
  seen.broker.cluster_id = cluster_id_;
  seen.response_bytes = response_bytes;
  seen.duration =
      std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::steady_clock::now() - ended.queued_at);
  seen.failure = failure;
  guarded(log_, "on_request", [&] { on_request_(seen); });
}

void traffic_meter::on_end(const error& why) {
  while (!requests_.empty()) end_request(requests_.front().id, 0, &why);
  for (const link& one : links_) end_link(one, {});
  links_.clear();
}

}  // namespace kafka::client
