// SPDX-License-Identifier: Apache-2.0
#include "client/consume/consume_metrics.hpp"

#include <algorithm>
#include <chrono>
#include <string>

namespace kafka::client {

namespace {

std::uint64_t microseconds(steady_time::duration time) noexcept {
  return static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::microseconds>(time).count());
}

void add(consume_counts& counts, const record_chunk& polled) noexcept {
  counts.records += polled.count;
  counts.bytes += polled.fetched_bytes;
  counts.batches += polled.fetched_bytes > 0 ? 1U : 0U;
}

}  // namespace

void consume_metrics::begin_poll(steady_time now) {
  if (!returned_at_) return;
  const steady_time::duration took = now - *returned_at_;
  returned_at_.reset();
  const std::lock_guard lock(mutex_);
  counted_.handling_time_us.add(microseconds(took));
}

void consume_metrics::count(const std::vector<record_chunk>& polled, steady_time now) {
  returned_at_ = now;
  const std::lock_guard lock(mutex_);
  const std::uint64_t before = counted_.total.records;
  const std::string* topic = nullptr;
  consume_counts* of_topic = nullptr;
  for (const record_chunk& one : polled) {
    if (one.topic.get() != topic) {
      topic = one.topic.get();
      const auto found = counted_.topics.find(*topic);
      of_topic = found == counted_.topics.end() ? &counted_.topics[*topic] : &found->second;
    }
    add(*of_topic, one);
    add(counted_.total, one);
  }
  counted_.poll_records.add(counted_.total.records - before);
}

void consume_metrics::count(const observed_request& fetch) {
  const std::lock_guard lock(mutex_);
  consumer_metrics::broker& broker = counted_.brokers[fetch.node_id];
  ++broker.requests;
  if (fetch.failed) ++broker.requests_failed;
  broker.bytes_received += fetch.bytes;
  broker.request_latency_us.add(microseconds(fetch.latency));
  broker.throttle_time_ms.add(static_cast<std::uint64_t>(std::max(fetch.throttle_ms, 0)));
  broker.throttle_ms = broker.throttle_time_ms.sum;
}

void consume_metrics::count_commit(steady_time::duration took, bool failed) {
  const std::lock_guard lock(mutex_);
  ++counted_.commits;
  if (failed) ++counted_.commits_failed;
  counted_.commit_time_us.add(microseconds(took));
}

void consume_metrics::count_generation(std::int32_t generation) {
  const std::lock_guard lock(mutex_);
  if (generation < 0 || generation == generation_) return;
  generation_ = generation;
  ++counted_.generations;
}

void consume_metrics::count_rebalance(steady_time::duration took) {
  const std::lock_guard lock(mutex_);
  counted_.rebalance_time_us.add(microseconds(took));
}

void consume_metrics::count_lost(std::size_t partitions) {
  const std::lock_guard lock(mutex_);
  counted_.partitions_lost += partitions;
}

void consume_metrics::update(const broker_condition& broker) {
  const std::lock_guard lock(mutex_);
  brokers_.update(broker);
}

void consume_metrics::update(std::vector<stall> now) {
  const std::lock_guard lock(mutex_);
  counted_.stalls = std::move(now);
}

consumer_metrics consume_metrics::snapshot(steady_time now) const {
  const std::lock_guard lock(mutex_);
  consumer_metrics out = counted_;
  brokers_.add_to(out.brokers, now);
  return out;
}

}  // namespace kafka::client
