// SPDX-License-Identifier: Apache-2.0
// DescribeCluster, 0 to 2. 1 adds the endpoint type (KIP-919): 1 for brokers, 2 for controllers. A broker's listener
// refuses type 2. Version 2 adds fenced brokers, which here are the stopped nodes.
//
// DescribeQuorum, 0 to 2 (KIP-595). Every node is a controller, too.
//
// DescribeLogDirs, 1 to 5. Each node has one directory, which stands for its memory.
#include "fake/handlers.hpp"

#include <algorithm>

#include "fake/cluster_state.hpp"
#include "fake/handlers/access.hpp"
#include "protocol/messages/cluster_states.hpp"

namespace kafka::fake {

namespace {

constexpr std::string_view metadata_topic = "__cluster_metadata";

void describe_controllers(const call& one, protocol::describe_quorum_response::partition& out) {
  const cluster_state& state = one.state();
  const std::int64_t now = one.now().wall.time_since_epoch().count();
  // The log of the metadata is not kept. It would have a record for each change of a topic, at least.
  const auto end = static_cast<std::int64_t>(state.topics_version());
  out.leader_id = state.controller();
  out.leader_epoch = 1;
  out.high_watermark = end;
  for (const node_state& node : state.nodes()) {
    const bool leads = node.id == out.leader_id;
    const std::int64_t seen = node.running ? now : -1;
    out.current_voters.push_back({node.id, {}, node.running ? end : -1, leads ? -1 : seen, seen, {}});
  }
}

using log_dirs_request = protocol::describe_log_dirs_request;

bool is_log_wanted(const log_dirs_request& request, const std::string& topic, std::int32_t partition) {
  if (!request.topics) return true;
  return std::any_of(request.topics->begin(), request.topics->end(), [&](const auto& wanted) {
    return wanted.topic == topic &&
           std::find(wanted.partitions.begin(), wanted.partitions.end(), partition) != wanted.partitions.end();
  });
}

}  // namespace

void handle_describe_cluster(call& one) {
  const auto& request = *one.as<protocol::describe_cluster_request>();
  const cluster_state& state = one.state();
  protocol::describe_cluster_response response;
  response.endpoint_type = one.version() >= 1 ? request.endpoint_type : std::int8_t{1};
  if (one.forced_error() != broker_errc::none) {
    response.error_code = static_cast<std::int16_t>(one.forced_error());
    return one.answer(std::move(response));
  }
  if (response.endpoint_type != 1) {
    const bool controllers = response.endpoint_type == 2;
    response.error_code = static_cast<std::int16_t>(controllers ? broker_errc::mismatched_endpoint_type
                                                                : broker_errc::unsupported_endpoint_type);
    response.error_message = controllers ? "The request was sent to an endpoint of the wrong type."
                                         : "Unsupported endpoint type " + std::to_string(response.endpoint_type);
    return one.answer(std::move(response));
  }
  response.cluster_id = state.cluster_id();
  response.controller_id = state.controller();
  for (const auto& node : state.nodes()) {
    if (node.serves() || request.include_fenced_brokers)
      response.brokers.push_back({node.id, node.host, node.port, node.rack, !node.serves(), {}});
  }
  constexpr std::int32_t cluster_operations = 0x1FA0;  // all operations, as without an authorizer
  if (request.include_cluster_authorized_operations) response.cluster_authorized_operations = cluster_operations;
  one.answer(std::move(response));
}

void handle_describe_quorum(call& one) {
  protocol::describe_quorum_response response;
  const broker_errc refused = refusal_of_cluster(one, acl_operation::describe);
  response.error_code = static_cast<std::int16_t>(refused);
  if (refused != broker_errc::none) return one.answer(std::move(response));
  bool is_described = false;
  for (const auto& wanted : one.as<protocol::describe_quorum_request>()->topics) {
    auto& topic = response.topics.emplace_back();
    topic.topic_name = wanted.topic_name;
    for (const auto& each : wanted.partitions) {
      auto& partition = topic.partitions.emplace_back();
      partition.partition_index = each.partition_index;
      if (wanted.topic_name == metadata_topic && each.partition_index == 0) {
        describe_controllers(one, partition);
        is_described = true;
      } else {
        partition.error_code = static_cast<std::int16_t>(broker_errc::unknown_topic_or_partition);
        partition.error_message = "This server does not host this topic-partition.";
      }
    }
  }
  if (!is_described || one.version() < 2) return one.answer(std::move(response));
  for (const node_state& node : one.state().nodes()) {
    response.nodes.push_back({node.id, {{"CONTROLLER", node.host, static_cast<std::uint16_t>(node.port), {}}}, {}});
  }
  one.answer(std::move(response));
}

void handle_describe_log_dirs(call& one) {
  const auto& request = *one.as<log_dirs_request>();
  protocol::describe_log_dirs_response response;
  const broker_errc refused = refusal_of_cluster(one, acl_operation::describe);
  response.error_code = static_cast<std::int16_t>(refused);
  if (refused != broker_errc::none) return one.answer(std::move(response));
  auto& directory = response.results.emplace_back();
  directory.log_dir = "/embedded/node-" + std::to_string(one.node());
  // There is no volume. Clients compute with these, so that they must not be -1 or 0.
  directory.total_bytes = std::int64_t{1} << 40U;
  directory.usable_bytes = directory.total_bytes;
  for (const auto& [name, topic] : one.state().topics()) {
    protocol::describe_log_dirs_response::topic described;
    described.name = name;
    for (const partition_state& partition : topic.partitions) {
      if (!partition.has_replica(one.node()) || !is_log_wanted(request, name, partition.index)) continue;
      const auto bytes = static_cast<std::int64_t>(partition.log.size_bytes());
      directory.usable_bytes -= bytes;
      described.partitions.push_back({partition.index, bytes, 0, false, {}});
    }
    if (!described.partitions.empty()) directory.topics.push_back(std::move(described));
  }
  one.answer(std::move(response));
}

}  // namespace kafka::fake
