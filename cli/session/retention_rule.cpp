// SPDX-License-Identifier: Apache-2.0
#include "cli/session/retention_rule.hpp"

#include <utility>

#include "cli/text/integer.hpp"

namespace kafka::cli {

std::int64_t retention_ms_of(const std::map<std::string, std::string>& settings) {
  const auto value_of = [&settings](const char* key) { return settings.contains(key) ? settings.at(key) : ""; };
  const bool deletes = value_of("cleanup.policy").find("delete") != std::string::npos;
  if (!deletes || value_of("message.timestamp.type") == "LogAppendTime") return INT64_MAX;
  return parse_count(value_of("retention.ms")).value_or(INT64_MAX);
}

std::string command_to_keep(const std::string& topic, std::int64_t age, std::int64_t retention_ms) {
  return "kafka-cli configs set " + topic + " retention.ms=" + std::to_string(raised_limit(age, retention_ms));
}

std::string describe_overdue(const std::string& topic, std::optional<std::int32_t> partition, std::int64_t age,
                             std::int64_t retention_ms) {
  return "is older than the retention.ms of " + std::to_string(retention_ms) + " of topic " + topic + ", and " +
         (partition ? "partition " + std::to_string(*partition) : "the topic") +
         " has no recent record, so brokers may delete this one within minutes; pass --current-time to replace the "
         "timestamps, or first run " +
         command_to_keep(topic, age, retention_ms);
}

retention_rule::retention_rule(std::string topic, std::int32_t partitions, std::int64_t retention_ms)
    : topic_(std::move(topic)),
      retention_ms_(retention_ms),
      outlooks_(static_cast<std::size_t>(partitions), outlook::lost),
      losing_count_(partitions) {}

error retention_rule::look_up(admin_session& admin, timestamp_ms now) {
  *this = retention_rule(topic_, partition_count(), retention_ms_);
  // Negative times have other meanings in the request.
  const position recent = position::since(std::max<timestamp_ms>(now - retention_ms_ / 2, 0));
  std::vector<assignment> queries;
  queries.reserve(outlooks_.size());
  for (std::int32_t each = 0; each < partition_count(); ++each) queries.push_back({topic_, each, recent});
  error failure;
  const std::vector<offset_result> results = admin->list_offsets(queries, failure);
  if (failure == client_errc::closed) throw error(failure);
  if (failure) {
    for (const assignment& each : queries) spare(each.partition, outlook::unknown);
  }
  for (const offset_result& each : results) {
    if (!failure) failure = each.failure;
    if (each.failure) spare(each.partition, outlook::unknown);
    if (each.offset >= 0) spare(each.partition, outlook::kept);
  }
  current_until_ = now + std::clamp<std::int64_t>(retention_ms_ / 8, 1000, 3'600'000);
  return failure;
}

void retention_rule::note_record(std::int32_t partition, timestamp_ms timestamp, timestamp_ms now) {
  if (is_recent(timestamp, now)) spare(partition, outlook::kept);
}

retention_rule::outlook retention_rule::outlook_of(std::int32_t partition) const noexcept {
  if (partition < 0 || partition >= partition_count()) return outlook::unknown;
  return outlooks_[static_cast<std::size_t>(partition)];
}

void retention_rule::spare(std::int32_t partition, outlook found) {
  if (outlook_of(partition) != outlook::lost) return;
  outlooks_[static_cast<std::size_t>(partition)] = found;
  --losing_count_;
  if (found == outlook::kept) keeping_.push_back(partition);
}

}  // namespace kafka::cli
