// SPDX-License-Identifier: Apache-2.0
#include "random/frame/client_watch.hpp"

#include <stdexcept>
#include <utility>

#include "random/world/world.hpp"

namespace kafka::test {

client_watch::client_watch(const program_cluster& cluster, connection_config& config)
    : cluster_(cluster), pushes_metrics_(config.push_metrics) {
  config.on_request = nullptr;
  if (chance(50)) return;
  std::map<int, int> ports;
  for (int node = 1; node <= cluster.nodes(); ++node) ports[node] = cluster.advertised_port(node);
  config.on_request = [ports, may_overlap = world::is_parallel(), is_destroyed = is_destroyed_,
                       pushes = pushes_metrics_](const request_observation& request) mutable {
    const std::string_view name = to_string(request.api);
    // The destructor of an asynchronous client does not wait for a call that another thread has begun.
    if (*is_destroyed && !std::exchange(may_overlap, false))
      broken("hook-after-destruction", {"on_request for ", name});
    if (request.failure && request.response_bytes > 0) broken("false-request", {name, " fails with a response"});
    const auto known = ports.find(request.broker.node_id);
    if (request.broker.host.empty() || (known != ports.end() && request.broker.port != known->second))
      broken("false-request", {name, " for node ", request.broker.node_id, " has port ", request.broker.port});
    if (!pushes && request.api == api_key::get_telemetry_subscriptions) broken("unwanted-telemetry", {name});
    if (chance(2)) throw std::runtime_error("as planned");
  };
}

void client_watch::judge_counters(const std::function<void(const metric_visitor&)>& walk,
                                  const connection_counts& connections) {
  if (connections.closed > connections.created || connections.logins_failed > 0)
    broken("false-metric", {connections.created, " connections created, ", connections.closed, " closed, ",
                            connections.logins_failed, " logins failed"});
  std::map<std::string, double> current;
  walk([&](const metric& one) {
    if (one.kind == metric_kind::gauge) return;
    std::string series(one.name);
    for (const metric_label& label : one.labels) series.append(" ").append(label.value);
    if (!current.emplace(series, one.value).second) broken("false-metric", {series, " comes twice"});
    if (one.kind == metric_kind::summary) current[series + " count"] = static_cast<double>(one.count);
  });
  for (const auto& [series, before] : counters_) {
    if (current[series] < before) broken("falling-counter", {series});
  }
  counters_ = std::move(current);
}

client_watch::id_judge client_watch::expect_id(millis timeout) const {
  std::error_code expected;
  if (!cluster_.has_telemetry()) expected = client_errc::unsupported_version;
  if (!pushes_metrics_) expected = client_errc::invalid_state;
  return [&cluster = cluster_, known = id_, expected, timeout, began = now()](std::error_code code, const uuid& id) {
    if (code == client_errc::closed) return;
    if (code == client_errc::timed_out) {
      if (now() + 2ms < began + timeout) broken("early-timeout", {"instance_id fails after ", now() - began});
      if (timeout > slack && !cluster.expects_faults()) broken("no-progress", {"instance_id on a healthy cluster"});
    } else if (code != expected) {
      broken("false-outcome", {"instance_id ends with ", code.message(), ", not ", expected.message()});
    } else if (!code) {
      if (id.is_zero() || (!known->is_zero() && id != *known))
        broken("false-outcome", {"the instance id changes from ", known->str(), " to ", id.str()});
      *known = id;
    }
  };
}

}  // namespace kafka::test
