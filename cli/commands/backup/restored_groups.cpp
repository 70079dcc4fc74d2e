// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/backup/restored_groups.hpp"

#include <algorithm>
#include <atomic>
#include <future>

#include "base/keys_of.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli::backups {
namespace {

/// The group's offsets in the target, for all partitions of the topics that it reads. A partition without a saved
/// offset gets its start, because auto.offset.reset could skip its records.
std::map<topic_partition, group_offset> translated(const std::vector<group_offset>& saved, const saved_topics& topics) {
  std::map<topic_partition, group_offset> out;
  for (const group_offset& each : saved) {
    const std::string& name = each.partition.topic;
    const saved_topic& topic = topics.at(name);
    if (!out.contains({name, 0})) {
      for (const auto& [id, part] : topic.partitions) out[{name, id}] = {{name, id}, part.first_offset()};
    }
    if (!out.contains(each.partition)) continue;
    const saved_partition& part = topic.partitions.at(each.partition.partition);
    group_offset& target = out.at(each.partition);
    target.offset = part.first_offset() + records_before(topic, each);
    const bool has_offsets = part.last_offset != INT64_MAX && !topic.partitions.contains(any_partition);
    const std::int64_t end = has_offsets ? part.last_offset + 1 : INT64_MAX;
    if (copying::is_portable(each.metadata, each.offset, end, has_offsets && each.offset >= part.gapless_from))
      target.metadata = each.metadata;
  }
  return out;
}

struct group_commit {
  std::string group;
  std::vector<group_offset> offsets;
  error failure = {};
};

/// A commit takes two round trips, and Kafka has no request for several groups, so many run at once. None begins after
/// one has timed out, because it could wait for the same broker.
void commit_all(admin& client, std::vector<group_commit>& commits) {
  constexpr std::size_t concurrent_max = 128;
  std::atomic<std::size_t> next = 0;
  std::atomic<bool> has_timed_out = false;
  const auto work = [&] {
    for (std::size_t at = next++; at < commits.size(); at = next++) {
      group_commit& one = commits[at];
      if (has_timed_out) {
        one.failure = error(client_errc::timed_out, "the commit of another group has timed out");
        continue;
      }
      for (const group_offset_result& each : client.alter_group_offsets(one.group, one.offsets, one.failure)) {
        if (!one.failure) one.failure = each.failure;
      }
      if (one.failure == client_errc::timed_out) has_timed_out = true;
    }
  };
  std::vector<std::future<void>> workers(std::min(concurrent_max, commits.size()));
  for (std::future<void>& each : workers) each = std::async(std::launch::async, work);
  for (std::future<void>& each : workers) each.get();
}

}  // namespace

restored_groups::restored_groups(const saved_groups& groups, const saved_topics& topics,
                                 settings::problem_log& problems, const cluster_options& cluster,
                                 interrupts& interrupted)
    : groups_(groups), topics_(topics), problems_(problems) {
  if (!groups.empty()) admin_.emplace(with_long_timeout(cluster), interrupted);
}

void restored_groups::fail(const std::string& group, const std::string& why) {
  problems_.add("group " + group + " cannot be positioned: " + why);
}

void restored_groups::check() {
  if (admin_) idle_groups();
}

std::vector<group_query> restored_groups::idle_groups() {
  const std::vector<std::string> names = keys_of(groups_);
  std::vector<group_query> idle;
  for (const group_description& each : (*admin_)->describe_groups(names)) {
    if (!each.members.empty()) {
      fail(each.group_id, "it has members; stop its consumers");
    } else if (each.failure && each.failure != broker_errc::group_id_not_found) {
      fail(each.group_id, each.failure.message());
    } else {
      idle.push_back({each.group_id});
    }
  }
  return idle;
}

std::map<std::string, bool> restored_groups::move(const choice& choose) {
  if (!admin_) return {};
  std::map<std::string, bool> moved;
  std::vector<group_commit> commits;
  for (const group_offsets& present : (*admin_)->list_group_offsets(idle_groups())) {
    offset_map wanted = translated(groups_.at(present.group_id), topics_);
    error failure = present.failure == broker_errc::group_id_not_found ? error() : present.failure;
    reached_offsets reached;
    for (const auto& [where, offset] : wanted) reached[where] = -1;
    for (const group_offset_result& each : present.offsets) {
      if (!wanted.contains(each.stored.partition)) continue;
      if (!failure) failure = each.failure;
      reached[each.stored.partition] = each.stored.offset;
    }
    if (failure) {
      fail(present.group_id, failure.message());
    } else if (auto offsets = choose(present.group_id, std::move(wanted), reached); offsets.empty()) {
      moved[present.group_id] = false;
    } else {
      commits.push_back({present.group_id, std::move(offsets)});
    }
  }
  commit_all(**admin_, commits);
  for (const group_commit& each : commits) {
    if (each.failure == client_errc::closed) throw error(each.failure);
    if (each.failure) fail(each.group, each.failure.message());
    if (!each.failure) moved[each.group] = true;
  }
  return moved;
}

void restored_groups::rewind_stale_offsets() {
  // Brokers delete the offsets of a topic together with it.
  const auto is_refilled = [](const auto& each) {
    return each.second.existing_partitions > 0 && each.second.missing > 0;
  };
  if (std::ranges::none_of(topics_, is_refilled)) return;
  move([this](const std::string&, const offset_map& wanted, const reached_offsets& reached) {
    std::vector<group_offset> offsets;
    for (const auto& [where, next] : wanted) {
      const saved_topic& topic = topics_.at(where.topic);
      const saved_partition& part = topic.partitions.at(where.partition);
      if (topic.missing > 0 && reached.at(where) > part.log.to) offsets.push_back({where, part.first_offset()});
    }
    return offsets;
  });
}

void restored_groups::position(const partition_spans& logs) {
  const auto choose = [&](const std::string& group, offset_map wanted, const reached_offsets& reached) {
    std::vector<group_offset> offsets;
    for (auto& [where, next] : wanted) {
      if (!logs.contains(where)) continue;
      const offset_span log = logs.at(where);
      // An offset beyond the end is from an earlier topic of this name, and would leave the group to auto.offset.reset.
      const std::int64_t before = reached.at(where) > log.to ? -1 : reached.at(where);
      if (std::max(next.offset, before) < log.from)
        problems_.add(to_string(where) + " has deleted records that group " + group + " has not processed");
      if (next.offset < log.from) next = {where, log.from};
      if (before < next.offset) offsets.push_back(next);
      if (before <= next.offset) continue;
      print_warning("restore", "group " + group + " keeps its offset in " + to_string(where) +
                                   ", where it is further than in the backup; kafka-cli groups delete-offsets removes "
                                   "it, then run this command again");
    }
    return offsets;
  };
  for (const auto& [group, was_moved] : move(choose))
    notice("group " + group + (was_moved ? ": positioned" : ": needs no move"));
}

}  // namespace kafka::cli::backups
