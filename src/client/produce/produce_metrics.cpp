// SPDX-License-Identifier: Apache-2.0
#include "client/produce/produce_metrics.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace kafka::client {

namespace {

std::chrono::microseconds between(steady_time from, steady_time to) noexcept {
  if (from == never || to < from) return {};
  return std::chrono::duration_cast<std::chrono::microseconds>(to - from);
}

void add(produce_counts& counts, const completed_batch& done) noexcept {
  const auto records = static_cast<std::uint64_t>(done.batch->record_count());
  if (done.failure) {
    counts.records_failed += records;
  } else {
    counts.records_delivered += records;
    counts.bytes_delivered += done.batch->sealed_bytes.size();
    ++counts.batches_delivered;
  }
  counts.retries += done.batch->attempts > 1 ? done.batch->attempts - 1 : 0;
}

}  // namespace

void produce_metrics::count(const completed_batch& done) {
  const producer_batch& batch = *done.batch;
  const std::lock_guard lock(mutex_);
  add(counted_.total, done);
  const auto found = counted_.topics.find(batch.partition.topic);
  add(found == counted_.topics.end() ? counted_.topics[batch.partition.topic] : found->second, done);
  if (batch.first_sent_at == never) return;
  counted_.batch_bytes.add(batch.sealed_bytes.size());
  counted_.batch_records.add(static_cast<std::uint64_t>(batch.record_count()));
  counted_.queue_time_us.add(static_cast<std::uint64_t>(between(batch.opened_at, batch.first_sent_at).count()));
}

void produce_metrics::count(const observed_request& seen) {
  const std::lock_guard lock(mutex_);
  producer_metrics::broker& broker = counted_.brokers[seen.node_id];
  ++broker.requests;
  if (seen.failed) ++broker.requests_failed;
  broker.bytes_sent += seen.bytes;
  broker.small_requests_limit = seen.small_requests_limit;
  broker.in_flight_bytes_limit = seen.bytes_limit;
  broker.request_latency_us.add(
      static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::microseconds>(seen.latency).count()));
  broker.throttle_time_ms.add(static_cast<std::uint64_t>(std::max(seen.throttle_ms, 0)));
  broker.throttle_ms = broker.throttle_time_ms.sum;
}

void produce_metrics::update(const broker_condition& broker) {
  const std::lock_guard lock(mutex_);
  brokers_.update(broker);
}

void produce_metrics::update(std::vector<stall> now) {
  const std::lock_guard lock(mutex_);
  counted_.stalls = std::move(now);
}

error produce_metrics::why_stalled(std::string_view topic) const {
  const std::lock_guard lock(mutex_);
  for (const stall& one : counted_.stalls) {
    if (topic.empty() || one.partition.topic == topic) return one.last_error;
  }
  return {};
}

producer_metrics produce_metrics::snapshot(steady_time now) const {
  const std::lock_guard lock(mutex_);
  producer_metrics out = counted_;
  brokers_.add_to(out.brokers, now);
  return out;
}

void produce_metrics::count_unbatched_failures(std::string_view topic, std::uint64_t records) {
  const std::lock_guard lock(mutex_);
  // These names may be arbitrary text, so beyond the limits they count only in the total, under the empty name.
  constexpr std::size_t name_size_max = 249;
  constexpr std::size_t names_max = 1000;
  std::string name(topic.size() <= name_size_max ? topic : std::string_view());
  if (unbatched_failures_.size() >= names_max && !unbatched_failures_.contains(name)) name.clear();
  unbatched_failures_[name] += records;
}

void produce_metrics::add_unbatched_failures(producer_metrics& to) const {
  const std::lock_guard lock(mutex_);
  for (const auto& [topic, records] : unbatched_failures_) {
    to.total.records_failed += records;
    if (!topic.empty()) to.topics[topic].records_failed += records;
  }
}

produce_observation observation_of(const completed_batch& done) noexcept {
  const producer_batch& batch = *done.batch;
  produce_observation out;
  out.topic = batch.partition.topic;
  out.partition = batch.partition.partition;
  out.node_id = batch.node_id;
  out.base_offset = done.base_offset;
  out.records = static_cast<std::uint32_t>(batch.record_count());
  out.bytes = batch.sealed_bytes.size();
  out.attempts = batch.attempts;
  out.queue_time = between(batch.opened_at, std::min(batch.first_sent_at, done.completed_at));
  out.delivery_time = between(batch.first_sent_at, done.completed_at);
  out.failure = done.failure ? &done.failure : nullptr;
  return out;
}

}  // namespace kafka::client
