// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/commands.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/failures.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli {
namespace {

struct topics_add_partitions_options {
  cluster_options cluster = {};
  std::string topic = {};
  std::int32_t count = 0;
  bool dry_run = false;
};

void add_partitions(const topics_add_partitions_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  throw_failure(admin->create_partitions({{options.topic, options.count, {}}}, options.dry_run));
  if (options.dry_run) {
    notice("the cluster would accept this change; nothing was changed");
    return;
  }
  notice("topic " + options.topic + " has " + std::to_string(options.count) +
         " partitions; existing keys may now map to different partitions");
}

}  // namespace

void declare_topics_add_partitions(command_set& program) {
  const shared_options<topics_add_partitions_options> options;
  const command add = program.add(
      "topics add-partitions", "Increase the number of partitions of a topic",
      "Examples:\n"
      "  kafka-cli topics add-partitions orders 12\n"
      "The number of partitions cannot be reduced later. Existing records stay in their current partitions.\n");
  add.add("NAME,-t,--topic", options->topic, "Topic name").required();
  add.add("COUNT", options->count, "New total number of partitions").required().whole_from(1);
  add.flag("--dry-run", options->dry_run, "Validate the change without applying it");
  add.runs(add_partitions, options);
}

}  // namespace kafka::cli
