// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/copy_report.hpp"

#include <algorithm>
#include <stdexcept>

#include "cli/commands/copy/copy_plan.hpp"
#include "cli/commands/copy/copy_topics.hpp"
#include "cli/commands/copy/other_writers.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"

namespace kafka::cli::copying {
namespace {

/// Sets the topics' partitions from the stored progress, and adds a finding for each loss of records. The targets' last
/// stable offsets are looked up before the progress is read, and the sources' ends after it. So if a partition's
/// progress has reached the end of the source, it covers what the copy has written below the target's last stable
/// offset, and any further record there is from another producer or a duplicate.
void look_up_progress(copy_job& job) {
  using up_to = copy_cluster::up_to;
  topic_failures in_source, in_target;
  partition_spans targets = job.target.logs_of(target_partitions(job, job.active()), up_to::last_stable, &in_target);
  job.progress.read_available();
  partition_spans sources = job.source.logs_of(source_partitions(job, job.active()), up_to::high_watermark, &in_source);
  partition_spans ends = job.target.logs_of(target_partitions(job, job.active()), up_to::high_watermark, &in_target);
  job.end(job.target, in_target);
  job.end(job.source, in_source);
  partition_spans unlisted;
  for (topic_copy* topic : job.active()) {
    const progress_topic::last_pages pages = valid_pages(job, *topic, targets);
    for (const topic_partition& where : job.selected(*topic)) {
      partition_copy& part = topic->partitions[where.partition];
      const offset_span log = sources[where];
      part.page.next = log.from;
      part.likely_end = log.to;
      if (!pages.contains(where.partition)) continue;
      const progress_page& page = part.stored.emplace(pages.at(where.partition));
      const partition_logs logs{to_string(where), log.from, log.to, ends[{topic->target.name, where.partition}].to};
      part.page = resume(page, page, logs, topic->found);
      check_complete(page, logs.source_name, topic->found);
    }
    for (const auto& [number, part] : topic->partitions) {
      const topic_partition where{topic->target.name, number};
      if (part.stored && !part.page.is_appended && topic->lag() == 0)
        unlisted[where] = {std::max(targets[where].from, part.page.target_end()), targets[where].to};
    }
  }
  const auto note_first = [&](const topic_partition& where, const record_view& record) {
    if (!note_if_late(job, where, record, sources))
      job.with_target(where.topic).partitions.at(where.partition).watch.first_other = record.offset();
    return false;
  };
  topic_failures unreadable;  // ignored, because the lag can be shown without the Read permission
  job.target.scan(unlisted, note_first, &unreadable);
}

/// Why the most recent copy process of this topic gave it up, according to the progress topic. Empty if that process
/// has stored no error.
std::string last_failure(copy_job& job, topic_copy& topic) {
  try {
    const std::vector<run_claim> claims = job.progress.claims_of(topic.name);
    const auto last = std::ranges::min_element(claims, &run_claim::outranks);
    return last == claims.end() ? "" : last->failure;
  } catch (const std::runtime_error& unreadable) {
    job.end(topic, unreadable.what());
    return {};
  }
}

void append_status(std::string& out, copy_job& job, topic_copy& topic) {
  const std::string stored_failure = topic.has_ended() ? "" : last_failure(job, topic);
  std::string failure = topic.has_ended() ? topic.cause : stored_failure;
  std::string_view state = failure.empty() ? topic.state() : "failed";
  if (failure.empty() && !topic.found.empty()) {
    failure = topic.found.front().text;
    job.warn(failure);
    if (state == "current" || state == "cut-over") state = "incomplete";
  }
  std::int64_t total = 0;
  for (const auto& [number, part] : topic.partitions) total += part.page.records;
  const auto if_known = [&topic](std::int64_t count) {
    return topic.has_ended() ? std::nullopt : std::optional(count);
  };
  append_line(out, job.options.json,
              {{"topic", topic.source.name},
               {"target", topic.target.name},
               {"state", std::string(state)},
               {"lag", if_known(topic.lag())},
               {"total", if_known(total)},
               {"error", failure.empty() ? bytes_view() : bytes_view(failure), cell::form::json}});
}

void print_rows(const copy_job& job, output& out) {
  const bool is_plan = job.options.dry_run;
  const auto counted = [is_plan](std::int64_t count) { return is_plan ? std::nullopt : std::optional(count); };
  if (!job.options.json)
    append_heading(out.text, {"topic", "target", "partition", "from", "to", "read", "written", "total"});
  for (const auto& [name, topic] : job.topics) {
    for (const auto& [number, part] : topic.partitions) {
      // Report the committed progress, because after a failure `part.page` may count records that were aborted.
      const progress_page& page = part.stored && !is_plan ? *part.stored : part.page;
      append_line(out.text, job.options.json,
                  {{"topic", name},
                   {"target", topic.target.name},
                   {"partition", number},
                   {"from", part.first},
                   {"to", is_plan ? part.likely_end : page.next},
                   {"read", counted(part.read)},
                   {"written", counted(part.written)},
                   {"total", page.records},
                   {"state", topic.state(), cell::form::json}});
    }
  }
}

}  // namespace

void print_plan(const copy_job& job, output& out) {
  for (const auto& [name, topic] : job.topics) {
    if (!topic.to_create || topic.has_ended()) continue;
    std::string text = "would create topic " + topic.target.name + ": partitions " +
                       std::to_string(topic.to_create->partitions) + ", replication factor " +
                       std::to_string(topic.to_create->replication_factor);
    for (const auto& [key, value] : topic.to_create->configs) text.append(", ").append(key).append("=").append(value);
    notice(text);
  }
  print_rows(job, out);
}

void print_summary(copy_job& job, const std::set<std::string>& left_out, std::chrono::duration<double> elapsed,
                   output& out) {
  notice("copied " + summary_text(job.done, elapsed));
  std::map<std::string, std::vector<std::string>> by_state;
  for (const auto& [name, topic] : job.topics) by_state[topic.state()].push_back(name);
  for (const auto& [state, names] : by_state) {
    if (!job.is_single()) notice(state + ": " + list_names(names));
  }
  if (!left_out.empty())
    job.warn("not copied, because they were created later: " + list_names({left_out.begin(), left_out.end()}));
  print_rows(job, out);
}

void show_status(const copy_options& options, context& work) {
  copy_job job(options, work.interrupted);
  watch(options.watch, work.out, work.interrupted, [&] {
    job.topics.clear();
    select_topics(job);
    find_pairs(job);
    look_up_progress(job);
    if (!options.json) append_heading(work.out.text, {"topic", "target", "state", "lag", "total"});
    for (auto& [name, topic] : job.topics) append_status(work.out.text, job, topic);
    return true;
  });
  job.conclude();
}

}  // namespace kafka::cli::copying
