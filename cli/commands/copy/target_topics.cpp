// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/target_topics.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "cli/commands/copy/codec_choice.hpp"
#include "cli/commands/topics/topics_create.hpp"
#include "cli/session/retention_rule.hpp"
#include "cli/session/topic_codec.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/notice.hpp"
#include "client/facade/tool_consumer.hpp"

namespace kafka::cli::copying {
namespace {

/// Adds a finding that only --force accepts. `text` is the rest of a sentence that begins with "the target NAME".
void doubt_target(topic_copy& topic, const std::string& text) {
  topic.found.push_back({finding::needs::force, "the target " + topic.target.name + ' ' + text});
}

/// The settings for a new target, which must accept the source's records as they are and keep them as long.
topic_settings settings_for(copy_job& job, const topic_copy& topic, const new_topic& like,
                            const topic_settings& source) {
  topic_settings settings(like.configs.begin(), like.configs.end());
  const bool has_append_time = setting_of(source, "message.timestamp.type") == "LogAppendTime";
  if (has_append_time) job.warn_about_target(topic, "gets message.timestamp.type=CreateTime, to keep the timestamps");
  if (has_append_time || job.options.has_own_target) settings["message.timestamp.type"] = "CreateTime";
  // Another cluster may have other defaults, so a target there gets the source's effective values of these settings.
  topic_settings inherited = settings_to_inherit(source);
  // Do not inherit Kafka's defaults for min.insync.replicas and compression.type. They are the weakest values, and must
  // not override the target cluster's defaults.
  const auto inherit_unless = [&](const char* key, const char* weakest) {
    if (source.contains(key) && source.at(key) != weakest) inherited[key] = source.at(key);
  };
  inherit_unless("min.insync.replicas", "1");
  if (!job.fixed_codec) inherit_unless("compression.type", "producer");
  for (const auto& [key, value] : inherited) {
    if (job.options.has_own_target) settings[key] = value;
  }
  const auto omit = [&](const std::string& key, const char* cause) {
    if (settings.erase(key) > 0) job.warn_about_target(topic, "does not get " + key + ", " + cause);
  };
  for (const char* key : {"message.timestamp.before.max.ms", "message.timestamp.difference.max.ms"})
    omit(key, "which would reject old records");
  if (limit_of(settings, "min.insync.replicas") > like.replication_factor)
    omit("min.insync.replicas", "because it has too few replicas");
  return settings;
}

void plan_target(copy_job& job, topic_copy& topic, const config_description& source,
                 const std::vector<reassignment>& moves) {
  if (source.entries.empty())
    return job.end(topic, "cannot create the target without the DescribeConfigs permission on the source " +
                              topic.source.name + "; create it with kafka-cli topics create");
  new_topic wanted{.name = topic.target.name, .replication_factor = job.options.replication_factor};
  complete_like(wanted, topic.source, source, moves);
  const auto brokers = std::ssize(job.target.description.brokers);
  if (job.options.replication_factor < 0 && brokers < wanted.replication_factor) {
    job.warn_about_target(topic, "gets replication factor " + std::to_string(brokers) + " instead of " +
                                     std::to_string(wanted.replication_factor) +
                                     ", because its cluster has no more brokers");
    wanted.replication_factor = static_cast<std::int16_t>(brokers);
  }
  const topic_settings settings = settings_for(job, topic, wanted, settings_in(source));
  wanted.configs.assign(settings.begin(), settings.end());
  topic.to_create = std::move(wanted);
}

topic_list missing_targets(topic_list topics) {
  std::erase_if(topics, [](const topic_copy* topic) { return topic->has_ended() || !topic->to_create; });
  return topics;
}

/// Sends CreateTopics requests, and returns the outcome for each topic. The controller writes a metadata record for
/// each topic, partition and setting, so the topics are split into requests that can complete within --timeout.
std::vector<error> request_creation(copy_job& job, const topic_list& topics, bool validate_only) {
  const std::int64_t records_max = validate_only ? 10'000 : 1000;
  std::vector<error> outcomes;
  std::vector<new_topic> wanted;
  const auto request = [&] {
    if (wanted.empty()) return;
    for (const topic_result& each : job.target.admin->create_topics(std::exchange(wanted, {}), validate_only))
      outcomes.push_back(each.failure);
  };
  std::int64_t sum = 0;
  for (const topic_copy* topic : topics) {
    const std::int64_t count = 1 + std::ssize(topic->source.partitions) + std::ssize(topic->to_create->configs);
    sum += count;
    if (sum > records_max) {
      request();
      sum = count;
    }
    wanted.push_back(*topic->to_create);
  }
  request();
  return outcomes;
}

void end_unless_created(copy_job& job, topic_copy& topic, const error& outcome) {
  // The CreateTopics request of a killed copy process may have created the topic in the meantime.
  if (outcome == broker_errc::topic_already_exists) return;
  topic_failures failed;
  job.target.passes(outcome, topic.target.name, &failed);
  job.end(job.target, failed);
}

/// Finds out which settings the target cluster rejects, by validating the settings of `topics.front()` one by one.
/// Removes each rejected setting from all `topics` that have the same value for it.
void remove_rejected_settings(copy_job& job, const topic_list& topics) {
  new_topic trial = *topics.front()->to_create;
  for (const auto& setting : std::exchange(trial.configs, {})) {
    trial.configs.push_back(setting);
    const error failure = job.target.admin->create_topics({trial}, true).at(0).failure;
    if (failure != broker_errc::invalid_config) continue;
    trial.configs.pop_back();
    const std::string text = "does not get " + setting.first + ": " + failure.cause();
    // Brokers before 3.6 do not know the limit for future timestamps, and by default have none.
    const bool keeps_records = setting.first != future_limit_key &&
                               std::ranges::any_of(keeping_settings, [&setting](const keeping_setting& each) {
                                 return setting.first == each.key;
                               });
    for (topic_copy* topic : topics) {
      if (std::erase(topic->to_create->configs, setting) == 0) continue;
      keeps_records ? doubt_target(*topic, text) : job.warn_about_target(*topic, text);
    }
  }
}

/// Validates the creation of the targets, and drops the settings that the target cluster rejects. That cluster may run
/// a version of Kafka that does not know them.
void validate_creation(copy_job& job, topic_list topics) {
  for (const topic_copy* examined = nullptr; !topics.empty();) {
    const std::vector<error> outcomes = request_creation(job, topics, true);
    topic_list rejected;
    for (std::size_t index = 0; index < topics.size(); ++index) {
      if (outcomes[index] == broker_errc::invalid_config && topics[index] != examined) {
        rejected.push_back(topics[index]);
      } else {
        end_unless_created(job, *topics[index], outcomes[index]);
      }
    }
    topics = std::move(rejected);
    if (topics.empty()) return;
    remove_rejected_settings(job, topics);
    examined = topics.front();
  }
}

/// Without --append, a target with fewer partitions is refused, grows with its source, or gets only some partitions.
bool misplaces_keys(const copy_job& job, const topic_copy& topic) {
  const std::size_t has = topic.target.partitions.size(), wanted = topic.source.partitions.size();
  return !topic.to_create && (job.options.appends ? has != wanted : has > wanted);
}

/// The ages of a topic's first records, and what the target's retention would do to them.
class age_sample {
 public:
  age_sample(const topic_copy& topic, const topic_settings& target)
      : rule_(topic.target.name, static_cast<std::int32_t>(topic.source.partitions.size()), retention_ms_of(target)) {}

  void add(std::int32_t partition, timestamp_ms timestamp, timestamp_ms now) {
    if (timestamp < 0) return;
    oldest_ = std::max(oldest_, now - timestamp);
    rule_.note_record(partition, timestamp, now);
    if (!rule_.is_overdue(timestamp, now) || rule_.outlook_of(partition) != retention_rule::outlook::lost) return;
    lost_[partition] = std::max(lost_[partition], now - timestamp);
  }

  /// Takes the records into account that the target, which must exist, has already.
  void look_up(copy_job& job, const topic_copy& topic, const topic_settings& target) {
    if (lost_.empty()) return;
    retention_rule present(topic.target.name, static_cast<std::int32_t>(topic.target.partitions.size()),
                           retention_ms_of(target));
    if (const error failure = present.look_up(job.target.admin, wall_clock_now()))
      job.warn_about_target(topic,
                            "may soon delete old records, because its recent ones are unknown: " + failure.message());
    std::erase_if(lost_, [&present](const auto& each) {
      return present.outlook_of(each.first) != retention_rule::outlook::lost;
    });
  }

  [[nodiscard]] record_ages ages() const {
    record_ages out{.oldest = oldest_};
    for (const auto& [partition, age] : lost_) out.lost = std::max(out.lost, age);
    return out;
  }

 private:
  /// Knows only the records of the sample.
  retention_rule rule_;
  std::int64_t oldest_ = 0;
  /// By partition, the age of the oldest record that it would lose.
  std::map<std::int32_t, std::int64_t> lost_;
};
using age_samples = std::map<const topic_copy*, age_sample>;

/// Checks the first records of each partition, adds them to `ages`, and chooses each topic's codec from them.
void sample_records(copy_job& job, const topic_list& topics, schema_comparison& schemas, age_samples& ages) {
  constexpr int sample_size = 1000;
  partition_spans spans;
  for (topic_copy* topic : topics) {
    schemas.forget(*topic);
    topic->forget_checks();
    topic->target_codec.reset();  // until the topic's own codec is chosen
    topic->misplaces_keys = misplaces_keys(job, *topic);
    for (const auto& [number, part] : topic->partitions)
      spans[{topic->source.name, number}] = {part.page.next, part.likely_end};
  }
  const timestamp_ms now = wall_clock_now();
  std::map<topic_partition, int> counts;
  codec_tally codecs;
  const auto check = [&](const topic_partition& where, const record_view& record) {
    topic_copy& topic = job.topics.at(where.topic);
    ages.at(&topic).add(where.partition, record.timestamp(), now);
    schemas.check(topic, record, topic.found);
    codecs.add(job, topic, record);
    if (topic.partitions.at(where.partition).page.includes_time(record.timestamp())) topic.check_record(record);
    return ++counts[where] < sample_size;
  };
  topic_failures failed;
  job.source.scan(spans, check, &failed);
  job.end(job.source, failed);
  codecs.apply();
}

/// Adds a finding for each compacted source whose copy is so far behind that it may have missed tombstones; see
/// tombstone_watch. A copy is safe if it was current within delete.retention.ms, or if no offset is missing before a
/// record that is so young.
void check_tombstones(copy_job& job) {
  const auto is_recent = [now = wall_clock_now()](const topic_copy& topic, timestamp_ms time) {
    return time >= now - topic.tombstone_retention_ms;
  };
  partition_spans next_records;
  for (const topic_copy* topic : job.in_stage(topic_stage::selected)) {
    for (const auto& [number, part] : topic->partitions) {
      if (topic->is_source_compacted && part.page.records > 0 && lag_of(part) > 0 &&
          !is_recent(*topic, part.page.current_at.value_or(job.progress.written_at(topic->name))))
        next_records[{topic->source.name, number}] = {part.page.next, part.likely_end};
    }
  }
  if (next_records.empty()) return;
  consumer_config config = scan_config(job.source.reader_config());
  config.read_committed = false;
  consumer reader(std::move(config));
  // Up to these offsets, no tombstone is missing. A partition that is known to be safe has no entry.
  std::map<topic_partition, std::int64_t> complete_to;
  for (const auto& [where, span] : next_records) complete_to[where] = span.from;
  const auto has_gap = [&](const topic_partition& where) {
    return client::tool_consumer::last_gap_end(reader, where) > complete_to.at(where);
  };
  const auto on_record = [&](const topic_partition& where, const record_view& record) {
    topic_copy& topic = job.topics.at(where.topic);
    if (record.offset() > complete_to.at(where) && has_gap(where)) return false;
    if (complete_to.at(where) == next_records.at(where).from)
      topic.next_record_times[where.partition] = std::min(record.timestamp(), wall_clock_now());
    complete_to[where] = record.offset() + 1;
    if (is_recent(topic, record.timestamp())) complete_to.erase(where);
    return complete_to.contains(where);
  };
  topic_failures failed;
  job.source.scan_with(reader, next_records, on_record, &failed);
  job.end(job.source, failed);
  std::set<std::string> names;
  for (const auto& [where, offset] : complete_to) {
    if (offset < next_records.at(where).to && has_gap(where)) names.insert(where.topic);
  }
  for (const std::string& name : names) job.topics.at(name).doubt_tombstones();
}

/// Warns about records whose timestamps are too far in the future for the target. `queries` look up the first such
/// record of each partition. This is no error, because the timestamp may be acceptable by the time the copy reaches it.
void check_future_records(copy_job& job, const std::vector<assignment>& queries) {
  if (queries.empty()) return;
  partition_spans spans;
  for (const offset_result& each : job.source.admin->list_offsets(queries, true)) {
    const partition_copy& part = job.topics.at(each.topic).partitions.at(each.partition);
    if (!each.failure && each.offset >= part.page.next && each.offset < part.likely_end)
      spans[{each.topic, each.partition}] = {each.offset, each.offset + 1};
  }
  // ListOffsets also finds aborted records, so fetch each record to see whether it is committed.
  for (const auto& [where, offset] : job.source.first_records(spans)) {
    topic_copy& topic = job.topics.at(where.topic);
    topic.found.push_back({finding::needs::nothing,
                           "the target " + topic.target.name + " would reject the timestamp at offset " +
                               std::to_string(offset) + " of " + to_string(where) + "; raise its " + future_limit_key});
  }
}

std::size_t fewest_replicas(const topic_description& topic) {
  std::size_t fewest = SIZE_MAX;
  for (const partition_description& each : topic.partitions) fewest = std::min(fewest, each.replicas.size());
  return fewest;
}

/// Warns if the target, which must exist, has weaker settings or fewer replicas than the source. With
/// --replication-factor, the replicas are not compared.
void compare_durability(copy_job& job, const topic_copy& topic, const topic_settings& source,
                        const topic_settings& target) {
  for (const std::string& text : weaker_settings(source, target)) job.warn_about_target(topic, text);
  const std::size_t has = fewest_replicas(topic.target), wanted = fewest_replicas(topic.source);
  if (has < wanted && job.options.replication_factor < 0)
    job.warn_about_target(topic, "is less durable: its replication factor is " + std::to_string(has) + ", and " +
                                     std::to_string(wanted) + " in the source");
}

std::map<const topic_copy*, config_description> configs_by_topic(copy_job& job, copy_cluster& cluster,
                                                                 const topic_list& topics) {
  topic_failures failed;
  std::vector<config_description> configs = cluster.configs_of(
      names_of(topics, &cluster == &job.source ? &topic_copy::source : &topic_copy::target), &failed);
  job.end(cluster, failed);
  std::map<const topic_copy*, config_description> by_topic;
  for (std::size_t index = 0; index < topics.size(); ++index) by_topic[topics[index]] = std::move(configs.at(index));
  return by_topic;
}

}  // namespace

void check_targets(copy_job& job, schema_comparison& schemas) {
  const topic_list topics = job.in_stage(topic_stage::selected);
  topic_list existing = topics;
  std::erase_if(existing, [](const topic_copy* topic) { return topic->target.partitions.empty(); });
  const auto sources = configs_by_topic(job, job.source, topics);
  const auto targets = configs_by_topic(job, job.target, existing);
  error ignored;  // the user may lack the permission to list reassignments
  const std::vector<reassignment> moves =
      existing.size() < topics.size() ? job.source.admin->list_reassignments({}, ignored) : std::vector<reassignment>();
  for (topic_copy* topic : topics) {
    topic->to_create.reset();
    if (!targets.contains(topic)) plan_target(job, *topic, sources.at(topic), moves);
  }
  validate_creation(job, missing_targets(topics));
  const auto settings_of_target = [&targets](const topic_copy* topic) {
    return topic->to_create ? topic_settings(topic->to_create->configs.begin(), topic->to_create->configs.end())
                            : settings_in(targets.at(topic));
  };
  age_samples samples;
  for (const topic_copy* topic : job.in_stage(topic_stage::selected))
    samples.try_emplace(topic, *topic, settings_of_target(topic));
  sample_records(job, job.in_stage(topic_stage::selected), schemas, samples);

  std::vector<assignment> ahead;
  for (topic_copy* topic : job.in_stage(topic_stage::selected)) {
    const topic_settings source = settings_in(sources.at(topic));
    const topic_settings target = settings_of_target(topic);
    if (!topic->to_create) {
      if (source.empty() || target.empty()) {
        // A cut-over is asked to confirm that the target can replace its source.
        const std::string text = "cannot be compared with its source without the DescribeConfigs permission";
        job.options.cuts_over ? doubt_target(*topic, text) : job.warn_about_target(*topic, text);
      }
      if (job.options.appends) samples.at(topic).look_up(job, *topic, target);
      compare_durability(job, *topic, source, target);
      if (const std::string text = earlier_deletion(source, target); !text.empty() && !job.options.appends)
        doubt_target(*topic, text);
    }
    topic->target_codec = codec_of_topic(setting_of(target, "compression.type"));
    topic->check_codec();
    topic->is_source_compacted = has_policy(source, "compact");
    topic->tombstone_retention_ms = limit_of(source, "delete.retention.ms");
    topic->retention_bytes = has_policy(target, "compact") && !has_policy(target, "delete")
                                 ? INT64_MAX
                                 : limit_of(target, "retention.bytes");
    const record_ages ages = samples.at(topic).ages();
    check_settings(topic->target.name, source, target, ages, topic->found);
    if (!job.options.without_transactions) job.warn_about_markers(ages.oldest);
    const std::int64_t limit = timestamp_limit(target, future_limit_key), now = wall_clock_now();
    if (limit >= std::min(timestamp_limit(source, future_limit_key), INT64_MAX - now)) continue;
    for (const auto& [number, part] : topic->partitions) {
      if (lag_of(part) > 0) ahead.push_back({topic->source.name, number, position::since(now + limit + 1)});
    }
  }
  check_future_records(job, ahead);
  check_tombstones(job);
}

void create_targets(copy_job& job, const topic_list& topics) {
  topic_list missing = missing_targets(topics);
  const std::vector<error> outcomes = request_creation(job, missing, false);
  for (std::size_t index = 0; index < missing.size(); ++index) {
    if (!outcomes[index]) notice("created topic " + missing[index]->target.name);
    end_unless_created(job, *missing[index], outcomes[index]);
  }
  // Brokers report a topic's default settings only once the topic exists. Retry, because a busy broker may not know the
  // new topics yet.
  for (const auto deadline = std::chrono::steady_clock::now() + job.target.options.timeout;; job.target.pause()) {
    missing = missing_targets(topics);
    try {
      const auto targets = configs_by_topic(job, job.target, missing),
                 sources = configs_by_topic(job, job.source, missing);
      for (topic_copy* topic : missing) {
        const topic_settings target = settings_in(targets.at(topic));
        compare_durability(job, *topic, settings_in(sources.at(topic)), target);
        topic->target_codec = codec_of_topic(setting_of(target, "compression.type"));
      }
      return;
    } catch (const error& failure) {
      if (!is_transient(failure)) throw;
      if (std::chrono::steady_clock::now() >= deadline)
        return job.warn("cannot compare the settings of the new targets with their sources: " + failure.message());
    }
  }
}

void grow_targets(copy_job& job, const topic_list& topics) {
  std::vector<new_partitions> wanted;
  for (const topic_copy* topic : topics) {
    if (!topic->partitions.empty() && topic->partitions.rbegin()->first >= std::ssize(topic->target.partitions))
      wanted.push_back({topic->target.name, static_cast<std::int32_t>(topic->source.partitions.size())});
  }
  if (wanted.empty()) return;
  const std::vector<topic_result> results = job.target.admin->create_partitions(wanted);
  topic_failures failed;
  for (std::size_t index = 0; index < wanted.size(); ++index) {
    const new_partitions& each = wanted[index];
    const error& outcome = results.at(index).failure;
    // Another copy process may have added the same partitions in the meantime.
    if (outcome == broker_errc::invalid_partitions &&
        std::ssize(job.target.describe({each.topic}, &failed).at(0).partitions) == each.count)
      continue;
    if (job.target.passes(outcome, each.topic, &failed))
      notice("the target " + each.topic + " now has " + std::to_string(each.count) + " partitions, like its source");
  }
  job.end(job.target, failed);
}

}  // namespace kafka::cli::copying
