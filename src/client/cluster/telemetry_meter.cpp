// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/telemetry_meter.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "protocol/otlp.hpp"

namespace kafka::client {

namespace {

using meter = telemetry_meter;
using client_role = telemetry_source::role;

constexpr double us_per_ms = 1000;

/// A counter that is pushed as the metrics NAME.total and NAME.rate.
struct counter_row {
  client_role of;
  meter::counter which;
  const char* name;
};
constexpr counter_row counter_rows[] = {
    {client_role::producer, meter::records, "record.send"},
    {client_role::producer, meter::record_errors, "record.error"},
    {client_role::producer, meter::record_retries, "record.retry"},
    {client_role::consumer, meter::fetches, "fetch.manager.fetch"},
    {client_role::consumer, meter::records, "fetch.manager.records.consumed"},
    {client_role::consumer, meter::bytes, "fetch.manager.bytes.consumed"},
    {client_role::consumer, meter::commits, "coordinator.commit"},
    {client_role::consumer, meter::heartbeats, "coordinator.heartbeat"},
    {client_role::share_consumer, meter::fetches, "share.fetch.manager.fetch"},
    {client_role::share_consumer, meter::records, "share.fetch.manager.records.consumed"},
    {client_role::share_consumer, meter::acknowledgements, "share.fetch.manager.acknowledgements.send"},
    {client_role::share_consumer, meter::acknowledgement_errors, "share.fetch.manager.acknowledgements.error"},
    {client_role::share_consumer, meter::heartbeats, "share.coordinator.heartbeat"},
};

/// A series of samples that is pushed as the metrics NAME.avg and NAME.max.
struct sample_row {
  client_role of;
  meter::sample which;
  const char* name;
};
constexpr sample_row sample_rows[] = {
    {client_role::producer, meter::latency, "request.latency"},
    {client_role::producer, meter::throttle_time, "produce.throttle.time"},
    {client_role::producer, meter::queue_time, "record.queue.time"},
    {client_role::producer, meter::batch_size, "batch.size"},
    {client_role::consumer, meter::latency, "fetch.manager.fetch.latency"},
    {client_role::consumer, meter::throttle_time, "fetch.manager.fetch.throttle.time"},
    {client_role::consumer, meter::commit_latency, "coordinator.commit.latency"},
    {client_role::consumer, meter::rebalance_latency, "coordinator.rebalance.latency"},
    {client_role::share_consumer, meter::latency, "share.fetch.manager.fetch.latency"},
    {client_role::share_consumer, meter::throttle_time, "share.fetch.manager.fetch.throttle.time"},
};

const char* namespace_of(client_role role) noexcept {
  if (role == client_role::admin) return "org.apache.kafka.admin.client.";
  return role == client_role::producer ? "org.apache.kafka.producer." : "org.apache.kafka.consumer.";
}

std::uint64_t whole_microseconds(steady_time::duration time) noexcept {
  const auto count = std::chrono::duration_cast<std::chrono::microseconds>(time).count();
  return count > 0 ? static_cast<std::uint64_t>(count) : 0;
}

}  // namespace

/// Writes those metrics that the subscription selects.
class telemetry_meter::payload {
 public:
  payload(const telemetry_meter& from, const telemetry_source& source, const request& wanted)
      : from_(from),
        wanted_(wanted),
        has_librdkafka_labels_(source.has_librdkafka_labels),
        namespace_(namespace_of(source.is)),
        out_(wanted.bytes_max) {
    out_.add_resource_attribute("client_rack", source.rack);
    out_.add_resource_attribute("transactional_id", source.transactional_id);
    out_.add_resource_attribute("group_id", source.group_id);
    out_.add_resource_attribute("group_instance_id", source.group_instance_id);
    out_.add_resource_attribute(has_librdkafka_labels_ ? "member_id" : "group_member_id", source.member_id);
  }

  /// How much the counter has grown per second.
  [[nodiscard]] double rate_of(counter which) const noexcept {
    const std::chrono::duration<double> time = wanted_.now - from_.reported_.at;
    const auto growth = static_cast<double>(from_.counts_[which] - from_.reported_.counts[which]);
    return time.count() > 0 ? growth / time.count() : 0;
  }
  void add_gauge(const char* name, const char* suffix, double value, std::int32_t node_id = -1) {
    if (node_id < 0) return add(name, suffix, {.name = {}, .value = value});
    if (has_librdkafka_labels_)
      return add(name, suffix, {.name = {}, .value = value, .key = "node.id", .number = node_id});
    add(name, suffix, {.name = {}, .value = value, .key = "node_id", .text = "node-" + std::to_string(node_id)});
  }
  void add_total(const char* name, counter which, double divisor = 1) {
    const bool delta = wanted_.delta;
    const std::uint64_t amount = from_.counts_[which] - (delta ? from_.reported_.counts[which] : 0);
    add(name, ".total",
        {.name = {},
         .kind = delta ? protocol::otlp::kind::delta_sum : protocol::otlp::kind::cumulative_sum,
         .value = static_cast<double>(amount) / divisor,
         .start_ms = delta ? from_.reported_.wall : from_.start_ms_});
  }
  void add_counter(const char* name, counter which) {
    add_total(name, which);
    add_gauge(name, ".rate", rate_of(which));
  }
  /// Adds the metrics NAME.avg and NAME.max, unless there are no samples. (The Java client sends NaN in that case.)
  void add_samples(const char* name, const summary& values, double divisor, std::int32_t node_id = -1) {
    if (values.count == 0) return;
    add_gauge(name, ".avg", values.mean() / divisor, node_id);
    add_gauge(name, ".max", static_cast<double>(values.max) / divisor, node_id);
  }
  [[nodiscard]] std::string finish() const { return out_.finish(); }

 private:
  void add(const char* name, const char* suffix, protocol::otlp::point metric) {
    name_.assign(namespace_).append(name).append(suffix);
    const auto selects = [this](const std::string& prefix) { return prefix == "*" || name_.starts_with(prefix); };
    if (std::ranges::none_of(wanted_.prefixes, selects)) return;
    metric.name = name_;
    metric.time_ms = wanted_.wall;
    out_.add(metric);
  }

  const telemetry_meter& from_;
  const request& wanted_;
  bool has_librdkafka_labels_;
  const char* namespace_;
  protocol::otlp::writer out_;
  std::string name_;
};

void telemetry_meter::add(sample which, steady_time::duration time) noexcept {
  add(which, whole_microseconds(time));
}

void telemetry_meter::on_response(std::int32_t node_id, api_key key, steady_time::duration took,
                                  std::int32_t throttle_ms) {
  if (node_id >= 0) node_latencies_[node_id].add(whole_microseconds(took));
  if (key == api_key::produce || key == api_key::fetch || key == api_key::share_fetch) {
    if (key != api_key::produce) ++counts_[fetches];
    add(latency, took);
    add(throttle_time, std::chrono::milliseconds(throttle_ms));
  } else if (key == api_key::offset_commit) {
    ++counts_[commits];
    add(commit_latency, took);
  } else if (key == api_key::heartbeat || key == api_key::consumer_group_heartbeat ||
             key == api_key::share_group_heartbeat) {
    ++counts_[heartbeats];
  }
}

void telemetry_meter::on_rebalance(steady_time::duration took) noexcept {
  ++counts_[rebalances];
  counts_[rebalance_us] += whole_microseconds(took);
  add(rebalance_latency, took);
}

std::string telemetry_meter::collect(const telemetry_source& source, const request& wanted) {
  counts_[connections] = wanted.connections_created;
  if (source.read && source.is == client_role::producer) {
    const std::uint64_t failures = source.read().unbatched_failures;
    counts_[record_errors] += failures - std::exchange(counts_[unbatched_failures], failures);
  } else if (source.read) {
    const application_counts read = source.read();
    counts_[records] = read.records;
    counts_[bytes] = read.bytes;
    counts_[handling_us] = read.handling_us;
    counts_[acknowledgements] = read.acknowledgements;
    counts_[acknowledgement_errors] = read.acknowledgement_errors;
  }
  payload out(*this, source, wanted);
  out.add_counter("connection.creation", connections);
  for (const counter_row& row : counter_rows) {
    if (row.of == source.is) out.add_counter(row.name, row.which);
  }
  for (const sample_row& row : sample_rows) {
    if (row.of == source.is) out.add_samples(row.name, samples_[row.which], row.which == batch_size ? 1 : us_per_ms);
  }
  if (source.is == client_role::consumer) {
    out.add_gauge("poll.idle.ratio", ".avg", std::max(0.0, 1 - out.rate_of(handling_us) / 1e6));
    out.add_gauge("coordinator.assigned.partitions", "", static_cast<double>(assigned_partitions_));
    out.add_total("coordinator.rebalance", rebalances);
    out.add_total("coordinator.rebalance.latency", rebalance_us, us_per_ms);
  }
  for (const auto& [id, latencies] : node_latencies_) {
    out.add_samples("node.request.latency", latencies, us_per_ms, id);
  }
  reported_before_ = reported_;
  reported_ = {counts_, wanted.now, wanted.wall};
  samples_ = {};
  node_latencies_.clear();
  return out.finish();
}

}  // namespace kafka::client
