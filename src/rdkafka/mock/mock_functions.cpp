// SPDX-License-Identifier: Apache-2.0
// The functions that steer the mock cluster.
#include <algorithm>
#include <cstdarg>
#include <cstdlib>
#include <exception>
#include <vector>

#include "protocol/api.hpp"
#include "rdkafka/handle/handle.hpp"
#include "rdkafka/mock/mock.hpp"

struct rd_kafka_mock_request_s {
  kafka::recorded_request request;
};

namespace {

namespace fake = kafka::fake;
using std::chrono::milliseconds;

void with_cluster(rd_kafka_mock_cluster_t* in, const std::function<void(fake::cluster&)>& work) {
  in->server.run([&](fake::cluster& cluster, kafka::instant) { work(cluster); });
}

/// Node -1 stands for all.
rd_kafka_resp_err_t with_node(rd_kafka_mock_cluster_t* in, std::int32_t id,
                              const std::function<void(fake::cluster&, fake::node_state&)>& work) {
  rd_kafka_resp_err_t out = RD_KAFKA_RESP_ERR_BROKER_NOT_AVAILABLE;
  with_cluster(in, [&](fake::cluster& cluster) {
    for (fake::node_state& node : cluster.state().nodes()) {
      if (id != -1 && id != node.id) continue;
      work(cluster, node);
      out = RD_KAFKA_RESP_ERR_NO_ERROR;
    }
  });
  return out;
}

rd_kafka_resp_err_t create_topic(fake::cluster_state& state, const char* topic, int partitions, int replicas) {
  const auto nodes = std::ranges::count_if(state.nodes(), &fake::node_state::serves);
  const auto possible = static_cast<std::int16_t>(std::min<std::ptrdiff_t>(replicas, nodes));
  return static_cast<rd_kafka_resp_err_t>(state.create_topic({topic, partitions, possible}, false).code);
}

/// Creates the topic if there is none.
rd_kafka_resp_err_t with_partition(rd_kafka_mock_cluster_t* in, const char* topic, std::int32_t index,
                                   const std::function<void(fake::cluster_state&, fake::partition_state&)>& work) {
  rd_kafka_resp_err_t out = RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART;
  with_cluster(in, [&](fake::cluster& cluster) {
    (void)create_topic(cluster.state(), topic, index + 1, cluster.state().options().default_replication_factor);
    fake::partition_state* const found = cluster.state().find_partition(topic, index);
    if (!found) return;
    work(cluster.state(), *found);
    out = RD_KAFKA_RESP_ERR_NO_ERROR;
  });
  return out;
}

/// Like librdkafka's mock cluster, this one starts without metrics, and rejects only the requests that a test selects.
rd_kafka_resp_err_t change_subscription(rd_kafka_mock_cluster_t* in,
                                        const std::function<void(kafka::fake_telemetry_subscription&)>& change) {
  with_cluster(in, [&](fake::cluster& cluster) {
    fake::telemetry_receiver& receiver = cluster.state().telemetry();
    auto subscription = receiver.subscription().value_or(kafka::fake_telemetry_subscription{.metrics = {}});
    change(subscription);
    receiver.subscribe(std::move(subscription));
    receiver.accept_everything();
  });
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

void set_for_shares(rd_kafka_mock_cluster_t* in, const char* key, const std::string& value) {
  with_cluster(in, [&](fake::cluster& cluster) { cluster.state().shares().defaults()[key] = value; });
}
/// 0: no limit.
void set_for_shares(rd_kafka_mock_cluster_t* in, const char* key, int limit) {
  set_for_shares(in, key, std::to_string(limit > 0 ? limit : INT32_MAX / 2));
}

std::vector<int> numbers_in(std::va_list* from, size_t count) {
  std::vector<int> out(count);
  for (int& one : out) one = va_arg(*from, int);
  return out;
}

}  // namespace

// --- the cluster

std::shared_ptr<rd_kafka_mock_cluster_t> kafka::rdkafka::start_mock_cluster(rd_kafka_t& client) {
  const auto& settings = client.conf->texts;
  auto out =
      std::make_shared<rd_kafka_mock_cluster_t>(&client, static_cast<int>(settings.number("test.mock.num.brokers")));
  (void)rd_kafka_mock_broker_set_rtt(out.get(), -1, static_cast<int>(settings.number("test.mock.broker.rtt")));
  return out;
}

rd_kafka_mock_cluster_t* rd_kafka_mock_cluster_new(rd_kafka_t* client, int broker_count) {
  try {
    return new rd_kafka_mock_cluster_t(client, broker_count);
  } catch (const std::exception&) {
    return nullptr;
  }
}
void rd_kafka_mock_cluster_destroy(rd_kafka_mock_cluster_t* in) {
  delete in;
}
rd_kafka_t* rd_kafka_mock_cluster_handle(const rd_kafka_mock_cluster_t* in) {
  return in->client;
}
const char* rd_kafka_mock_cluster_bootstraps(const rd_kafka_mock_cluster_t* in) {
  return in->bootstrap_servers.c_str();
}
rd_kafka_resp_err_t rd_kafka_mock_set_apiversion(rd_kafka_mock_cluster_t* in, int16_t api, int16_t, int16_t max) {
  return with_node(in, -1, [&](auto&, auto& node) { node.version_caps[static_cast<kafka::api_key>(api)] = max; });
}
void rd_kafka_mock_set_controller_id(rd_kafka_mock_cluster_t* in, int32_t node) {
  with_cluster(in, [&](auto&) { in->controller = node; });
}

// --- groups

rd_kafka_resp_err_t rd_kafka_mock_coordinator_set(rd_kafka_mock_cluster_t* in, const char* type, const char* key,
                                                  int32_t node) {
  if (std::string_view(type) != "group" && std::string_view(type) != "transaction")
    return RD_KAFKA_RESP_ERR__INVALID_ARG;
  with_cluster(in, [&](auto& cluster) { cluster.state().set_coordinator(key, in->coordinators[key] = node); });
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
void rd_kafka_mock_group_initial_rebalance_delay_ms(rd_kafka_mock_cluster_t* in, int32_t time_ms) {
  with_cluster(
      in, [&](auto& cluster) { cluster.state().groups().settings().initial_rebalance_delay = milliseconds(time_ms); });
}
void rd_kafka_mock_set_group_consumer_session_timeout_ms(rd_kafka_mock_cluster_t* in, int time_ms) {
  with_cluster(
      in, [&](auto& cluster) { cluster.state().groups().settings().consumer_session_timeout = milliseconds(time_ms); });
}
void rd_kafka_mock_set_group_consumer_heartbeat_interval_ms(rd_kafka_mock_cluster_t* in, int time_ms) {
  with_cluster(in, [&](auto& cluster) {
    cluster.state().groups().settings().consumer_heartbeat_interval = milliseconds(time_ms);
  });
}

// --- errors

void rd_kafka_mock_push_request_errors_array(rd_kafka_mock_cluster_t* in, int16_t api, size_t count,
                                             const rd_kafka_resp_err_t* errors) {
  with_cluster(in, [&](auto&) {
    for (size_t index = 0; index < count; ++index) in->planned[{0, api}].push_back({errors[index]});
  });
}
void rd_kafka_mock_push_request_errors(rd_kafka_mock_cluster_t* in, int16_t api, size_t count, ...) {
  std::va_list rest;
  va_start(rest, count);
  const std::vector<int> codes = numbers_in(&rest, count);
  va_end(rest);
  with_cluster(in, [&](auto&) {
    for (const int code : codes) in->planned[{0, api}].push_back({static_cast<rd_kafka_resp_err_t>(code)});
  });
}
rd_kafka_resp_err_t rd_kafka_mock_broker_push_request_error_rtts(rd_kafka_mock_cluster_t* in, int32_t id, int16_t api,
                                                                 size_t count, ...) {
  std::va_list rest;
  va_start(rest, count);
  const std::vector<int> pairs = numbers_in(&rest, 2 * count);
  va_end(rest);
  return with_node(in, id, [&](auto&, auto& node) {
    for (size_t at = 0; at < pairs.size(); at += 2)
      in->planned[{node.id, api}].push_back({static_cast<rd_kafka_resp_err_t>(pairs[at]), milliseconds(pairs[at + 1])});
  });
}
rd_kafka_resp_err_t rd_kafka_mock_broker_push_request_throttle(rd_kafka_mock_cluster_t* in, int32_t id, int16_t api,
                                                               size_t count, ...) {
  const auto key = static_cast<kafka::api_key>(api);
  if (!in || count == 0 || !kafka::protocol::find_api(key)) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  std::va_list rest;
  va_start(rest, count);
  const std::vector<int> times = numbers_in(&rest, count);
  va_end(rest);
  if (std::ranges::min(times) < 0) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  rd_kafka_resp_err_t out = RD_KAFKA_RESP_ERR__UNKNOWN_BROKER;
  with_cluster(in, [&](fake::cluster& cluster) {
    if (!cluster.state().find_node(id)) return;
    for (const int time : times) in->throttles[{id, key}].emplace_back(time);
    out = RD_KAFKA_RESP_ERR_NO_ERROR;
  });
  return out;
}
rd_kafka_resp_err_t rd_kafka_mock_partition_push_request_errors(rd_kafka_mock_cluster_t* in, const char* topic,
                                                                int32_t partition, int16_t api, size_t count, ...) {
  const auto key = static_cast<kafka::api_key>(api);
  if (key != kafka::api_key::produce && key != kafka::api_key::fetch) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  std::va_list rest;
  va_start(rest, count);
  const std::vector<int> codes = numbers_in(&rest, count);
  va_end(rest);
  return with_partition(in, topic, partition, [&](auto&, auto&) {
    for (const int code : codes)
      in->partitions[{topic, partition}].errors[key].push_back(static_cast<rd_kafka_resp_err_t>(code));
  });
}
rd_kafka_resp_err_t rd_kafka_mock_broker_error_stack_cnt(rd_kafka_mock_cluster_t* in, int32_t id, int16_t api,
                                                         size_t* count) {
  return with_node(in, id, [&](auto&, auto& node) { *count = in->planned[{node.id, api}].size(); });
}
void rd_kafka_mock_clear_request_errors(rd_kafka_mock_cluster_t* in, int16_t api) {
  with_cluster(in, [&](auto&) { in->planned.erase({0, api}); });
}
void rd_kafka_mock_topic_set_error(rd_kafka_mock_cluster_t* in, const char* topic, rd_kafka_resp_err_t code) {
  with_cluster(in, [&](auto& cluster) {
    (void)create_topic(cluster.state(), topic, -1, -1);
    in->topic_errors[topic] = code;
  });
}

// --- topics

rd_kafka_resp_err_t rd_kafka_mock_topic_create(rd_kafka_mock_cluster_t* in, const char* topic, int partitions,
                                               int replication_factor) {
  rd_kafka_resp_err_t out{};
  with_cluster(in, [&](auto& cluster) { out = create_topic(cluster.state(), topic, partitions, replication_factor); });
  return out;
}
rd_kafka_resp_err_t rd_kafka_mock_topic_delete(rd_kafka_mock_cluster_t* in, const char* topic) {
  bool was_there = false;
  with_cluster(in, [&](auto& cluster) { was_there = cluster.state().delete_topic(topic); });
  return was_there ? RD_KAFKA_RESP_ERR_NO_ERROR : RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART;
}
rd_kafka_resp_err_t rd_kafka_mock_partition_delete_records(rd_kafka_mock_cluster_t* in, const char* topic,
                                                           int32_t partition, int64_t before) {
  rd_kafka_resp_err_t out = RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART;
  with_cluster(in, [&](auto& cluster) {
    fake::partition_state* const found = cluster.state().find_partition(topic, partition);
    if (found)
      out = before > found->log.high_watermark() ? RD_KAFKA_RESP_ERR_OFFSET_OUT_OF_RANGE : RD_KAFKA_RESP_ERR_NO_ERROR;
    if (out == RD_KAFKA_RESP_ERR_NO_ERROR) cluster.state().delete_before(*found, before);
  });
  return out;
}
rd_kafka_resp_err_t rd_kafka_mock_partition_set_leader(rd_kafka_mock_cluster_t* in, const char* topic,
                                                       int32_t partition, int32_t node) {
  if (const rd_kafka_resp_err_t unknown = with_node(in, node, [](auto&, auto&) {})) return unknown;
  return with_partition(in, topic, partition, [&](auto& state, auto& found) {
    node < 0 ? state.set_leader(found, node) : state.move_leader(found, node, {}, {});
  });
}
rd_kafka_resp_err_t rd_kafka_mock_partition_push_leader_response(rd_kafka_mock_cluster_t* in, const char* topic,
                                                                 int partition, int32_t leader, int32_t epoch) {
  return with_partition(in, topic, partition,
                        [&](auto&, auto&) { in->partitions[{topic, partition}].leaders.push_back({leader, epoch}); });
}
rd_kafka_resp_err_t rd_kafka_mock_partition_set_follower(rd_kafka_mock_cluster_t* in, const char* topic,
                                                         int32_t partition, int32_t node) {
  return with_partition(in, topic, partition, [&](auto& state, auto& found) {
    in->partitions[{topic, partition}].follower = node;
    if (state.find_node(node) && !found.has_replica(node)) found.replicas.push_back(node);
  });
}
rd_kafka_resp_err_t rd_kafka_mock_partition_set_follower_wmarks(rd_kafka_mock_cluster_t* in, const char* topic,
                                                                int32_t partition, int64_t low, int64_t high) {
  return with_partition(in, topic, partition, [&](auto& state, auto& found) {
    in->partitions[{topic, partition}].follower_start = low;
    for (const std::int32_t node : found.replicas) {
      if (node != found.leader) state.set_follower_end(found, node, high < 0 ? high : high + 1);  // it has this one
    }
  });
}

// --- brokers

rd_kafka_resp_err_t rd_kafka_mock_broker_set_down(rd_kafka_mock_cluster_t* in, int32_t id) {
  return with_node(in, id, [](auto& cluster, auto& node) {
    node.running = false;  // it stays the leader of its partitions
    cluster.drop_connections(node.id);
  });
}
rd_kafka_resp_err_t rd_kafka_mock_broker_set_up(rd_kafka_mock_cluster_t* in, int32_t id) {
  return with_node(in, id, [](auto&, auto& node) { node.running = true; });
}
rd_kafka_resp_err_t rd_kafka_mock_broker_set_rtt(rd_kafka_mock_cluster_t* in, int32_t id, int time_ms) {
  return with_node(in, id, [&](auto&, auto& node) { in->latency[node.id] = milliseconds(time_ms); });
}
rd_kafka_resp_err_t rd_kafka_mock_broker_set_rack(rd_kafka_mock_cluster_t* in, int32_t id, const char* rack) {
  return with_node(in, id,
                   [&](auto&, auto& node) { node.rack = rack ? std::optional<std::string>(rack) : std::nullopt; });
}
void rd_kafka_mock_broker_set_host_port(rd_kafka_mock_cluster_t* in, int32_t id, const char* host, int port) {
  (void)with_node(in, id, [&](auto&, auto& node) { std::tie(node.host, node.port) = std::pair(host, port); });
}
rd_kafka_resp_err_t rd_kafka_mock_broker_remove_from_metadata(rd_kafka_mock_cluster_t* in, int32_t id) {
  return with_node(in, id, [](auto&, auto& node) { node.listed = false; });
}
rd_kafka_resp_err_t rd_kafka_mock_broker_decommission(rd_kafka_mock_cluster_t* in, int32_t id) {
  return with_node(in, id, [](fake::cluster& cluster, fake::node_state& node) {
    fake::cluster_state& state = cluster.state();
    cluster.stop_node(node.id);
    node.listed = false;
    for (const auto& [name, topic] : state.topics()) {
      for (const auto& one : topic.partitions) {
        if (!state.is_running(one.leader) && state.controller() > 0)
          state.set_replicas(*state.find_partition(name, one.index), {state.controller()});
      }
    }
  });
}
rd_kafka_resp_err_t rd_kafka_mock_broker_add(rd_kafka_mock_cluster_t* in, int32_t id) {
  constexpr std::int32_t id_max = 100;  // nodes have all ids up to the highest
  if (id < 1 || id > id_max) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  bool is_new = false;
  try {
    with_cluster(in, [&](fake::cluster& cluster) {
      while (!cluster.state().find_node(id)) {
        in->server.add_node();
        cluster.state().nodes().back().running = cluster.state().nodes().back().listed = false;
      }
      is_new = !std::exchange(cluster.state().find_node(id)->listed, true);
      if (is_new) cluster.start_node(id);
    });
  } catch (const std::exception&) {
    return RD_KAFKA_RESP_ERR__TRANSPORT;
  }
  return is_new ? RD_KAFKA_RESP_ERR_NO_ERROR : RD_KAFKA_RESP_ERR__INVALID_ARG;
}

// --- requests that the cluster has received

void rd_kafka_mock_start_request_tracking(rd_kafka_mock_cluster_t* in) {
  with_cluster(in, [&](auto& cluster) {
    cluster.clear_requests();
    in->tracks_requests = true;
  });
}
void rd_kafka_mock_stop_request_tracking(rd_kafka_mock_cluster_t* in) {
  with_cluster(in, [&](auto&) { in->tracks_requests = false; });
}
void rd_kafka_mock_clear_requests(rd_kafka_mock_cluster_t* in) {
  with_cluster(in, [](auto& cluster) { cluster.clear_requests(); });
}
rd_kafka_mock_request_t** rd_kafka_mock_get_requests(rd_kafka_mock_cluster_t* in, size_t* count) {
  rd_kafka_mock_request_t** out = nullptr;
  *count = 0;
  with_cluster(in, [&](auto& cluster) {
    if (!in->tracks_requests || cluster.requests().empty()) return;
    out = static_cast<rd_kafka_mock_request_t**>(
        std::calloc(cluster.requests().size(), sizeof(rd_kafka_mock_request_t*)));
    if (!out) return;
    for (const kafka::recorded_request& one : cluster.requests()) out[(*count)++] = new rd_kafka_mock_request_t{one};
  });
  return out;
}
void rd_kafka_mock_request_destroy(rd_kafka_mock_request_t* request) {
  delete request;
}
void rd_kafka_mock_request_destroy_array(rd_kafka_mock_request_t** requests, size_t count) {
  for (size_t index = 0; index < count; ++index) delete requests[index];
  std::free(requests);
}
int32_t rd_kafka_mock_request_id(rd_kafka_mock_request_t* request) {
  return request->request.node;
}
int16_t rd_kafka_mock_request_api_key(rd_kafka_mock_request_t* request) {
  return static_cast<int16_t>(request->request.key);
}
int64_t rd_kafka_mock_request_timestamp(rd_kafka_mock_request_t* request) {
  const auto since = request->request.arrived.time_since_epoch();
  return std::chrono::duration_cast<std::chrono::microseconds>(since).count();
}

// --- share groups

void rd_kafka_mock_sharegroup_set_session_timeout(rd_kafka_mock_cluster_t* in, int time_ms) {
  set_for_shares(in, "share.session.timeout.ms", time_ms);
}
void rd_kafka_mock_sharegroup_set_heartbeat_interval(rd_kafka_mock_cluster_t* in, int time_ms) {
  set_for_shares(in, "share.heartbeat.interval.ms", time_ms);
}
void rd_kafka_mock_sharegroup_set_record_lock_duration(rd_kafka_mock_cluster_t* in, int time_ms) {
  set_for_shares(in, "share.record.lock.duration.ms", time_ms);
}
void rd_kafka_mock_sharegroup_set_max_delivery_attempts(rd_kafka_mock_cluster_t* in, int count) {
  set_for_shares(in, "share.delivery.count.limit", count);
}
void rd_kafka_mock_sharegroup_set_max_size(rd_kafka_mock_cluster_t* in, int count) {
  set_for_shares(in, "share.max.size", count);
}
void rd_kafka_mock_sharegroup_set_max_fetch_sessions(rd_kafka_mock_cluster_t* in, int count) {
  set_for_shares(in, "share.max.share.sessions", count);
}
void rd_kafka_mock_sharegroup_set_max_record_locks(rd_kafka_mock_cluster_t* in, int count) {
  set_for_shares(in, "share.partition.max.record.locks", count);
}
void rd_kafka_mock_sharegroup_set_isolation_level(rd_kafka_mock_cluster_t* in, int level) {
  set_for_shares(in, "share.isolation.level", level == 1 ? "read_committed" : "read_uncommitted");
}
void rd_kafka_mock_sharegroup_set_auto_offset_reset(rd_kafka_mock_cluster_t* in, int reset) {
  set_for_shares(in, "share.auto.offset.reset", reset == 1 ? "earliest" : "latest");
}

rd_kafka_resp_err_t rd_kafka_mock_telemetry_set_requested_metrics(rd_kafka_mock_cluster_t* in, char** metrics,
                                                                  size_t metrics_count) {
  return change_subscription(in, [&](auto& wanted) { wanted.metrics.assign(metrics, metrics + metrics_count); });
}

rd_kafka_resp_err_t rd_kafka_mock_telemetry_set_push_interval(rd_kafka_mock_cluster_t* in, int64_t push_interval_ms) {
  return change_subscription(in, [&](auto& wanted) { wanted.interval = milliseconds(push_interval_ms); });
}
