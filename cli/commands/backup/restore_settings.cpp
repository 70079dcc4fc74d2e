// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/backup/restore_settings.hpp"

namespace kafka::cli::backups {
namespace {

using copying::limit_of;
using copying::setting_of;
using copying::topic_settings;

constexpr const char* size_key = "max.message.bytes";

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
  if (topic.missing > 0) needed[size_key] = topic.largest_compressed;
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
  return "topic " + name + " would reject " + (key == size_key ? "a record" : "the timestamps of records") +
         " because of its " + limit;
}

class settings_chooser {
 public:
  settings_chooser(const std::string& name, const saved_topic& topic, const target_settings& target, bool keep_records)
      : name_(name), topic_(topic), target_(target), keep_records_(keep_records), effective_(target.wanted) {
    effective_.insert(target.present.begin(), target.present.end());
  }

  settings_choice choose(timestamp_ms now) && {
    if (is_empty()) inherit();
    effective_.insert(target_.defaults.begin(), target_.defaults.end());
    if (topic_.records == 0) return std::move(out_);
    compare_with_source();
    for (const auto& [key, needed] : needed_limits(topic_, effective_, now)) fit_limit(key, needed);
    check_records();
    return std::move(out_);
  }

 private:
  [[nodiscard]] bool is_empty() const { return topic_.existing_records == 0; }
  void set(const std::string& key, const std::string& value) { effective_[key] = out_.added[key] = value; }

  void inherit() {
    for (const auto& [key, value] : topic_.inherited) {
      if (!effective_.contains(key) && target_.defaults.contains(key) && target_.defaults.at(key) != value)
        set(key, value);
    }
    // If the target's default is still unknown, the topic gets this policy later.
    if (const auto policy = topic_.inherited.find("cleanup.policy"); policy != topic_.inherited.end())
      effective_.insert(*policy);
    // Brokers reject a minimum above the maximum.
    const std::string least = "min.compaction.lag.ms", most = "max.compaction.lag.ms";
    if (effective_.contains(least) && !effective_.contains(most) &&
        limit_of(effective_, least) > limit_of(target_.defaults, most))
      set(most, std::to_string(INT64_MAX));
  }

  /// Only an existing topic can differ, and somebody may have chosen its settings on purpose.
  void compare_with_source() {
    for (const copying::keeping_setting& each : copying::keeping_settings) {
      if (!copying::keeps_less(each, topic_.in_source, effective_)) continue;
      const std::string key = each.key, saved = topic_.in_source.at(key);
      // Another policy could delete records that the topic has.
      const bool may_change = is_empty() || key != "cleanup.policy";
      if (may_change && keep_records_) {
        set(key, saved);
        continue;
      }
      const std::string remedy =
          may_change ? "--keep-records" : "kafka-cli configs set " + name_ + ' ' + key + '=' + saved;
      out_.warnings.push_back("topic " + name_ + " keeps less than its source: " + key + " is " + effective_[key] +
                              ", and " + saved + " in the backup; " + remedy + " changes that");
    }
  }

  void fit_limit(const std::string& key, std::int64_t needed) {
    const std::int64_t limit = limit_of(effective_, key);
    // The restore does not lower a limit to one that the records exceed. Whether a batch is too large shows only when
    // it is sent, and the error then advises a higher limit.
    if (target_.present.contains(key) && limit < limit_of(target_.present, key) &&
        (limit < needed || key == size_key)) {
      out_.warnings.push_back("topic " + name_ + " keeps its " + key + " of " + target_.present.at(key) +
                              ", because its saved records may exceed " + effective_[key]);
      set(key, target_.present.at(key));
    } else if (out_.added.contains(key) && !target_.present.contains(key) && is_empty() &&
               limit < std::min(needed, limit_of(target_.defaults, key))) {
      out_.warnings.push_back("topic " + name_ + " does not get its inherited " + key + " of " + effective_[key] +
                              ", which its saved records exceed");
      out_.added.erase(key);
      effective_[key] = setting_of(target_.defaults, key);
    }
    const bool is_retention = key.starts_with("retention.");
    if (keep_records_ && limit_of(effective_, key) < needed)
      set(key, is_retention ? "-1" : std::to_string(key == size_key ? topic_.largest_bytes : INT64_MAX));
    if (key == "retention.ms") out_.retention_ms = limit_of(effective_, key);
    if (limit_of(effective_, key) >= needed) return;
    (is_retention ? out_.warnings : out_.rejections)
        .push_back(excess_text(name_, key, effective_[key]) + "; --keep-records lifts that limit");
  }

  void check_records() {
    if (setting_of(effective_, "message.timestamp.type") == "LogAppendTime") {
      out_.warnings.push_back("records of " + name_ +
                              " get the time of the restore, because its message.timestamp.type is LogAppendTime");
    } else if (topic_.lacks_timestamps) {
      out_.warnings.push_back("records of " + name_ + " without a timestamp get the time of the restore");
    }
    // A topic can have such records from before it was compacted.
    if (is_empty() && topic_.has_null_key && copying::has_policy(effective_, "compact")) {
      out_.rejections.push_back("topic " + name_ +
                                " would reject its records without a key, because it is compacted; " +
                                "give it the cleanup.policy delete in cluster.yaml until it is restored");
    }
  }

  const std::string& name_;
  const saved_topic& topic_;
  const target_settings& target_;
  const bool keep_records_;
  topic_settings effective_;
  settings_choice out_;
};

}  // namespace

settings_choice choose_settings(const std::string& name, const saved_topic& topic, const target_settings& target,
                                bool keep_records, timestamp_ms now) {
  return settings_chooser(name, topic, target, keep_records).choose(now);
}

}  // namespace kafka::cli::backups
