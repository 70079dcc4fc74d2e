// SPDX-License-Identifier: Apache-2.0
// The commands `groups delete` and `groups delete-offsets`.
#include <algorithm>

#include "base/syntax/words.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/target_cluster.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/confirmation.hpp"
#include "cli/session/failures.hpp"
#include "cli/session/share_groups.hpp"
#include "cli/session/topic_choice.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"

namespace kafka::cli {
namespace {

struct groups_delete_options {
  cluster_options cluster = {};
  std::vector<std::string> groups = {};
  bool yes = false;
};

void delete_groups(const groups_delete_options& options, context& work) {
  const std::string names = join_list(options.groups, ", ");
  if (!options.yes) {
    confirm("Delete " + names + " and all committed offsets?", names + " would be deleted with all committed offsets",
            work.interrupted);
  }
  admin_session admin(options.cluster, work.interrupted);
  failures wrong;
  for (const group_result& each : admin->delete_groups(options.groups)) {
    if (wrong.passes(each.failure)) notice("deleted group " + each.group_id);
  }
  wrong.end(work.out);
}

struct delete_offsets_options {
  cluster_options cluster = {};
  std::string group = {};
  std::vector<topic_choice> topics = {};
  bool yes = false;
  /// As they were given.
  std::vector<std::string> topic_texts = {};
};

bool is_chosen(const topic_partition& where, const std::vector<topic_choice>& chosen) {
  return std::any_of(chosen.begin(), chosen.end(), [&](const topic_choice& each) {
    const std::vector<std::int32_t>& some = each.partitions;
    return each.topic == where.topic &&
           (some.empty() || std::find(some.begin(), some.end(), where.partition) != some.end());
  });
}

std::vector<partition_result> forget_topics(admin_session& admin, const std::string& share_group,
                                            const std::vector<topic_partition>& partitions) {
  std::vector<std::string> topics(partitions.size());
  std::ranges::transform(partitions, topics.begin(), &topic_partition::topic);
  std::vector<partition_result> out;
  for (const topic_result& each : admin->delete_share_group_offsets(share_group, topics))
    out.push_back({partitions.at(out.size()), each.failure});
  return out;
}

void delete_offsets(const delete_offsets_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  const bool is_share = admin->describe_groups({options.group}).at(0).type == group_type::share;
  if (is_share &&
      std::ranges::any_of(options.topics, [](const topic_choice& each) { return !each.partitions.empty(); }))
    throw error(client_errc::invalid_argument,
                "group " + options.group + " is a share group, so offsets can only be deleted for whole topics");
  std::vector<topic_partition> partitions;
  for (const group_offset_result& each : stored_offsets(admin, options.group, is_share)) {
    if (is_chosen(each.stored.partition, options.topics)) partitions.push_back(each.stored.partition);
  }
  if (partitions.empty()) return notice("group " + options.group + " has no committed offsets for these partitions");
  const std::string what = "the offsets of group " + options.group + " for " + text_of(partitions);
  if (!options.yes) confirm("Delete " + what + "?", what + " would be deleted", work.interrupted);
  failures wrong;
  std::vector<topic_partition> deleted;
  for (const partition_result& each : is_share ? forget_topics(admin, options.group, partitions)
                                               : admin->delete_group_offsets(options.group, partitions)) {
    if (wrong.passes(each.failure)) deleted.push_back(each.partition);
  }
  if (!deleted.empty()) notice("deleted the offsets of group " + options.group + " for " + text_of(deleted));
  wrong.end(work.out);
}

void declare_groups_delete_offsets(command_set& program) {
  const shared_options<delete_offsets_options> options;
  const command remove =
      program.add("groups delete-offsets", "Delete a group's committed offsets for topics that it no longer reads",
                  "Examples:\n"
                  "  kafka-cli groups delete-offsets billing -t orders --yes\n"
                  "The cluster rejects the request if any member still subscribes to the topic.\n");
  remove.add("GROUP,-g,--group", options->group, "Group ID").required();
  remove
      .repeatable("-t,--topic", options->topic_texts,
                  "Topic, optionally with partitions, such as orders:0,2 (repeatable)")
      .required();
  remove.flag("--yes", options->yes, "Do not ask for confirmation");
  remove.runs(on_named_cluster<delete_offsets>, options, client_kind::admin,
              [](delete_offsets_options& read) { read.topics = parse_topic_choices(read.topic_texts); });
}

}  // namespace

void declare_groups_delete(command_set& program) {
  const shared_options<groups_delete_options> options;
  const command remove =
      program.add("groups delete", "Delete groups and their committed offsets. The groups must have no members.",
                  "Examples:\n"
                  "  kafka-cli groups delete billing --yes\n"
                  "The exit code is 1 if any group could not be deleted.\n");
  remove.add("GROUP,-g,--group", options->groups, "Group IDs").required();
  remove.flag("--yes", options->yes, "Do not ask for confirmation");
  remove.runs(on_named_cluster<delete_groups>, options);
  declare_groups_delete_offsets(program);
}

}  // namespace kafka::cli
