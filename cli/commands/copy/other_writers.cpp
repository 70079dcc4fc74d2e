// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/other_writers.hpp"

#include <algorithm>

namespace kafka::cli::copying {
namespace {

partition_copy& part_at(copy_job& job, const topic_partition& target) {
  return job.with_target(target.topic).partitions.at(target.partition);
}

bool is_watched(const partition_copy& part) {
  return !part.page.is_appended && part.page.others_from < 0 && part.watch.first_other < 0;
}

std::int64_t expected_end(const target_watch& watch) {
  return watch.checked_to + (watch.awaits_marker ? 1 : 0);
}

bool is_within(const std::vector<offset_run>& runs, std::int64_t offset) {
  const auto after = std::ranges::upper_bound(runs, offset, {}, &offset_run::target);
  return after != runs.begin() && offset < std::prev(after)->target + std::prev(after)->count;
}

std::string describe_late(const topic_partition& target, std::int64_t offset) {
  return "the target " + to_string(target) + " has some records twice from offset " + std::to_string(offset) +
         " on, because it appended those of an earlier run late";
}

/// Reads the spans of the target, including open transactions, and notes each partition's first record that is not
/// among this process's acknowledged records `own`. A span that cannot be read is assumed to hold another producer's
/// records.
void search_for_others(copy_job& job, const partition_spans& spans, const acknowledged_runs& own) {
  const auto note = [&](const topic_partition& where, const record_view& record) {
    const auto runs = own.find(where);
    if (runs != own.end() && is_within(runs->second, record.offset())) return true;
    target_watch& watch = part_at(job, where).watch;
    watch.first_other = record.offset();
    watch.is_late_run = job.progress.is_from_run(job.with_target(where.topic).name, record);
    if (!watch.is_late_run) return false;
    part_at(job, where).page.repeats_end = spans.at(where).to;
    job.warn(describe_late(where, record.offset()) + "; no group is moved past them");
    return false;
  };
  topic_failures failed;
  job.target.scan(spans, note, &failed, copy_cluster::up_to::high_watermark);
  for (const auto& [where, span] : spans) {
    if (failed.contains(where.topic)) part_at(job, where).watch.first_other = span.from;
  }
}

}  // namespace

void check_gaps(copy_job& job, const acknowledged_runs& runs) {
  partition_spans spans;
  for (const auto& [where, own] : runs) {
    const partition_copy& part = part_at(job, where);
    if (!is_watched(part)) continue;
    std::int64_t expected = expected_end(part.watch);
    for (const offset_run& run : own) {
      if (run.target > expected) spans[where] = {part.watch.checked_to, run.target};
      expected = run.target + run.count;
    }
  }
  search_for_others(job, spans, runs);
  for (const auto& [where, own] : runs) {
    partition_copy& part = part_at(job, where);
    part.watch.checked_to = own.back().target + own.back().count;
    part.watch.awaits_marker = *job.uses_transactions;
    if (part.watch.first_other < 0 || part.page.others_from >= 0 || part.page.is_appended) continue;
    part.page.others_from = part.watch.first_other;
    if (!part.watch.is_late_run) warn_about_mixing(job, where, part.page.others_from);
  }
}

bool note_if_late(copy_job& job, const topic_partition& target, const record_view& record,
                  const partition_spans& sources) {
  const topic_copy& topic = job.with_target(target.topic);
  partition_copy& part = part_at(job, target);
  // The record is certainly a duplicate only if the partition is completely copied. While the partition lags, the
  // record may be the only copy of its original.
  const auto source = sources.find({topic.source.name, target.partition});
  const bool is_complete = source != sources.end() && part.stored->next >= source->second.to;
  if (!is_complete || !job.progress.is_from_run(topic.name, record)) return false;
  part.page.repeats_end = std::max(part.page.repeats_end, record.offset() + 1);
  job.warn(describe_late(target, record.offset()));
  return true;
}

void warn_about_mixing(copy_job& job, const topic_partition& target, std::int64_t others_from) {
  job.warn("the target " + to_string(target) + " has records of another writer from offset " +
           std::to_string(others_from) + " on, between the copied ones; no group is moved past them");
}

void check_target_ends(copy_job& job, const std::map<topic_partition, std::int64_t>& ends) {
  partition_spans spans;
  for (const auto& [where, end] : ends) {
    const partition_copy& part = part_at(job, where);
    if (is_watched(part) && end > expected_end(part.watch)) spans[where] = {part.watch.checked_to, end};
  }
  // The unexpected records may be from another copy process that has taken over. Such a process deletes this process's
  // `run_claim` before it writes, so read the claims in order not to report it as an unrelated producer below.
  if (!spans.empty()) job.progress.read_claims();
  search_for_others(job, spans, {});
  for (const auto& [where, span] : spans) {
    target_watch& watch = part_at(job, where).watch;
    watch = {.checked_to = span.to, .first_other = watch.first_other, .is_late_run = watch.is_late_run};
    const topic_copy& topic = job.with_target(where.topic);
    if (watch.first_other >= 0 && !watch.is_late_run && job.progress.has_claim(topic.name, job.run))
      announce_other_writer(job, topic);
  }
}

void announce_other_writer(copy_job& job, const topic_copy& topic) {
  job.inform("the target " + topic.target.name + " has another writer; records that reach the source are still copied");
}

}  // namespace kafka::cli::copying
