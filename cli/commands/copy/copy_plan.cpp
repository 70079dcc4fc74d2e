// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/copy_plan.hpp"

#include <algorithm>
#include <future>
#include <stdexcept>
#include <utility>

#include "cli/commands/consume/record_search.hpp"
#include "cli/commands/consume_plan.hpp"
#include "cli/commands/copy/other_writers.hpp"
#include "cli/commands/copy/unlisted_records.hpp"
#include "cli/session/time_lookup.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/table.hpp"

namespace kafka::cli::copying {
namespace {

class planner {
 public:
  planner(copy_job& job, plan_stage stage) : job_(job), stage_(stage) {}

  void plan() {
    do {
      look_up_logs();
      for (topic_copy* topic : topics()) take_progress(*topic);
    } while (is_overtaken());
    const bool is_current = job_.progress.is_current();
    if (stage_ == plan_stage::fenced || job_.options.dry_run) skip_forwarded();
    if (stage_ == plan_stage::fenced) add_unlisted();
    look_up_ends();
    look_up_starts();
    for (topic_copy* topic : topics()) plan_topic(*topic);
    refuse_forwarded();
    if (!job_.options.appends && is_current) check_other_records();
    for (topic_copy* topic : topics()) {
      if (is_current || topic->target.partitions.empty()) topic->found = std::move(plans_.at(topic).found);
    }
  }

 private:
  using start_kind = starting_point::kind;
  using up_to = copy_cluster::up_to;

  struct topic_plan {
    reading_range range;
    progress_topic::last_pages stored;
    std::map<std::int32_t, unlisted_tail> tails;
    findings found;
    std::size_t too_short = 0;
    /// Indexes into `found`: the findings of partitions in which the target would lack records of the requested range,
    /// and in which nothing is left to copy.
    std::vector<std::size_t> futile;
  };

  [[nodiscard]] bool ends_by_time() const { return job_.options.range.until.what == range_end::kind::timestamp; }
  [[nodiscard]] bool has_same_range(const progress_page& page) const { return page.range == job_.options.range_text; }

  [[nodiscard]] topic_list topics() const {
    return stage_ == plan_stage::preview ? job_.in_stage(topic_stage::selected) : job_.active(topic_stage::held);
  }

  /// Looks up the offsets of the source and target partitions, and reads the progress topic. In `plan_stage::preview`,
  /// another copy process may be writing, so the order matters. The progress is read after the targets' last stable
  /// offsets, so that it covers that process's transactions below them. It is read before the other offsets, so that it
  /// is not ahead of them. In `plan_stage::fenced`, the lookups run concurrently.
  void look_up_logs() {
    const auto sources = source_partitions(job_, topics()), targets = target_partitions(job_, topics());
    topic_failures in_source, in_target;
    const auto look_up_stable = [&] { target_stable_ = job_.target.logs_of(targets, up_to::last_stable, &in_target); };
    const bool is_final = stage_ == plan_stage::fenced;
    if (!is_final) {
      look_up_stable();
      // A dry run has no later stage that could make up for the checks that need the current progress.
      job_.options.dry_run ? job_.progress.read_all()
                           : job_.progress.read_available(std::chrono::seconds(job_.options.cuts_over ? 3 : 0));
    }
    std::future<void> source = std::async(std::launch::async, [&] {
      source_logs_ = job_.source.logs_of(sources, up_to::high_watermark, &in_source);
      for (const auto& [where, log] : job_.source.logs_of(sources, up_to::last_stable, &in_source))
        source_stable_[where].bounds = {log.from, log.to, {}};
    });
    std::future<void> target = std::async(
        std::launch::async, [&] { target_logs_ = job_.target.logs_of(targets, up_to::high_watermark, &in_target); });
    if (is_final) job_.progress.read_all();
    target.get();
    const auto is_open = [this](const auto& log) { return target_stable_[log.first].to < log.second.to; };
    // The coordinator writes markers shortly after a transaction has ended. Until then, the last stable offset stays
    // below the high watermark, which looks like an open transaction of another producer. So repeat the lookup for
    // about a second.
    for (int attempt = 0; is_final && attempt <= 10 && std::ranges::any_of(target_logs_, is_open); ++attempt) {
      if (attempt > 0) job_.target.pause();
      look_up_stable();
    }
    source.get();
    job_.end(job_.target, in_target);
    job_.end(job_.source, in_source);
  }

  void take_progress(topic_copy& topic) {
    topic_plan& plan = plans_[&topic];
    topic.found.clear();
    plan.range = job_.options.range;
    plan.stored = valid_pages(job_, topic, target_logs_);
    for (const auto& [number, page] : plan.stored) {
      if (!has_same_range(page) || !ends_by_time()) continue;
      // A relative range such as -48h:-24h must keep the timestamps that it meant when the copy began, so take them
      // from the stored progress.
      if (plan.range.from.what == start_kind::timestamp) plan.range.from.value = page.time_from;
      plan.range.until.value = page.time_to;
    }
  }

  /// When a topic is copied back to its original cluster (`--append -o newest`), finds the source records that were
  /// once copied from the target, so that they are skipped. Other ranges, and copies to another topic name, skip
  /// nothing, because they may restore or replay records on purpose.
  void skip_forwarded() {
    if (!job_.options.appends || job_.options.target_topic || job_.options.range.from.what != start_kind::newest)
      return;
    topic_list continued = topics();
    std::erase_if(continued, [this](const topic_copy* topic) { return plans_.at(topic).stored.empty(); });
    if (const std::string obstacle = find_forwarded(job_, continued, target_logs_); !obstacle.empty())
      job_.warn(obstacle + "; any such records are copied back");
  }

  /// Adds a finding if the range has source records that were once copied from the target, and whose originals are
  /// still there. That happens when a topic is copied back with `-o @TIME`, and when it is copied forward again after
  /// it was copied back. Both look like a deliberate replay, so the user decides with --force.
  void refuse_forwarded() {
    const copy_options& options = job_.options;
    const start_kind from = options.range.from.what;
    // With `-o newest`, skip_forwarded() handles the records that came from the target. A copy to another topic name,
    // or of a range that ends with a time, is not checked.
    if (!options.appends || options.target_topic || from == start_kind::newest || ends_by_time()) return;
    topic_list checked = topics();
    if (!options.range_text.starts_with('@'))
      std::erase_if(checked, [this](const topic_copy* topic) { return plans_.at(topic).stored.empty(); });
    // This range is copied as it was asked for, so the search is only a precaution.
    if (const std::string obstacle = find_forwarded(job_, checked, target_logs_); !obstacle.empty())
      job_.warn(obstacle);
    for (topic_copy* topic : checked) {
      std::map<std::int32_t, std::int64_t> ends;
      for (const auto& [key, run] : std::exchange(topic->forwarded, {}).runs) {
        const auto part = topic->partitions.find(key.first);
        // `run` describes consecutive source records that were once copied from the target. Copying them back would
        // create duplicates only if they overlap the offsets that remain to be copied, and if retention has not deleted
        // all their originals from the target.
        if (part != topic->partitions.end() && part->second.page.next < key.second && run.target < part->second.end &&
            target_logs_[{topic->target.name, key.first}].from < run.source + run.count)
          ends[key.first] = key.second;
      }
      if (ends.empty()) continue;
      std::string advice = "to start after them, run it with each of:";
      for (const auto& [number, end] : ends)
        advice.append(" '-p ").append(std::to_string(number)).append(" -o ").append(std::to_string(end)) += '\'';
      if (from == start_kind::oldest) advice = "to migrate again, delete the target";
      plans_.at(topic).found.push_back(
          {finding::needs::force, "the range has copies of records that the target still has; " + advice});
    }
  }

  void add_unlisted() {
    std::vector<unlisted_tail> tails;
    for (const topic_copy* topic : topics()) {
      for (const auto& [number, page] : plans_.at(topic).stored) {
        const auto source = source_stable_.find({topic->source.name, number});
        const offset_span target = target_stable_[{topic->target.name, number}];
        // Look for copied records that the progress page does not list. That is necessary only if a copy without
        // transactions did not finish (`may_repeat`), and the target ends after the last listed record.
        if (!page.may_repeat || source == source_stable_.end() || target.to <= page.target_end()) continue;
        const offset_bounds& log = source->second.bounds;
        if (page.next < log.newest) tails.push_back({topic, {log.oldest, log.newest}, target, {.page = page}});
      }
    }
    find_unlisted(job_, tails);
    for (const unlisted_tail& tail : tails) {
      topic_plan& plan = plans_.at(tail.topic);
      plan.tails[tail.match.page.partition] = tail;
      if (tail.is_exact || job_.options.without_transactions) continue;
      plan.found.push_back(
          {finding::needs::force, "the target " +
                                      to_string(topic_partition{tail.topic->target.name, tail.match.page.partition}) +
                                      " may get some records twice, which only --no-transactions allows"});
    }
  }

  void look_up_ends() {
    if (!ends_by_time()) return;
    std::vector<assignment> queries;
    for (const topic_copy* topic : topics()) {
      for (const topic_partition& where : job_.selected(*topic))
        queries.push_back({where.topic, where.partition, position::since(plans_.at(topic).range.until.value)});
    }
    if (queries.empty()) return;
    topic_failures failed;
    for (const offset_result& each : job_.source.admin->list_offsets(queries, true)) {
      if (job_.source.passes(each.failure, each.topic, &failed))
        source_stable_.at({each.topic, each.partition}).since_end = each.offset;
    }
    job_.end(job_.source, failed);
  }

  /// Whether the source got this partition after the copy had started.
  [[nodiscard]] static bool is_added(const topic_plan& plan, std::int64_t partition) {
    return std::ranges::any_of(plan.stored, [&](const auto& each) { return partition >= each.second.partitions; });
  }

  void look_up_starts() {
    const starting_point from = job_.options.range.from;
    const bool is_from_end = from.what == start_kind::newest || from.what == start_kind::last;
    std::map<topic_partition, range_bounds> by_count;
    std::vector<assignment> by_time;
    for (const topic_copy* topic : topics()) {
      const topic_plan& plan = plans_.at(topic);
      for (const topic_partition& where : job_.selected(*topic)) {
        const range_bounds& log = source_stable_.at(where);
        const auto stored = plan.stored.find(where.partition);
        if (stored != plan.stored.end() && has_same_range(stored->second)) {
          starts_[where] = stored->second.begin;
        } else if (from.what == start_kind::oldest || topic->is_new ||
                   (is_added(plan, where.partition) && (is_from_end || job_.options.follows))) {
          // A topic that was created after the copy began is read from its start too. So is such a partition, with
          // --follow or if the range is counted from the end. Starting later would skip the records that were written
          // before this process noticed it.
          starts_[where] = log.bounds.oldest;
        } else if (from.what == start_kind::newest || from.what == start_kind::absolute) {
          starts_[where] = begin_of(from, log.bounds).value();
        } else if (from.what == start_kind::timestamp) {
          by_time.push_back({where.topic, where.partition, position::since(plan.range.from.value)});
        } else {
          by_count[where] = log;
        }
      }
    }
    if (!by_time.empty()) look_up_times(by_time);
    if (!by_count.empty()) {
      const auto side = from.what == start_kind::last ? record_search::side::last : record_search::side::first;
      starts_.merge(find_records(job_.source.admin, job_.source.reader_config(), side, from.value, by_count,
                                 job_.source.options.timeout, job_.interrupted));
    }
    if (job_.interrupted) throw error(client_errc::closed);
  }

  void look_up_times(const std::vector<assignment>& queries) {
    topic_failures failed;
    for (const offset_result& each :
         list_checked_offsets(job_.source.admin, job_.source.options, job_.interrupted, queries)) {
      const topic_partition where{each.topic, each.partition};
      if (job_.source.passes(each.failure, each.topic, &failed))
        starts_[where] = each.offset >= 0 ? each.offset : source_logs_.at(where).to;
    }
    job_.end(job_.source, failed);
  }

  void plan_topic(topic_copy& topic) {
    topic_plan& plan = plans_.at(&topic);
    const std::vector<topic_partition> sources = job_.selected(topic);
    check_partition_count(topic, plan, sources.back().partition);
    for (const topic_partition& where : sources) plan_partition(topic, plan, where, sources.size());
    // The findings in `futile` say that the target would lack records of the requested range. If the topic has nothing
    // left to copy, --force must not accept them, because the command would succeed without copying any of the
    // requested records.
    if (job_.options.follows || topic.lag() > 0) return;
    for (const std::size_t index : plan.futile) {
      plan.found[index].remedy = finding::needs::repair;
      plan.found[index].text += "; this run would copy nothing there";
      if (!plan.stored.empty()) plan.found[index].text += " (with another --progress-topic, a copy starts afresh)";
    }
  }

  void check_partition_count(const topic_copy& topic, topic_plan& plan, std::int32_t last_selected) {
    const auto has = std::ssize(topic.target.partitions), wanted = std::ssize(topic.source.partitions);
    // A missing target is created later. Partitions that the source has gained since the copy began are added to the
    // target later too, but not with --append.
    if (has == 0 || last_selected < has || (is_added(plan, has) && !job_.options.appends)) return;
    plan.found.push_back({finding::needs::repair, "the target " + topic.target.name +
                                                      " has fewer partitions than its source (" + std::to_string(has) +
                                                      " instead of " + std::to_string(wanted) +
                                                      "); use kafka-cli topics add-partitions"});
  }

  progress_page fresh_page(const topic_copy& topic, const reading_range& range, std::int32_t partition,
                           std::int64_t start) {
    return {.partition = partition,
            .started = wall_clock_now(),
            .source_id = topic.source.id,
            .target_id = topic.target.id,
            .partitions = std::ssize(topic.source.partitions),
            .range = job_.options.range_text,
            .time_from = ends_by_time() && range.from.what == start_kind::timestamp
                             ? std::max<timestamp_ms>(range.from.value, 0)
                             : -1,
            .time_to = ends_by_time() ? std::max<timestamp_ms>(range.until.value, 0) : -1,
            .begin = start,
            .complete_from = start,
            .from = start,
            .next = start,
            .target_from = target_stable_[{topic.target.name, partition}].to,
            .is_appended = job_.options.appends};
  }

  /// Resets `part`, except for its counters, and fills it with the progress that earlier runs of the command have made.
  /// Returns the progress page from which copying continues, or nothing if the partition has no stored progress.
  std::optional<progress_page> inherit(partition_copy& part, const topic_plan& plan, std::int32_t partition) const {
    part = {.first = part.first, .read = part.read, .written = part.written};
    if (!plan.stored.contains(partition)) return std::nullopt;
    progress_page page = part.stored.emplace(plan.stored.at(partition));
    if (const auto tail = plan.tails.find(partition); tail != plan.tails.end()) {
      page = tail->second.match.page;
      part.full_pages = tail->second.match.full_pages;
      part.watch.first_other = tail->second.match.first_other;
      part.has_unlisted = !tail->second.is_exact;
    }
    if (stage_ == plan_stage::fenced) page.may_repeat = part.has_unlisted;
    return page;
  }

  void plan_partition(topic_copy& topic, topic_plan& plan, const topic_partition& where, std::size_t selected_count) {
    const std::int64_t start = starts_.at(where);
    const range_bounds& stable = source_stable_.at(where);
    const topic_partition target{topic.target.name, where.partition};
    const partition_logs logs{to_string(where), stable.bounds.oldest, source_logs_.at(where).to,
                              target_logs_[target].to};
    if (plan.range.from.what == start_kind::absolute && start > logs.source_end) {
      const bool is_fatal = job_.options.follows || ++plan.too_short == selected_count;
      plan.found.push_back({is_fatal ? finding::needs::repair : finding::needs::nothing,
                            describe_short(start, {{where, logs.source_end}})});
      return;
    }
    partition_copy& part = topic.partitions[where.partition];
    const std::optional<progress_page> earlier = inherit(part, plan, where.partition);
    if (earlier && topic.stage() == topic_stage::started) {
      part.read += earlier->records - part.stored->records;
      part.written += earlier->records - part.stored->records;
    }
    const std::size_t first_finding = plan.found.size();
    part.page = resume(earlier, fresh_page(topic, plan.range, where.partition, start), logs, plan.found);
    part.watch.checked_to = std::max(target_stable_[target].to, part.page.target_end());
    if (part.read == 0) part.first = part.page.next;
    const std::int64_t wanted_end = end_of(plan.range.until, stable, true).value_or(0);
    part.source_end = stable.bounds.newest;
    part.likely_end = std::max(part.page.next, wanted_end);
    part.end = ends_by_time() ? stable.bounds.newest : part.likely_end;
    // The leader epoch lets the consumer detect a truncation, but is valid only for the offset directly after the last
    // copied record.
    const std::int64_t after_last = part.page.source_end();
    const bool has_epoch =
        part.page.leader_epoch >= 0 && after_last > std::max(part.page.complete_from, logs.source_oldest);
    part.start = has_epoch ? position::at(after_last, part.page.leader_epoch) : position::at(part.page.next);

    const bool is_new_range = !earlier || !has_same_range(*earlier);
    if (is_new_range && start < std::min(part.page.complete_from, wanted_end) && lag_of(part) == 0) {
      for (std::size_t index = first_finding; index < plan.found.size(); ++index) plan.futile.push_back(index);
    }
    if (job_.options.dry_run && !job_.options.follows && part.end >= stable.bounds.newest &&
        stable.bounds.newest < logs.source_end)
      job_.warn("the plan ends before an open transaction in " + logs.source_name + ", for which the copy will wait");
  }

  /// Whether another copy process has announced in the progress topic that it copies this topic (`run_claim`), and so
  /// may have written its first records since the progress was read. Always false in `plan_stage::fenced`, when such
  /// processes have been stopped.
  [[nodiscard]] bool may_be_starting(const topic_copy& topic) const {
    return stage_ == plan_stage::preview &&
           !std::ranges::all_of(job_.progress.claims_of(topic.name), &run_claim::has_ended);
  }

  /// Whether another copy process has begun to copy one of the topics during the offset lookups. Its first records
  /// would look like an open transaction of an unrelated producer, so the lookups must be repeated.
  [[nodiscard]] bool is_overtaken() {
    if (stage_ != plan_stage::preview || job_.options.appends) return false;
    std::map<std::string, std::vector<run_claim>> claims;
    for (const topic_copy* topic : topics()) {
      const auto seems_open = [&](const topic_partition& source) {
        const topic_partition where{topic->target.name, source.partition};
        return !plans_.at(topic).stored.contains(where.partition) && target_stable_[where].to < target_logs_[where].to;
      };
      if (std::ranges::any_of(job_.selected(*topic), seems_open) && !may_be_starting(*topic))
        claims[topic->name] = job_.progress.claims_of(topic->name);
    }
    if (claims.empty()) return false;
    job_.progress.read_claims();
    return std::ranges::any_of(claims,
                               [this](const auto& each) { return job_.progress.claims_of(each.first) != each.second; });
  }

  /// Reads the targets to find records that this copy has not written. End offsets alone do not prove that there are
  /// any, because transaction markers and the aborted records of a killed copy process have offsets too.
  void check_other_records() {
    partition_spans unknown;
    for (topic_copy* topic : topics()) {
      for (auto& [number, part] : topic->partitions) {
        const bool is_complete = part.stored && part.page.next >= part.end;
        if (part.page.may_repeat || (is_complete && !job_.options.follows)) continue;
        const topic_partition where{topic->target.name, number};
        const offset_span log = target_stable_[where];
        const std::int64_t listed_to = part.page.records > 0 ? part.page.target_end()
                                       : part.stored         ? part.stored->target_end()
                                                             : 0;
        unknown[where] = {std::max(log.from, listed_to), log.to};
        if (!part.stored && log.to < target_logs_[where].to && !may_be_starting(*topic))
          part.watch.first_other = log.to;
      }
    }
    topic_failures failed;
    for (const auto& [where, offset] : job_.target.first_records(unknown, &failed))
      job_.with_target(where.topic).partitions.at(where.partition).watch.first_other = offset;
    std::erase_if(failed, [&](const auto& each) {
      if (each.second != broker_errc::topic_authorization_failed) return false;
      topic_copy& topic = job_.with_target(each.first);
      job_.warn_about_target(topic, "cannot be searched for other records without the Read permission");
      for (auto& [number, part] : topic.partitions) {
        const offset_span span = unknown[{each.first, number}];
        if (span.from < span.to && !part.stored) part.watch.first_other = span.from;
      }
      return true;
    });
    job_.end(job_.target, failed);
    for (topic_copy* topic : topics()) judge_other_records(*topic);
  }

  void judge_other_records(const topic_copy& topic) {
    topic_plan& plan = plans_.at(&topic);
    std::vector<topic_partition> refused;
    for (const auto& [number, part] : topic.partitions) {
      if (part.watch.first_other < 0) continue;
      // If the partition is completely copied, the target's additional records may be from an application that has
      // already switched to the target.
      const bool is_cut_over = part.stored && part.page.next >= part.end;
      const auto tail = plan.tails.find(number);
      const bool is_doubtful = tail != plan.tails.end() && tail->second.may_lack_originals;
      if (is_cut_over) announce_other_writer(job_, topic);
      // Require --append only if the target's additional records are unexplained. They are also tolerated if they may
      // be copies of records that the source has since removed, if the progress page already notes another producer
      // (`others_from`), or if this process has already started to copy the topic.
      if (!is_cut_over && !is_doubtful && part.page.others_from < 0 && topic.stage() != topic_stage::started)
        refused.push_back({topic.target.name, number});
    }
    if (refused.empty()) return;
    const char* const doubt =
        job_.progress.has_killed_run(topic.name) ? ", which may be late repeats of a killed run" : "";
    plan.found.push_back({finding::needs::append, "the target " + text_of(refused) + " has other records" + doubt});
  }

  copy_job& job_;
  const plan_stage stage_;
  std::map<const topic_copy*, topic_plan> plans_;
  partition_spans source_logs_;
  std::map<topic_partition, range_bounds> source_stable_;
  std::map<topic_partition, std::int64_t> starts_;
  /// The targets' offsets up to the high watermark, and up to the last stable offset. A partition that does not exist
  /// counts as empty.
  partition_spans target_logs_;
  partition_spans target_stable_;
};

}  // namespace

void plan_partitions(copy_job& job, plan_stage stage) {
  planner(job, stage).plan();
}

progress_topic::last_pages valid_pages(copy_job& job, topic_copy& topic, const partition_spans& target_logs) {
  progress_topic::last_pages pages;
  try {
    pages = job.progress.pages_of(topic.name);
  } catch (const std::runtime_error& unreadable) {
    job.end(topic, unreadable.what());
  }
  const bool is_empty = std::all_of(target_logs.lower_bound({topic.target.name, 0}),
                                    target_logs.upper_bound({topic.target.name, INT32_MAX}),
                                    [](const auto& log) { return log.second.to == 0; });
  std::erase_if(pages, [&](const auto& each) {
    const progress_page& page = each.second;
    if (topic.target.partitions.empty() || ids_differ(page.target_id, topic.target.id)) return true;
    // Without topic ids, a recreated target shows only in being empty although the stored progress lists copied
    // records.
    if (page.target_id.is_zero() && is_empty && page.target_end() > 0) return true;
    if (!ids_differ(page.source_id, topic.source.id)) return false;
    job.warn("the source " + topic.source.name + " was recreated since the last run, whose progress no longer applies");
    return true;
  });
  for (auto& [number, page] : pages) {
    const auto log = target_logs.find({topic.target.name, number});
    if (log != target_logs.end() && log->second.from >= page.repeats_end) page.repeats_end = 0;
  }
  return pages;
}

std::vector<topic_partition> target_partitions(const copy_job& job, const topic_list& topics) {
  std::vector<topic_partition> partitions;
  for (const auto& [name, number] : source_partitions(job, topics)) {
    const topic_description& target = job.topics.at(name).target;
    if (number < std::ssize(target.partitions)) partitions.push_back({target.name, number});
  }
  return partitions;
}

std::vector<topic_partition> source_partitions(const copy_job& job, const topic_list& topics) {
  std::vector<topic_partition> partitions;
  for (const topic_copy* topic : topics) {
    for (topic_partition& each : job.selected(*topic)) partitions.push_back(std::move(each));
  }
  return partitions;
}

}  // namespace kafka::cli::copying
