// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/produce/producer_statistics.hpp"

#include <memory>
#include <string_view>
#include <utility>

namespace kafka::rdkafka {

namespace {

/// A callback of the application may hold up the engine's thread. The statistics then repeat its last status.
constexpr auto status_wait_max = std::chrono::seconds(1);

void enter(idempotence_statistics& identity, const char* state) {
  if (std::string_view(std::exchange(identity.state, state)) != state)
    identity.changed_at = std::chrono::steady_clock::now();
}

partition_statistics statistics_of(std::int32_t index, const client::produce_status::partition& from,
                                   bool is_idempotent) {
  partition_statistics out;
  out.partition = index;
  out.broker = out.leader = from.leader.leader;
  out.leader_epoch = from.leader.leader_epoch;
  out.messages = from.sent.records;
  out.bytes = from.sent.bytes;
  out.sending = {.produced = from.appended,
                 .queued = from.queued.records,
                 .queued_bytes = from.queued.bytes,
                 .ready = from.ready.records,
                 .ready_bytes = from.ready.bytes,
                 .in_flight = from.in_flight,
                 .acknowledged = is_idempotent ? from.acknowledged : 0,
                 .next_sequence = from.next_sequence};
  return out;
}

}  // namespace

void producer_statistics::on_identity(const client::producer_identity& now) {
  if (!is_wanted_) return;
  const std::lock_guard lock(mutex_);
  if (has_failed_) return;
  const bool is_new_id = std::exchange(identity_.producer_id, now.producer_id()) != now.producer_id();
  const bool is_new_epoch = std::exchange(identity_.producer_epoch, now.epoch()) != now.epoch();
  if (!is_new_id && !is_new_epoch) return;
  if (now.ready()) ++identity_.epochs;
  identity_.state = now.ready() ? "Assigned" : "Init";
  identity_.changed_at = std::chrono::steady_clock::now();
}

void producer_statistics::on_fatal_error() {
  const std::lock_guard lock(mutex_);
  has_failed_ = true;
  enter(identity_, "FatalError");
}

idempotence_statistics producer_statistics::identity() {
  const std::lock_guard lock(mutex_);
  return identity_;
}

void producer_statistics::on_delivery(const client::producer_batch& batch) {
  if (!is_wanted_) return;
  const std::lock_guard lock(mutex_);
  batch_windows& windows = windows_[batch.partition.topic];
  windows.bytes.add(static_cast<std::int64_t>(batch.sealed_bytes.size()));
  windows.messages.add(batch.record_count());
}

role_statistics producer_statistics::take(client::producer_engine& engine) {
  const auto answer = std::make_shared<client::promised<client::produce_status>>();
  engine.describe([answer](client::produce_status now) { answer->set(std::move(now)); });
  if (answer->wait_until(std::chrono::steady_clock::now() + status_wait_max)) last_ = answer->get();
  std::map<std::string, batch_windows> windows;
  {
    const std::lock_guard lock(mutex_);
    windows.swap(windows_);
  }
  role_statistics out;
  for (const auto& [name, from] : last_.topics) {
    topic_statistics& topic = out.topics[name];
    if (from.refreshed_at != steady_time{}) topic.refreshed_at = from.refreshed_at;
    topic.batch_bytes = std::move(windows[name].bytes);
    topic.batch_messages = std::move(windows[name].messages);
    topic.unassigned.sending.queued = from.waiting.records;
    topic.unassigned.sending.queued_bytes = from.waiting.bytes;
    for (const auto& [index, partition] : from.partitions)
      topic.partitions.push_back(statistics_of(index, partition, engine.config().idempotence == idempotence::on));
  }
  for (const auto& [id, from] : last_.brokers) out.brokers[id] = {from.unsent, from.unanswered, from.retries};
  return out;
}

}  // namespace kafka::rdkafka
