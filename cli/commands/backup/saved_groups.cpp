// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/backup/saved_groups.hpp"

#include <future>

#include "cli/schemas/json_value.hpp"
#include "cli/session/topic_offsets.hpp"
#include "cli/system/user_files.hpp"
#include "cli/text/integer.hpp"
#include "cli/text/json_text.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli::backups {
namespace {

void warn_of_groups(const std::string& what, const error& why) {
  if (why == client_errc::closed) throw error(why);
  const char* remedy = why == client_errc::timed_out ? "; to wait longer, use --wait-for-groups and --timeout" : "";
  if (why) print_warning("backup", what + ": " + why.message() + remedy);
}

/// Brokers omit groups from their lists without an error if this user may describe neither them nor the cluster.
error why_groups_are_hidden(admin_session& admin) {
  error failure;
  (void)admin->describe_acls({.type = acl_resource::cluster}, failure);
  if (failure == broker_errc::cluster_authorization_failed)
    return {broker_errc::cluster_authorization_failed, "this user sees only the groups that it may describe"};
  return why_incomplete(admin, "__consumer_offsets", "the groups");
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
/// out, because each would wait for the same broker, nor once `is_late` returns true.
saved_groups fetch_offsets(admin_session& admin, const std::vector<std::string>& names,
                           const std::vector<topic_partition>& partitions, const std::function<bool()>& is_late) {
  constexpr std::size_t entries_max = 20'000, warnings_max = 5;
  saved_groups groups;
  std::size_t next = 0, failed = 0, entries_per_group = 16;
  error last;
  for (bool has_timed_out = false; next < names.size() && !has_timed_out && (next == 0 || !is_late());) {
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
        if (++failed <= warnings_max) warn_of_groups("group " + group.group_id + " is not saved", why);
        last = why;
        has_timed_out = has_timed_out || why == client_errc::timed_out;
      }
    }
    warn_of_groups("groups may be missing", failure);
    has_timed_out = has_timed_out || failure == client_errc::timed_out;
    if (!has_names) entries_per_group = entries / queries.size() + 1;
  }
  if (next < names.size()) last = error(client_errc::timed_out, "fetching the offsets of groups");
  if (const std::size_t further = names.size() - next + failed - std::min(failed, warnings_max))
    warn_of_groups(std::to_string(further) + " further groups may be missing", last);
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

/// The group's offsets in the target, for all partitions of the topics that it reads. A partition without a saved
/// offset gets its start, because auto.offset.reset could skip its records.
std::map<topic_partition, group_offset> translated(const std::vector<group_offset>& saved, const saved_topics& topics) {
  std::map<topic_partition, group_offset> out;
  for (const group_offset& each : saved) {
    const std::string& name = each.partition.topic;
    const saved_topic& topic = topics.at(name);
    if (!out.contains({name, 0})) {
      for (const auto& [id, part] : topic.partitions) out[{name, id}] = {{name, id}, part.log.to - part.restored};
    }
    if (!out.contains(each.partition)) continue;
    const saved_partition& part = topic.partitions.at(each.partition.partition);
    group_offset& target = out.at(each.partition);
    target.offset = part.log.to - part.restored + records_before(topic, each);
    // The progress that run_parallel stores there refers to the source's offsets.
    if (!each.metadata.starts_with("asio-kafka:")) target.metadata = each.metadata;
  }
  return out;
}

/// `present`: the group's offsets in the target.
error position_group(const group_offsets& present, std::map<topic_partition, group_offset> wanted,
                     const copying::partition_spans& logs, admin_session& admin) {
  if (present.failure && present.failure != broker_errc::group_id_not_found) return present.failure;
  const std::string group = "group " + present.group_id;
  std::map<topic_partition, std::int64_t> reached;
  for (const group_offset_result& each : present.offsets) {
    if (each.failure && wanted.contains(each.stored.partition)) return each.failure;
    reached[each.stored.partition] = each.stored.offset;
  }
  std::vector<group_offset> offsets;
  for (auto& [where, next] : wanted) {
    if (!logs.contains(where)) continue;
    const std::int64_t committed = reached.try_emplace(where, -1).first->second, start = logs.at(where).from;
    // An offset beyond the end is from an earlier topic of this name, and would leave the group to auto.offset.reset.
    const std::int64_t before = committed > logs.at(where).to ? -1 : committed;
    if (std::max(next.offset, before) < start)
      print_warning("restore", to_string(where) + " has deleted records that " + group + " has not processed");
    next.offset = std::max(next.offset, start);
    if (before < next.offset) offsets.push_back(next);
    if (before <= next.offset) continue;
    print_warning("restore",
                  group + " keeps its offset in " + to_string(where) +
                      ", where it is further than in the backup; kafka-cli groups delete-offsets removes it, "
                      "then run this command again");
  }
  for (const group_offset_result& each : admin->alter_group_offsets(present.group_id, offsets)) {
    if (each.failure) return each.failure;
  }
  notice(group + (offsets.empty() ? ": needs no move" : ": positioned"));
  return {};
}

}  // namespace

saved_groups fetch_groups(admin_session& admin, const std::vector<topic_partition>& partitions,
                          const std::function<bool()>& is_late) {
  auto hidden = std::async(std::launch::async, why_groups_are_hidden, std::ref(admin));
  const std::string missing = "groups may be missing";
  error failure;
  const group_list listed = admin->list_groups({}, failure);
  warn_of_groups(missing, failure);
  for (const broker_failure& each : listed.failures) warn_of_groups(missing, each.failure);
  std::vector<std::string> names;
  for (const group_listing& each : listed.groups) {
    if (each.type != group_type::share) names.push_back(each.group_id);
  }
  saved_groups groups = fetch_offsets(admin, names, partitions, is_late);
  warn_of_groups(missing, hidden.get());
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
  const std::string path = options.directory + '/' + groups_file;
  const bool exists = std::filesystem::exists(path_of_text(path));
  if (!options.groups) {
    if (exists) notice("the backup has the offsets of groups; --groups restores them");
    return {};
  }
  saved_groups groups;
  const auto take = [&](std::string_view line) {
    const json_value group = parse_json(line);
    const std::string name(group.text_of("group"));
    if (!group.find("group") || !group.find("offsets")) throw std::runtime_error("expected a group and its offsets");
    if (!options.groups->empty() && std::ranges::count(*options.groups, name) == 0) return;
    for (const json_value& entry : group.find("offsets")->items) {
      const group_offset each = offset_in(entry);
      const auto topic = topics.find(each.partition.topic);
      if (topic == topics.end() || topic->second.path.empty()) continue;
      topic->second.committed[each.partition.partition][each.offset] = 0;
      groups[name].push_back(each);
    }
  };
  if (exists) read_lines(path, "; correct that file, or omit --groups", interrupted, take);
  for (const std::string& name : *options.groups) {
    if (!groups.contains(name))
      throw std::runtime_error("the backup has no offsets of group " + name + " for these topics");
  }
  if (groups.empty()) print_warning("restore", "the backup has no offsets of groups for these topics");
  return groups;
}

std::map<std::string, std::string> obstacles_of(const saved_groups& groups, admin_session& admin) {
  std::vector<std::string> names;
  for (const auto& [name, offsets] : groups) names.push_back(name);
  std::map<std::string, std::string> obstacles;
  for (const group_description& each : admin->describe_groups(names)) {
    if (each.failure && each.failure != broker_errc::group_id_not_found)
      obstacles[each.group_id] = each.failure.message();
    if (!each.members.empty())
      obstacles[each.group_id] = "it has members; stop its consumers, and run the command again";
  }
  return obstacles;
}

void position_groups(const saved_groups& groups, const saved_topics& topics, const copying::partition_spans& logs,
                     admin_session& admin, settings::problem_log& problems) {
  std::map<std::string, std::string> obstacles = obstacles_of(groups, admin);
  std::vector<group_query> queries;
  for (const auto& [name, offsets] : groups) {
    if (!obstacles.contains(name)) queries.push_back({name});
  }
  for (const group_offsets& each : admin->list_group_offsets(queries)) {
    const error failure = position_group(each, translated(groups.at(each.group_id), topics), logs, admin);
    if (failure) obstacles[each.group_id] = failure.message();
  }
  for (const auto& [name, why] : obstacles) problems.add(("group " + name + " was not positioned: ").append(why));
}

}  // namespace kafka::cli::backups
