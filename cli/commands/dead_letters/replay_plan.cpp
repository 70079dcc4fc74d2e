// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/dead_letters/replay_plan.hpp"

#include <algorithm>
#include <utility>

#include "base/syntax/phrases.hpp"
#include "cli/session/topic_codec.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli::letters {

replay_plan::replay_plan(const replay_options& options, const std::string& group, admin_session& admin,
                         const context& work)
    : options_(options), group_(group), admin_(admin), command_(work.command), checks_(admin, options.skips_unusable) {}

std::optional<message> replay_plan::select(const record_view& record, const std::optional<letter>& found) {
  if (!checks_.is_letter(record, found)) return std::nullopt;
  if (found->group != group_) {
    if (found->group.empty()) ++ungrouped_count_;
    return std::nullopt;
  }
  const topic_description* origin = checks_.origin_of(record, *found);
  if (!origin) return std::nullopt;
  if (destination_of(*origin).is_compacted) {
    checks_.refuse(record, "comes from the compacted topic " + origin->name +
                               ", where it would replace newer versions of its key; use kafka-cli dead-letters rewind");
    return std::nullopt;
  }
  if (!found->has_record) {
    checks_.refuse(record,
                   "lacks the key and value of its record, which brokers copy only with "
                   "errors.deadletterqueue.copy.record.enable; use kafka-cli dead-letters rewind");
    return std::nullopt;
  }
  if (found->may_lack_headers) may_lack_headers_ = true;
  return message{.topic = found->topic,
                 .key = record.key(),
                 .value = record.value(),
                 .headers = found->own_headers,
                 .timestamp = options_.uses_current_time ? -1 : found->timestamp,
                 .partition = found->partition};
}

void replay_plan::add(const message& record) {
  partition_share& share = destinations_.find(record.topic)->second.partitions[*record.partition];
  ++share.count;
  if (record.timestamp != -1) share.oldest = std::min(share.oldest, record.timestamp);
}

void replay_plan::finish() {
  for (const auto& [topic, to] : destinations_) check_timestamps(topic, to);
  checks_.report(command_);
  if (may_lack_headers_)
    print_warning(command_, "Kafka Streams does not copy a record's headers into its letter, so they are not replayed");
  // Unlike for rewind, they do not count for every group, because each group's replay would send them.
  if (ungrouped_count_ > 0)
    notice("leaving out " + counted(ungrouped_count_, "letter") + " without a group; --group '' selects those");
}

std::map<topic_partition, std::int64_t> replay_plan::counts() const {
  std::map<topic_partition, std::int64_t> out;
  for (const auto& [topic, to] : destinations_) {
    for (const auto& [partition, share] : to.partitions) out[{topic, partition}] = share.count;
  }
  return out;
}

const replay_plan::destination& replay_plan::destination_of(const topic_description& origin) {
  const auto known = destinations_.find(origin.name);
  if (known != destinations_.end()) return known->second;

  const config_description described = admin_->describe_configs({{.name = origin.name}}).at(0);
  if (described.failure == broker_errc::topic_authorization_failed) {
    const std::string unknown =
        "without the DescribeConfigs permission, it is not known whether topic " + origin.name + " is compacted";
    if (!options_.force) throw error(broker_errc::topic_authorization_failed, unknown + "; if it is not, pass --force");
    print_warning(command_, unknown + ", or keeps records with old timestamps");
  } else if (described.failure) {
    throw error(described.failure);
  }
  destination to{.partition_count = static_cast<std::int32_t>(origin.partitions.size())};
  for (const config_entry& each : described.entries) to.settings[each.name] = each.value.value_or("");
  to.is_compacted = to.settings["cleanup.policy"].find("compact") != std::string::npos;
  return destinations_.emplace(origin.name, std::move(to)).first->second;
}

void replay_plan::check_timestamps(const std::string& topic, const destination& to) {
  timestamp_ms oldest = INT64_MAX;
  for (const auto& [partition, share] : to.partitions) oldest = std::min(oldest, share.oldest);
  if (oldest < 0 && to.settings.contains("compression.type")) {
    const compression sent = make_producer_config(options_.cluster).compression;
    const compression stored = codec_of_topic(to.settings.at("compression.type")).value_or(sent);
    if (stored != sent)
      throw error(client_errc::invalid_argument, describe_recompression(topic, stored, "-X compression.type="));
  }

  const timestamp_ms now = wall_clock_now();
  const std::int64_t retention_ms = retention_ms_of(to.settings);
  retention_rule rule(topic, to.partition_count, retention_ms);
  if (!rule.is_overdue(oldest, now)) return;
  // The letters themselves protect none, because the order in which their partitions are read is not known.
  if (const error failure = rule.look_up(admin_, now))
    print_warning(command_, "topic " + topic + " may soon delete records with old timestamps: " + failure.message());
  for (const auto& [partition, share] : to.partitions) {
    if (!rule.is_overdue(share.oldest, now) || rule.outlook_of(partition) != retention_rule::outlook::lost) continue;
    throw error(client_errc::invalid_argument,
                "a letter's timestamp " + describe_overdue(topic, partition, age_of(oldest, now), retention_ms));
  }
}

}  // namespace kafka::cli::letters
