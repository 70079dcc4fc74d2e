// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <string>

#include "client/cluster/outages/silence_rule.hpp"
#include "client/cluster/router.hpp"
#include "protocol/messages/api_versions.hpp"
#include "support/catch.hpp"

namespace kafka::client {

using namespace std::chrono_literals;

/// A router with three brokers, whose connections the test controls. Broker N has the port N, and the bootstrap server
/// is another name or broker 1. Only Metadata and FindCoordinator get responses by themselves, and nothing times out.
struct watched_cluster {
  static constexpr std::int32_t balancer = 9;

  struct socket {
    std::int32_t port = 0;
    bool is_probe = false;
    steady_time ready_at{};
    bool is_ready = false;
    bool is_open = true;
    bool is_stalled = false;
    std::deque<net::request> requests = {};
    int probes = 0;
    int lookups = 0;
  };

  explicit watched_cluster(std::int32_t bootstrap_port = balancer, const connection_config& config = {})
      : routes(config, {{-1, "host", bootstrap_port, {}}}, 1, out) {
    listing.cluster_id = "home";
    list({1, 2, 3});
    routes.directory().update({{1, "host", 1, {}}, {2, "host", 2, {}}, {3, "host", 3, {}}}, out);
  }

  void list(std::initializer_list<std::int32_t> ids) {
    listing.brokers.clear();
    for (const std::int32_t id : ids) listing.brokers.push_back({id, "host", id});
  }
  connection_id open(std::int32_t node_id, lane on) {
    (void)routes.directory().acquire(node_id, on, now, out);
    const connection_id id = routes.directory().ready_link(node_id, on).id;
    settle();
    return id;
  }
  /// `wait`: how long the broker may hold the response.
  connection_id send(std::int32_t node_id, lane on, any_request request, std::chrono::milliseconds wait = {},
                     bool expects_response = true) {
    const connection_id id = open(node_id, on);
    const steady_time deadline = now + wait + routes.directory().config().request_timeout;
    routes.submit({sender, ++last_request, node_id, on, std::move(request), version_max, deadline, expects_response},
                  now);
    settle();
    return id;
  }
  void tell(connection_id id, net::connection_event what) {
    if (std::holds_alternative<net::event::closed>(what)) sockets.at(id).is_open = false;
    routes.take(id, what, now);
  }
  /// To the oldest request of a connection.
  void respond(connection_id id, const auto& response) {
    std::deque<net::request>& requests = sockets.at(id).requests;
    protocol::encoded_message body;
    REQUIRE_FALSE(protocol::encode(response, requests.at(0).version, body));
    const request_id request = requests.front().id;
    requests.pop_front();
    tell(id, net::event::response{request, body.flatten()});
  }
  void stall_all() {
    for (auto& [id, one] : sockets) one.is_stalled = true;
  }
  void pass(std::chrono::milliseconds time) {
    for (const steady_time end = now + time; now < end; settle()) now += std::chrono::milliseconds(100);
  }
  void settle() {
    do {
      if (routes.silence().check(now)) ++refreshes;
      routes.flush(now);
    } while (carry_out() || serve());
  }

  [[nodiscard]] bool is_open(connection_id id) const { return sockets.at(id).is_open; }
  /// The ports of the connections that were opened for probes, in order.
  [[nodiscard]] std::string probed(bool only_open = false) const {
    std::string ports;
    for (const auto& [id, one] : sockets) {
      if (one.is_probe && (one.is_open || !only_open)) ports += std::to_string(one.port);
    }
    return ports;
  }

  steady_time now{std::chrono::hours(1)};
  network_actions out;
  router routes;
  std::map<connection_id, socket> sockets;
  protocol::metadata_response listing;
  protocol::find_coordinator_response coordinator{.node_id = 1};
  /// The ports that pass nothing, not even a new connection.
  std::set<std::int32_t> vanished;
  std::chrono::milliseconds handshake{};
  bool rejects_logins = false;
  owner sender = owner::group;
  std::int16_t version_max = 3;
  std::int16_t metadata_version_max = 13;
  request_id last_request = 0;
  /// How often the rule has wanted the metadata of the topics.
  int refreshes = 0;
  std::string log;

 private:
  bool carry_out() {
    network_actions step = std::exchange(out, {});
    for (const auto& [level, line] : step.log) log += line;
    for (const auto& one : step.open) sockets[one.connection] = {one.port, one.is_telemetry, now + handshake};
    for (auto& [id, request] : step.send) {
      socket& on = sockets.at(id);
      if (request.id > last_request) ++(request.key == api_key::metadata ? on.probes : on.lookups);
      on.requests.push_back(std::move(request));
    }
    for (const auto& [id, why] : step.close) tell(id, net::event::closed{why});
    return !step.close.empty();
  }
  bool serve() {
    for (auto& [id, one] : sockets) {
      if (!one.is_open || one.is_stalled || vanished.contains(one.port) || now < one.ready_at) continue;
      const api_key key = one.requests.empty() ? api_key{} : one.requests.front().key;
      if (!std::exchange(one.is_ready, true)) {
        rejects_logins ? tell(id, net::event::closed{client_errc::authentication_failed, refusal::login})
                       : tell(id, net::event::ready{versions()});
      } else if (key == api_key::metadata) {
        respond(id, listing);
      } else if (key == api_key::find_coordinator) {
        respond(id, coordinator);
      } else {
        continue;
      }
      return true;
    }
    return false;
  }
  [[nodiscard]] protocol::api_versions versions() const {
    protocol::api_versions_response all;
    for (std::int16_t key = 0; key < 93; ++key)
      all.api_keys.push_back(
          {key, 0, static_cast<api_key>(key) == api_key::metadata ? metadata_version_max : std::int16_t{99}});
    return protocol::api_versions(all);
  }
};

/// With the requests that the tests of silence_rule need.
struct silent_cluster : watched_cluster {
  using watched_cluster::watched_cluster;

  connection_id heartbeat(std::int32_t node_id = 1) {
    return send(node_id, lane::group, protocol::heartbeat_request());
  }
  connection_id commit(std::int32_t node_id = 1) {
    return send(node_id, lane::control, protocol::offset_commit_request());
  }
  connection_id join() { return send(1, lane::group, protocol::join_group_request(), 5min); }
  connection_id fetch(std::int32_t node_id, std::chrono::milliseconds wait = 500ms) {
    version_max = 12;
    const connection_id id = send(node_id, lane::fetch, protocol::fetch_request(), wait);
    version_max = 3;
    return id;
  }
  connection_id produce(bool expects_response = true) {
    return send(1, lane::produce, protocol::produce_request{.topic_data = {{.name = "t"}}}, {}, expects_response);
  }
  connection_id refresh(std::int32_t node_id = 2) { return send(node_id, lane::control, protocol::metadata_request()); }
  connection_id look_up(const char* key = "g") {
    return send(2, lane::control, protocol::find_coordinator_request{.key = key});
  }
  /// Broker 1 responds to fetches, until that connection is closed. Returns whether it is still open.
  bool read(std::chrono::seconds time, std::size_t record_bytes = 0, std::chrono::milliseconds wait = 500ms) {
    protocol::fetch_response response;
    response.responses.emplace_back().partitions.emplace_back().records.reset();
    const std::vector<std::byte> bytes(record_bytes);
    response.responses.emplace_back().partitions.emplace_back().records = shared_bytes::copy_of(bytes);
    for (const steady_time end = now + time; now < end;) {
      const connection_id id = fetch(1, wait);
      pass(wait);
      if (!is_open(id)) return false;
      respond(id, response);
    }
    return true;
  }
  /// The milliseconds until the rule closes a connection; a minute at most.
  int life_of(connection_id id) {
    int time = 0;
    for (; is_open(id) && time < kept; time += 100) pass(100ms);
    return time;
  }

  static constexpr int kept = 60'000;
};

}  // namespace kafka::client
