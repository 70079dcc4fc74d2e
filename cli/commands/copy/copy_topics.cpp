// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/copy_topics.hpp"

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <utility>

#include "cli/commands/topics/topics_create.hpp"
#include "cli/session/topic_choice.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli::copying {
namespace {

topic_copy find_pair(copy_job& job, const std::string& name) {
  const std::string target_name = job.options.target_topic.value_or(name);
  topic_copy topic{.name = copy_name(job.source.description.cluster_id, name, target_name)};
  (void)partitions_of(job.source.admin, {{name, job.options.partitions}});  // throws if any is missing
  topic.source = job.source.same_topic(name, {});
  topic.target.name = target_name;
  if (const auto target = job.target.find_topic(target_name)) {
    topic.target = *target;
    if (name == target_name && job.source.description.cluster_id == job.target.description.cluster_id &&
        !ids_differ(topic.source.id, target->id))
      throw std::runtime_error("the target " + name + " is the source itself");
  }
  if (topic.target.internal || (topic.source.internal && name == target_name) ||
      target_name == job.options.progress_topic)
    throw std::runtime_error("the target " + target_name + " is an internal topic");
  return topic;
}

/// The settings for a new target, which must accept the source's records as they are and keep them as long.
topic_settings settings_for(copy_job& job, const new_topic& like, const topic_settings& source) {
  topic_settings settings(like.configs.begin(), like.configs.end());
  const bool has_append_time = setting_of(source, "message.timestamp.type") == "LogAppendTime";
  if (has_append_time)
    job.warn("the target " + like.name + " gets message.timestamp.type=CreateTime, to keep the timestamps");
  if (has_append_time || job.options.has_own_target) settings["message.timestamp.type"] = "CreateTime";
  // Another cluster may have other defaults.
  std::vector<const char*> inherited{"cleanup.policy", "retention.ms", "retention.bytes", "max.message.bytes",
                                     "message.timestamp.after.max.ms"};
  for (const char* key : compaction_delays) {
    if (has_policy(source, "compact")) inherited.push_back(key);
  }
  for (const char* key : inherited) {
    if (job.options.has_own_target && source.contains(key)) settings[key] = source.at(key);
  }
  const auto omit = [&](const std::string& key, const char* cause) {
    if (settings.erase(key) > 0) job.warn("the target " + like.name + " does not get " + key + ", " + cause);
  };
  for (const char* key : {"message.timestamp.before.max.ms", "message.timestamp.difference.max.ms"})
    omit(key, "which would reject old records");
  if (limit_of(settings, "min.insync.replicas") > like.replication_factor)
    omit("min.insync.replicas", "because it has too few replicas");
  return settings;
}

/// Removes the settings that the target cluster rejects. Another version of Kafka may not know them.
void validate_creation(copy_job& job, new_topic& wanted) {
  const auto failure_of = [&job](const new_topic& one) {
    return job.target.admin->create_topics({one}, true).at(0).failure;
  };
  error failure = failure_of(wanted);
  if (failure == broker_errc::invalid_config) {
    for (const auto& setting : std::exchange(wanted.configs, {})) {
      wanted.configs.push_back(setting);
      failure = failure_of(wanted);
      if (failure != broker_errc::invalid_config) continue;
      job.warn("the target " + wanted.name + " does not get " + setting.first + ": " + failure.cause());
      wanted.configs.pop_back();
    }
    failure = failure_of(wanted);
  }
  if (failure != broker_errc::topic_already_exists) job.target.check(failure);
}

void plan_target(copy_job& job, topic_copy& topic, const topic_settings& source) {
  if (source.empty())
    throw std::runtime_error("cannot create the target without the DescribeConfigs permission on the source " +
                             topic.source.name + "; create it with kafka-cli topics create");
  new_topic wanted = topic_like(job.source.admin, topic.source.name);
  wanted.name = topic.target.name;
  if (const auto brokers = std::ssize(job.target.description.brokers); brokers < wanted.replication_factor) {
    job.warn("the target " + wanted.name + " gets replication factor " + std::to_string(brokers) + " instead of " +
             std::to_string(wanted.replication_factor) + ", because its cluster has no more brokers");
    wanted.replication_factor = static_cast<std::int16_t>(brokers);
  }
  const topic_settings settings = settings_for(job, wanted, source);
  wanted.configs.assign(settings.begin(), settings.end());
  validate_creation(job, wanted);
  topic.target_settings = topic_settings(wanted.configs.begin(), wanted.configs.end());
  topic.to_create = std::move(wanted);
}

/// Checks the schemas of the first records of each partition, and returns the age of the oldest of them.
std::int64_t sample_records(copy_job& job, const topic_copy& topic, schema_comparison& schemas, findings& found) {
  constexpr int sample_size = 1000;
  partition_spans spans;
  for (const auto& [number, part] : topic.partitions)
    spans[{topic.source.name, number}] = {part.page.next, part.likely_end};
  const timestamp_ms now = wall_clock_now();
  timestamp_ms oldest = now;
  std::map<std::int32_t, int> counts;
  job.source.scan(spans, [&](const record_view& record) {
    if (record.timestamp() >= 0) oldest = std::min(oldest, record.timestamp());
    schemas.check(topic, record, found);
    return ++counts[record.partition()] < sample_size;
  });
  return now - oldest;
}

/// Compaction leaves no trace of a tombstone, so only the time since the last run can tell.
void check_tombstones(copy_job& job, const topic_copy& topic, const topic_settings& source) {
  const bool continues = std::ranges::any_of(topic.partitions, [](const auto& each) {
    return each.second.page.records > 0 && each.second.page.next < each.second.likely_end;
  });
  if (continues && has_policy(source, "compact") &&
      wall_clock_now() - job.progress.written_at(topic.name) > limit_of(source, "delete.retention.ms"))
    job.warn("the last copy of " + topic.source.name +
             " is older than its delete.retention.ms, so the target may keep keys that were deleted since");
}

}  // namespace

void find_topics(copy_job& job) {
  const std::vector<std::string> names = named_or_matching(job.source.admin, job.options.topics, job.options.pattern);
  for (const std::string& name : std::set<std::string>(names.begin(), names.end())) {
    if (job.options.pattern && name == job.options.progress_topic) continue;
    job.topics.push_back(find_pair(job, name));
    job.progress.watch(job.topics.back().name);
  }
  if (job.topics.empty()) throw std::runtime_error("only the progress topic matches the pattern");
}

void check_topic(copy_job& job, topic_copy& topic, schema_comparison& schemas, findings& found) {
  const topic_settings source = job.source.settings_of(topic.source.name);
  if (topic.target.partitions.empty()) {
    plan_target(job, topic, source);
  } else {
    topic.target_settings = job.target.settings_of(topic.target.name);
    if (source.empty() || topic.target_settings.empty())
      job.warn("cannot compare the settings of " + topic.source.name +
               " and its target without the DescribeConfigs permission");
  }
  const std::int64_t age = sample_records(job, topic, schemas, found);
  check_settings(topic.target.name, source, topic.target_settings, age, found);
  check_tombstones(job, topic, source);
  if (std::chrono::milliseconds(age) > std::chrono::hours(1) && !job.options.without_transactions)
    job.warn(
        "transaction markers get the time of the copy, so lookups by time in the target will return older records too, "
        "and its retention starts again; --no-transactions avoids that");
}

void create_target(copy_job& job, topic_copy& topic) {
  const topic_result created = job.target.admin->create_topics({*topic.to_create}).at(0);
  // The request of a run that was killed may have arrived in the meantime.
  if (created.failure != broker_errc::topic_already_exists) job.target.check(created.failure);
  if (!created.failure) notice("created topic " + created.name);
}

void grow_target(copy_job& job, topic_copy& topic) {
  if (topic.partitions.empty() || topic.partitions.rbegin()->first < std::ssize(topic.target.partitions)) return;
  const auto count = static_cast<std::int32_t>(topic.source.partitions.size());
  job.target.check(job.target.admin->create_partitions({{topic.target.name, count}}).at(0).failure);
  notice("the target " + topic.target.name + " now has " + std::to_string(count) + " partitions, like its source");
}

bool refresh_topic(copy_job& job, topic_copy& topic) {
  topic.target = job.target.same_topic(topic.target.name, topic.target.id);
  topic_description source = job.source.same_topic(topic.source.name, topic.source.id);
  if (source.partitions.size() <= topic.source.partitions.size()) return false;
  topic.source = std::move(source);
  return true;
}

}  // namespace kafka::cli::copying
