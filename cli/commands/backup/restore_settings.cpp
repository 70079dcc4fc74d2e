// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/backup/restore_settings.hpp"

#include "cli/session/retention_rule.hpp"
#include "cli/session/topic_codec.hpp"

namespace kafka::cli::backups {
namespace {

using copying::limit_of;
using copying::setting_of;
using copying::topic_settings;

constexpr const char* size_key = "max.message.bytes";
constexpr const char* segment_key = "segment.bytes";
constexpr const char* time_key = "message.timestamp.type";

/// Brokers reject a batch that exceeds either limit.
bool limits_batches(const std::string& key) {
  return key == size_key || key == segment_key;
}

/// Whether a topic that keeps less in this respect may remove or change any record. The other settings are limits,
/// which can be compared with the saved records.
bool harms_records(const copying::keeping_setting& setting) {
  const std::string_view key = setting.key;
  return key == "cleanup.policy" || key == time_key || setting.policy == "compact";
}

bool has_append_time(const topic_settings& settings) {
  return setting_of(settings, time_key) == "LogAppendTime";
}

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
  if (deletes) needed["retention.ms"] = now - topic.earliest;
  if (topic.missing == 0) return needed;
  needed[size_key] = needed[segment_key] = topic.largest_compressed;
  if (has_append_time(settings)) return needed;
  const timestamp_ms earliest = std::max(topic.earliest_before_1970.value_or(topic.earliest), now - INT64_MAX);
  for (const auto& [key, distance] : {std::pair("message.timestamp.before.max.ms", now - earliest),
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
  return "topic " + name + " would reject " + (limits_batches(key) ? "a record" : "the timestamps of records") +
         " because of its " + limit;
}

struct settings_chooser {
  settings_choice choose(timestamp_ms now) && {
    effective.insert(target.present.begin(), target.present.end());
    if (is_empty()) inherit();
    effective.insert(target.defaults.begin(), target.defaults.end());
    if (topic.records == 0) return std::move(out);
    if (topic.missing > 0 && options.keep_records) replace_harmful_settings();
    keep_timestamps();
    for (const auto& [key, needed] : needed_limits(topic, effective, now)) fit_limit(key, needed);
    compare_with_source();
    check_records();
    return std::move(out);
  }

  [[nodiscard]] bool is_empty() const { return topic.existing_records == 0; }
  void set(const std::string& key, const std::string& value) { effective[key] = out.added[key] = value; }

  void inherit() {
    for (const auto& [key, value] : topic.inherited) {
      if (effective.contains(key) || !target.defaults.contains(key) || target.defaults.at(key) == value) continue;
      const bool is_delay = key == "delete.retention.ms" || key == "min.compaction.lag.ms";
      if (!is_delay || limit_of(target.defaults, key) < limit_of(topic.inherited, key)) set(key, value);
    }
    // If the target's default is still unknown, the topic gets this policy later.
    if (const auto policy = topic.inherited.find("cleanup.policy"); policy != topic.inherited.end())
      effective.insert(*policy);
    // Brokers reject a minimum above the maximum.
    const std::string least = "min.compaction.lag.ms", most = "max.compaction.lag.ms";
    if (effective.contains(least) && !effective.contains(most) &&
        limit_of(effective, least) > limit_of(target.defaults, most))
      set(most, std::to_string(INT64_MAX));
  }

  void replace_harmful_settings() {
    for (const copying::keeping_setting& each : copying::keeping_settings) {
      if (harms_records(each) && copying::keeps_less(each, topic.in_source, effective))
        set(each.key, topic.in_source.at(each.key));
    }
  }

  /// Only an existing topic can differ, and somebody may have chosen its settings on purpose.
  void compare_with_source() {
    for (const copying::keeping_setting& each : copying::keeping_settings) {
      if (!copying::keeps_less(each, topic.in_source, effective)) continue;
      const std::string key = each.key, saved = topic.in_source.at(key);
      std::string text = "topic " + name + " keeps less than its source: " + key + " is " + effective[key] + ", and " +
                         saved + " in the backup";
      if (harms_records(each) && topic.missing > 0) {
        out.rejections.push_back(text + "; --keep-records changes that, or change the value in the backup's files");
        continue;
      }
      // Another policy could delete records that the topic has.
      if (key != "cleanup.policy")
        text += "; kafka-cli configs set " + name + ' ' + key + '=' + saved + " changes that";
      out.warnings.push_back(std::move(text));
    }
  }

  /// Under LogAppendTime, all records would get the time of the restore. A backup omits that value if it was inherited.
  void keep_timestamps() {
    if (setting_of(topic.in_source, time_key) == "CreateTime") return;
    if (topic.missing > 0 && has_append_time(effective)) set(time_key, "CreateTime");
    const bool is_live = topic.missing == 0 && topic.may_be_original();
    // An earlier run may have ended before it set the value back. Only backups with ids always state CreateTime.
    const bool had_append_time =
        has_append_time(topic.in_source) || (!topic.source_id_line.empty() && has_append_time(target.defaults));
    out.ends_with_append_time =
        !is_live && !has_append_time(effective) && (out.added.contains(time_key) || had_append_time);
  }

  void fit_limit(const std::string& key, std::int64_t needed) {
    const bool is_retention = key.starts_with("retention.");
    const std::int64_t limit = limit_of(effective, key);
    // The restore does not lower a limit to one that the records exceed.
    if (target.present.contains(key) && limit < std::min(needed, limit_of(target.present, key))) {
      out.warnings.push_back("topic " + name + " keeps its " + key + " of " + target.present.at(key) +
                             ", because its saved records may exceed " + effective[key]);
      set(key, target.present.at(key));
    } else if (!is_retention && out.added.contains(key) && !target.present.contains(key) && is_empty() &&
               limit < std::min(needed, limit_of(target.defaults, key))) {
      out.warnings.push_back("topic " + name + " does not get its inherited " + key + " of " + effective[key] +
                             ", which its saved records exceed");
      out.added.erase(key);
      effective[key] = setting_of(target.defaults, key);
    }
    if (topic.missing > 0 && limit_of(effective, key) < needed)
      is_retention ? raise_retention(key, needed) : lift_limit(key);
    if (key == "retention.ms") out.retention_ms = limit_of(effective, key);
    if (limits_batches(key)) {
      out.batch_bytes_max = std::min(out.batch_bytes_max, limit_of(effective, key));
      out.may_reject_records = out.batch_bytes_max < std::min(topic.longest_line, limit_of(topic.in_source, size_key));
    }
    if (limit_of(effective, key) >= needed) return;
    const std::string text = excess_text(name, key, effective[key]);
    if (!is_retention) return out.rejections.push_back(text + "; --keep-records lifts that limit");
    out.warnings.push_back(text + "; kafka-cli configs set " + name + ' ' + key + "=-1 lifts that limit");
  }

  void raise_retention(const std::string& key, std::int64_t needed) {
    if (options.keep_limits) return;
    const std::string value = raised_retention(topic, key, limit_of(effective, key), needed, options);
    if (!options.keep_records)
      out.warnings.push_back("topic " + name + " gets " + key + '=' + value + ", because its saved records exceed " +
                             effective[key] + "; lower it with configs set when they are no longer needed");
    set(key, value);
  }

  void lift_limit(const std::string& key) {
    // A limit on timestamps has no effect with LogAppendTime, so replacing that must not make the topic reject records.
    const bool was_idle = !limits_batches(key) && (out.added.contains(time_key) || out.ends_with_append_time);
    if (options.keep_records || was_idle)
      set(key, std::to_string(limits_batches(key) ? topic.largest_bytes : INT64_MAX));
  }

  void check_records() {
    if (topic.lacks_timestamps)
      out.warnings.push_back("records of " + name + " whose lines have no timestamp get the time of the restore");
    if (const auto codec = codec_of_topic(setting_of(effective, "compression.type"));
        codec && topic.earliest_before_1970)
      out.required_codec = to_string(*codec);
    // A topic can have such records from before it was compacted.
    if (is_empty() && topic.has_null_key && copying::has_policy(effective, "compact")) {
      out.rejections.push_back("topic " + name + " would reject its records without a key, because it is compacted; " +
                               "give it the cleanup.policy delete in cluster.yaml until it is restored");
    }
  }

  const std::string& name;
  const saved_topic& topic;
  const target_settings& target;
  const backup_options& options;
  topic_settings effective = target.wanted;
  settings_choice out = {};
};

}  // namespace

settings_choice choose_settings(const std::string& name, const saved_topic& topic, const target_settings& target,
                                const backup_options& options, timestamp_ms now) {
  return settings_chooser{name, topic, target, options}.choose(now);
}

std::string raised_retention(const saved_topic& topic, const std::string& key, std::int64_t limit, std::int64_t needed,
                             const backup_options& options) {
  const std::int64_t saved = topic.in_source.contains(key) ? limit_of(topic.in_source, key) : limit;
  return std::to_string(options.keep_records ? -1 : raised_limit(needed, saved));
}

}  // namespace kafka::cli::backups
