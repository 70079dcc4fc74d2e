// SPDX-License-Identifier: Apache-2.0
#include "fake/topic_settings.hpp"

#include <algorithm>

#include "base/syntax/words.hpp"
#include "base/text.hpp"
#include "system/number.hpp"

namespace kafka::fake {

namespace {

using enum config_type;

constexpr config_key keys_of_topics[] = {
    {"cleanup.policy", "log.cleanup.policy", "delete", list, "compact,delete", INT64_MIN,
     "What happens to old records: they are deleted, or only the newest of each key is kept."},
    {"compression.gzip.level", "compression.gzip.level", "-1", int32, "", -1,
     "The compression level when the broker compresses with gzip."},
    {"compression.lz4.level", "compression.lz4.level", "9", int32, "", 1,
     "The compression level when the broker compresses with lz4."},
    {"compression.type", "compression.type", "producer", string, "uncompressed,zstd,lz4,snappy,gzip,producer",
     INT64_MIN, "The codec that the broker stores batches with; 'producer' keeps the producer's."},
    {"compression.zstd.level", "compression.zstd.level", "3", int32, "", -131072,
     "The compression level when the broker compresses with zstd."},
    {"delete.retention.ms", "log.cleaner.delete.retention.ms", "86400000", int64, "", 0,
     "How long tombstones of compacted topics are kept."},
    {"errors.deadletterqueue.group.enable", "", "false", boolean, "", INT64_MIN,
     "Whether share groups can use this topic as a dead-letter topic."},
    {"file.delete.delay.ms", "log.segment.delete.delay.ms", "60000", int64, "", 0,
     "How long a deleted segment stays on disk."},
    {"flush.messages", "log.flush.interval.messages", "9223372036854775807", int64, "", 1,
     "The number of records after which the log is flushed to disk."},
    {"flush.ms", "log.flush.interval.ms", "9223372036854775807", int64, "", 0,
     "The time after which the log is flushed to disk."},
    {"follower.replication.throttled.replicas", "", "", list, "", INT64_MIN,
     "Replicas that are throttled as followers."},
    {"index.interval.bytes", "log.index.interval.bytes", "4096", int32, "", 0,
     "The number of bytes between entries in the offset index."},
    {"leader.replication.throttled.replicas", "", "", list, "", INT64_MIN, "Replicas that are throttled as leaders."},
    {"local.retention.bytes", "log.local.retention.bytes", "-2", int64, "", -2,
     "With remote storage: bytes kept on the broker's own disk."},
    {"local.retention.ms", "log.local.retention.ms", "-2", int64, "", -2,
     "With remote storage: how long records are kept on the broker's own disk."},
    {"max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms", "9223372036854775807", int64, "", 1,
     "The longest time that a record may stay uncompacted."},
    {"max.decompressed.message.bytes", "max.decompressed.message.bytes", "2147483639", int32, "", 1,
     "The maximum size of a record after decompression."},
    {"max.message.bytes", "message.max.bytes", "1048588", int32, "", 0,
     "The maximum size of a record batch after compression."},
    {"message.timestamp.after.max.ms", "log.message.timestamp.after.max.ms", "3600000", int64, "", 0,
     "How far in the future a record's timestamp may be."},
    {"message.timestamp.before.max.ms", "log.message.timestamp.before.max.ms", "9223372036854775807", int64, "", 0,
     "How far in the past a record's timestamp may be."},
    {"message.timestamp.type", "log.message.timestamp.type", "CreateTime", string, "CreateTime,LogAppendTime",
     INT64_MIN, "Whether records keep the producer's timestamp or get the broker's."},
    {"min.cleanable.dirty.ratio", "log.cleaner.min.cleanable.ratio", "0.5", float64, "", 0,
     "How much of a compacted log must be dirty before it is cleaned."},
    {"min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms", "0", int64, "", 0,
     "The shortest time that a record stays uncompacted."},
    {"min.insync.replicas", "min.insync.replicas", "1", int32, "", 1,
     "How many replicas must be in sync for a write with acks=all."},
    {"preallocate", "log.preallocate", "false", boolean, "", INT64_MIN, "Whether segments are preallocated on disk."},
    {"remote.copy.lag.bytes", "log.remote.copy.lag.bytes", "-1", int64, "", -1,
     "With remote storage: how many newer bytes must exist before a segment is uploaded."},
    {"remote.copy.lag.ms", "log.remote.copy.lag.ms", "0", int64, "", -1,
     "With remote storage: the time after which a segment is uploaded."},
    {"remote.log.copy.disable", "", "false", boolean, "", INT64_MIN,
     "With remote storage: whether uploading segments is disabled."},
    {"remote.log.delete.on.disable", "", "false", boolean, "", INT64_MIN,
     "Whether remote segments are deleted when remote storage is disabled."},
    {"remote.storage.enable", "", "false", boolean, "", INT64_MIN,
     "Whether segments are also uploaded to remote storage."},
    {"retention.bytes", "log.retention.bytes", "-1", int64, "", INT64_MIN,
     "The partition size above which old segments are deleted; -1 means no limit."},
    {"retention.ms", "log.retention.ms", "604800000", int64, "", -1, "The time after which old segments are deleted."},
    {"segment.bytes", "log.segment.bytes", "1073741824", int32, "", 14, "The size of a log segment.", 1 << 20},
    {"segment.index.bytes", "log.index.size.max.bytes", "10485760", int32, "", 4, "The size of an offset index."},
    {"segment.jitter.ms", "log.roll.jitter.ms", "0", int64, "", 0,
     "The maximum random variation of the time at which a segment is rolled."},
    {"segment.ms", "log.roll.ms", "604800000", int64, "", 1, "The time after which a new segment is rolled."},
    {"unclean.leader.election.enable", "unclean.leader.election.enable", "false", boolean, "", INT64_MIN,
     "Whether a replica that is not in sync may become leader."},
};

bool among(std::string_view words, std::string_view value) {
  return std::ranges::count(list_items(words, ""), value) != 0;
}

std::optional<std::string> number_problem(const config_key& key, std::string_view value) {
  const auto refused = [&](std::string_view why) {
    return "Invalid value " + std::string(value) + " for configuration " + std::string(key.name) + ": " +
           std::string(why);
  };
  if (key.type == float64) {
    const auto number = system::parse_double(value);
    if (!number) return refused("Not a number of type DOUBLE");
    if (*number >= 0 && *number <= 1) return std::nullopt;
    const bool is_whole = value.find_first_of(".eE") == std::string_view::npos;
    return "Invalid value " + std::string(value) + (is_whole ? ".0" : "") + " for configuration " +
           std::string(key.name) + ": " + (*number < 0 ? "Value must be at least 0" : "Value must be no more than 1");
  }
  const auto number = parse_integer<std::int64_t>(value);
  if (!number || (key.type == int32 && (*number > INT32_MAX || *number < INT32_MIN))) {
    return refused(key.type == int32 ? "Not a number of type INT" : "Not a number of type LONG");
  }
  if (*number < key.min) return refused("Value must be at least " + std::to_string(key.min));
  return std::nullopt;
}

std::int64_t number(const config_map& configs, std::string_view name, std::int64_t otherwise) {
  const auto found = configs.find(name);
  return found == configs.end() ? otherwise : parse_integer<std::int64_t>(found->second).value_or(otherwise);
}

}  // namespace

std::span<const config_key> topic_config_keys() noexcept {
  return keys_of_topics;
}

const config_key* find_topic_config(std::string_view name) noexcept {
  const auto* found = std::find_if(std::begin(keys_of_topics), std::end(keys_of_topics),
                                   [&](const config_key& one) { return one.name == name; });
  return found == std::end(keys_of_topics) ? nullptr : found;
}

std::optional<std::string> config_problem(const config_key& key, std::string_view value) {
  switch (key.type) {
    case int32:
    case int64:
    case float64:
      return number_problem(key, value);
    case boolean:
      if (value == "true" || value == "false") return std::nullopt;
      return "Invalid value " + std::string(value) + " for configuration " + std::string(key.name) +
             ": Expected value to be either true or false";
    default:
      break;
  }
  if (key.words.empty()) return std::nullopt;
  for (const std::string_view item : key.type == list ? split_at(value, ',') : std::vector{value}) {
    if (!among(key.words, item)) {
      return "Invalid value " + std::string(value) + " for configuration " + std::string(key.name) +
             ": String must be one of: " + join_list(split_at(key.words, ','), ", ");
    }
  }
  return std::nullopt;
}

topic_settings::topic_settings(const config_map& configs) {
  const auto text = [&](std::string_view name) {
    const auto found = configs.find(name);
    return found == configs.end() ? std::string_view() : std::string_view(found->second);
  };
  max_message_bytes = static_cast<std::size_t>(number(configs, "max.message.bytes", 1048588));
  segment_bytes = static_cast<std::size_t>(number(configs, "segment.bytes", 1073741824));
  min_insync_replicas = static_cast<std::size_t>(number(configs, "min.insync.replicas", 1));
  retention_bytes = number(configs, "retention.bytes", -1);
  log_append_time = text("message.timestamp.type") == "LogAppendTime";
  compacted = text("cleanup.policy").find("compact") != std::string_view::npos;
  deleted = !compacted || text("cleanup.policy").find("delete") != std::string_view::npos;
  if (const auto found = configs.find("min.cleanable.dirty.ratio"); found != configs.end()) {
    min_cleanable_dirty_ratio = system::parse_double(found->second).value_or(0);
  }
  delete_retention_ms = number(configs, "delete.retention.ms", delete_retention_ms);
  min_compaction_lag_ms = number(configs, "min.compaction.lag.ms", min_compaction_lag_ms);
  timestamp_before_max_ms = number(configs, "message.timestamp.before.max.ms", INT64_MAX);
  timestamp_after_max_ms = number(configs, "message.timestamp.after.max.ms", 3'600'000);
}

}  // namespace kafka::fake
