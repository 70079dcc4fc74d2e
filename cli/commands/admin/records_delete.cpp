// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <map>
#include <set>

#include "cli/commands/commands.hpp"
#include "cli/commands/target_cluster.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/confirmation.hpp"
#include "cli/session/failures.hpp"
#include "cli/session/time_lookup.hpp"
#include "cli/session/topic_choice.hpp"
#include "cli/session/topic_offsets.hpp"
#include "cli/text/integer.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

struct records_delete_options {
  cluster_options cluster = {};
  topic_choice topic = {};
  /// One of the two; neither: all records.
  std::optional<std::int64_t> offset = {};
  std::optional<timestamp_ms> time = {};
  bool dry_run = false;
  bool yes = false;
};

/// The options as they were given.
struct records_delete_words {
  std::string topic = {};
  std::optional<std::string> before = {};
  bool all = false;
};

void finish_records_delete(records_delete_options& options, const records_delete_words& given) {
  options.topic = parse_topic_choice(given.topic);
  if (given.all == given.before.has_value()) throw usage_error("records delete requires either --before or --all");
  if (!given.before) return;
  options.offset = parse_count(*given.before);
  if (!options.offset) options.time = moment_of("--before", *given.before);
}

/// Up to where each partition loses its records. `failed` gets those of which that cannot be found out.
std::vector<records_before> ends_of(const records_delete_options& options, admin_session& admin,
                                    interrupts& interrupted, std::map<topic_partition, error>& failed) {
  std::vector<records_before> out;
  std::vector<topic_partition> partitions = partitions_of(admin, {options.topic});
  failed = without_leader(admin, {partitions.begin(), partitions.end()});
  std::erase_if(partitions, [&](const topic_partition& where) { return failed.contains(where); });
  if (options.offset) {
    for (const topic_partition& where : partitions) out.push_back({where, *options.offset});
    return out;
  }
  const auto look_up = [&](position sought) {
    std::vector<assignment> queries;
    queries.reserve(partitions.size());
    for (const topic_partition& where : partitions) queries.push_back({where.topic, where.partition, sought});
    std::vector<offset_result> offsets =
        list_checked_offsets(admin, options.cluster, interrupted, queries, time_check::for_deletion);
    for (const offset_result& each : offsets) {
      if (each.failure) failed.emplace(topic_partition{each.topic, each.partition}, each.failure);
    }
    return offsets;
  };
  // The ends come first: a record that arrives from here on is never deleted, however long the user thinks.
  const std::vector<offset_result> ends = look_up(position::newest());
  const std::vector<offset_result> found = options.time ? look_up(position::since(*options.time)) : ends;
  for (std::size_t index = 0; index < partitions.size(); ++index) {
    if (failed.contains(partitions[index])) continue;
    const std::int64_t offset = found.at(index).offset;
    out.push_back({partitions[index], offset < 0 ? ends.at(index).offset : std::min(offset, ends.at(index).offset)});
  }
  return out;
}

struct deletion_preview {
  /// As the leaders would respond.
  std::vector<deleted_records> outcomes = {};
  /// In offsets, of which transaction markers and compacted records have some.
  std::int64_t deleted = 0;
  std::int64_t stored = 0;
};

/// Moves the partitions whose loss cannot be counted from `wanted` to `failed`.
deletion_preview foresee(std::vector<records_before>& wanted, admin_session& admin,
                         std::map<topic_partition, error>& failed) {
  std::set<topic_partition> partitions;
  for (const records_before& one : wanted) partitions.insert(one.partition);
  const std::map<topic_partition, offset_bounds> logs = look_up_bounds(admin, partitions);
  deletion_preview out;
  for (const auto& [where, offset] : wanted) {
    const offset_bounds& log = logs.at(where);
    if (log.failure) {
      failed.emplace(where, log.failure);
    } else if (offset > log.newest) {
      failed.emplace(where, error(broker_errc::offset_out_of_range,
                                  to_string(where) + " ends before offset " + std::to_string(log.newest)));
    } else {
      out.outcomes.push_back({where, std::max(offset, log.oldest), {}});
      out.deleted += out.outcomes.back().oldest - log.oldest;
      out.stored += log.newest - log.oldest;
    }
  }
  std::erase_if(wanted, [&](const records_before& one) { return failed.contains(one.partition); });
  return out;
}

/// `the oldest records of 2 partition(s) of topic orders (40 of 731)`
std::string text_of_deletion(const records_delete_options& options, const deletion_preview& preview) {
  const bool all = (!options.offset && !options.time) || (preview.deleted > 0 && preview.deleted == preview.stored);
  return (all ? "all records of " : "the oldest records of ") + std::to_string(preview.outcomes.size()) +
         " partition(s) of topic " + options.topic.topic + " (" + std::to_string(preview.deleted) + " of " +
         std::to_string(preview.stored) + ")";
}

/// Why brokers delete no records of the topic. They themselves do not name the setting.
error only_compacted(const std::string& topic) {
  return {broker_errc::policy_violation,
          "cleanup.policy of topic " + topic + " is compact, but brokers delete records " +
              "only if the policy includes delete; adding it also deletes records older than " + "retention.ms"};
}

/// For a dry run. If the configuration cannot be read, nothing is said.
void check_policy(const std::string& topic, admin_session& admin) {
  error unknown;
  for (const config_description& description : admin->describe_configs({{.name = topic}}, unknown)) {
    for (const config_entry& one : description.entries) {
      if (one.name == "cleanup.policy" && one.value && one.value->find("delete") == std::string::npos)
        throw only_compacted(topic);
    }
  }
}

void show(std::vector<deleted_records> outcomes, const std::map<topic_partition, error>& failed, context& work) {
  for (const auto& [where, why] : failed) outcomes.push_back({where, -1, why});
  append_heading(work.out.text, {"topic", "partition", "oldest"});
  failures wrong;
  for (const deleted_records& one : outcomes) {
    if (!wrong.passes(one.failure)) continue;
    append_row(work.out.text,
               {one.partition.topic, std::to_string(one.partition.partition), text_of(known(one.oldest))});
  }
  wrong.end(work.out);
}

void delete_records(const records_delete_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  std::map<topic_partition, error> failed;
  std::vector<records_before> wanted = ends_of(options, admin, work.interrupted, failed);
  const deletion_preview preview = foresee(wanted, admin, failed);
  if (wanted.empty()) return show({}, failed, work);
  const std::string what = text_of_deletion(options, preview);
  if (options.dry_run) {
    check_policy(options.topic.topic, admin);
    notice(what + " would be deleted");
    notice("dry run: these would be the new earliest offsets");
    return show(preview.outcomes, failed, work);
  }
  if (options.yes) {
    notice("deleting " + what);
  } else {
    confirm("Delete " + what + "?", what + " would be deleted", work.interrupted,
            "pass --yes to confirm, or --dry-run to preview");
  }
  const std::vector<deleted_records> outcomes = admin->delete_records(wanted);
  // The topic's policy is the same for all partitions.
  if (std::any_of(outcomes.begin(), outcomes.end(),
                  [](const auto& one) { return one.failure == broker_errc::policy_violation; }))
    throw only_compacted(options.topic.topic);
  show(outcomes, failed, work);
}

constexpr const char* records_examples =
    "Examples:\n"
    "  kafka-cli records delete orders --before -48h --dry-run  preview only\n"
    "  kafka-cli records delete orders:0,2 --before 1000 --yes\n"
    "  kafka-cli records delete orders --all --yes\n";

}  // namespace

void declare_records_delete(command_set& program) {
  program.add_family("records", "Delete records from topics", records_examples);
  const shared_options<records_delete_options> options;
  const shared_options<records_delete_words> given;
  const command remove = program.add(
      "records delete", "Delete the oldest records of a topic. Columns: topic, partition, new earliest offset.",
      records_examples);
  remove.add("TOPIC,-t,--topic", given->topic, "Topic, optionally with partitions, such as orders:0,2").required();
  remove.add("--before", given->before,
             "Delete the records before this offset or time. A time can be 2026-11-24T08:15Z, @08:15 (today), -48h "
             "(48 hours ago), or @ followed by a Unix timestamp in seconds or milliseconds. The default time zone is "
             "UTC.");
  remove.flag("--all", given->all, "Delete all records");
  remove.flag("--dry-run", options->dry_run, "Show the new earliest offsets without deleting anything");
  remove.flag("--yes", options->yes, "Do not ask for confirmation");
  remove.runs(on_named_cluster<delete_records>, options, client_kind::admin,
              [given](records_delete_options& read) { finish_records_delete(read, *given); });
}

}  // namespace kafka::cli
