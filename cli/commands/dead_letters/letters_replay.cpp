// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <set>

#include "base/keys_of.hpp"
#include "base/syntax/phrases.hpp"
#include "base/syntax/words.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/dead_letters/replay_plan.hpp"
#include "cli/commands/dead_letters/replay_writer.hpp"
#include "cli/commands/target_cluster.hpp"
#include "cli/session/confirmation.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace letters {
namespace {

using partition_counts = std::map<topic_partition, std::int64_t>;

/// The group that all letters name, also those that were replayed. Throws usage_error if there are several.
std::string only_group(const letter_topic& topic) {
  constexpr std::size_t named_max = 10;
  std::set<std::string, std::less<>> groups;
  topic.read(topic.spans(), [&groups](const record_view&, const std::optional<letter>& found) {
    if (found && groups.size() < named_max && !groups.contains(found->group)) groups.emplace(found->group);
  });
  if (groups.size() <= 1) return groups.empty() ? std::string() : *groups.begin();
  const auto shown = [](const std::string& group) { return group.empty() ? "'' for those that name none" : group; };
  throw usage_error("the letters come from several groups, so choose one with --group, such as " +
                    join_list(groups, ", ", shown));
}

/// The groups that have an offset in one of these partitions.
class group_search {
 public:
  group_search(admin_session& admin, const partition_counts& partitions) : partitions_(partitions) {
    const group_list all = admin->list_groups();
    for (const broker_failure& each : all.failures) note(each.failure);
    std::vector<group_query> queries;
    std::vector<std::string> share_groups;
    for (const group_listing& each : all.groups) {
      if (each.type == group_type::share) {
        share_groups.push_back(each.group_id);
      } else {
        queries.push_back({each.group_id, keys_of(partitions)});
      }
    }
    for (const group_offsets& group : admin->list_group_offsets(queries)) add(group);
    for (const share_group_offsets& group : admin->list_share_group_offsets(share_groups)) add(group);
  }

  std::set<std::string> found;
  /// Why some may be missing.
  error gap;

 private:
  void note(const error& failure) {
    if (failure) gap = failure;
  }
  void add(const group_offsets& group) {
    note(group.failure);
    for (const group_offset_result& each : group.offsets) {
      note(each.failure);
      if (each.stored.offset >= 0) found.insert(group.group_id);
    }
  }
  void add(const share_group_offsets& group) {
    note(group.failure);
    for (const share_offset& each : group.offsets) {
      if (partitions_.contains(each.partition)) found.insert(group.group_id);
    }
  }

  const partition_counts& partitions_;
};

void print_replay(const replay_options& options, const std::string& group, const partition_counts& counts,
                  admin_session& admin, context& work) {
  if (!options.json) append_heading(work.out.text, {"topic", "partition", "letters"});
  for (const auto& [where, count] : counts)
    append_line(work.out.text, options.json,
                {{"topic", where.topic}, {"partition", where.partition}, {"letters", count}});
  work.out.flush();

  group_search readers(admin, counts);
  readers.found.erase(group);
  if (!readers.found.empty())
    print_warning(work.command, "these groups will also get the records again: " + join_list(readers.found, ", "));
  if (readers.gap) print_warning(work.command, "further groups may get the records again: " + readers.gap.message());
  notice("the records will follow newer records of their keys; if that order matters, use dead-letters rewind");
}

/// The part of the planned spans that is still unsent, once no other run can commit.
partition_spans claim(const partition_spans& planned, const replay_progress& progress, admin_session& admin) {
  partition_spans spans = progress.unsent(admin, true);
  for (const auto& [where, span] : spans) {
    if (span.from >= planned.at(where).from) continue;
    throw error(client_errc::invalid_state, "group " + progress.name() + " was moved back after the plan was made");
  }
  return spans;
}

void send_spans(const letter_topic& topic, const partition_spans& spans, replay_plan& plan, replay_writer& writer) {
  for (const auto& [where, span] : spans) writer.advance(where, span.from);
  topic_partition read{topic.name(), 0};
  topic.read(spans, [&](const record_view& record, const std::optional<letter>& found) {
    if (const std::optional<message> again = plan.select(record, found)) writer.send(*again);
    read.partition = record.partition();
    writer.advance(read, record.offset() + 1);
    if (writer.is_commit_due()) writer.commit();
  });
  for (const auto& [where, span] : spans) writer.advance(where, std::max(span.from, span.to));
  writer.commit();
}

/// What to do about an error while sending.
const char* advice_for(const error& failure) {
  if (failure == broker_errc::producer_fenced || failure == broker_errc::invalid_producer_epoch)
    return "another replay has taken over, or the transaction has timed out";
  if (failure == broker_errc::invalid_timestamp) return "pass --current-time to send the rest";
  if (failure == broker_errc::message_too_large)
    return "to send the rest, raise the origin's max.message.bytes, or pass -X compression.type=zstd";
  return "another run sends only the rest";
}

void replay_letters(const replay_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  const letter_topic topic(options.topic, options.cluster, admin, work);
  const std::string group = options.group ? *options.group : only_group(topic);
  const replay_progress progress(topic, group);
  const partition_spans planned = progress.unsent(admin, false);

  replay_plan plan(options, group, admin, work);
  std::int64_t total = 0;
  bool has_own_letters = false;
  topic.read(planned, [&](const record_view& record, const std::optional<letter>& found) {
    has_own_letters = has_own_letters || (found && found->group == group);
    const std::optional<message> again = plan.select(record, found);
    if (!again) return;
    plan.add(*again);
    ++total;
  });
  plan.finish();

  const std::string what = counted(total, "letter") + (group.empty() ? "" : " of group " + group);
  if (total > 0) print_replay(options, group, plan.counts(), admin, work);
  if (options.dry_run) return notice("dry run: this would replay " + what);
  // A run without letters still renews the progress that there is, because brokers let offsets expire.
  const auto has_begun = [&](const auto& each) { return each.second.from > topic.spans().at(each.first).from; };
  const bool has_progress = has_own_letters || std::ranges::any_of(planned, has_begun);
  if (total == 0 && !(options.yes && has_progress)) return notice("replayed " + what);
  if (!options.yes) {
    confirm("Replay " + what + "?", what + " would be replayed", work.interrupted,
            "pass --yes to confirm, or --dry-run to preview");
  }

  topic.check_not_recreated();
  replay_writer writer(options.cluster, progress, work.interrupted);
  const partition_spans spans = claim(planned, progress, admin);
  try {
    send_spans(topic, spans, plan, writer);
  } catch (const error& failure) {
    print_warning(work.command, "stopped after " + std::to_string(writer.committed_count()) + " of " + what + "; " +
                                    advice_for(failure));
    throw progress.explained(failure);
  }
  notice("replayed " + counted(writer.committed_count(), "letter") + "; the progress is in group " + progress.name());
}

}  // namespace
}  // namespace letters

void declare_letters_replay(command_set& program) {
  const shared_options<letters::replay_options> options;
  const command replay = program.add(
      "dead-letters replay",
      "Send each letter's record to the topic and partition that it came from. Columns: topic, partition, letters.",
      "Examples:\n"
      "  kafka-cli dead-letters replay orders-dead --dry-run\n"
      "  kafka-cli dead-letters replay orders-dead --group billing --yes\n"
      "Each record gets its key, value and own headers, and its timestamp if the letter has it. It follows newer "
      "records of its key, and all groups get it again. For a compacted topic, use rewind.\n"
      "The command ends at the letters that existed when it began. Its transactions also commit its progress, as the "
      "offsets of the group kafka-cli-replay:TOPIC:GROUP, so another run sends only the rest. Readers without "
      "read_committed may see records of an interrupted run twice. Brokers forget the progress after "
      "offsets.retention.minutes without a run, by default seven days, and letters that still exist are then sent "
      "again.\n"
      "It needs Read on the dead-letter topic and that group, Write on the transactional id of the same name, and "
      "Write and DescribeConfigs on the origins.\n");
  letters::declare_change(replay, *options,
                          "Leave out records that are not dead letters, letters that lack their record, and those "
                          "whose origin is gone or compacted. Later runs do not return to them. Without this option, "
                          "they are an error.");
  replay.add("-g,--group", options->group,
             "Replay only this group's letters, or with '' those that name no group. Required if there are several.");
  replay.flag("--current-time", options->uses_current_time, "Give the records the current time as their timestamp");
  replay.flag("--force", options->force, "Replay even if you may not read whether an origin is compacted");
  replay.runs(on_named_cluster<letters::replay_letters>, options, client_kind::both);
}

}  // namespace kafka::cli
