// SPDX-License-Identifier: Apache-2.0
#include "copy/topic_configs.hpp"

#include <kafka/admin.hpp>

#include "random/frame/program.hpp"

namespace kafka::test {
namespace {

config_values any_configs(bool of_brokers) {
  config_values drawn;
  const auto draw = [&](int percent, const char* key, const char* broker_key,
                        std::initializer_list<std::int64_t> values) {
    if (chance(percent)) drawn[of_brokers ? broker_key : key] = std::to_string(one_of(values));
  };
  constexpr std::int64_t day_ms = 24 * hour_ms;
  const int percent = one_of({0, 10, 35});
  if (chance(of_brokers ? 15 : 45))
    drawn[of_brokers ? "log.cleanup.policy" : "cleanup.policy"] =
        one_of({"delete", "compact", "compact", "compact,delete"});
  if (chance(percent / 2))
    drawn[of_brokers ? "log.message.timestamp.type" : "message.timestamp.type"] =
        one_of({"CreateTime", "LogAppendTime", "LogAppendTime"});
  draw(percent + 10, "retention.ms", "log.retention.ms", {-1, hour_ms, day_ms, 60 * day_ms});
  draw(percent, "retention.bytes", "log.retention.bytes", {-1, 50'000'000, 900'000'000});
  draw(percent, "min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms", {0, hour_ms, 20 * day_ms});
  draw(percent, "delete.retention.ms", "log.cleaner.delete.retention.ms", {hour_ms, 20 * day_ms});
  draw(percent, "message.timestamp.before.max.ms", "log.message.timestamp.before.max.ms", {day_ms});
  draw(percent, "message.timestamp.after.max.ms", "log.message.timestamp.after.max.ms", {hour_ms, day_ms});
  draw(percent, "max.message.bytes", "message.max.bytes", {std::int64_t{small_batch_bytes}, 2'000'000});
  return drawn;
}

bool deletes(const config_values& configs) {
  return configs.at("cleanup.policy").find("delete") != std::string::npos;
}

std::int64_t limit_in(const config_values& configs, const std::string& key) {
  const std::int64_t value = std::stoll(configs.at(key));
  return value < 0 ? INT64_MAX : value;
}

}  // namespace

config_values any_topic_configs() {
  return any_configs(false);
}

config_values any_broker_defaults() {
  return any_configs(true);
}

std::string text_of(const config_values& configs) {
  std::string text;
  for (const auto& [key, value] : configs) text += joined({", ", key, "=", value});
  return text;
}

config_values configs_of(const fake_cluster& cluster, const std::string& topic) {
  admin client({.bootstrap_servers = cluster.bootstrap_servers()});
  const config_description found = client.describe_configs({{config_resource::kind::topic, topic}}).at(0);
  raise(found.failure);
  config_values all;
  for (const config_entry& each : found.entries) all[each.name] = each.value.value_or("");
  return all;
}

bool compacts(const config_values& configs) {
  return configs.at("cleanup.policy").find("compact") != std::string::npos;
}

std::int64_t retention_of(const config_values& configs) {
  return deletes(configs) ? limit_in(configs, "retention.ms") : INT64_MAX;
}

std::vector<std::string> weaker_keys(const config_values& source, const config_values& target) {
  std::vector<std::string> keys;
  for (const char* key : {"retention.ms", "retention.bytes"}) {
    if (!deletes(target) || limit_in(target, key) >= (deletes(source) ? limit_in(source, key) : INT64_MAX)) continue;
    keys.emplace_back(deletes(source) ? key : "cleanup.policy");
  }
  if (compacts(target) && !compacts(source)) keys.emplace_back("cleanup.policy");
  for (const char* key : {"min.compaction.lag.ms", "delete.retention.ms"}) {
    if (compacts(target) && compacts(source) && limit_in(target, key) < limit_in(source, key)) keys.emplace_back(key);
  }
  return keys;
}

timestamp_ms wall_now() {
  return std::chrono::system_clock::now().time_since_epoch() / 1ms;
}

}  // namespace kafka::test
