// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/topics/topics_create.hpp"

#include <algorithm>
#include <map>
#include <optional>

#include "cli/commands/admin/setting.hpp"
#include "cli/commands/commands.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/failures.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli {
namespace {

struct topics_create_options {
  cluster_options cluster;
  std::vector<std::string> topics;
  /// -1: the broker's default.
  std::int32_t partitions = -1;
  std::int16_t replication_factor = -1;
  /// `key=value` of the topic's configuration.
  std::vector<std::string> configs;
  bool if_not_exists = false;
  /// The topic that provides what the other options leave open.
  std::optional<std::string> like;
};

/// The most common number of replicas; of equally common ones, the largest.
std::int16_t replication_factor_of(const topic_description& topic, const std::vector<reassignment>& moves) {
  const auto counts = replica_counts(topic, moves);
  const auto common = std::ranges::max_element(counts, {}, [](const auto& each) { return each.second; });
  if (common == counts.end())
    throw error(broker_errc::leader_not_available, "--like: " + topic.name + " has no partitions yet");
  if (counts.size() > 1) {
    notice("the partitions of " + topic.name + " have different numbers of replicas; using " +
           std::to_string(common->first));
  }
  return static_cast<std::int16_t>(common->first);
}

/// Fills in what `wanted` leaves open.
void complete_from(admin_session& admin, const std::string& source, new_topic& wanted) {
  const std::vector<topic_description> topics = admin->describe_topics({source});
  const topic_description& topic = topics.at(0);
  if (topic.failure) throw topic.failure.with_context("--like");
  const std::vector<config_description> configs = admin->describe_configs({{config_resource::kind::topic, source}});
  if (configs.at(0).failure) throw configs[0].failure.with_context("--like");
  std::vector<topic_partition> partitions;
  partitions.reserve(topic.partitions.size());
  for (const partition_description& each : topic.partitions) partitions.push_back({topic.name, each.partition});
  error ignored;  // not every user may ask
  complete_like(
      wanted, topic, configs[0],
      wanted.replication_factor < 0 ? admin->list_reassignments(partitions, ignored) : std::vector<reassignment>());
}

void create_topics(const topics_create_options& options, context& work) {
  new_topic model{.name = {}, .partitions = options.partitions, .replication_factor = options.replication_factor};
  for (const std::string& each : options.configs) model.configs.push_back(parse_setting("--config: ", each));
  admin_session admin(options.cluster, work.interrupted);
  if (options.like) complete_from(admin, *options.like, model);
  std::vector<new_topic> wanted;
  for (const std::string& name : options.topics) wanted.emplace_back(model).name = name;
  failures wrong;
  for (const topic_result& each : admin->create_topics(wanted)) {
    if (options.if_not_exists && each.failure == broker_errc::topic_already_exists) {
      notice("topic " + each.name + " already exists");
      continue;
    }
    if (wrong.passes(each.failure)) notice("created topic " + each.name);
  }
  wrong.end(work.out);
}

}  // namespace

std::map<std::size_t, int, std::greater<>> replica_counts(const topic_description& topic,
                                                          const std::vector<reassignment>& moves) {
  std::map<std::int32_t, std::size_t> replicas;
  for (const partition_description& each : topic.partitions) replicas[each.partition] = each.replicas.size();
  // During a reassignment, metadata lists both the old and the new replicas.
  for (const reassignment& each : moves) {
    if (each.partition.topic == topic.name)
      replicas[each.partition.partition] = each.replicas.size() - each.removing.size();
  }
  std::map<std::size_t, int, std::greater<>> counts;
  for (const auto& [partition, count] : replicas) ++counts[count];
  return counts;
}

void complete_like(new_topic& wanted, const topic_description& topic, const config_description& configs,
                   const std::vector<reassignment>& moves) {
  if (wanted.partitions < 0) wanted.partitions = static_cast<std::int32_t>(topic.partitions.size());
  if (wanted.replication_factor < 0) wanted.replication_factor = replication_factor_of(topic, moves);
  for (const config_entry& each : configs.entries) {
    const auto is_same = [&each](const auto& given) { return given.first == each.name; };
    if (each.source != config_source::topic || std::ranges::any_of(wanted.configs, is_same)) continue;
    if (!each.value) {
      notice(each.name + " is not copied, because brokers do not report its value");
    } else if (each.name.ends_with(".replication.throttled.replicas")) {
      notice(each.name + " is not copied, because it names the replicas of " + topic.name);
    } else {
      wanted.configs.emplace_back(each.name, *each.value);
    }
  }
}

void declare_topics_create(command_set& program) {
  const shared_options<topics_create_options> options;
  const command create =
      program.add("topics create", "Create topics and wait until they are ready to use",
                  "Examples:\n"
                  "  kafka-cli topics create orders --partitions 6 --replication-factor 3 --config retention.ms=1h\n"
                  "  kafka-cli topics create orders-retry --like orders --partitions 1\n");
  create.add("NAME,-t,--topic", options->topics, "Topic names").required();
  create.add("-p,--partitions", options->partitions, "Number of partitions (default: the broker's setting)")
      .whole_from(1);
  create
      .add("-r,--replication-factor", options->replication_factor,
           "Number of replicas per partition (default: the broker's setting)")
      .whole_from(1);
  create.repeatable(
      "--config", options->configs,
      "Set a topic property, as key=value (repeatable). Keys ending in .ms also accept durations such as 7d.");
  create.add("--like", options->like,
             "Copy the number of partitions, the replication factor and the settings of this topic. Other options "
             "override them.");
  create.flag("--if-not-exists", options->if_not_exists, "Skip topics that already exist");
  create.runs(create_topics, options);
}

}  // namespace kafka::cli
