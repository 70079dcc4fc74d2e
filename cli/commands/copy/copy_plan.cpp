// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/copy_plan.hpp"

#include <algorithm>
#include <utility>

#include "cli/commands/consume_plan.hpp"
#include "cli/commands/record_search.hpp"
#include "cli/session/time_lookup.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/table.hpp"

namespace kafka::cli::copying {
namespace {

class planner {
 public:
  planner(copy_job& job, topic_copy& topic)
      : job_(job), topic_(topic), range_(job.options.range), sources_(job.selected(topic)) {
    for (const topic_partition& each : sources_) {
      if (each.partition < std::ssize(topic.target.partitions)) targets_.push_back(target_of(each.partition));
    }
  }

  /// Returns false if the progress may be out of date. The order matters while another run is writing: the progress
  /// covers all its records in `target_stable_`, and is not ahead of the logs that are looked up after it.
  bool look_up(plan_stage stage) {
    using up_to = copy_cluster::up_to;
    target_stable_ = job_.target.logs_of(targets_, up_to::last_stable);
    if (stage == plan_stage::fenced) job_.progress.read_all();
    const bool is_current = stage == plan_stage::fenced || job_.progress.read_available();
    target_logs_ = job_.target.logs_of(targets_, up_to::high_watermark);
    source_logs_ = job_.source.logs_of(sources_, up_to::high_watermark);
    take_progress();
    const auto end_time = ends_by_time() ? std::optional(range_.until.value) : std::nullopt;
    source_stable_ = look_up_bounds(job_.source.admin, sources_, {}, end_time, true);
    for (const auto& [where, log] : source_stable_) job_.source.check(log.bounds.failure);
    return is_current;
  }

  findings plan() {
    check_partition_count();
    for (const auto& [where, start] : range_starts()) plan_partition(where, start);
    if (!job_.options.appends) check_other_records();
    return std::move(found_);
  }

 private:
  using start_kind = starting_point::kind;

  [[nodiscard]] topic_partition target_of(std::int32_t partition) const { return {topic_.target.name, partition}; }
  [[nodiscard]] bool ends_by_time() const { return range_.until.what == range_end::kind::timestamp; }
  [[nodiscard]] bool has_same_range(const progress_page& page) const { return page.range == job_.options.range_text; }

  /// Keeps the pages that belong to today's topics.
  void take_progress() {
    const bool is_new = std::ranges::all_of(target_logs_, [](const auto& log) { return log.second.to == 0; });
    for (const auto& [number, page] : job_.progress.pages_of(topic_.name)) {
      if (topic_.target.partitions.empty() || ids_differ(page.target_id, topic_.target.id)) continue;
      if (page.target_id.is_zero() && is_new && page.target_end() > 0) continue;
      if (ids_differ(page.source_id, topic_.source.id)) {
        job_.warn("the source " + topic_.source.name +
                  " was recreated since the last run, whose progress no longer applies");
        continue;
      }
      stored_[number] = page;
      if (!has_same_range(page) || !ends_by_time()) continue;
      // A range such as -48h:-24h keeps the meaning that it had in the first run.
      if (range_.from.what == start_kind::timestamp) range_.from.value = page.time_from;
      range_.until.value = page.time_to;
    }
  }

  /// Whether the source got this partition after the copy had started.
  [[nodiscard]] bool is_added(std::int64_t partition) const {
    return std::ranges::any_of(stored_, [&](const auto& each) { return partition >= each.second.partitions; });
  }

  void check_partition_count() {
    const auto has = std::ssize(topic_.target.partitions), wanted = std::ssize(topic_.source.partitions);
    const std::string counts =
        " partitions than its source (" + std::to_string(has) + " instead of " + std::to_string(wanted) + ")";
    if (has > wanted)
      job_.warn("the target " + topic_.target.name + " has more" + counts +
                ", so producers will send keys to other partitions than their copies");
    if (has == 0 || targets_.size() == sources_.size() || (is_added(has) && !job_.options.appends)) return;
    found_.push_back({finding::needs::repair, "the target " + topic_.target.name + " has fewer" + counts +
                                                  "; use kafka-cli topics add-partitions"});
  }

  std::map<topic_partition, std::int64_t> range_starts() {
    const start_kind kind = range_.from.what;
    std::map<topic_partition, std::int64_t> starts;
    std::map<topic_partition, range_bounds> searched;
    for (const auto& [where, log] : source_stable_) {
      const auto stored = stored_.find(where.partition);
      const bool is_from_end = kind == start_kind::newest || kind == start_kind::last;
      if (stored != stored_.end() && has_same_range(stored->second)) {
        starts[where] = stored->second.begin;
      } else if (kind == start_kind::oldest || (is_added(where.partition) && (is_from_end || job_.options.follows))) {
        starts[where] = log.bounds.oldest;
      } else if (kind == start_kind::newest || kind == start_kind::absolute) {
        starts[where] = begin_of(range_.from, log.bounds).value();
      } else {
        searched[where] = log;
      }
    }
    if (!searched.empty())
      starts.merge(kind == start_kind::timestamp ? starts_by_time(searched) : starts_by_count(searched));
    if (job_.interrupted) throw error(client_errc::closed);
    return starts;
  }

  std::map<topic_partition, std::int64_t> starts_by_count(const std::map<topic_partition, range_bounds>& logs) {
    const auto side = range_.from.what == start_kind::last ? record_search::side::last : record_search::side::first;
    return find_records(job_.source.reader_config(), side, range_.from.value, logs, job_.source.options.timeout,
                        job_.interrupted);
  }

  std::map<topic_partition, std::int64_t> starts_by_time(const std::map<topic_partition, range_bounds>& logs) {
    std::vector<assignment> queries;
    queries.reserve(logs.size());
    for (const auto& [where, log] : logs)
      queries.push_back({where.topic, where.partition, position::since(range_.from.value)});
    std::map<topic_partition, std::int64_t> starts;
    for (const offset_result& each :
         list_checked_offsets(job_.source.admin, job_.source.options, job_.interrupted, queries)) {
      job_.source.check(each.failure);
      const topic_partition where{each.topic, each.partition};
      starts[where] = each.offset >= 0 ? each.offset : source_logs_.at(where).to;
    }
    return starts;
  }

  progress_page fresh_page(std::int32_t partition, std::int64_t start) {
    return {.partition = partition,
            .started = wall_clock_now(),
            .source_id = topic_.source.id,
            .target_id = topic_.target.id,
            .partitions = std::ssize(topic_.source.partitions),
            .range = job_.options.range_text,
            .time_from = ends_by_time() && range_.from.what == start_kind::timestamp
                             ? std::max<timestamp_ms>(range_.from.value, 0)
                             : -1,
            .time_to = ends_by_time() ? std::max<timestamp_ms>(range_.until.value, 0) : -1,
            .begin = start,
            .complete_from = start,
            .from = start,
            .next = start,
            .target_from = target_stable_[target_of(partition)].to,
            .is_appended = job_.options.appends};
  }

  void plan_partition(const topic_partition& where, std::int64_t start) {
    const range_bounds& stable = source_stable_.at(where);
    const partition_logs logs{to_string(where), stable.bounds.oldest, source_logs_.at(where).to,
                              target_logs_[target_of(where.partition)].to};
    if (range_.from.what == start_kind::absolute && start > logs.source_end) {
      const bool is_fatal = job_.options.follows || ++too_short_ == sources_.size();
      found_.push_back({is_fatal ? finding::needs::repair : finding::needs::nothing,
                        describe_short(start, {{where, logs.source_end}})});
      return;
    }
    partition_copy& part = topic_.partitions[where.partition];
    part.stored.reset();
    if (stored_.contains(where.partition)) part.stored = stored_.at(where.partition);
    part.page = resume(part.stored, fresh_page(where.partition, start), logs, found_);
    part.is_held = false;
    if (part.read == 0) part.first = part.page.next;
    part.likely_end = std::max(part.page.next, end_of(range_.until, stable, true).value_or(0));
    part.end = ends_by_time() ? stable.bounds.newest : part.likely_end;
    // The epoch lets the consumer detect a truncation, but is valid only directly after its record.
    const std::int64_t after_last = part.page.source_end();
    const bool has_epoch = after_last > std::max(part.page.complete_from, logs.source_oldest);
    part.start = has_epoch ? position::at(after_last, part.page.leader_epoch) : position::at(part.page.next);

    if (!job_.options.follows && part.likely_end >= stable.bounds.newest && stable.bounds.newest < logs.source_end)
      job_.warn("an open transaction holds back the last records of " + logs.source_name +
                "; run the command again when it has ended");
    if (part.page.may_repeat)
      job_.warn("a run without transactions did not finish, so the target " + topic_.target.name +
                " may get some records twice");
  }

  /// Offsets alone do not show them, because markers and the aborted records of a killed run have offsets too.
  void check_other_records() {
    partition_spans unknown;
    std::set<topic_partition> others;
    for (const auto& [number, part] : topic_.partitions) {
      // Applications may have moved to a target that is complete.
      if (part.page.may_repeat || (part.stored && part.page.next >= part.end && !job_.options.follows)) continue;
      const topic_partition where = target_of(number);
      const offset_span log = target_stable_[where];
      unknown[where] = {std::max(log.from, part.stored ? part.stored->target_end() : 0), log.to};
      if (!part.stored && log.to < target_logs_[where].to) others.insert(where);
    }
    try {
      for (const auto& [where, offset] : job_.target.first_records(unknown)) others.insert(where);
    } catch (const error& failure) {
      if (failure != broker_errc::topic_authorization_failed) throw;
      job_.warn("cannot search the target " + topic_.target.name + " for other records without the Read permission");
      for (const auto& [where, span] : unknown) {
        if (span.from < span.to && !stored_.contains(where.partition)) others.insert(where);
      }
    }
    if (others.empty()) return;
    found_.push_back(
        {finding::needs::append,
         "the target " + text_of(std::vector<topic_partition>(others.begin(), others.end())) + " has other records"});
  }

  copy_job& job_;
  topic_copy& topic_;
  reading_range range_;
  const std::vector<topic_partition> sources_;
  /// Those that exist. The logs of the others count as empty.
  std::vector<topic_partition> targets_;
  partition_spans source_logs_;
  std::map<topic_partition, range_bounds> source_stable_;
  partition_spans target_logs_;
  partition_spans target_stable_;
  progress_topic::last_pages stored_;
  std::size_t too_short_ = 0;
  findings found_;
};

}  // namespace

void plan_partitions(copy_job& job, topic_copy& topic, plan_stage stage, findings& found) {
  planner planning(job, topic);
  const bool is_current = planning.look_up(stage) || topic.target.partitions.empty();
  const findings more = planning.plan();
  if (is_current) {
    found.insert(found.end(), more.begin(), more.end());
  } else if (job.options.dry_run) {
    job.warn(
        "a copy has an open transaction, so the plan may be out of date and the target's partitions are not checked");
  }
}

}  // namespace kafka::cli::copying
