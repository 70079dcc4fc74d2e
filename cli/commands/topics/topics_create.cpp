// SPDX-License-Identifier: Apache-2.0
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
};

void create_topics(const topics_create_options& options, context& work) {
  std::vector<std::pair<std::string, std::string>> configs;
  configs.reserve(options.configs.size());
  for (const std::string& each : options.configs) configs.push_back(parse_setting("--config: ", each));
  std::vector<new_topic> wanted;
  for (const std::string& name : options.topics) {
    new_topic& one = wanted.emplace_back();
    one.name = name;
    one.partitions = options.partitions;
    one.replication_factor = options.replication_factor;
    one.configs = configs;
  }
  admin_session admin(options.cluster, work.interrupted);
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

void declare_topics_create(command_set& program) {
  const shared_options<topics_create_options> options;
  const command create =
      program.add("topics create", "Create topics and wait until they are ready to use",
                  "Examples:\n"
                  "  kafka-cli topics create orders --partitions 6 --replication-factor 3 --config retention.ms=1h\n");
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
  create.flag("--if-not-exists", options->if_not_exists, "Skip topics that already exist");
  create.runs(create_topics, options);
}

}  // namespace kafka::cli
