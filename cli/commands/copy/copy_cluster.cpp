// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/copy_cluster.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "cli/session/broker_watch.hpp"
#include "cli/session/topic_offsets.hpp"

namespace kafka::cli::copying {

copy_cluster::copy_cluster(const char* name, const cluster_options& selected, interrupts& interrupted)
    : role(name), options(selected), admin(selected, interrupted), interrupted_(interrupted) {}

void copy_cluster::connect() {
  error failure;
  description = admin->describe_cluster(failure);
  check(failure);
}

void copy_cluster::check(const error& failure) const {
  if (failure) throw failure.with_context(role);
}

bool copy_cluster::passes(const error& failure, const std::string& topic, topic_failures* failed) const {
  if (!failure) return true;
  if (!failed || is_transient(failure) || failure == client_errc::closed) check(failure);
  failed->try_emplace(topic, failure.with_context(role));
  return false;
}

void copy_cluster::pause() const {
  interrupted_.wait_until(std::chrono::steady_clock::now() + std::chrono::milliseconds(100));
  if (interrupted_) throw error(client_errc::closed);
}

std::vector<topic_description> copy_cluster::describe(const std::vector<std::string>& names, topic_failures* failed) {
  if (names.empty()) return {};
  error failure;
  std::vector<topic_description> topics = admin->describe_topics(names, failure);
  check(failure);
  for (std::size_t index = 0; index < names.size(); ++index) {
    topic_description& topic = topics.at(index);
    topic.name = names[index];
    if (topic.failure != broker_errc::unknown_topic_or_partition) passes(topic.failure, topic.name, failed);
  }
  return topics;
}

std::vector<config_description> copy_cluster::configs_of(const std::vector<std::string>& names,
                                                         topic_failures* failed) {
  if (names.empty()) return {};
  std::vector<config_resource> resources;
  resources.reserve(names.size());
  for (const std::string& name : names) resources.push_back({config_resource::kind::topic, name});
  std::vector<config_description> configs = admin->describe_configs(resources);
  for (const config_description& each : configs) {
    if (each.failure != broker_errc::topic_authorization_failed && each.failure != client_errc::unsupported_version)
      passes(each.failure, each.resource.name, failed);
  }
  return configs;
}

partition_spans copy_cluster::logs_of(const std::vector<topic_partition>& partitions, up_to end,
                                      topic_failures* failed) {
  partition_spans logs;
  for (const auto& [where, log] : look_up_bounds(admin, partitions, {}, {}, end == up_to::last_stable)) {
    if (passes(log.bounds.failure, where.topic, failed)) logs[where] = {log.bounds.oldest, log.bounds.newest};
  }
  return logs;
}

consumer_config copy_cluster::reader_config() const {
  consumer_config config = make_config(
      options,
      consumer_config{.client_id = options.program, .prefetch_bytes_max = 8U << 20U, .compression_threads = -1});
  config.group_id.clear();
  config.group_instance_id.clear();
  config.read_committed = true;
  config.offset_reset = offset_reset::none;
  config.allow_auto_create_topics = false;
  return config;
}

void copy_cluster::scan(const partition_spans& spans, const record_visitor& visit, topic_failures* failed, up_to end,
                        std::optional<consumer>* kept) {
  const auto has_offsets = [](const auto& each) { return each.second.from < each.second.to; };
  if (std::ranges::none_of(spans, has_offsets)) return;
  consumer_config config = scan_config(reader_config());
  config.read_committed = end == up_to::last_stable;
  consumer reader = kept && *kept ? *std::exchange(*kept, std::nullopt) : consumer(config);
  scan_with(reader, spans, visit, failed);
  if (kept) kept->emplace(std::move(reader)).unsubscribe();
}

void copy_cluster::scan_with(consumer& reader, const partition_spans& spans, const record_visitor& visit,
                             topic_failures* failed) {
  const auto on_failure = [this, failed](const error& failure) {
    if (!failure.partition() || failure == client_errc::timed_out) check(failure);
    passes(failure, failure.partition()->topic, failed);
  };
  scan_spans(reader, admin, spans, {.on_record = visit, .on_failure = on_failure}, options.timeout, interrupted_);
}

void copy_cluster::check_stalls(const consumer& reader) const {
  const stall longest = longest_stall(reader.metrics().stalls, {});
  if (longest.lasts >= options.timeout) check({client_errc::timed_out, longest.last_error.message()});
}

std::map<topic_partition, std::int64_t> copy_cluster::first_records(const partition_spans& spans,
                                                                    topic_failures* failed) {
  std::map<topic_partition, std::int64_t> offsets;
  const auto note = [&offsets](const topic_partition& where, const record_view& record) {
    offsets[where] = record.offset();
    return false;
  };
  scan(spans, note, failed);
  return offsets;
}

topic_settings settings_in(const config_description& configs) {
  topic_settings settings;
  for (const config_entry& each : configs.entries) {
    if (each.value) settings[each.name] = *each.value;
  }
  return settings;
}

}  // namespace kafka::cli::copying
