// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/backup/saved_groups.hpp"

#include <algorithm>
#include <future>

#include "cli/schemas/json.hpp"
#include "cli/session/topic_offsets.hpp"
#include "cli/text/integer.hpp"
#include "cli/text/json_text.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli::backups {
namespace {

/// A user may be meant to see only some groups, so the others are no gap in its backup.
bool is_forbidden(const error& why) {
  return why == broker_errc::group_authorization_failed || why == broker_errc::cluster_authorization_failed;
}

void note_missing(const std::string& what, const error& why, std::vector<std::string>& gaps) {
  if (why == client_errc::closed) throw error(why);
  if (is_forbidden(why)) return print_warning("backup", what + ": " + why.message());
  const char* remedy = why == client_errc::timed_out ? "; to wait longer, use --timeout" : "";
  if (why) gaps.push_back(what + ": " + why.message() + remedy);
}

/// Brokers omit groups from their lists without an error if this user may describe neither them nor the cluster.
error why_groups_are_hidden(admin_session& admin) {
  error failure;
  (void)admin->describe_acls({.type = acl_resource::cluster}, failure);
  if (failure != broker_errc::cluster_authorization_failed) return {};
  return {broker_errc::cluster_authorization_failed, "this user sees only the groups that it may describe"};
}

/// Adds the group's offsets in these sorted partitions. Returns why they are unknown.
error keep_offsets(const group_offsets& group, const std::vector<topic_partition>& partitions, saved_groups& groups) {
  error why = group.failure;
  for (const group_offset_result& each : group.offsets) {
    if (!std::ranges::binary_search(partitions, each.stored.partition)) continue;
    if (!why && each.failure != broker_errc::unknown_topic_or_partition) why = each.failure;
    if (each.stored.offset >= 0) groups[group.group_id].push_back(each.stored);
  }
  if (why) groups.erase(group.group_id);
  return why == broker_errc::group_id_not_found ? error() : why;
}

/// Queries the groups in batches, so that offsets in other topics take little memory. Begins none after one has timed
/// out, because each would wait for the same broker.
saved_groups fetch_offsets(admin_session& admin, const std::vector<std::string>& names,
                           const std::vector<topic_partition>& partitions, std::vector<std::string>& gaps) {
  constexpr std::size_t entries_max = 20'000, named_max = 5;
  saved_groups groups;
  std::size_t next = 0, entries_per_group = 16;
  struct failed_groups {
    std::size_t count = 0;
    error last;
  } forbidden, failed;
  for (bool has_timed_out = false; next < names.size() && !has_timed_out;) {
    // A response has an entry for each named partition, also for a group that does not read it. Without names, it has
    // all of the group's offsets, and only the previous batch suggests how many those are.
    const bool has_names = partitions.size() <= entries_per_group;
    const std::size_t count = has_names ? entries_max / std::max<std::size_t>(partitions.size(), 1)
                                        : std::min<std::size_t>(entries_max / entries_per_group, next == 0 ? 100 : 500);
    std::vector<group_query> queries;
    while (next < names.size() && queries.size() < std::max<std::size_t>(count, 10))
      queries.push_back({names[next++], has_names ? std::optional(partitions) : std::nullopt});
    std::size_t entries = 0;
    error failure;
    // This does not wait for offsets in open transactions. With the earlier ones, a group only repeats records.
    for (const group_offsets& group : admin->list_group_offsets(queries, false, failure)) {
      entries += group.offsets.size();
      if (const error why = keep_offsets(group, partitions, groups)) {
        failed_groups& kind = is_forbidden(why) ? forbidden : failed;
        if (++kind.count <= named_max) note_missing("group " + group.group_id + " is not saved", why, gaps);
        kind.last = why;
        has_timed_out = has_timed_out || why == client_errc::timed_out;
      }
    }
    note_missing("groups may be missing", failure, gaps);
    has_timed_out = has_timed_out || failure == client_errc::timed_out;
    if (!has_names) entries_per_group = entries / queries.size() + 1;
  }
  if (next < names.size()) failed.last = error(client_errc::timed_out, "fetching the offsets of groups");
  const auto note_further = [&gaps](const failed_groups& kind, std::size_t unasked) {
    if (const std::size_t further = unasked + kind.count - std::min(kind.count, std::size_t{named_max}))
      note_missing(std::to_string(further) + " further groups may be missing", kind.last, gaps);
  };
  note_further(forbidden, 0);
  note_further(failed, names.size() - next);
  return groups;
}

group_offset offset_in(const json_value& entry) {
  const auto raw = [&entry](const char* name) { return entry.find(name) ? entry.find(name)->raw : ""; };
  const auto partition = parse_count<std::int32_t>(raw("partition"));
  const auto offset = parse_count(raw("offset"));
  const std::string topic(entry.text_of("topic"));
  if (topic.empty() || !partition || !offset) throw std::runtime_error("expected a topic, a partition and an offset");
  return {{topic, *partition}, *offset, -1, std::string(entry.text_of("metadata"))};
}

}  // namespace

saved_groups fetch_groups(admin_session& admin, const std::vector<topic_partition>& partitions,
                          std::vector<std::string>& gaps) {
  auto hidden = std::async(std::launch::async, why_groups_are_hidden, std::ref(admin));
  auto unled =
      std::async(std::launch::async, [&admin] { return why_incomplete(admin, "__consumer_offsets", "the groups"); });
  const std::string missing = "groups may be missing";
  error failure;
  const group_list listed = admin->list_groups({}, failure);
  note_missing(missing, failure, gaps);
  for (const broker_failure& each : listed.failures) note_missing(missing, each.failure, gaps);
  std::vector<std::string> names;
  for (const group_listing& each : listed.groups) {
    if (each.type != group_type::share) names.push_back(each.group_id);
  }
  saved_groups groups = fetch_offsets(admin, names, partitions, gaps);
  note_missing(missing, hidden.get(), gaps);
  note_missing(missing, unled.get(), gaps);
  return groups;
}

std::string to_lines(const saved_groups& groups) {
  std::string out;
  for (const auto& [name, offsets] : groups) {
    if (offsets.empty()) continue;
    append_json(out += R"({"group":)", bytes_view(name));
    for (const group_offset& each : offsets) {
      out += &each == offsets.data() ? R"(,"offsets":[{"topic":)" : R"(},{"topic":)";
      append_json(out, bytes_view(each.partition.topic));
      append_json(out += R"(,"partition":)", each.partition.partition);
      append_json(out += R"(,"offset":)", each.offset);
      append_json(out += R"(,"metadata":)", bytes_view(each.metadata));
    }
    out += "}]}\n";
  }
  return out;
}

saved_groups read_groups(const backup_options& options, saved_topics& topics, const interrupts& interrupted) {
  const std::vector<std::string> named = options.groups.value_or(std::vector<std::string>());
  saved_groups groups;
  const auto take = [&](std::string_view line) {
    const json_value group = parse_json(line);
    const std::string name(group.text_of("group"));
    if (!group.find("group") || !group.find("offsets")) throw std::runtime_error("expected a group and its offsets");
    if (!named.empty() && std::ranges::count(named, name) == 0) return;
    for (const json_value& entry : group.find("offsets")->items) {
      const group_offset each = offset_in(entry);
      const auto topic = topics.find(each.partition.topic);
      if (topic == topics.end() || topic->second.path.empty()) continue;
      topic->second.committed[each.partition.partition][each.offset] = 0;
      groups[name].push_back(each);
    }
  };
  read_optional_file(options.directory, groups_file, interrupted, take);
  for (const std::string& name : named) {
    if (!groups.contains(name))
      throw std::runtime_error("the backup has no offsets of group " + name + " for these topics");
  }
  if (groups.empty() && options.groups)
    print_warning("restore", "the backup has no offsets of groups for these topics");
  return groups;
}

}  // namespace kafka::cli::backups
