// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/commands.hpp"
#include "cli/commands/target_cluster.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/confirmation.hpp"
#include "cli/session/failures.hpp"
#include "cli/session/topic_choice.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli {
namespace {

struct topics_delete_options {
  cluster_options cluster;
  std::vector<std::string> topics;
  std::optional<std::string> pattern = {};
  bool if_exists = false;
  bool dry_run = false;
  bool yes = false;
};

void delete_topics(const topics_delete_options& options, context& work) {
  std::vector<std::string> topics;
  {
    // If there is no such topic, fails before it asks anything.
    admin_session admin(options.cluster, work.interrupted);
    topics = named_or_matching(admin, options.topics, options.pattern);
    for (const topic_description& each : admin->describe_topics(topics)) {
      if (each.failure != broker_errc::unknown_topic_or_partition) continue;
      if (!options.if_exists) throw error(each.failure);
      std::erase(topics, each.name);
    }
  }
  if (topics.empty()) return notice("no such topic; nothing was deleted");
  const std::string what = text_of_topics(topics);
  if (options.dry_run) return notice("dry run: this would delete " + what);
  run_on_named_cluster(options.cluster, work, [&](context& with) {
    if (!options.yes)
      confirm("Delete " + what + " with all records?", what + " would be deleted with all records", with.interrupted);
    admin_session admin(options.cluster, with.interrupted);
    failures wrong;
    for (const topic_result& each : admin->delete_topics(topics)) {
      if (wrong.passes(each.failure)) notice("deleted topic " + each.name);
    }
    wrong.end(with.out);
  });
}

}  // namespace

void declare_topics_delete(command_set& program) {
  const shared_options<topics_delete_options> options;
  const command remove = program.add("topics delete", "Delete topics and all their records",
                                     "Examples:\n"
                                     "  kafka-cli topics delete orders --yes\n"
                                     "  kafka-cli topics delete --pattern 'test-.*' --dry-run\n");
  remove.add("NAME,-t,--topic", options->topics, "Topic names");
  remove.add("--pattern", options->pattern, "Select all topics whose full name matches this regular expression");
  remove.flag("--if-exists", options->if_exists, "Skip topics that do not exist");
  remove.flag("--dry-run", options->dry_run, "List the topics without deleting them");
  remove.flag("--yes", options->yes, "Do not ask for confirmation");
  remove.runs(delete_topics, options, client_kind::admin,
              [](topics_delete_options& read) { check_names_or_pattern(read.topics, read.pattern); });
}

}  // namespace kafka::cli
