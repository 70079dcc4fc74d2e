// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/backup/backup_reading.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/copy/copy_options.hpp"
#include "cli/commands/settings/cluster_reader.hpp"
#include "cli/commands/settings/file_writer.hpp"
#include "cli/commands/settings/yaml_tree.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli {
namespace backups {
namespace {

constexpr const char* copy_progress = copying::default_progress_topic;

void read_access(settings::cluster_reader& cluster) {
  auto quotas = std::async(std::launch::async, [&cluster] { return cluster.read_quotas(); });
  const error acls = cluster.read_acls();
  if (const error failure = acls && acls != broker_errc::security_disabled ? acls : quotas.get())
    throw failure.with_context("cannot save ACLs and quotas, which a backup of named topics omits");
  if (!acls) notice("brokers list only the topics that this user may describe");
}

/// cluster.yaml has only a topic's own settings, and another cluster may have other defaults.
std::string inherited_limits(settings::cluster_reader& cluster, const std::string& topic) {
  const auto& own = cluster.state.topics.at(topic).configs;
  copying::topic_settings effective;
  for (const auto& [key, policy] : copying::keeping_settings) {
    if (const auto value = own.contains(key) ? own.at(key).value : cluster.default_of(key)) effective[key] = *value;
  }
  std::string lines;
  for (const auto& [key, value] : copying::settings_to_inherit(effective)) {
    if (!own.contains(key)) lines.append(key).append("=").append(value) += '\n';
  }
  return lines;
}

void save(const backup_options& options, backup_writer& writer, context& work) {
  const auto began = std::chrono::steady_clock::now();
  admin_session admin(options.cluster, work.interrupted);
  std::vector<std::string> names =
      options.selects_topics() ? named_or_matching(admin, options.topics, options.pattern) : admin->list_topics();
  std::vector<std::string> with_records = names;
  if (std::erase(with_records, copy_progress) > 0)
    notice(copy_progress + std::string(": its records are left out, because they apply only to this cluster"));
  backup_reading reading(options, admin, with_records, began, work.interrupted);
  std::erase_if(names,
                [&](const std::string& name) { return name != copy_progress && !reading.topics.contains(name); });

  settings::cluster_reader cluster(admin, options.cluster.timeout, work.interrupted);
  if (!options.selects_topics()) read_access(cluster);
  reading.for_live_topics(names, std::bind_front(&settings::cluster_reader::read_topics, &cluster));
  for (auto& [name, topic] : reading.topics) {
    const auto& own = cluster.state.topics.at(name).configs;
    topic.is_compacted = (own.contains("cleanup.policy") ? own.at("cleanup.policy").value
                                                         : cluster.default_of("cleanup.policy")) != "delete";
  }
  reading.run(writer);

  std::erase_if(cluster.state.topics,
                [&](const auto& each) { return each.first != copy_progress && !reading.topics.contains(each.first); });
  if (options.selects_topics() && cluster.state.topics.empty()) throw std::runtime_error("no selected topic is left");
  std::string counts;
  for (const auto& [name, topic] : reading.topics) {
    writer.join(name + ".gz", topic.first_part, topic.partitions);
    writer.write(name + ".cfg",
                 inherited_limits(cluster, name) + (topic.id.is_zero() ? "" : id_line_of(topic.id) + '\n'));
    counts += name + ' ' + std::to_string(topic.records) + '\n';
  }
  const std::string yaml = settings::to_yaml(cluster.state);
  if (yaml.size() > settings::file_bytes_max)
    print_warning("backup", "cluster.yaml exceeds the 32 MiB that restore reads; save fewer topics in each backup");
  writer.write("cluster.yaml", yaml);
  writer.write("counts", counts);
  if (const std::string groups = to_lines(reading.groups); !groups.empty()) writer.write(groups_file, groups);
  writer.commit();
  for (const auto& [name, topic] : reading.topics) {
    notice(name + ": saved " + std::to_string(topic.records) + " records");
    if (topic.missed > 0)
      print_warning("backup", "up to " + std::to_string(topic.missed) + " records of " + name +
                                  " were deleted before they could be saved");
    if (topic.may_lack_keys)
      print_warning("backup", "keys of " + name +
                                  " may be missing, because it was written and compacted faster than it was read");
    if (topic.may_precede_groups)
      print_warning("backup", name + " may lack records that were written before the groups' offsets were committed, " +
                                  "because its ends could not be looked up again");
    if (topic.may_cut_transactions)
      print_warning("backup",
                    "transactions in " + name +
                        " may be saved in part, because its producers never paused or a broker did not respond");
  }
}

void back_up(const backup_options& options, context& work) {
  backup_writer writer(options.directory, work.interrupted);
  try {
    save(options, writer, work);
  } catch (...) {
    print_warning(work.interrupted ? "kafka-cli: backup: interrupted; nothing was saved, so run the command again"
                                   : "kafka-cli: backup: nothing was saved; resolve this error, and run it again:");
    throw;
  }
}

}  // namespace
}  // namespace backups

void declare_backup(command_set& program) {
  const shared_options<backups::backup_options> options;
  const command backup =
      program.add("backup", "Save topics with their records, groups, ACLs and quotas in a new directory",
                  "Examples:\n"
                  "  kafka-cli backup monday\n"
                  "  kafka-cli backup shop orders returns\n"
                  "The command waits 90 seconds, or --timeout, for an open transaction.\n");
  backups::declare_selection(backup, *options);
  backup.flag("--wait-for-groups", options->waits_for_groups,
              "Wait as long for groups and their offsets as for records, instead of about a second");
  backup.runs(backups::back_up, options, client_kind::consumer, backups::check_options);
}

}  // namespace kafka::cli
