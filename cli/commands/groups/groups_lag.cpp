// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "cli/commands/commands.hpp"
#include "cli/commands/groups/blocking_transactions.hpp"
#include "cli/commands/groups/record_times.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/failures.hpp"
#include "cli/session/group_names.hpp"
#include "cli/session/topic_offsets.hpp"
#include "cli/text/json_text.hpp"
#include "cli/text/lag_filter.hpp"
#include "cli/text/moment.hpp"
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
  bool with_time = false;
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
  /// Where members would reset their position: the number of offsets that the log has.
  std::optional<std::int64_t> unread;
  /// With --time: the age of the oldest record that the group has not finished.
  std::optional<std::int64_t> seconds = {};
  /// The number of offsets from the committed one to the start of the log.
  std::int64_t deleted = 0;
  /// The first open transaction, unless the group has read past its start.
  const open_transaction* blocked_by = nullptr;

  /// Nothing is committed, or an offset beyond the end, as after a truncation.
  [[nodiscard]] bool needs_reset() const { return end && (!committed || *committed > *end); }
  /// Not known for unread records: the settings of the members decide whether they will be read or skipped.
  [[nodiscard]] std::optional<std::int64_t> lag() const {
    if (unfinished && deleted == 0) return unfinished;
    if (committed && end && *committed <= *end) {
      const std::int64_t left = *end - *committed - deleted;
      return std::min(left, unfinished.value_or(left));
    }
    return unread == 0 ? unread : std::nullopt;
  }
  /// What filters compare, so that they do not hide unread records.
  [[nodiscard]] std::optional<std::int64_t> lag_max() const { return lag() ? lag() : unread; }
};

/// The total of some partitions.
class lag_sum {
 public:
  /// `subscribes`: see group_lag.
  explicit lag_sum(bool subscribes) : subscribes_(subscribes) {}

  void add(const partition_lag& one) {
    is_empty_ = false;
    if (const auto lag = one.lag()) {
      known_ += *lag;
      seconds_ = seconds_ && one.seconds ? std::max(seconds_, one.seconds) : std::nullopt;
    } else if (one.unread) {
      unread_ += *one.unread;
      if (subscribes_ || one.committed) has_waiting_ = true;
    } else {
      (one.committed && !one.end ? has_failed_ : may_have_unread_) = true;
    }
  }
  void add_undescribed_topic() { may_have_unread_ = true; }

  /// The sum of the known lags. Unknown if it would be 0 while records wait for the group, or if a partition that the
  /// group reads could not be queried.
  [[nodiscard]] std::optional<std::int64_t> lag() const {
    if (is_empty_ || has_failed_ || (known_ == 0 && (has_waiting_ || may_have_unread_))) return std::nullopt;
    return known_;
  }
  [[nodiscard]] std::int64_t unread() const { return unread_; }
  /// The largest of the partitions in lag().
  [[nodiscard]] std::optional<std::int64_t> seconds() const { return lag() ? seconds_ : std::nullopt; }

  /// Members may read or skip the unread records, so the filter may hold with or without them.
  [[nodiscard]] bool passes(const lag_filter& filter) const {
    if (lag() && filter.passes(lag())) return true;
    return filter.passes(is_empty_ || has_failed_ || may_have_unread_ ? std::nullopt : std::optional(known_ + unread_));
  }

 private:
  bool subscribes_;
  std::int64_t known_ = 0;
  std::int64_t unread_ = 0;
  std::optional<std::int64_t> seconds_ = 0;
  bool is_empty_ = true;
  bool has_failed_ = false;
  bool may_have_unread_ = false;
  /// Whether some of the unread records are in a partition that the group reads.
  bool has_waiting_ = false;
};

struct group_lag {
  std::string group;
  std::map<topic_partition, partition_lag> partitions;
  /// Whether it has or had members, which read whole topics. Otherwise its consumers choose their partitions.
  bool subscribes = true;
  /// The topics that its members subscribe to.
  std::set<std::string> subscribed = {};
  /// Those of its topics that could not be described, so that partitions may be missing.
  std::set<std::string> undescribed = {};

  /// The sum for the partitions that pass the filter; not known if there are none.
  [[nodiscard]] lag_sum total(const lag_filter& filter) const {
    lag_sum sum(subscribes);
    for (const auto& [where, each] : partitions) {
      if (filter.passes(each.lag_max())) sum.add(each);
    }
    if (!undescribed.empty()) sum.add_undescribed_topic();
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
      stored[group.group_id][each.partition] = {known(each.start_offset), {}, nullptr, known(each.lag), {}};
    }
  }
  std::vector<group_lag> out;
  for (const group_description& group : described) {
    if (!wrong.passes(group.failure ? group.failure : refused[group.group_id])) continue;
    // A group gets its protocol type from its first member, and keeps it when it is empty.
    group_lag& one = out.emplace_back(group_lag{group.group_id, stored[group.group_id], !group.protocol_type.empty()});
    for (const described_member& member : group.members) {
      wrong.add(member.failure);
      one.subscribed.insert(member.topics.begin(), member.topics.end());
      for (const topic_partition& where : member.assignment) one.partitions[where].owner = &member;
    }
    if (group.type == group_type::share && one.partitions.empty())
      notice("share group " + group.group_id + " has no offsets, so its lag is unknown");
  }
  return out;
}

/// Leaves these topics, and the groups that have to do with them.
void keep_topics(const std::vector<std::string>& topics, std::vector<group_lag>& groups) {
  if (topics.empty()) return;
  const auto is_other = [&](const std::string& topic) {
    return std::find(topics.begin(), topics.end(), topic) == topics.end();
  };
  for (group_lag& group : groups) {
    std::erase_if(group.partitions, [&](const auto& each) { return is_other(each.first.topic); });
    std::erase_if(group.subscribed, is_other);
  }
  std::erase_if(groups, [](const group_lag& group) { return group.partitions.empty() && group.subscribed.empty(); });
}

/// Adds the partitions that have neither an offset nor an owner, of all topics that a group reads.
void add_unread_partitions(admin_session& admin, std::vector<group_lag>& groups, failures& wrong) {
  std::set<std::string> with_partitions;
  std::set<std::string> names;
  for (group_lag& group : groups) {
    for (const auto& [where, each] : group.partitions) {
      with_partitions.insert(where.topic);
      group.subscribed.insert(where.topic);
    }
    names.insert(group.subscribed.begin(), group.subscribed.end());
  }
  if (names.empty()) return;
  for (const topic_description& topic : admin->describe_topics({names.begin(), names.end()})) {
    // A member may wait for its topic. Other partitions report their failure when their end is requested.
    const bool has_failed = topic.failure && topic.failure != broker_errc::unknown_topic_or_partition;
    if (has_failed && !with_partitions.contains(topic.name)) wrong.add(topic.failure);
    for (group_lag& group : groups) {
      if (!group.subscribed.contains(topic.name)) continue;
      if (has_failed) group.undescribed.insert(topic.name);
      for (const partition_description& each : topic.partitions)
        group.partitions.try_emplace({topic.name, each.partition});
    }
  }
}

std::map<topic_partition, std::optional<std::int64_t>> offsets_at(admin_session& admin,
                                                                  const std::set<topic_partition>& partitions,
                                                                  const position& wanted, failures& wrong) {
  const std::vector<assignment> queries = queries_at(partitions, wanted);
  std::map<topic_partition, std::optional<std::int64_t>> out;
  if (queries.empty()) return out;
  for (const offset_result& each : admin->list_offsets(queries)) {
    wrong.add(each.failure);
    if (!each.failure) out[{each.topic, each.partition}] = each.offset;
  }
  return out;
}

void look_up_ends(admin_session& admin, std::vector<group_lag>& groups, failures& wrong) {
  std::set<topic_partition> partitions;
  for (const group_lag& group : groups) {
    for (const auto& [where, each] : group.partitions) partitions.insert(where);
  }
  if (partitions.empty()) return;
  for (const auto& [where, why] : without_leader(admin, partitions)) {
    wrong.add(why);
    partitions.erase(where);
  }
  auto ends = offsets_at(admin, partitions, position::newest(), wrong);
  std::set<topic_partition> behind;
  for (group_lag& group : groups) {
    for (auto& [where, each] : group.partitions) {
      each.end = ends[where];
      if (each.end && each.committed != each.end) behind.insert(where);
    }
  }
  auto starts = offsets_at(admin, behind, position::oldest(), wrong);
  for (group_lag& group : groups) {
    for (auto& [where, each] : group.partitions) {
      const std::optional<std::int64_t> start = starts[where];
      if (!each.end || !start) continue;
      // The start was requested later, so it may have passed the end.
      const std::int64_t first = std::min(*start, *each.end);
      if (each.needs_reset()) each.unread = *each.end - first;
      if (each.committed && *each.committed < first) each.deleted = first - *each.committed;
    }
  }
}

/// `noticed` keeps --watch from repeating a notice.
void report_deleted(const std::vector<group_lag>& groups, std::set<std::string>& noticed) {
  for (const group_lag& group : groups) {
    std::int64_t deleted = 0;
    std::vector<topic_partition> partitions;
    for (const auto& [where, each] : group.partitions) {
      deleted += each.deleted;
      if (each.deleted > 0) partitions.push_back(where);
    }
    if (partitions.empty() || !noticed.insert("deleted from " + group.group).second) continue;
    notice("group " + group.group + ": the committed offset is before the start of the log in " +
           to_string(partitions.front()) +
           (partitions.size() > 1 ? " and " + std::to_string(partitions.size() - 1) + " more" : "") +
           "; the lag does not include " + std::to_string(deleted) + " deleted");
  }
}

/// The partitions refer to the result.
blocking_transactions look_up_transactions(admin_session& admin, const lag_filter& filter,
                                           std::vector<group_lag>& groups) {
  const auto next_of = [](const partition_lag& each) { return each.needs_reset() ? 0 : each.committed.value_or(0); };
  std::map<topic_partition, unread_range> ranges;
  for (const group_lag& group : groups) {
    for (const auto& [where, each] : group.partitions) {
      if (!each.end || each.lag_max() <= 0 || !filter.passes(each.lag_max())) continue;
      unread_range& range = ranges.try_emplace(where, unread_range{*each.end, *each.end}).first->second;
      range.begin = std::min(range.begin, next_of(each));
    }
  }
  blocking_transactions found = find_blocking_transactions(admin, ranges);
  for (group_lag& group : groups) {
    for (auto& [where, each] : group.partitions) {
      const auto open = found.find(where);
      if (open != found.end() && next_of(each) <= open->second.producer.transaction_start)
        each.blocked_by = &open->second;
    }
  }
  return found;
}

void look_up_times(admin_session& admin, const cluster_options& cluster, std::vector<group_lag>& groups,
                   interrupts& interrupted, failures& wrong) {
  next_records wanted;
  for (const group_lag& group : groups) {
    for (const auto& [where, each] : group.partitions) {
      if (each.lag() > 0 && each.committed && each.end) wanted[where][*each.committed].end = *each.end;
    }
  }
  read_record_times(admin, cluster, wanted, interrupted, wrong);
  const timestamp_ms now = wall_clock_now();
  for (group_lag& group : groups) {
    for (auto& [where, each] : group.partitions) {
      if (each.lag() == 0) each.seconds = 0;
      if (each.lag() <= 0 || !each.committed) continue;
      const next_record& next = wanted[where][*each.committed];
      const timestamp_ms written = next.timestamp.value_or(now);
      if (next.is_known && written >= 0) each.seconds = std::max<std::int64_t>(0, now - written) / 1000;
    }
  }
}

cell seconds_cell(std::optional<std::int64_t> seconds, const groups_lag_options& options) {
  return {"lag_seconds", seconds, options.with_time ? cell::form::both : cell::form::none};
}

/// With --time, tables have one more column.
template <class... Names>
void append_lag_heading(std::string& out, const groups_lag_options& options, Names... names) {
  options.with_time ? append_heading(out, {names..., "lag_seconds"}) : append_heading(out, {names...});
}

void append_lines(std::string& out, const group_lag& group, const groups_lag_options& options) {
  for (const auto& [where, each] : group.partitions) {
    if (!options.filter.passes(each.lag_max())) continue;
    const described_member nobody;
    const described_member& owner = each.owner ? *each.owner : nobody;
    append_line(out, false,
                {{"", group.group},
                 {"", where.topic},
                 {"", where.partition},
                 {"", each.committed},
                 {"", each.end},
                 {"", each.lag()},
                 {"", owner.member_id},
                 {"", owner.host},
                 {"", owner.client_id},
                 seconds_cell(each.seconds, options)});
  }
}

struct lag_total {
  std::string group;
  /// Empty without --by-topic.
  std::string topic;
  lag_sum sum;
};

std::vector<lag_total> totals_of(const std::vector<group_lag>& groups, const groups_lag_options& options) {
  std::vector<lag_total> out;
  for (const group_lag& group : groups) {
    std::map<std::string, lag_sum> sums;
    const auto sum_of = [&](const std::string& topic) -> lag_sum& {
      return sums.try_emplace(topic, group.subscribes).first->second;
    };
    if (options.by_topic) {
      for (const auto& [where, each] : group.partitions) sum_of(where.topic).add(each);
      for (const std::string& topic : group.undescribed) sum_of(topic).add_undescribed_topic();
    } else {
      sum_of("") = group.total({});
    }
    for (const auto& [topic, sum] : sums) {
      if (sum.passes(options.filter)) out.push_back({group.group, topic, sum});
    }
  }
  return out;
}

/// Scripts rely on the number of columns, so for them the unread count is a notice. `noticed` keeps --watch from
/// repeating it.
void show_totals(const std::vector<lag_total>& totals, const groups_lag_options& options, output& to,
                 std::set<std::string>& noticed) {
  const auto has_unread = [](const lag_total& each) { return each.sum.unread() > 0; };
  const auto only_if = [](bool is_shown) { return is_shown ? cell::form::both : cell::form::none; };
  const bool has_column = !options.json && to.is_terminal() && std::ranges::any_of(totals, has_unread);
  const auto heading = [&](auto... names) {
    has_column ? append_lag_heading(to.text, options, names..., "unread")
               : append_lag_heading(to.text, options, names...);
  };
  if (!options.json) options.by_topic ? heading("group", "topic", "lag") : heading("group", "lag");
  for (const lag_total& each : totals) {
    append_line(to.text, options.json,
                {{"group", each.group},
                 {"topic", each.topic, only_if(options.by_topic)},
                 {"lag", each.sum.lag()},
                 {"unread", each.sum.unread(), only_if(options.json ? has_unread(each) : has_column)},
                 seconds_cell(each.sum.seconds(), options)});
    to.step();
    if (options.json || has_column || !has_unread(each)) continue;
    const std::string name = "group " + each.group + (options.by_topic ? ", topic " + each.topic : "");
    if (noticed.insert(name).second)
      notice(name + ": " + std::to_string(each.sum.unread()) +
             " unread in partitions without a valid committed offset");
  }
}

void append_json_object(std::string& out, const group_lag& group, const groups_lag_options& options) {
  out += '{';
  append_json_text(out, "group", group.group);
  const lag_sum total = group.total(options.filter);
  append_json_number(out, "lag", total.lag());
  if (options.with_time) append_json_number(out, "lag_seconds", total.seconds());
  append_json_name(out, "partitions");
  out += '[';
  bool first = true;
  for (const auto& [where, each] : group.partitions) {
    if (!options.filter.passes(each.lag_max())) continue;
    out += first ? "{" : ",{";
    first = false;
    append_json_text(out, "topic", where.topic);
    append_json_number(out, "partition", where.partition);
    append_json_number(out, "committed", each.committed);
    append_json_number(out, "end", each.end);
    append_json_number(out, "lag", each.lag());
    if (options.with_time) append_json_number(out, "lag_seconds", each.seconds);
    if (each.unread) append_json_number(out, "unread", each.unread);
    if (each.deleted > 0) append_json_number(out, "deleted", each.deleted);
    if (each.owner) {
      append_json_text(out, "member_id", each.owner->member_id);
      append_json_text(out, "host", each.owner->host);
      append_json_text(out, "client_id", each.owner->client_id);
    }
    if (each.blocked_by) append_json_transaction(out, *each.blocked_by);
    out += '}';
  }
  out += ']';
  if (total.unread() > 0) append_json_number(out, "unread", total.unread());
  out += "}\n";
}

void show_lag_once(admin_session& admin, const groups_lag_options& options, context& work, failures& wrong,
                   std::set<std::string>& noticed) {
  const std::vector<std::string> names = names_or_all(admin, options.groups, wrong);
  const std::vector<group_description> described = admin->describe_groups(names);
  std::vector<group_lag> groups = gather(admin, described, wrong);
  keep_topics(options.topics, groups);
  add_unread_partitions(admin, groups, wrong);
  look_up_ends(admin, groups, wrong);
  report_deleted(groups, noticed);
  const bool shows_totals = options.by_topic || options.totals_only;
  blocking_transactions blocking;
  if (!notices_are_silent() || (options.json && !shows_totals))
    blocking = look_up_transactions(admin, shows_totals ? lag_filter{} : options.filter, groups);
  report_blocking_transactions(blocking, noticed);
  if (options.with_time) look_up_times(admin, options.cluster, groups, work.interrupted, wrong);
  if (shows_totals) return show_totals(totals_of(groups, options), options, work.out, noticed);
  std::string& out = work.out.text;
  if (!options.json) {
    append_lag_heading(out, options, "group", "topic", "partition", "committed", "end", "lag", "member_id", "host",
                       "client_id");
  }
  for (const group_lag& each : groups) {
    if (options.json) {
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
  std::set<std::string> noticed;
  watch(options.watch, work.out, work.interrupted, [&] {
    show_lag_once(admin, options, work, wrong, noticed);
    return true;
  });
  wrong.end(work.out);
}

}  // namespace

void declare_groups_lag(command_set& program) {
  const shared_options<groups_lag_options> options;
  const command lag = program.add(
      "groups lag",
      "Show the lag of groups per partition. Columns: group, topic, partition, committed offset, end offset, "
      "lag, member ID, host, client ID.",
      "Examples:\n"
      "  kafka-cli groups lag billing shipping --lag '>0'\n"
      "  kafka-cli groups lag -s --watch  watch the total lag of each group\n"
      "  kafka-cli groups lag billing --by-topic\n"
      "  kafka-cli groups lag -t orders  all groups that read the topic\n"
      "The output includes every partition of the topics that a group reads. Unknown values are printed as - "
      "(null in JSON).\n"
      "The lag of a non-empty partition is unknown if its committed offset is missing or greater than the end "
      "offset. In that case, --lag treats all records in the partition as lag, and the JSON field \"unread\" "
      "holds their number.\n"
      "Records that were deleted, for example by retention, are not lag. If the committed offset is before the start "
      "of the log, a notice says so, and the partition's JSON field \"deleted\" holds the difference.\n"
      "If read_committed consumers must wait for an open transaction, a notice and the partition's JSON field "
      "\"open_transaction\" name it.\n"
      "A total is the sum of the known lags. Unread records are counted beside it: in a column on a terminal, in the "
      "JSON field \"unread\", and otherwise in a notice. --lag shows a total that meets the condition with or without "
      "them. A total is unknown if it would be 0 while unread records wait for the group or a query has failed, or "
      "if a partition with a committed offset cannot be queried. If a group has never had members, only the partitions "
      "with a committed offset wait for it.\n"
      "For a share group, the offset is that of the oldest unfinished record, the lag is the number of "
      "unfinished records, and only one member is shown per partition. For a streams group, no members are "
      "shown.\n"
      "The exit code is 1 if any group, broker or partition could not be queried.\n");
  lag.add("GROUP,-g,--group", options->groups, "Group IDs (default: all)");
  lag.repeatable("-t,--topic", options->topics, "Show only this topic (repeatable)");
  const option summary = lag.flag("-s,--summary", options->totals_only, "Print only the total lag of each group");
  lag.flag("--by-topic", options->by_topic, "Print only the total lag per group and topic").excludes(summary);
  lag.flag(
      "--time", options->with_time,
      "Add a last column with the lag in seconds: the age of the record at the committed offset. A total shows the "
      "largest. This reads from the topics.");
  declare_watch(lag, options->watch);
  lag.add("--lag", options->filter_text,
          "Show only lines whose lag meets a condition, such as '>0', '>=100', '<5' or '=0'");
  lag.flag("--json", options->json, "Print one JSON object per line");
  lag.runs(show_lag, options, client_kind::admin, [](groups_lag_options& read) {
    read.watch.finish();
    if (read.filter_text) read.filter = parse_lag_filter(*read.filter_text);
  });
}

}  // namespace kafka::cli
