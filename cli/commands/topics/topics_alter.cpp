// SPDX-License-Identifier: Apache-2.0
#include <set>
#include <utility>

#include "cli/commands/admin/reassignment_plan.hpp"
#include "cli/commands/admin/replica_moves.hpp"
#include "cli/commands/admin/setting.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/target_cluster.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/failures.hpp"
#include "cli/session/topic_choice.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

struct topics_alter_options {
  cluster_options cluster = {};
  std::vector<std::string> topics = {};
  std::optional<std::string> pattern = {};
  /// 0: as it is.
  std::int32_t partitions = 0;
  std::int32_t replication_factor = 0;
  /// `key=value`, or `key=` for the default.
  std::vector<std::string> configs = {};
  bool dry_run = false;
};

std::vector<config_change> config_changes_of(const std::vector<std::string>& texts) {
  std::vector<config_change> out;
  for (const std::string& text : texts) {
    const auto [key, value] = parse_setting("--config: ", text);
    out.push_back({key, value, value.empty() ? config_change::operation::unset : config_change::operation::set});
  }
  return out;
}

/// The topics to change, and what became of them.
struct altered_topics {
  const topics_alter_options& options;
  std::vector<std::string> names;
  /// Those that did not take every change.
  std::set<std::string> refused = {};
  failures wrong = {};

  void note(const std::string& topic, const error& failure) {
    if (failure) refused.insert(topic);
    wrong.add(failure);
  }
};

void change_configs(admin_session& admin, altered_topics& topics) {
  const std::vector<config_change> changes = config_changes_of(topics.options.configs);
  if (changes.empty()) return;
  std::vector<config_alteration> alterations;
  for (const std::string& topic : topics.names) {
    config_alteration& one = alterations.emplace_back();
    one.resource = {config_resource::kind::topic, topic};
    one.changes = changes;
  }
  for (const config_result& each : admin->alter_configs(alterations, topics.options.dry_run))
    topics.note(each.resource.name, each.failure);
}

void change_partitions(admin_session& admin, altered_topics& topics) {
  if (topics.options.partitions == 0) return;
  std::vector<new_partitions> wanted;
  wanted.reserve(topics.names.size());
  for (const std::string& topic : topics.names) wanted.push_back({topic, topics.options.partitions, {}});
  for (const topic_result& each : admin->create_partitions(wanted, topics.options.dry_run))
    topics.note(each.name, each.failure);
}

void change_replicas(admin_session& admin, altered_topics& topics) {
  if (topics.options.replication_factor == 0) return;
  std::vector<topic_description> described = describe_after_moves(admin, "topics alter", topics.names);
  for (const topic_description& each : described) topics.note(each.name, each.failure);
  std::erase_if(described, [](const topic_description& each) { return static_cast<bool>(each.failure); });
  const auto plan = changes_of(plan_replication_factor(described, admin->describe_cluster().brokers,
                                                       static_cast<std::size_t>(topics.options.replication_factor)),
                               described);
  report_copies(admin, plan, replicas_before(plan, described, {}));
  if (topics.options.dry_run) {
    std::vector<topic_partition> moved;
    moved.reserve(plan.size());
    for (const replica_placement& each : plan) moved.push_back(each.partition);
    notice(std::to_string(plan.size()) + " partition(s) would be reassigned: " + text_of(moved));
    return;
  }
  for (const partition_result& each : start_reassignments(admin, plan)) topics.note(each.partition.topic, each.failure);
  if (!plan.empty()) notice("replicas are being moved; use kafka-cli reassign status to follow the progress");
}

/// Before anything else is changed.
void check_replication_factor(admin_session& admin, std::int32_t wanted) {
  if (wanted == 0) return;
  const std::size_t brokers = admin->describe_cluster().brokers.size();
  if (std::cmp_greater(wanted, brokers)) {
    throw usage_error("--replication-factor " + std::to_string(wanted) + " exceeds the number of brokers, which is " +
                      std::to_string(brokers));
  }
}

void alter_topics(const topics_alter_options& options, context& work) {
  if (options.partitions == 0 && options.replication_factor == 0 && options.configs.empty())
    throw usage_error("topics alter requires --partitions, --replication-factor or --config");
  const auto alter = [&](context&) {
    admin_session admin(options.cluster, work.interrupted);
    altered_topics topics{options, named_or_matching(admin, options.topics, options.pattern)};
    check_replication_factor(admin, options.replication_factor);
    if (options.pattern && !options.dry_run) notice("changing " + text_of_topics(topics.names));
    change_configs(admin, topics);
    change_partitions(admin, topics);
    change_replicas(admin, topics);
    std::erase_if(topics.names, [&](const std::string& name) { return topics.refused.contains(name); });
    if (!topics.names.empty()) {
      const std::string changed = text_of_topics(topics.names);
      notice(options.dry_run ? "the cluster would accept this change for " + changed + "; nothing was changed"
                             : "changed " + changed);
    }
    topics.wrong.end(work.out);
  };
  if (options.dry_run) return alter(work);
  run_on_named_cluster(options.cluster, work, alter);
}

}  // namespace

void declare_topics_alter(command_set& program) {
  const shared_options<topics_alter_options> options;
  const command alter =
      program.add("topics alter", "Change the partition count, replication factor or configuration of topics",
                  "Examples:\n"
                  "  kafka-cli topics alter orders --replication-factor 3\n"
                  "  kafka-cli topics alter orders returns --partitions 12 --config retention.ms=1h\n"
                  "  kafka-cli topics alter --pattern 'team-.*' --config retention.ms=5d --dry-run\n"
                  "  kafka-cli topics alter orders --config retention.ms=  restore the default\n");
  alter.add("NAME,-t,--topic", options->topics, "Topic names");
  alter.add("--pattern", options->pattern, "Select all topics whose full name matches this regular expression");
  alter.add("--partitions", options->partitions, "New total number of partitions, which can only be increased")
      .whole_from(1);
  alter
      .add("--replication-factor", options->replication_factor,
           "Add or remove replicas until each partition has this many")
      .whole_from(1);
  alter.repeatable(
      "--config", options->configs,
      "Set a topic property, as key=value (repeatable). Keys ending in .ms also accept durations such as 7d. "
      "An empty value restores the default.");
  alter.flag("--dry-run", options->dry_run, "List the topics and validate the changes without applying them");
  alter.runs(alter_topics, options, client_kind::admin,
             [](topics_alter_options& read) { check_names_or_pattern(read.topics, read.pattern); });
}

}  // namespace kafka::cli
