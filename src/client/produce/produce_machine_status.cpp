// SPDX-License-Identifier: Apache-2.0
// Collects how many records are queued or in flight, for statistics.
#include "client/cluster/router.hpp"
#include "client/produce/produce_machine.hpp"

namespace kafka::client {

produce_status produce_machine::status(const metadata& cluster, const router& requests) const {
  produce_status out;
  for (const auto& [name, known] : cluster.view().topics) {
    produce_status::topic& topic = out.topics[name];
    topic.refreshed_at = cluster.refreshed_at(name);
    for (std::size_t index = 0; index < known.partitions.size(); ++index)
      topic.partitions[static_cast<std::int32_t>(index)].leader = known.partitions[index];
  }
  for (accumulator::queue* const queue : records_.all_queues()) {
    const topic_partition& where = queue->partition();
    produce_status::partition& partition = out.topics[where.topic].partitions[where.partition];
    accumulator::describe(*queue, partition);
    const auto found = states_.find(queue);
    if (found == states_.end()) continue;
    const produce_state& state = *found->second;
    partition.sent = state.sent;
    partition.acknowledged = state.acknowledged;
    partition.next_sequence = state.next_sequence;
    for (const batch_ptr& batch : state.line.batches()) {
      if (batch->reported) continue;
      const record_amount amount = batch->amount();
      const bool is_sent = batch->under_way && requests.is_sent(batch->request);
      // Records in an unsent request for an unreachable broker count as ready, not as in flight. Such a request may
      // wait for long, and is taken back when one of its batches expires.
      if (!is_sent && (!batch->under_way || requests.directory().why_unreachable(batch->node_id))) {
        partition.ready += amount;
        continue;
      }
      partition.in_flight += amount.records;
      produce_status::broker& broker = out.brokers[batch->node_id];
      (is_sent ? broker.unanswered : broker.unsent) += amount.records;
    }
  }
  for (const auto& [node_id, count] : node_retries_) out.brokers[node_id].retries = count;
  return out;
}

}  // namespace kafka::client
