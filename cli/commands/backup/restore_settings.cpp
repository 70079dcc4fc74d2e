// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/backup/restore_settings.hpp"

namespace kafka::cli::backups {
namespace {

using copying::limit_of;
using copying::setting_of;
using copying::topic_settings;

/// The lowest value of each limit with which a topic of these settings accepts and keeps all saved records.
std::map<std::string, std::int64_t> needed_limits(const saved_topic& topic, const topic_settings& settings,
                                                  timestamp_ms now) {
  std::map<std::string, std::int64_t> needed;
  const bool deletes = copying::has_policy(settings, "delete");
  if (deletes) {
    // Batches with zstd take about as much space as the file. A broker's own codec may compress much less.
    const std::string codec = setting_of(settings, "compression.type");
    const double ratio = codec == "uncompressed" || codec == "lz4" || codec == "snappy" ? 1 : topic.compression_ratio;
    std::int64_t largest = 0;
    for (const auto& [id, part] : topic.partitions) largest = std::max(largest, part.line_bytes);
    needed["retention.bytes"] = static_cast<std::int64_t>(static_cast<double>(largest) * ratio);
  }
  if (setting_of(settings, "message.timestamp.type") == "LogAppendTime") return needed;
  if (deletes) needed["retention.ms"] = now - topic.earliest;
  if (topic.missing == 0) return needed;
  for (const auto& [key, distance] : {std::pair("message.timestamp.before.max.ms", now - topic.earliest),
                                      std::pair("message.timestamp.after.max.ms", topic.latest - now)}) {
    needed[key] = distance;
    // Before Kafka 4, this setting applies where the newer one has no limit, also after that was lifted.
    std::int64_t& older = needed["message.timestamp.difference.max.ms"];
    if (limit_of(settings, key) == INT64_MAX || limit_of(settings, key) < distance) older = std::max(older, distance);
  }
  return needed;
}

std::string excess_text(const std::string& name, const std::string& key, const std::string& value) {
  const std::string limit = key + " of " + value;
  if (key == "retention.ms")
    return "records of " + name + " are older than its " + limit + ", so brokers may delete them within minutes";
  if (key == "retention.bytes")
    return "topic " + name + " may exceed its " + limit + ", so brokers may delete records within minutes";
  return "topic " + name + " would reject the timestamps of records because of its " + limit;
}

}  // namespace

settings_choice choose_settings(const std::string& name, const saved_topic& topic, const topic_settings& own,
                                topic_settings defaults, bool keep_records, timestamp_ms now) {
  settings_choice out;
  const bool may_change = topic.existing_records == 0;
  topic_settings effective = own;
  for (const auto& [key, value] : topic.inherited) {
    if (may_change && !own.contains(key) && defaults.contains(key) && defaults[key] != value)
      effective[key] = out.added[key] = value;
  }
  effective.insert(defaults.begin(), defaults.end());
  // If the target's default is still unknown, the topic gets this policy later.
  if (const auto policy = topic.inherited.find("cleanup.policy"); may_change && policy != topic.inherited.end())
    effective.insert(*policy);
  // A topic can have such records from before it was compacted.
  if (may_change && topic.has_null_key && copying::has_policy(effective, "compact")) {
    out.rejections.push_back("topic " + name + " would reject its records without a key, because it is compacted; " +
                             "give it the cleanup.policy delete in cluster.yaml until it is restored");
  }
  for (const auto& [key, needed] : needed_limits(topic, effective, now)) {
    if (out.added.contains(key) && limit_of(effective, key) < std::min(needed, limit_of(defaults, key))) {
      out.warnings.push_back(("topic " + name + " does not get its inherited ").append(key) + " of " + effective[key] +
                             ", which its saved records exceed");
      out.added.erase(key);
      effective[key] = defaults[key];
    }
    const bool is_retention = key.starts_with("retention.");
    const std::string unlimited = is_retention ? "-1" : std::to_string(INT64_MAX);
    if (may_change && keep_records && limit_of(effective, key) < needed) effective[key] = out.added[key] = unlimited;
    if (key == "retention.ms") out.retention_ms = limit_of(effective, key);
    if (limit_of(effective, key) >= needed) continue;
    const std::string remedy =
        may_change ? "--keep-records" : ("kafka-cli configs set " + name + ' ').append(key).append("=") + unlimited;
    (is_retention ? out.warnings : out.rejections)
        .push_back(excess_text(name, key, effective[key]) + "; " + remedy + " lifts that limit");
  }
  return out;
}

}  // namespace kafka::cli::backups
