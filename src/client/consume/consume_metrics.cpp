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
  if (!is_measured_by_loop_) change_load(0, now);
}

steady_time::duration consume_metrics::busy_until(steady_time now) const {
  const steady_time::duration lasts = std::max(now, load_since_) - load_since_;
  return busy_before_ + std::chrono::duration_cast<steady_time::duration>(lasts * load_);
}

void consume_metrics::change_load(double share, steady_time now) {
  busy_before_ = busy_until(now);
  load_since_ = std::max(load_since_, now);
  load_ = share;
}

void consume_metrics::set_load(double share, bool is_measured_by_loop, steady_time now) {
  const std::lock_guard lock(mutex_);
  is_measured_by_loop_ = is_measured_by_loop;
  change_load(share, now);
}

steady_time::duration consume_metrics::busy_time(steady_time now) const {
  const std::lock_guard lock(mutex_);
  return busy_until(now);
}

void consume_metrics::count(const std::vector<record_chunk>& polled, steady_time now) {
  returned_at_ = now;
  const std::lock_guard lock(mutex_);
  if (!is_measured_by_loop_) change_load(1, now);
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
  broker.fetch_bytes_limit = fetch.bytes_limit;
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
