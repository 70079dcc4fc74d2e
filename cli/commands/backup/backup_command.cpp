// SPDX-License-Identifier: Apache-2.0
#include "base/syntax/phrases.hpp"
#include "cli/commands/backup/backup_reading.hpp"
#include "cli/commands/backup/saved_settings.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/copy/copy_options.hpp"
#include "cli/commands/settings/cluster_reader.hpp"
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

void report_gaps(const backup_reading& reading, settings::problem_log& problems) {
  for (const std::string& each : reading.gaps) problems.add(each);
  for (const auto& [name, topic] : reading.topics) {
    if (topic.missed > 0)
      problems.add("up to " + std::to_string(topic.missed) + " records of " + name +
                   " were deleted before they could be saved");
    if (topic.may_precede_groups)
      problems.add(name + " may lack records that were written before the groups' offsets were committed, " +
                   "because its ends could not be looked up again");
  }
  if (const std::vector<topic_partition> outrun = reading.outrun(); !outrun.empty())
    problems.add(compacted_ends::describe(outrun));
}

/// This is no failure: the backup has all that was committed before its start, and exactly-once jobs never pause.
void warn_of_cut_transactions(const backup_reading& reading) {
  constexpr std::size_t named_max = 5;
  std::vector<std::string> names;
  for (const auto& [name, topic] : reading.topics) {
    if (topic.may_cut_transactions) names.push_back(name);
  }
  if (names.empty()) return;
  print_warning("backup", "transactions in " + join_first(names, named_max) +
                              " that were committed after the start of the backup may be saved in part; for whole "
                              "transactions, pause the producers");
}

/// Adds what the saved directory lacks to `problems`.
void save(const backup_options& options, backup_writer& writer, context& work, settings::problem_log& problems) {
  admin_session admin(options.cluster, work.interrupted);
  std::vector<std::string> names =
      options.selects_topics() ? named_or_matching(admin, options.topics, options.pattern) : admin->list_topics();
  std::vector<std::string> with_records = names;
  if (std::erase(with_records, copy_progress) > 0)
    notice(copy_progress + std::string(": its records are left out, because they apply only to this cluster"));
  backup_reading reading(options, admin, with_records, work.interrupted);
  std::erase_if(names,
                [&](const std::string& name) { return name != copy_progress && !reading.topics.contains(name); });

  settings::cluster_reader cluster(admin, options.cluster.timeout, work.interrupted);
  if (!options.selects_topics()) read_access(cluster);
  reading.for_live_topics(names, std::bind_front(&settings::cluster_reader::read_topics, &cluster));
  for (const auto& [name, topic] : reading.topics) {
    const auto& own = cluster.state.topics.at(name).configs;
    const auto policy =
        own.contains("cleanup.policy") ? own.at("cleanup.policy").value : cluster.default_of("cleanup.policy");
    reading.note_policy(name, policy != "delete");
  }
  const std::string quotas = take_other_quotas(cluster.state);
  for (const acl_binding& each : take_unknown_acls(cluster.state))
    reading.gaps.push_back("the ACL " + to_string(each) + " is not saved, because cluster.yaml cannot express it");
  std::string yaml = to_settings_file(cluster.state);
  reading.run(writer);

  const auto is_deleted = [&](const auto& each) {
    return each.first != copy_progress && !reading.topics.contains(each.first);
  };
  if (std::erase_if(cluster.state.topics, is_deleted) > 0) yaml = to_settings_file(cluster.state);
  if (options.selects_topics() && cluster.state.topics.empty()) throw std::runtime_error("no selected topic is left");
  std::string counts;
  for (const auto& [name, topic] : reading.topics) {
    writer.join(name + ".gz", topic.first_part, topic.partitions);
    writer.write(name + ".cfg",
                 inherited_limits(cluster, name) + (topic.id.is_zero() ? "" : id_line_of(topic.id) + '\n'));
    counts += name + ' ' + std::to_string(topic.records) + '\n';
  }
  for (const auto& [file, lines] : {std::pair(groups_file, to_lines(reading.groups)), std::pair(quotas_file, quotas)}) {
    if (lines.empty()) continue;
    writer.write(file, lines);
    announce(yaml, file, lines);
  }
  writer.write("cluster.yaml", yaml);
  writer.write("counts", counts);
  writer.commit(problems);
  for (const auto& [name, topic] : reading.topics)
    notice(name + ": saved " + std::to_string(topic.records) + " records");
  warn_of_cut_transactions(reading);
  report_gaps(reading, problems);
}

void back_up(const backup_options& options, context& work) {
  backup_writer writer(options.directory, work.interrupted);
  settings::problem_log problems;
  try {
    save(options, writer, work, problems);
  } catch (...) {
    print_warning(work.interrupted ? "kafka-cli: backup: interrupted; nothing was saved, so run the command again"
                                   : "kafka-cli: backup: nothing was saved; resolve this error, and run it again:");
    throw;
  }
  if (problems) throw std::runtime_error(problems.summary() + "; " + options.directory + " has everything else");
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
                  "The command waits 90 seconds, or --timeout, for a broker or an open transaction.\n"
                  "If something is missing, it keeps the directory, and exits with 1.\n");
  backups::declare_selection(backup, *options);
  const option waits = backup.flag("--wait-for-groups", options->waits_for_groups,
                                   "Wait as long for groups and their offsets as for records. This is the default");
  backup.flag("--no-wait-for-groups", options->omits_groups, "Save no groups").excludes(waits);
  backup.runs(backups::back_up, options, client_kind::consumer, backups::check_options);
}

}  // namespace kafka::cli
