// SPDX-License-Identifier: Apache-2.0
#include "cli/session/retention_watch.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <utility>

#include "cli/session/topic_codec.hpp"
#include "cli/session/topic_offsets.hpp"
#include "cli/text/integer.hpp"
#include "cli/text/notice.hpp"
#include "client/facade/tool_admin.hpp"

namespace kafka::cli {

retention_watch::retention_watch(const cluster_options& cluster, std::string topic, const producer_config& producer,
                                 interrupts& interrupted)
    : cluster_(cluster),
      topic_(std::move(topic)),
      codec_(producer.compression),
      partitioner_(producer.partitioner),
      may_create_topic_(producer.allow_auto_create_topics),
      interrupted_(interrupted) {}

void retention_watch::preview(const std::function<const message*()>& next, std::optional<std::int32_t> only) {
  const message* record = next();
  // Input without timestamps should cost no lookup.
  if (!record || record->timestamp == -1) return;
  // The input may have no old record, and check() reports what is unknown. So this waits only briefly.
  cluster_options brief = cluster_;
  brief.timeout = std::min<std::chrono::milliseconds>(brief.timeout, std::chrono::seconds(3));
  admin_session admin(brief, interrupted_);
  if (find_topic(admin, false) || kept_ms_ == INT64_MAX) return;
  const timestamp_ms now = wall_clock_now();
  retention_rule rule(topic_, partitions_, kept_ms_);
  (void)rule.look_up(admin, now);
  const auto may_lose = [&] {
    return only ? rule.outlook_of(*only) == retention_rule::outlook::lost : rule.losing_count() > 0;
  };
  for (; record && may_lose(); record = next()) {
    if (rule.is_recent(record->timestamp, now)) {
      const std::optional<std::int32_t> partition = partition_of(*record);
      if (!partition) return;  // it may protect any of the later records
      rule.note_record(*partition, record->timestamp, now);
    }
    if (!rule.is_overdue(record->timestamp, now) || !is_lost(*record, rule)) continue;
    if (age_of(record->timestamp, now) > accepted_ms_) return;
    // The remedy has to suffice for the whole input, which invalidates the record's key.
    const message lost{.timestamp = record->timestamp, .partition = partition_of(*record), .opaque = record->opaque};
    timestamp_ms oldest = lost.timestamp;
    for (record = next(); record; record = next()) {
      if (record->timestamp != -1) oldest = std::min(oldest, record->timestamp);
    }
    throw refused_timestamp(lost, describe_loss(lost, age_of(oldest, now)));
  }
}

bool retention_watch::admit(message& record) {
  if (!rule_ || !rule_->is_current(wall_clock_now()) || is_refused_as_negative(record.timestamp)) return false;
  if (is_lost(record, *rule_)) return false;
  const std::vector<std::int32_t>& keeping = rule_->keeping();
  if (rule_->losing_count() > 0 && !keeping.empty() && !partition_of(record) && partitioner_ != partitioning::manual)
    record.partition = keeping[placed_++ % keeping.size()];
  return true;
}

void retention_watch::check(message& record, std::uint64_t written) {
  rule_.reset();
  admin_session admin(cluster_, interrupted_);
  error unknown = find_topic(admin, written > 0);
  // A new topic must have its limit before it gets the record, because retention may run at any moment.
  const bool is_missing = unknown == broker_errc::unknown_topic_or_partition && written == 0;
  if (is_missing && may_create_topic_) {
    unknown = client::tool_admin::ask_for_auto_creation(*admin, topic_);
    if (!unknown) unknown = find_topic(admin, true);
  }
  if (unknown == client_errc::closed) throw error(unknown);
  if (unknown) {
    warn_once("its retention.ms cannot be read", unknown);
    kept_ms_ = INT64_MAX;
    return;
  }
  if (is_refused_as_negative(record.timestamp)) throw refused_timestamp(record, negative_refusal_);
  const timestamp_ms now = wall_clock_now();
  const std::int64_t age = age_of(record.timestamp, now);
  if (age <= kept_ms_ || age > accepted_ms_) return;  // the broker keeps the record, or rejects it

  std::string context;
  if (is_own_topic(admin, written)) {
    const error failure = raise(admin, age);
    if (!failure) return;
    origin_ = origin::others;
    context = "the limit of the new topic cannot be raised (" + failure.message() + "): ";
  }
  rule_.emplace(topic_, partitions_, kept_ms_);
  if (const error failure = rule_->look_up(admin, now)) warn_once("its recent records cannot be looked up", failure);
  if (is_lost(record, *rule_)) throw refused_timestamp(record, context + describe_loss(record, age));
  (void)admit(record);
}

error retention_watch::read_topic(admin_session& admin) {
  error failure;
  const std::vector<topic_description> topics = admin->describe_topics({topic_}, failure);
  // What does not pass is final: a signal, a refused login, as accounts get locked, and an address without a broker.
  if (failure && !failure.retriable()) throw error(failure);
  if (!failure) failure = topics.at(0).failure;
  if (failure) return failure;
  if (origin_ == origin::this_producer && topics[0].id != id_) origin_ = origin::others;
  id_ = topics[0].id;
  partitions_ = static_cast<std::int32_t>(topics[0].partitions.size());

  const std::vector<config_description> described = admin->describe_configs({{.name = topic_}}, failure);
  if (failure == client_errc::closed) throw error(failure);
  if (!failure) failure = described.at(0).failure;
  if (failure) return failure;
  const std::vector<config_entry>& entries = described[0].entries;
  has_own_settings_ = std::ranges::count(entries, config_source::topic, &config_entry::source) > 0;
  std::map<std::string, std::string> settings;
  for (const config_entry& each : entries) settings[each.name] = each.value.value_or("");
  kept_ms_ = retention_ms_of(settings);
  // Kafka 3.6 has replaced the second with the first.
  for (const char* key : {"message.timestamp.before.max.ms", "message.timestamp.difference.max.ms"})
    accepted_ms_ = std::min(accepted_ms_, parse_count(settings[key]).value_or(INT64_MAX));
  if (const compression stored = codec_of_topic(settings["compression.type"]).value_or(codec_); stored != codec_)
    negative_refusal_ = describe_recompression(topic_, stored);
  // The broker's cleaner cannot rewrite such a batch either, and then gives up the partition.
  const bool keeps_timestamps = settings["message.timestamp.type"] != "LogAppendTime";
  if (settings["cleanup.policy"].find("compact") != std::string::npos && keeps_timestamps)
    negative_refusal_ = "a timestamp before 1970 would stop the compaction of topic " + topic_ + "; remove it";
  return {};
}

error retention_watch::find_topic(admin_session& admin, bool should_exist) {
  error failure = read_topic(admin);
  if (!should_exist) origin_ = origin::others;
  if (!should_exist && failure == broker_errc::unknown_topic_or_partition) {
    // Only the controller is sure to know all topics. It looks for the name before it applies a policy.
    error trial;
    const std::vector<topic_result> results = admin->create_topics({{.name = topic_}}, true, trial);
    if (!trial) trial = results.at(0).failure;
    if (!trial || trial == broker_errc::policy_violation) origin_ = origin::missing;
    if (trial != broker_errc::topic_already_exists) return failure;
  }
  const auto deadline = std::chrono::steady_clock::now() + cluster_.timeout;
  while (failure == broker_errc::unknown_topic_or_partition && std::chrono::steady_clock::now() < deadline) {
    interrupted_.wait_until(std::chrono::steady_clock::now() + std::chrono::milliseconds(100));
    failure = read_topic(admin);
  }
  return failure;
}

bool retention_watch::is_own_topic(admin_session& admin, std::uint64_t written) {
  // Somebody else may have created it at the same moment. Settings or records of theirs show that.
  if (origin_ == origin::missing)
    origin_ = !has_own_settings_ && has_only(admin, written) ? origin::this_producer : origin::others;
  return origin_ == origin::this_producer;
}

bool retention_watch::has_only(admin_session& admin, std::uint64_t count) const {
  std::set<topic_partition> partitions;
  for (std::int32_t each = 0; each < partitions_; ++each) partitions.insert({topic_, each});
  std::uint64_t records = 0;
  for (const auto& [where, bounds] : look_up_bounds(admin, partitions)) {
    if (bounds.failure || bounds.oldest > 0) return false;
    records += static_cast<std::uint64_t>(bounds.newest);
  }
  return records <= count;
}

error retention_watch::raise(admin_session& admin, std::int64_t age) {
  // The margin doubles, so that ever older records need few requests.
  const std::int64_t margin = margin_ms_ ? raised_limit(*margin_ms_, *margin_ms_ + 1) : kept_ms_;
  const std::int64_t limit = margin < 0 ? -1 : raised_limit(age, margin);
  const std::string value = std::to_string(limit);
  const config_alteration change{{config_resource::kind::topic, topic_}, {{"retention.ms", value}}};
  if (error failure = admin->alter_configs({change}).at(0).failure) return failure;
  print_warning("produce", "the new topic " + topic_ + " gets retention.ms=" + value + ", because its records exceed " +
                               std::to_string(kept_ms_) + "; lower it with configs set when they are no longer needed");
  margin_ms_ = margin;
  await_limit(admin, limit < 0 ? INT64_MAX : limit);
  return {};
}

void retention_watch::await_limit(admin_session& admin, std::int64_t kept_ms) {
  const auto deadline = std::chrono::steady_clock::now() + cluster_.timeout;
  while (!read_topic(admin) && kept_ms_ != kept_ms && std::chrono::steady_clock::now() < deadline)
    interrupted_.wait_until(std::chrono::steady_clock::now() + std::chrono::milliseconds(20));
  kept_ms_ = kept_ms;
}

std::optional<std::int32_t> retention_watch::partition_of(const message& record) const {
  if (record.partition || partitions_ == 0) return record.partition;
  if (partitioner_ == partitioning::murmur2_uniform && !record.key.is_null())
    return murmur2_partition(record.key, partitions_);
  if (partitioner_ == partitioning::consistent ||
      (partitioner_ == partitioning::consistent_random && !record.key.empty()))
    return crc32_partition(record.key, partitions_);
  return std::nullopt;
}

bool retention_watch::is_lost(const message& record, const retention_rule& rule) const {
  const std::optional<std::int32_t> partition = partition_of(record);
  if (partition) return rule.outlook_of(*partition) == retention_rule::outlook::lost;
  return rule.losing_count() == rule.partition_count();
}

std::string retention_watch::describe_loss(const message& record, std::int64_t age) const {
  const std::optional<std::int32_t> partition = partition_of(record);
  const bool may_be_seconds = record.timestamp >= 1'000'000'000 && record.timestamp < 10'000'000'000;
  return std::string("the timestamp") + (may_be_seconds ? ", which may be in seconds instead of milliseconds," : "") +
         ' ' + describe_overdue(topic_, partition, age, kept_ms_);
}

void retention_watch::warn_once(const std::string& unknown, const error& why) {
  if (std::exchange(has_warned_, true)) return;
  print_warning("produce", "topic " + topic_ + " may soon delete records with old timestamps, which are sent because " +
                               unknown + ": " + why.message());
}

}  // namespace kafka::cli
