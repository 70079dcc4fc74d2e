// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <map>
#include <set>

#include "base/syntax/phrases.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/dead_letters/letter_checks.hpp"
#include "cli/commands/dead_letters/letter_topic.hpp"
#include "cli/commands/groups/stopped_group.hpp"
#include "cli/commands/target_cluster.hpp"
#include "cli/session/confirmation.hpp"
#include "cli/session/failures.hpp"
#include "cli/session/topic_offsets.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"

namespace kafka::cli {
namespace letters {
namespace {

struct rewind_options : change_options {
  std::string group = {};
  std::optional<std::string> since_text = {};
  timestamp_ms since = INT64_MIN;
};

using partition_offsets = std::map<topic_partition, std::int64_t>;

/// Finds the offset of the earliest failed record in each partition that the group reads.
class earliest_letters {
 public:
  earliest_letters(const rewind_options& options, admin_session& admin, const partition_offsets& committed)
      : options_(options), admin_(admin), committed_(committed), checks_(admin, options.skips_unusable) {}

  void add(const record_view& record, const std::optional<letter>& found) {
    if (record.timestamp() < options_.since || !checks_.is_letter(record, found)) return;
    if (!found->group.empty() && found->group != options_.group) return;
    const topic_description* origin = checks_.origin_of(record, *found);
    if (!origin) return;
    where_.topic = found->topic;
    where_.partition = found->partition;
    const auto position = committed_.find(where_);
    if (position == committed_.end() || position->second < 0) {
      uncommitted_.insert(where_);
      return;
    }
    const offset_bounds& log = bounds_of(*origin, where_);
    if (found->offset < log.oldest || found->offset >= log.newest) {
      checks_.refuse(record, "is the letter for " + to_string(where_) + " offset " + std::to_string(found->offset) +
                                 ", which is no longer in the log; --since leaves out older letters");
      return;
    }
    std::int64_t& earliest = offsets_.try_emplace(where_, found->offset).first->second;
    earliest = std::min(earliest, found->offset);
  }

  [[nodiscard]] const partition_offsets& offsets() const noexcept { return offsets_; }

  void report(std::string_view command) const {
    checks_.report(command);
    if (uncommitted_.empty()) return;
    const std::vector<topic_partition> partitions(uncommitted_.begin(), uncommitted_.end());
    print_warning(command, "leaving out the letters from " + text_of(partitions) + ", where group " + options_.group +
                               " has no offset, because any offset could move it forward");
  }

 private:
  /// Looks up all partitions of the topic at once, except those that would only time out.
  const offset_bounds& bounds_of(const topic_description& origin, const topic_partition& where) {
    if (!bounds_.contains(where)) {
      std::set<topic_partition> partitions{where};
      for (const partition_description& each : origin.partitions) {
        if (each.leader >= 0) partitions.insert({where.topic, each.partition});
      }
      bounds_.merge(look_up_bounds(admin_, partitions));
    }
    const offset_bounds& log = bounds_.at(where);
    if (log.failure) throw error(log.failure);
    return log;
  }

  const rewind_options& options_;
  admin_session& admin_;
  const partition_offsets& committed_;
  letter_checks checks_;
  /// The origin of the current letter. A member, so that its name is not allocated for each.
  topic_partition where_;
  std::map<topic_partition, offset_bounds> bounds_;
  partition_offsets offsets_;
  std::set<topic_partition> uncommitted_;
};

/// An offset that is before its partition's letter is committed again, because the progress that is stored with it may
/// say that the record is finished.
std::vector<partition_reset> plan_rewind(const partition_offsets& earliest, const partition_offsets& committed) {
  std::vector<partition_reset> plan;
  for (const auto& [where, offset] : earliest) {
    const auto before = committed.find(where);
    if (before == committed.end() || before->second < 0) continue;
    plan.push_back({.where = where, .before = before->second, .after = std::min(before->second, offset)});
  }
  return plan;
}

void print_rewind(const rewind_options& options, const std::vector<partition_reset>& plan, output& out) {
  if (!options.json) append_heading(out.text, {"group", "topic", "partition", "before", "after"});
  for (const partition_reset& each : plan) {
    append_line(out.text, options.json,
                {{"group", options.group},
                 {"topic", each.where.topic},
                 {"partition", each.where.partition},
                 {"before", each.before},
                 {"after", each.after}});
  }
  out.flush();
}

void rewind_group(const rewind_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  const bool is_share = check_idle(admin, options.group) == group_type::share;
  const partition_offsets committed = offsets_before(admin, options.group, is_share);
  if (committed.empty()) throw error(client_errc::invalid_argument, "group " + options.group + " has no offsets");

  const letter_topic topic(options.topic, options.cluster, admin, work);
  earliest_letters earliest(options, admin, committed);
  topic.read(topic.spans(), [&earliest](const record_view& record, const std::optional<letter>& found) {
    earliest.add(record, found);
  });
  earliest.report(work.command);
  std::vector<partition_reset> plan = plan_rewind(earliest.offsets(), committed);
  if (plan.empty()) return notice("nothing to rewind: found no letters for group " + options.group);

  print_rewind(options, plan, work.out);
  const std::string what = "group " + options.group + " in " + counted(plan.size(), "partition");
  if (options.dry_run) return notice("dry run: this would rewind " + what);
  if (!options.yes) {
    confirm("Rewind " + what + ", so that it processes all later records again?", what + " would be rewound",
            work.interrupted, "pass --yes to confirm, or --dry-run to preview");
  }
  // Somebody may have moved the group further back meanwhile.
  plan = plan_rewind(earliest.offsets(), offsets_before(admin, options.group, is_share));
  store_resets(admin, options.group, is_share, plan);
  failures wrong;
  for (const partition_reset& each : plan) wrong.add(each.failure);
  wrong.end(work.out);
  notice("rewound " + what);
}

}  // namespace
}  // namespace letters

void declare_letters_rewind(command_set& program) {
  const shared_options<letters::rewind_options> options;
  const command rewind = program.add(
      "dead-letters rewind",
      "Move a stopped group back to its earliest letter in each partition. Columns: group, topic, partition, old "
      "offset, new offset.",
      "Examples:\n"
      "  kafka-cli dead-letters rewind orders-dead --group billing --dry-run\n"
      "  kafka-cli dead-letters rewind orders-dead --group billing --since -2h --yes\n"
      "The group then processes the failed records and all later ones again, in order. It never moves forward, and "
      "loses the progress that it has stored beyond its offsets in these partitions. Letters that name no group count "
      "for every group.\n");
  letters::declare_change(rewind, *options,
                          "Leave out records that are not dead letters, and letters whose topic, partition or offset "
                          "is gone. Without this option, they are an error.");
  rewind.add("-g,--group", options->group, "The group, which must have no members").required();
  rewind.add("--since", options->since_text,
             "Leave out letters with an earlier timestamp: 2026-11-24T08:15:00Z, 08:15 (today, UTC), -48h (48 hours "
             "ago), or a Unix timestamp in seconds or milliseconds");
  rewind.runs(on_named_cluster<letters::rewind_group>, options, client_kind::consumer,
              [](letters::rewind_options& read) {
                if (read.since_text) read.since = moment_of("--since", *read.since_text);
              });
}

}  // namespace kafka::cli
