// SPDX-License-Identifier: Apache-2.0
// How the mock cluster answers.
#include "rdkafka/mock/mock.hpp"

#include <algorithm>
#include <vector>

#include <kafka/partitioner.hpp>

#include "protocol/api.hpp"
#include "protocol/messages/fetch.hpp"
#include "protocol/messages/find_coordinator.hpp"
#include "protocol/messages/metadata.hpp"
#include "protocol/messages/produce.hpp"

namespace kafka::rdkafka {

namespace {

using mock = rd_kafka_mock_cluster_t;

fake_cluster_options options_for(int nodes) {
  fake_cluster_options out;
  out.nodes = nodes;
  out.default_partitions = 4;
  out.default_replication_factor = static_cast<std::int16_t>(std::min(3, nodes));
  out.broker_configs = {{"message.max.bytes", "100000000"}};
  out.seed =
      static_cast<std::uint64_t>(std::chrono::steady_clock::now().time_since_epoch().count());  // for an id of its own
  return out;
}

template <class Item>
std::optional<Item> take_first(std::deque<Item>& from) {
  if (from.empty()) return std::nullopt;
  const Item out = from.front();
  from.pop_front();
  return out;
}

mock::partition_plan& plan_of(mock& in, const fake::call& asked, const std::string& topic, const uuid& id,
                              std::int32_t partition) {
  const fake::topic_state* const known = asked.state().find_topic(id);
  return in.partitions[{known ? known->name : topic, partition}];
}

void edit(mock& in, const fake::call& asked, protocol::metadata_response& response) {
  response.controller_id = in.controller.value_or(response.controller_id);
  for (auto& topic : response.topics) {
    if (const rd_kafka_resp_err_t code = in.topic_errors[topic.name.value_or("")]) {
      topic.error_code = static_cast<std::int16_t>(code);
      topic.partitions.clear();
    }
    for (auto& one : topic.partitions) {
      const auto planned = take_first(plan_of(in, asked, {}, topic.topic_id, one.partition_index).leaders);
      if (planned) std::tie(one.leader_id, one.leader_epoch) = std::pair(planned->leader, planned->epoch);
    }
  }
}

void edit(mock& in, const fake::call& asked, protocol::fetch_response& response) {
  // Like Kafka, which returns no topics to a throttled fetch, and starts no session for it.
  if (asked.throttle().count() > 0) {
    response.responses.clear();
    if (asked.as<protocol::fetch_request>()->session_epoch <= 0) response.session_id = 0;
    return;
  }
  for (auto& topic : response.responses) {
    for (auto& one : topic.partitions) {
      mock::partition_plan& plan = plan_of(in, asked, topic.topic, topic.topic_id, one.partition_index);
      if (const auto code = take_first(plan.errors[api_key::fetch])) one.error_code = static_cast<std::int16_t>(*code);
      const fake::topic_state* const known = asked.state().find_topic(topic.topic_id);
      const auto* const log = asked.state().find_partition(known ? known->name : topic.topic, one.partition_index);
      if (one.error_code == 0 && log && log->leader != asked.node() && plan.follower != asked.node())
        one.error_code = RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION;
      if (plan.follower > 0 && plan.follower != asked.node() && one.error_code == 0)
        one.preferred_read_replica = plan.follower;
      if (one.error_code != 0 || one.preferred_read_replica >= 0) one.records = shared_bytes();
    }
  }
}

/// The broker that was set for the key. Else librdkafka's choice among all brokers, also those that are down.
std::int32_t coordinator_of(const mock& in, fake::cluster_state& state, const std::string& key) {
  if (const auto chosen = in.coordinators.find(key); chosen != in.coordinators.end()) return chosen->second;
  std::vector<std::int32_t> listed;
  for (const fake::node_state& node : state.nodes()) {
    if (node.listed) listed.push_back(node.id);
  }
  if (listed.empty()) return -1;
  return listed[static_cast<std::size_t>(crc32_partition(key, static_cast<std::int32_t>(listed.size())))];
}

/// A coordinator that is down stays the coordinator.
void edit(mock& in, const fake::call& asked, protocol::find_coordinator_response& response) {
  const auto refuse_if_down = [&](const std::string& key, std::int16_t& code) {
    if (code == 0 && !asked.state().is_running(coordinator_of(in, asked.state(), key)))
      code = RD_KAFKA_RESP_ERR_COORDINATOR_NOT_AVAILABLE;
  };
  if (response.coordinators.empty())
    refuse_if_down(asked.as<protocol::find_coordinator_request>()->key, response.error_code);
  for (auto& one : response.coordinators) refuse_if_down(one.key, one.error_code);
}

template <class Response>
fake::verdict edited(mock& in, const fake::call& asked) {
  return fake::verdict::edited<Response>([&in, &asked](Response& response) { edit(in, asked, response); });
}

/// An error that is planned for one of the partitions of a request, and is the whole request's then.
rd_kafka_resp_err_t error_of_partitions(mock& in, const fake::call& asked) {
  if (const auto* const sent = asked.as<protocol::produce_request>()) {
    for (const auto& topic : sent->topic_data) {
      for (const auto& one : topic.partition_data) {
        if (const auto code =
                take_first(plan_of(in, asked, topic.name, topic.topic_id, one.index).errors[api_key::produce]))
          return *code;
      }
    }
  } else if (const auto* const wanted = asked.as<protocol::fetch_request>()) {
    for (const auto& topic : wanted->topics) {
      for (const auto& one : topic.partitions) {
        const mock::partition_plan& plan = plan_of(in, asked, topic.topic, topic.topic_id, one.partition);
        if (plan.follower == asked.node() && one.fetch_offset < plan.follower_start)
          return RD_KAFKA_RESP_ERR_OFFSET_OUT_OF_RANGE;
      }
    }
  }
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

fake::verdict decide(mock& in, fake::call& asked) {
  const api_key key = asked.header().key;
  if (const auto throttle = take_first(in.throttles[{asked.node(), key}])) asked.set_throttle(*throttle);
  std::optional<mock::plan> planned = take_first(in.planned[{asked.node(), static_cast<std::int16_t>(key)}]);
  if (!planned) planned = take_first(in.planned[{0, static_cast<std::int16_t>(key)}]);
  const mock::plan plan = planned ? *planned : mock::plan{error_of_partitions(in, asked)};
  if (plan.code == RD_KAFKA_RESP_ERR__TRANSPORT) return fake_verdict{fake_verdict::kind::drop_connection};
  asked.force_error(static_cast<broker_errc>(plan.code));
  if (const auto* const request = asked.as<protocol::find_coordinator_request>()) {
    for (const std::string& one :
         request->coordinator_keys.empty() ? std::vector{request->key} : request->coordinator_keys) {
      // Setting one that is down would move its groups.
      const std::int32_t node = coordinator_of(in, asked.state(), one);
      if (asked.state().is_running(node)) asked.state().set_coordinator(one, node);
    }
  }
  // Topics are there at once.
  if (const auto* const request = asked.as<protocol::metadata_request>();
      request && request->topics && request->allow_auto_topic_creation) {
    for (const auto& one : *request->topics) (void)asked.state().create_topic({.name = one.name.value_or("")}, false);
  }
  fake::verdict out = key == api_key::metadata           ? edited<protocol::metadata_response>(in, asked)
                      : key == api_key::fetch            ? edited<protocol::fetch_response>(in, asked)
                      : key == api_key::find_coordinator ? edited<protocol::find_coordinator_response>(in, asked)
                                                         : fake::verdict();
  out.duration = plan.time.count() > 0 ? plan.time : in.latency[asked.node()];
  if (out.duration.count() > 0) out.what = fake_verdict::kind::apply_then_delay;
  return out;
}

}  // namespace

}  // namespace kafka::rdkafka

rd_kafka_mock_cluster_s::rd_kafka_mock_cluster_s(rd_kafka_t* owner, int nodes)
    : client(owner), server(kafka::rdkafka::options_for(nodes)) {
  using namespace std::chrono_literals;
  server.run([this](kafka::fake::cluster& cluster, kafka::instant) {
    cluster.state().set_feature("transaction.version", 0);  // tests plan errors for the requests of this one
    cluster.state().groups().settings() = {.session_timeout_min = 1ms,
                                           .session_timeout_max = 1h,
                                           .consumer_session_timeout = 30s,
                                           .consumer_heartbeat_interval = 3s};
    for (const kafka::protocol::api_spec& api : kafka::protocol::all_apis()) {
      cluster.control(api.key, [this](kafka::fake::call& asked) { return kafka::rdkafka::decide(*this, asked); });
    }
    for (const auto& node : cluster.state().nodes())
      bootstrap_servers += (node.id > 1 ? "," : "") + node.host + ":" + std::to_string(node.port);
  });
}
