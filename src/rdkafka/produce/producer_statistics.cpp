// SPDX-License-Identifier: Apache-2.0
// What a producer reports for the statistics.
#include <utility>

#include "rdkafka/produce/producing.hpp"

namespace kafka::rdkafka {

role_statistics producing::describe() {
  role_statistics out;
  out.messages = waiting();
  out.bytes = waiting_bytes();
  if (const producer_config& config = main_engine().config(); config.idempotence == idempotence::on) {
    const protocol::producer_stamp last = stamp();
    out.idempotence = {.state = last.producer_id >= 0 ? "Assigned" : "Init",
                       .transaction_state = transaction_.state_name(),
                       .may_send = !config.transactional_id.empty() && transaction_.may_send(),
                       .producer_id = last.producer_id,
                       .producer_epoch = last.producer_epoch};
  }
  for (auto& [name, sent] : take_totals()) {
    topic_statistics& topic = out.topics[name];
    topic = {sent.refreshed_at, std::move(sent.batch_bytes), std::move(sent.batch_messages), {}};
    for (const sent_totals::partition& one : sent.partitions) {
      topic.partitions.push_back({.partition = static_cast<std::int32_t>(topic.partitions.size()),
                                  .broker = one.leader.leader,
                                  .leader = one.leader.leader,
                                  .leader_epoch = one.leader.leader_epoch,
                                  .messages = one.messages,
                                  .bytes = one.bytes});
    }
  }
  return out;
}

}  // namespace kafka::rdkafka
