// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <map>
#include <set>

#include "cli/commands/commands.hpp"
#include "cli/commands/groups/offset_reset_plan.hpp"
#include "cli/commands/groups/stopped_group.hpp"
#include "cli/commands/target_cluster.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/failures.hpp"
#include "cli/session/time_lookup.hpp"
#include "cli/session/topic_choice.hpp"
#include "cli/session/topic_offsets.hpp"
#include "cli/text/escapes.hpp"
#include "cli/text/files/input_file.hpp"
#include "cli/text/files/offsets_file.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

using kind = reset_target::kind;
using resets = std::vector<partition_reset>;

struct groups_reset_options {
  cluster_options cluster = {};
  std::string group = {};
  reset_target target = {};
  /// For reset_target::kind::file.
  std::string file = {};
  std::vector<topic_choice> topics = {};
  /// All partitions for which the group has committed offsets.
  bool all_topics = false;
  /// Only needed for a group that does not exist yet.
  bool is_share = false;
  bool yes = false;
  /// Print what Kafka's own tool exports: topic,partition,offset.
  bool csv = false;
  bool json = false;
};

std::string read_all(const std::string& file, const interrupts& interrupted) {
  input_file source(file, interrupted.stop());
  std::string text;
  char piece[4096];
  while (const std::size_t count = source.read(piece, sizeof piece)) text.append(piece, count);
  if (source.stopped()) throw error(client_errc::closed, "interrupted while reading " + source.name());
  return text;
}

/// Leaves the offsets that are meant for the group: its own and those without a group, or else those of the only group
/// that the file is about.
void keep_meant(std::vector<file_offset>& offsets, const groups_reset_options& options) {
  const auto is_meant = [&](const file_offset& each) {
    return each.group.empty() || each.group == options.group || each.group == visible(options.group);
  };
  if (std::any_of(offsets.begin(), offsets.end(), is_meant)) {
    std::erase_if(offsets, [&](const file_offset& each) { return !is_meant(each); });
    return;
  }
  std::set<std::string> groups;
  for (const file_offset& each : offsets) groups.insert(each.group);
  if (groups.size() == 1) return notice("using the offsets of group " + *groups.begin());
  throw error(client_errc::invalid_argument,
              shown_name(options.file) + " contains offsets of " + std::to_string(groups.size()) +
                  " groups, but none of group " + options.group +
                  "; to copy offsets from another group, the file must contain only that group");
}

resets from_file(const groups_reset_options& options, const interrupts& interrupted) {
  std::vector<file_offset> offsets = parse_offsets_file(read_all(options.file, interrupted));
  if (offsets.empty()) throw error(client_errc::invalid_argument, "no offsets found in " + shown_name(options.file));
  keep_meant(offsets, options);
  std::map<topic_partition, partition_reset> by_partition;
  for (const file_offset& each : offsets) {
    partition_reset one{.where = each.where};
    one.sought = each.offset;
    by_partition[each.where] = one;
  }
  resets out;
  for (auto& [where, one] : by_partition) out.push_back(std::move(one));
  return out;
}

/// The partitions to reset, with what is stored for each.
resets chosen(const groups_reset_options& options, bool is_share, admin_session& admin, const interrupts& interrupted) {
  const std::map<topic_partition, std::int64_t> before = offsets_before(admin, options.group, is_share);
  resets out;
  if (options.target.what == kind::file) {
    out = from_file(options, interrupted);
  } else if (options.all_topics) {
    for (const auto& [where, offset] : before) out.push_back({.where = where});
  } else {
    for (topic_partition& where : partitions_of(admin, options.topics)) out.push_back({.where = std::move(where)});
  }
  for (partition_reset& each : out) {
    const auto found = before.find(each.where);
    if (found != before.end()) each.before = known(found->second);
  }
  return out;
}

/// Gives partitions without a leader their failure. Returns whether all have a leader.
bool check_leaders(admin_session& admin, resets& partitions) {
  std::set<topic_partition> names;
  for (const partition_reset& each : partitions) names.insert(each.where);
  const std::map<topic_partition, error> unled = without_leader(admin, names);
  for (partition_reset& each : partitions) {
    if (const auto found = unled.find(each.where); found != unled.end()) each.failure = found->second;
  }
  return unled.empty();
}

void look_up(admin_session& admin, const cluster_options& cluster, interrupts& interrupted, resets& partitions,
             position from, std::int64_t partition_reset::* to) {
  std::vector<assignment> queries;
  std::vector<partition_reset*> asked;
  for (partition_reset& each : partitions) {
    if (each.failure) continue;
    queries.push_back({each.where.topic, each.where.partition, from});
    asked.push_back(&each);
  }
  const auto offsets = list_checked_offsets(admin, cluster, interrupted, queries);
  for (std::size_t index = 0; index < asked.size(); ++index) {
    asked[index]->*to = offsets.at(index).offset;
    asked[index]->failure = offsets[index].failure;
  }
}

/// An offset of a file that is beyond the log belongs to another log. The nearest valid one would skip all records.
/// Gives such partitions their failure, and returns whether there is none.
bool check_within_logs(resets& partitions) {
  bool all_within = true;
  for (partition_reset& each : partitions) {
    if (each.failure || each.sought <= each.after) continue;
    each.failure = {client_errc::invalid_argument, to_string(each.where) + " ends at offset " +
                                                       std::to_string(each.after) + ", before " +
                                                       std::to_string(each.sought)};
    all_within = false;
  }
  return all_within;
}

/// Quotes a field only if needed, as Kafka's own tool does.
std::string csv_field(const std::string& text) {
  if (text.find_first_of(",\"\r\n") == std::string::npos) return text;
  std::string out = "\"";
  for (const char letter : text) {
    if (letter == '"') out += '"';
    out += letter;
  }
  return out + '"';
}

void append_reset(std::string& out, const groups_reset_options& options, bool stored, const partition_reset& one) {
  if (options.csv) {
    out +=
        csv_field(one.where.topic) + ',' + std::to_string(one.where.partition) + ',' + std::to_string(one.after) + '\n';
    return;
  }
  append_line(out, options.json,
              {{"group", options.group},
               {"topic", one.where.topic},
               {"partition", one.where.partition},
               {"before", one.before},
               {"after", one.after},
               {"stored", stored}});
}

void reset_offsets(const groups_reset_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  const bool is_share = check_idle(admin, options.group) == group_type::share || options.is_share;
  resets partitions = chosen(options, is_share, admin, work.interrupted);
  // Whoever continues at the new offsets wants all of them, and a leader will be back. What does not exist will not.
  const bool all_led = check_leaders(admin, partitions);
  look_up(admin, options.cluster, work.interrupted, partitions, position::oldest(), &partition_reset::oldest);
  look_up(admin, options.cluster, work.interrupted, partitions, position::newest(), &partition_reset::newest);
  if (options.target.what == kind::time)
    look_up(admin, options.cluster, work.interrupted, partitions, position::since(options.target.value),
            &partition_reset::sought);
  for (partition_reset& each : partitions) plan_reset(options.target, each);
  const bool all_within = options.target.what != kind::file || check_within_logs(partitions);
  const bool stored = options.yes && all_led && all_within;
  if (stored) store_resets(admin, options.group, is_share, partitions);
  failures wrong;
  std::string& out = work.out.text;
  if (!options.csv && !options.json) append_heading(out, {"group", "topic", "partition", "before", "after"});
  for (const partition_reset& each : partitions) {
    if (!wrong.passes(each.failure)) continue;
    if (each.clamped)
      notice(to_string(each.where) + ": the offset is out of range; using the nearest valid offset, " +
             std::to_string(each.after));
    append_reset(out, options, stored, each);
    work.out.step();
  }
  if (partitions.empty()) notice("nothing to reset");
  if (!all_led) {
    wrong.add({client_errc::invalid_state,
               "no offsets were committed because a partition has no leader; use -t TOPIC:0,2 to select the other "
               "partitions"});
  } else if (!all_within) {
    wrong.add({client_errc::invalid_argument,
               "no offsets were committed because one is beyond the end of its partition; offsets of one topic do not "
               "apply to its copy, but kafka-cli copy --groups translates them"});
  } else if (!options.yes && !partitions.empty()) {
    notice("dry run: no offsets were committed; pass --yes to commit them");
  }
  wrong.end(work.out);
}

/// The options for the target and for the partitions, as they were given.
struct reset_words {
  bool earliest = false;
  bool latest = false;
  bool current = false;
  std::optional<std::int64_t> offset = {};
  std::optional<std::int64_t> shift = {};
  std::optional<std::string> datetime = {};
  std::optional<std::string> duration = {};
  std::optional<std::string> file = {};
  std::vector<std::string> topics = {};
  bool dry_run = false;
};

reset_target target_of(const reset_words& given) {
  std::vector<reset_target> targets;
  if (given.earliest) targets.push_back({kind::earliest, 0});
  if (given.latest) targets.push_back({kind::latest, 0});
  if (given.current) targets.push_back({kind::current, 0});
  if (given.offset) targets.push_back({kind::offset, *given.offset});
  if (given.shift) targets.push_back({kind::shift, *given.shift});
  if (given.datetime) targets.push_back({kind::time, moment_of("--to-datetime", *given.datetime)});
  if (given.duration) {
    const auto ago = parse_duration(*given.duration);
    if (!ago)
      throw usage_error("--by-duration: \"" + *given.duration + "\" is not a duration such as 48h, 7d or PT30M");
    targets.push_back({kind::time, std::max<timestamp_ms>(0, wall_clock_now() - ago->count())});
  }
  if (given.file) targets.push_back({kind::file, 0});
  if (targets.size() != 1) {
    throw usage_error(
        "reset-offsets requires exactly one of --to-earliest, --to-latest, --to-current, --to-offset, "
        "--shift-by, --to-datetime, --by-duration or --from-file");
  }
  return targets.front();
}

void finish_reset(groups_reset_options& options, const reset_words& given) {
  options.target = target_of(given);
  options.topics = parse_topic_choices(given.topics);
  options.file = given.file.value_or("");
  const int choices = (options.topics.empty() ? 0 : 1) + (options.all_topics ? 1 : 0) + (given.file ? 1 : 0);
  if (choices != 1) {
    throw usage_error(
        given.file ? "--from-file cannot be used with --topic or --all-topics, because the file selects the partitions"
                   : "reset-offsets requires either --topic or --all-topics");
  }
  if (options.csv && options.json) throw usage_error("--csv and --json cannot be used together");
}

/// Declares the options for the target. Exactly one is required.
void declare_targets(const command& reset, reset_words& given) {
  constexpr const char* heading = "Target (choose one)";
  reset.flag("--to-earliest", given.earliest, "Reset to the earliest offset").under(heading);
  reset.flag("--to-latest", given.latest, "Reset to the latest offset").under(heading);
  reset.flag("--to-current", given.current, "Keep the committed offset, or use the latest offset if there is none")
      .under(heading);
  reset.add("--to-offset", given.offset, "Reset to this offset").whole().under(heading);
  reset.add("--shift-by", given.shift, "Move forward by this many offsets, or backward if the number is negative")
      .whole()
      .under(heading);
  reset
      .add("--to-datetime", given.datetime,
           "Reset to the first record at or after this time: 2026-11-24T08:15:00Z, 08:15 (today), -48h (48 hours "
           "ago), or a Unix timestamp in seconds or milliseconds. The default time zone is UTC.")
      .under(heading);
  reset
      .add("--by-duration", given.duration,
           "Reset to the first record that is no older than this duration, such as 48h, 7d, 1h30m, PT30M or P1DT12H")
      .under(heading);
  reset
      .add("--from-file", given.file,
           "Read the offsets from this file, or - for standard input. Each line is topic,partition,offset or "
           "group,topic,partition,offset. You can also use the output of 'groups lag', 'groups reset-offsets' or "
           "'offsets', even after saving it from a spreadsheet. The offsets may come from a different group.")
      .under(heading);
}

}  // namespace

void declare_groups_reset(command_set& program) {
  const shared_options<groups_reset_options> options;
  const shared_options<reset_words> given;
  const command reset = program.add(
      "groups reset-offsets",
      "Reset the committed offsets of a group that has no members. Columns: group, topic, partition, old "
      "offset, new offset.",
      "Examples:\n"
      "  kafka-cli groups reset-offsets billing --all-topics --to-earliest  preview only\n"
      "  kafka-cli groups reset-offsets billing -t orders:0,2 --shift-by -100 --yes\n"
      "  kafka-cli groups reset-offsets billing --all-topics --to-current --csv > kept.csv\n"
      "  kafka-cli groups reset-offsets billing --from-file kept.csv --yes\n"
      "  kafka-cli groups lag billing | kafka-cli groups reset-offsets copy --from-file - --yes\n"
      "If an offset is out of range, the command uses the nearest valid offset and prints a notice. Nothing "
      "is committed unless you pass --yes.\n");
  reset.add("GROUP,-g,--group", options->group, "Group ID. The group is created if it does not exist.").required();
  reset.repeatable("-t,--topic", given->topics, "Topic, optionally with partitions, such as orders:0,2 (repeatable)");
  reset.flag("--all-topics", options->all_topics, "Reset all partitions for which the group has committed offsets");
  reset.flag("--share", options->is_share, "If the group does not exist, create it as a share group");
  declare_targets(reset, *given);
  reset.flag("--yes,--execute", options->yes, "Commit the new offsets. Without this option, they are only printed.")
      .excludes(reset.flag("--dry-run", given->dry_run, "Print the new offsets without committing them (the default)"));
  reset.flag("--csv,--export", options->csv,
             "Print topic,partition,offset lines, as accepted by --from-file and kafka-consumer-groups.sh");
  reset.flag("--json", options->json, "Print one JSON object per line");
  reset.runs(on_named_cluster<reset_offsets>, options, client_kind::admin,
             [given](groups_reset_options& read) { finish_reset(read, *given); });
}

}  // namespace kafka::cli
