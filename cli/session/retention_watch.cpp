// SPDX-License-Identifier: Apache-2.0
#include "cli/session/retention_watch.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <stdexcept>
#include <utility>

#include "cli/session/topic_codec.hpp"
#include "cli/session/topic_offsets.hpp"
#include "cli/text/integer.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli {
namespace {

using namespace std::chrono_literals;

constexpr std::int64_t default_retention_ms = 604'800'000;

/// Returns the error of `attempt`. A broker may not know a topic yet that already has records.
template <class Attempt>
error once_known(const Attempt& attempt, std::chrono::milliseconds patience, const interrupts& interrupted) {
  const auto deadline = std::chrono::steady_clock::now() + patience;
  for (;;) {
    error failure = attempt();
    const auto now = std::chrono::steady_clock::now();
    if (failure != broker_errc::unknown_topic_or_partition || now >= deadline) return failure;
    interrupted.wait_until(now + 100ms);
  }
}

}  // namespace

retention_watch::retention_watch(const cluster_options& cluster, std::string topic, compression codec,
                                 interrupts& interrupted)
    : cluster_(cluster), topic_(std::move(topic)), codec_(codec), interrupted_(interrupted) {}

bool retention_watch::keep(timestamp_ms timestamp, std::uint64_t written) {
  admin_session admin(cluster_, interrupted_);
  const error unknown =
      once_known([&] { return read_limit(admin); }, written > 0 ? cluster_.timeout : 0ms, interrupted_);
  const bool is_new = std::exchange(was_missing_, unknown == broker_errc::unknown_topic_or_partition && written == 0);
  if (was_missing_) return false;
  if (unknown == client_errc::closed || unknown == client_errc::timed_out || (unknown && unknown.retriable()))
    throw unknown.with_context("cannot read the retention.ms of topic " + topic_);
  // A user may be allowed to write, but not to read settings.
  if (unknown) kept_ms_ = default_retention_ms;
  if (timestamp < 0 && !negative_refusal_.empty()) throw std::runtime_error(negative_refusal_);
  const timestamp_ms now = wall_clock_now();
  const std::int64_t age = now - std::max(timestamp, now - INT64_MAX);
  if (age <= kept_ms_ || age > accepted_ms_) return true;  // the broker keeps the record, or rejects it
  if (unknown) {
    throw std::runtime_error("the timestamp is older than Kafka's default retention.ms of 7 days, and that of topic " +
                             topic_ + " is unknown: " + unknown.message() +
                             "; allow this user to read the topic's settings, or remove the timestamps");
  }
  if (!margin_ms_ && has_deleted_records(admin)) refuse("the topic already deletes records");
  raise(admin, age);
  if (is_new && has_deleted_records(admin))
    throw std::runtime_error("retention has already deleted the record from topic " + topic_ + "; send it again");
  return true;
}

error retention_watch::read_limit(admin_session& admin) {
  error failure;
  const std::vector<config_description> described = admin->describe_configs({{.name = topic_}}, failure);
  if (!failure) failure = described.at(0).failure;
  if (failure) return failure;
  std::map<std::string, std::string> settings;
  for (const config_entry& each : described.at(0).entries) settings[each.name] = each.value.value_or("");
  const bool keeps_timestamps = settings["message.timestamp.type"] != "LogAppendTime";
  const bool expires = settings["cleanup.policy"].find("delete") != std::string::npos && keeps_timestamps;
  // Kafka 3.6 has replaced the second with the first.
  for (const char* key : {"message.timestamp.before.max.ms", "message.timestamp.difference.max.ms"})
    accepted_ms_ = std::min(accepted_ms_, parse_count(settings[key]).value_or(INT64_MAX));
  if (const compression stored = codec_of_topic(settings["compression.type"]).value_or(codec_); stored != codec_)
    negative_refusal_ = describe_recompression(topic_, stored);
  // The broker's cleaner cannot rewrite such a batch either, and then gives up the partition.
  if (settings["cleanup.policy"].find("compact") != std::string::npos && keeps_timestamps)
    negative_refusal_ = "a timestamp before 1970 would stop the compaction of topic " + topic_ + "; remove it";
  kept_ms_ = expires ? parse_count(settings["retention.ms"]).value_or(INT64_MAX) : INT64_MAX;
  return {};
}

bool retention_watch::has_deleted_records(admin_session& admin) const {
  std::set<topic_partition> partitions;
  const auto describe = [&] {
    const topic_description topic = admin->describe_topics({topic_}).at(0);
    for (const partition_description& each : topic.partitions) partitions.insert({topic_, each.partition});
    return topic.failure;
  };
  if (const error failure = once_known(describe, cluster_.timeout, interrupted_)) throw error(failure);
  for (const auto& [where, bounds] : look_up_bounds(admin, partitions)) {
    if (bounds.failure) refuse("it is unknown whether the topic deletes records: " + bounds.failure.message());
    if (bounds.oldest > 0) return true;
  }
  return false;
}

void retention_watch::raise(admin_session& admin, std::int64_t age) {
  // The margin doubles, so that ever older records need few requests.
  const std::int64_t margin = margin_ms_ ? raised_limit(*margin_ms_, *margin_ms_ + 1) : kept_ms_;
  const std::int64_t limit = margin < 0 ? -1 : raised_limit(age, margin);
  const std::string value = std::to_string(limit);
  const config_alteration change{{config_resource::kind::topic, topic_}, {{"retention.ms", value}}};
  if (const error failure = admin->alter_configs({change}).at(0).failure)
    refuse("the limit cannot be raised: " + failure.message());
  print_warning("produce", "topic " + topic_ + " gets retention.ms=" + value + ", because its records exceed " +
                               std::to_string(kept_ms_) + "; lower it with configs set when they are no longer needed");
  margin_ms_ = margin;
  kept_ms_ = limit < 0 ? INT64_MAX : limit;
}

void retention_watch::refuse(const std::string& cause) const {
  throw std::runtime_error("the timestamp is older than the retention.ms of " + std::to_string(kept_ms_) +
                           " of topic " + topic_ + ", so brokers may delete the record within minutes, and " + cause +
                           "; raise the limit with kafka-cli configs set " + topic_ +
                           " retention.ms=..., or remove the timestamps");
}

}  // namespace kafka::cli
