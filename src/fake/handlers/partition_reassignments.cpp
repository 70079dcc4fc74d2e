// SPDX-License-Identifier: Apache-2.0
// AlterPartitionReassignments, 0 and 1 (KIP-455). Replicas move at once, so that no move is ever in progress.
//
// ListPartitionReassignments, 0 (KIP-455). Replicas move at once, so that the list is always empty.
#include "fake/handlers.hpp"

#include "fake/cluster_state.hpp"
#include "fake/handlers/access.hpp"
#include "protocol/messages/partition_reassignments.hpp"

namespace kafka::fake {

namespace {

using wanted_move = protocol::alter_partition_reassignments_request::partition;

refusal reassign(cluster_state& state, const std::string& topic, const wanted_move& wanted, bool may_change_factor) {
  if (!state.find_topic(std::string_view(topic)))
    return {broker_errc::unknown_topic_or_partition, "Unable to find a topic named " + topic + "."};
  partition_state* partition = state.find_partition(topic, wanted.partition_index);
  if (!partition) {
    return {broker_errc::unknown_topic_or_partition,
            "Unable to find partition " + topic + ":" + std::to_string(wanted.partition_index) + "."};
  }
  if (!wanted.replicas) return {broker_errc::no_reassignment_in_progress, {}};
  if (refusal refused = check_replicas(*wanted.replicas, state)) return refused;
  if (!may_change_factor && wanted.replicas->size() != partition->replicas.size()) {
    return {broker_errc::invalid_replication_factor, "The replication factor is changed from " +
                                                         std::to_string(partition->replicas.size()) + " to " +
                                                         std::to_string(wanted.replicas->size())};
  }
  state.set_replicas(*partition, *wanted.replicas);
  return {};
}

}  // namespace

void handle_alter_partition_reassignments(call& one) {
  const auto& request = *one.as<protocol::alter_partition_reassignments_request>();
  protocol::alter_partition_reassignments_response response;
  response.error_message.reset();
  response.allow_replication_factor_change = request.allow_replication_factor_change;
  const broker_errc refused = refusal_of_cluster(one, acl_operation::alter);
  response.error_code = static_cast<std::int16_t>(refused);
  if (refused != broker_errc::none) return one.answer(std::move(response));
  for (const auto& topic : request.topics) {
    auto& answered = response.responses.emplace_back();
    answered.name = topic.name;
    for (const wanted_move& wanted : topic.partitions) {
      const refusal failed = reassign(one.state(), topic.name, wanted, request.allow_replication_factor_change);
      auto& out = answered.partitions.emplace_back();
      out.partition_index = wanted.partition_index;
      out.error_message.reset();
      failed.write_to(out);
    }
  }
  one.answer(std::move(response));
}

void handle_list_partition_reassignments(call& one) {
  protocol::list_partition_reassignments_response response;
  response.error_message.reset();
  const broker_errc refused = refusal_of_cluster(one, acl_operation::describe);
  response.error_code = static_cast<std::int16_t>(refused);
  one.answer(std::move(response));
}

}  // namespace kafka::fake
