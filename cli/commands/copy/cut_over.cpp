// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/cut_over.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <utility>

#include "cli/commands/copy/copy_plan.hpp"
#include "cli/commands/copy/group_mover.hpp"
#include "cli/commands/copy/other_writers.hpp"
#include "cli/session/group_names.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli::copying {
namespace {

/// Looks up the start and end offsets in `cluster` of the topics that are being copied. Stops copying the topics whose
/// lookup fails.
partition_spans active_logs(copy_job& job, copy_cluster& cluster,
                            copy_cluster::up_to end = copy_cluster::up_to::high_watermark) {
  topic_failures failed;
  const auto partitions_of = &cluster == &job.source ? source_partitions : target_partitions;
  partition_spans logs = cluster.logs_of(partitions_of(job, job.active()), end, &failed);
  job.end(cluster, failed);
  return logs;
}

/// Adds a finding if the target has deleted copies of records that the source keeps. Records older than the source's
/// retention.ms do not count, because brokers delete whole segments, and the two logs have different segments.
void check_deleted(copy_job& job, findings& found) {
  partition_spans targets = active_logs(job, job.target);
  std::erase_if(targets, [](const auto& each) { return each.second.from == 0; });
  if (targets.empty()) return;
  std::vector<assignment> queries;
  for (const config_description& each : job.source.configs_of(names_of(job.active(), &topic_copy::source))) {
    const topic_copy& topic = job.topics.at(each.resource.name);
    const topic_settings settings = settings_in(each);
    const timestamp_ms due = has_policy(settings, "delete") ? wall_clock_now() - limit_of(settings, "retention.ms") : 0;
    for (const auto& [number, part] : topic.partitions) {
      if (targets.contains({topic.target.name, number}))
        queries.push_back({topic.source.name, number, due > 0 ? position::since(due) : position::oldest()});
    }
  }
  partition_offsets kept;
  for (const offset_result& each : job.source.admin->list_offsets(queries)) {
    job.source.check(each.failure);
    if (each.offset >= 0) kept[{each.topic, each.partition}] = each.offset;
  }
  for (const auto& [where, offset] : translated(job, kept)) {
    const topic_copy& topic = job.topics.at(where.topic);
    const topic_partition target{topic.target.name, where.partition};
    if (offset < std::min(targets.at(target).from, topic.partitions.at(where.partition).page.target_end()))
      found.push_back(
          {finding::needs::force, "the target " + to_string(target) + " has deleted records that the source keeps"});
  }
}

/// Adds a finding for each partition in which the copy has left out source records. The finding is only a warning if
/// the source and the target both have no records from before the omission any more.
void check_omitted(copy_job& job, findings& found) {
  partition_offsets gap_ends;
  for (const topic_copy* topic : job.active()) {
    for (const auto& [number, part] : topic->partitions) {
      if (part.stored && part.stored->lacks_records())
        gap_ends[{topic->source.name, number}] = part.stored->complete_from;
    }
  }
  if (gap_ends.empty()) return;
  partition_spans sources = active_logs(job, job.source), targets = active_logs(job, job.target), before;
  for (const auto& [where, offset] : translated(job, gap_ends)) {
    const topic_partition target{job.topics.at(where.topic).target.name, where.partition};
    if (offset >= 0 && sources[where].from >= gap_ends.at(where)) before[target] = {targets[target].from, offset};
  }
  topic_failures unreadable;
  const partition_offsets older = job.target.first_records(before, &unreadable);
  for (const auto& [where, offset] : gap_ends) {
    const topic_copy& topic = job.topics.at(where.topic);
    const topic_partition target{topic.target.name, where.partition};
    check_complete(*topic.partitions.at(where.partition).stored, to_string(where), found);
    if (before.contains(target) && !older.contains(target) && !unreadable.contains(target.topic))
      found.back().remedy = finding::needs::nothing;
  }
}

/// Searches the targets for duplicates from a killed copy process that used no transactions. A broker may have appended
/// that process's last Produce requests after the next process had copied the same records.
void check_late_records(copy_job& job) {
  const auto has_killed_run = [&job](const topic_copy* topic) { return job.progress.has_killed_run(topic->name); };
  if (std::ranges::none_of(job.active(), has_killed_run)) return;
  partition_spans unlisted;
  for (const auto& [where, log] : active_logs(job, job.target, copy_cluster::up_to::last_stable)) {
    const topic_copy& topic = job.with_target(where.topic);
    const auto part = topic.partitions.find(where.partition);
    if (!has_killed_run(&topic) || part == topic.partitions.end() || !part->second.stored) continue;
    const std::int64_t from = std::max(log.from, part->second.stored->target_end());
    if (from < log.to) unlisted[where] = {from, log.to};
  }
  if (unlisted.empty()) return;
  const partition_spans sources = active_logs(job, job.source);
  bool has_other_writer = false;
  const auto note_first = [&](const topic_partition& where, const record_view& record) {
    note_if_late(job, where, record, sources);
    has_other_writer = has_other_writer || !job.progress.is_from_run(job.with_target(where.topic).name, record);
    return false;
  };
  // First read the partition that has the most offsets after its last copied record. If it shows that the application
  // already writes to the target, the other partitions are not fetched.
  const auto length = [](const auto& each) { return each.second.to - each.second.from; };
  topic_failures failed;
  const auto longest = unlisted.extract(std::ranges::max_element(unlisted, {}, length));
  job.target.scan({{longest.key(), longest.mapped()}}, note_first, &failed);
  if (!has_other_writer) job.target.scan(unlisted, note_first, &failed);
  for (const auto& [name, failure] : failed)
    job.warn("the target " + name + " cannot be searched for late records of a killed run: " + failure.name());
}

using topics_by_group = std::map<std::string, std::set<std::string>>;

/// Finds the groups that read copied topics but are not named in --groups. After an exception, `readers` has those
/// found so far.
void find_other_groups(copy_job& job, topics_by_group& readers, output& out) {
  const auto note = [&](const std::string& group, const topic_partition& where) {
    if (job.topics.contains(where.topic) && std::ranges::count(job.options.groups, group) == 0)
      readers[group].insert(where.topic);
  };
  failures wrong;
  admin_session& admin = job.source.admin;
  std::optional partitions = source_partitions(job, job.active());
  // With many partitions, request all offsets of each group instead, because most groups have committed offsets for
  // fewer partitions than the request would name.
  if (partitions->size() > 100) partitions.reset();
  const std::vector<std::string> names = names_or_all(admin, {}, wrong);
  for (auto next = names.begin(); next != names.end();) {
    const auto first = std::exchange(next, next + std::min<std::ptrdiff_t>(names.end() - next, 100));
    std::vector<std::string> sharing;
    std::vector<group_query> queries;
    for (const group_description& group : admin->describe_groups({first, next})) {
      if (group.failure == broker_errc::group_id_not_found || !wrong.passes(group.failure)) continue;
      group.type == group_type::share ? sharing.push_back(group.group_id)
                                      : queries.push_back({group.group_id, partitions});
      for (const described_member& member : group.members) {
        for (const topic_partition& where : member.assignment) note(group.group_id, where);
      }
    }
    for (const group_offsets& group : admin->list_group_offsets(queries)) {
      wrong.add(group.failure);
      for (const group_offset_result& each : group.offsets)
        if (each.stored.offset >= 0) note(group.group_id, each.stored.partition);
    }
    for (const share_group_offsets& group : admin->list_share_group_offsets(sharing)) {
      wrong.add(group.failure);
      for (const share_offset& each : group.offsets) note(group.group_id, each.partition);
    }
  }
  wrong.end(out);
}

}  // namespace

void await_transactions(copy_job& job, copy_cluster& cluster, findings& found) {
  const range_end until = job.options.range.until;
  const std::int64_t limit = until.what == range_end::kind::absolute ? until.value : INT64_MAX;
  partition_offsets ends;
  for (const auto began = std::chrono::steady_clock::now();; cluster.pause()) {
    // Lower the awaited offset if the log has shrunk. A truncated or recreated log may never reach its earlier end
    // again.
    for (const auto& [where, log] : active_logs(job, cluster)) {
      std::int64_t& end = ends.try_emplace(where, limit).first->second;
      end = std::min(end, log.to);
    }
    std::vector<std::string> open;
    for (const auto& [where, stable] : active_logs(job, cluster, copy_cluster::up_to::last_stable)) {
      if (stable.to < ends.at(where)) open.push_back(to_string(where));
    }
    if (open.empty()) return;
    const std::string text = "an open transaction in the " + cluster.role + ' ' + list_names(open) +
                             "; kafka-cli transactions can list and abort it";
    const auto waited = std::chrono::steady_clock::now() - began;
    if (cluster.options.timeout_given && waited >= cluster.options.timeout)
      return found.push_back({finding::needs::repair, "timed out waiting for " + text});
    if (waited >= std::chrono::seconds(2)) job.inform("kafka-cli: copy: waiting for " + text);
  }
}

partition_spans observe_source(copy_job& job, output& out, findings& found) {
  // Note the last stable offsets. check_cut_over() compares them with the high watermarks, and so notices a transaction
  // that is open now, even if it gets no more records.
  partition_spans logs = active_logs(job, job.source, copy_cluster::up_to::last_stable);
  notice("checking for five seconds that the source gets no records");
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(5);
  topics_by_group readers;
  try {
    find_other_groups(job, readers, out);
  } catch (const error& failure) {
    if (failure == client_errc::closed) throw;
    job.warn("cannot tell whether more groups read these topics: " + failure.message());
  }
  for (const auto& [group, topics] : readers) {
    found.push_back({finding::needs::force, "group " + group + " also reads " +
                                                list_names({topics.begin(), topics.end()}) +
                                                ", but is not moved; name it in --groups"});
  }
  job.interrupted.wait_until(deadline);
  return logs;
}

void check_cut_over(copy_job& job, const partition_spans& observed, findings& found) {
  check_late_records(job);
  for (const topic_copy* topic : job.active()) {
    const auto doubt = [&](const char* text) {
      found.push_back({finding::needs::force, "the target " + topic->target.name + text});
    };
    if (topic->target.partitions.size() > topic->source.partitions.size())
      doubt(" has additional partitions, in which no group gets an offset");
    if (topic->state() == std::string_view("mixed")) doubt(" has records of another writer between the copied ones");
    if (topic->state() == std::string_view("repeated")) doubt(" has some records twice or out of order");
  }
  check_omitted(job, found);
  check_deleted(job, found);
  std::vector<std::string> changed;
  for (const auto& [where, log] : active_logs(job, job.source)) {
    if (!observed.contains(where) || observed.at(where).to != log.to) changed.push_back(to_string(where));
  }
  if (!changed.empty())
    found.push_back(
        {finding::needs::repair, "the source " + list_names(changed) + " is still written to; stop its producers"});
}

}  // namespace kafka::cli::copying
