// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "cli/commands/commands.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/failures.hpp"
#include "cli/session/group_names.hpp"
#include "cli/session/topic_offsets.hpp"
#include "cli/text/json_text.hpp"
#include "cli/text/lag_filter.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"

namespace kafka::cli {
namespace {

struct groups_lag_options {
  cluster_options cluster = {};
  /// Empty: all.
  std::vector<std::string> groups = {};
  /// Empty: all.
  std::vector<std::string> topics = {};
  lag_filter filter = {};
  /// One line per group.
  bool totals_only = false;
  /// One line per group and topic.
  bool by_topic = false;
  watch_options watch = {};
  bool json = false;
  /// The filter as it was given.
  std::optional<std::string> filter_text = {};
};

struct partition_lag {
  /// Unset if no offset is committed.
  std::optional<std::int64_t> committed;
  std::optional<std::int64_t> end;
  /// The member that has the partition; null if there is none.
  const described_member* owner = nullptr;
  /// Of a share group, which has finished some records behind its offset, too.
  std::optional<std::int64_t> unfinished;

  [[nodiscard]] std::optional<std::int64_t> lag() const {
    if (unfinished) return unfinished;
    if (!committed || !end) return std::nullopt;
    return std::max<std::int64_t>(0, *end - *committed);
  }
};

/// Not known if either is not, because a part of a sum would look like the whole.
std::optional<std::int64_t> sum_of(std::optional<std::int64_t> one, std::optional<std::int64_t> other) {
  if (!one || !other) return std::nullopt;
  return *one + *other;
}

struct group_lag {
  std::string group;
  std::map<topic_partition, partition_lag> partitions;

  /// The sum for the partitions whose lag passes the filter; nothing if there are none, or if one is not known.
  [[nodiscard]] std::optional<std::int64_t> total(const lag_filter& filter) const {
    std::optional<std::int64_t> sum;
    bool is_first = true;
    for (const auto& [where, each] : partitions) {
      if (!filter.passes(each.lag())) continue;
      sum = std::exchange(is_first, false) ? each.lag() : sum_of(sum, each.lag());
    }
    return sum;
  }
};

/// Combines the committed offsets of the groups with the partitions of their members.
std::vector<group_lag> gather(admin_session& admin, const std::vector<group_description>& described, failures& wrong) {
  std::vector<group_query> queries;
  std::vector<std::string> sharing;
  for (const group_description& group : described) {
    group.type == group_type::share ? sharing.push_back(group.group_id) : queries.push_back({group.group_id});
  }
  std::map<std::string, std::map<topic_partition, partition_lag>> stored;
  std::map<std::string, error> refused;
  for (const group_offsets& group : admin->list_group_offsets(queries)) {
    refused[group.group_id] = group.failure;
    for (const group_offset_result& each : group.offsets) {
      wrong.add(each.failure);
      stored[group.group_id][each.stored.partition].committed = known(each.stored.offset);
    }
  }
  for (const share_group_offsets& group : admin->list_share_group_offsets(sharing)) {
    refused[group.group_id] = group.failure;
    for (const share_offset& each : group.offsets) {
      wrong.add(each.failure);
      stored[group.group_id][each.partition] = {known(each.start_offset), {}, nullptr, known(each.lag)};
    }
  }
  std::vector<group_lag> out;
  for (const group_description& group : described) {
    if (!wrong.passes(group.failure ? group.failure : refused[group.group_id])) continue;
    group_lag& one = out.emplace_back(group_lag{group.group_id, stored[group.group_id]});
    for (const described_member& member : group.members) {
      wrong.add(member.failure);
      for (const topic_partition& where : member.assignment) one.partitions[where].owner = &member;
    }
    if (group.type == group_type::share && one.partitions.empty())
      notice("share group " + group.group_id + " has no offsets: its lag is not known");
  }
  return out;
}

/// Leaves these topics, and the groups that have to do with them.
void keep_topics(const std::vector<std::string>& topics, std::vector<group_lag>& groups) {
  if (topics.empty()) return;
  for (group_lag& group : groups) {
    std::erase_if(group.partitions, [&](const auto& each) {
      return std::find(topics.begin(), topics.end(), each.first.topic) == topics.end();
    });
  }
  std::erase_if(groups, [](const group_lag& group) { return group.partitions.empty(); });
}

void look_up_ends(admin_session& admin, std::vector<group_lag>& groups, failures& wrong) {
  std::set<topic_partition> partitions;
  for (const group_lag& group : groups) {
    for (const auto& [where, each] : group.partitions) partitions.insert(where);
  }
  if (partitions.empty()) return;
  const std::map<topic_partition, error> unled = without_leader(admin, partitions);
  for (const auto& [where, why] : unled) wrong.add(why);
  std::vector<assignment> queries;
  for (const topic_partition& where : partitions) {
    if (!unled.contains(where)) queries.push_back({where.topic, where.partition, position::newest()});
  }
  if (queries.empty()) return;
  std::map<topic_partition, std::optional<std::int64_t>> ends;
  for (const offset_result& each : admin->list_offsets(queries)) {
    wrong.add(each.failure);
    if (!each.failure) ends[{each.topic, each.partition}] = each.offset;
  }
  for (group_lag& group : groups) {
    for (auto& [where, each] : group.partitions) each.end = ends[where];
  }
}

void append_lines(std::string& out, const group_lag& group, const groups_lag_options& options) {
  for (const auto& [where, each] : group.partitions) {
    if (!options.filter.passes(each.lag())) continue;
    append_row(out, {group.group, where.topic, std::to_string(where.partition), text_of(each.committed),
                     text_of(each.end), text_of(each.lag()), each.owner ? each.owner->member_id : "",
                     each.owner ? each.owner->host : "", each.owner ? each.owner->client_id : ""});
  }
}

/// A line for each topic of the group.
void append_topics(std::string& out, const group_lag& group, const groups_lag_options& options) {
  std::map<std::string, std::optional<std::int64_t>> topics;
  for (const auto& [where, each] : group.partitions) {
    const auto [known, is_first] = topics.try_emplace(where.topic, each.lag());
    if (!is_first) known->second = sum_of(known->second, each.lag());
  }
  for (const auto& [topic, lag] : topics) {
    if (!options.filter.passes(lag)) continue;
    append_line(out, options.json, {{"group", group.group}, {"topic", topic}, {"lag", lag}});
  }
}

void append_json_object(std::string& out, const group_lag& group, const groups_lag_options& options) {
  out += '{';
  append_json_text(out, "group", group.group);
  append_json_number(out, "lag", group.total(options.filter));
  append_json_name(out, "partitions");
  out += '[';
  bool first = true;
  for (const auto& [where, each] : group.partitions) {
    if (!options.filter.passes(each.lag())) continue;
    out += first ? "{" : ",{";
    first = false;
    append_json_text(out, "topic", where.topic);
    append_json_number(out, "partition", where.partition);
    append_json_number(out, "committed", each.committed);
    append_json_number(out, "end", each.end);
    append_json_number(out, "lag", each.lag());
    if (each.owner) {
      append_json_text(out, "member_id", each.owner->member_id);
      append_json_text(out, "host", each.owner->host);
      append_json_text(out, "client_id", each.owner->client_id);
    }
    out += '}';
  }
  out += "]}\n";
}

void show_lag_once(admin_session& admin, const groups_lag_options& options, context& work, failures& wrong) {
  const std::vector<std::string> names = names_or_all(admin, options.groups, wrong);
  const std::vector<group_description> described = admin->describe_groups(names);
  std::vector<group_lag> groups = gather(admin, described, wrong);
  keep_topics(options.topics, groups);
  look_up_ends(admin, groups, wrong);
  std::string& out = work.out.text;
  if (!options.json && options.by_topic) append_heading(out, {"group", "topic", "lag"});
  if (!options.json && options.totals_only) append_heading(out, {"group", "lag"});
  if (!options.json && !options.by_topic && !options.totals_only) {
    append_heading(out, {"group", "topic", "partition", "committed", "end", "lag", "member_id", "host", "client_id"});
  }
  for (const group_lag& each : groups) {
    if (options.by_topic) {
      append_topics(out, each, options);
    } else if (options.totals_only) {
      const auto total = each.total({});
      if (options.filter.passes(total)) append_line(out, options.json, {{"group", each.group}, {"lag", total}});
    } else if (options.json) {
      append_json_object(out, each, options);
    } else {
      append_lines(out, each, options);
    }
    work.out.step();
  }
}

void show_lag(const groups_lag_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  failures wrong;
  watch(options.watch, work.out, work.interrupted, [&] {
    show_lag_once(admin, options, work, wrong);
    return true;
  });
  wrong.end(work.out);
}

}  // namespace

void declare_groups_lag(command_set& program) {
  const shared_options<groups_lag_options> options;
  const command lag = program.add(
      "groups lag",
      "Print a line a partition: group, topic, partition, stored offset, end, lag and who reads it\n"
      "(member id, host, client id)",
      "Examples:\n"
      "  kafka-cli groups lag billing shipping --lag '>0'\n"
      "  kafka-cli groups lag -s --watch                            the sum of each group, live\n"
      "  kafka-cli groups lag billing --by-topic\n"
      "  kafka-cli groups lag -t orders                             who reads the topic\n"
      "Unknown is -, in JSON null. Exit code 1 if any group, broker or partition failed. Of a share group, the\n"
      "records before the offset are finished, the lag counts what is not finished, and one of the readers is "
      "shown.\n"
      "Members of streams groups have tasks, and who reads a partition is not known.\n");
  lag.add("GROUP,-g,--group", options->groups, "The groups (default: all)");
  lag.repeatable("-t,--topic", options->topics, "Only what is read of this topic; may be repeated");
  const option summary = lag.flag("-s,--summary", options->totals_only, "A line a group: its name and the sum");
  lag.flag("--by-topic", options->by_topic, "A line a group and topic, with the sum").excludes(summary);
  declare_watch(lag, options->watch);
  lag.add("--lag", options->filter_text, "Only such lags: '>0', '>=100', '<5', '=0'");
  lag.flag("--json", options->json, "A JSON object a line");
  lag.runs(show_lag, options, client_kind::admin, [](groups_lag_options& read) {
    read.watch.finish();
    if (read.filter_text) read.filter = parse_lag_filter(*read.filter_text);
  });
}

}  // namespace kafka::cli
