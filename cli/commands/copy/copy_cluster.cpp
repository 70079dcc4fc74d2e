// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/copy_cluster.hpp"

#include <algorithm>
#include <chrono>
#include <stdexcept>

#include "cli/commands/consume_plan.hpp"
#include "cli/session/broker_watch.hpp"

namespace kafka::cli::copying {

copy_cluster::copy_cluster(const char* role, const cluster_options& selected, interrupts& interrupted)
    : options(selected), admin(selected, interrupted), role_(role), interrupted_(interrupted) {
  error failure;
  description = admin->describe_cluster(failure);
  check(failure);
}

void copy_cluster::check(const error& failure) const {
  if (failure) throw failure.with_context(role_);
}

void copy_cluster::pause() const {
  interrupted_.wait_until(std::chrono::steady_clock::now() + std::chrono::milliseconds(100));
  if (interrupted_) throw error(client_errc::closed);
}

std::optional<topic_description> copy_cluster::find_topic(const std::string& name) {
  error failure;
  const std::vector<topic_description> topics = admin->describe_topics({name}, failure);
  check(failure);
  if (topics.at(0).failure == broker_errc::unknown_topic_or_partition) return std::nullopt;
  check(topics[0].failure);
  return topics[0];
}

topic_description copy_cluster::same_topic(const std::string& name, const uuid& id) {
  const auto deadline = std::chrono::steady_clock::now() + options.timeout;
  std::optional<topic_description> topic = find_topic(name);
  for (; !topic && std::chrono::steady_clock::now() < deadline; topic = find_topic(name)) pause();
  if (!topic || ids_differ(topic->id, id))
    throw std::runtime_error("the " + role_ + ' ' + name + " was " + (topic ? "recreated" : "deleted") +
                             " during the copy");
  return *topic;
}

topic_settings copy_cluster::settings_of(const std::string& topic) {
  const config_description described = admin->describe_configs({{config_resource::kind::topic, topic}}).at(0);
  if (described.failure == broker_errc::topic_authorization_failed ||
      described.failure == client_errc::unsupported_version)
    return {};
  check(described.failure);
  topic_settings settings;
  for (const config_entry& each : described.entries) {
    if (each.value) settings[each.name] = *each.value;
  }
  return settings;
}

partition_spans copy_cluster::logs_of(const std::vector<topic_partition>& partitions, up_to end) {
  partition_spans logs;
  for (const auto& [where, log] : look_up_bounds(admin, partitions, {}, {}, end == up_to::last_stable)) {
    check(log.bounds.failure);
    logs[where] = {log.bounds.oldest, log.bounds.newest};
  }
  return logs;
}

consumer_config copy_cluster::reader_config() const {
  consumer_config config =
      make_config(options, consumer_config{.client_id = options.program, .prefetch_bytes_max = 8U << 20U});
  config.group_id.clear();
  config.group_instance_id.clear();
  config.read_committed = true;
  config.offset_reset = offset_reset::none;
  config.allow_auto_create_topics = false;
  return config;
}

void copy_cluster::scan(const partition_spans& spans, const std::function<bool(const record_view&)>& visit) {
  topics_limits limits;
  std::vector<assignment> starts;
  for (const auto& [where, span] : spans) {
    if (span.from >= span.to) continue;
    limits.of(where.topic).add(where.partition, span.from, span.to);
    starts.push_back({where.topic, where.partition, position::at(span.from)});
  }
  if (starts.empty()) return;
  consumer_config config = reader_config();
  // A fetch that waits at the end of one partition must not hold up the others.
  config.fetch_wait_max = std::chrono::milliseconds(20);
  consumer reader(config);
  reader.assign(starts);
  std::map<std::string, std::set<std::int32_t>, std::less<>> ended;
  while (!limits.finished()) {
    if (interrupted_) throw error(client_errc::closed);
    error failure;
    const records batch = reader.poll(config.fetch_wait_max, failure);
    if (!is_transient(failure)) check(failure);
    for (const record_view& record : batch) {
      const auto topic = ended.find(record.topic());
      if (topic != ended.end() && topic->second.contains(record.partition())) continue;
      if (!limits.take(record) || visit(record)) continue;
      ended[std::string(record.topic())].insert(record.partition());
      limits.of(record.topic()).set_position(record.partition(), INT64_MAX);
    }
    if (batch.empty()) {
      limits.set_positions(reader);
      check_stalls(reader);
    }
    limits.pause_finished(reader);
  }
}

void copy_cluster::check_stalls(const consumer& reader) const {
  const stall longest = longest_stall(reader.metrics().stalls, {});
  if (longest.lasts >= options.timeout) check({client_errc::timed_out, longest.last_error.message()});
}

std::map<topic_partition, std::int64_t> copy_cluster::first_records(const partition_spans& spans) {
  std::map<topic_partition, std::int64_t> offsets;
  scan(spans, [&offsets](const record_view& record) {
    offsets[{std::string(record.topic()), record.partition()}] = record.offset();
    return false;
  });
  return offsets;
}

bool is_transient(const error& failure) noexcept {
  if (failure == client_errc::topic_recreated || failure == client_errc::log_truncated) return false;
  return failure.retriable() || breaks_connections(failure) || failure == broker_errc::unknown_topic_or_partition;
}

}  // namespace kafka::cli::copying
