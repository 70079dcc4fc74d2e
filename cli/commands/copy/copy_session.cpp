// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/copy_session.hpp"

#include <algorithm>
#include <utility>

#include "cli/commands/copy/copy_plan.hpp"
#include "cli/commands/copy/copy_topics.hpp"
#include "cli/commands/copy/target_topics.hpp"
#include "cli/commands/copy/unlisted_records.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/notice.hpp"
#include "client/facade/tool_consumer.hpp"

namespace kafka::cli::copying {
namespace {

constexpr std::chrono::seconds commit_interval{1};

consumer_config paced_reader_config(const copy_job& job) {
  consumer_config config = job.source.reader_config();
  if (job.options.rate)
    config.poll_records_max =
        std::clamp<std::size_t>(static_cast<std::size_t>(*job.options.rate / 10), 1, config.poll_records_max);
  return config;
}

}  // namespace

copy_session::copy_session(copy_job& job, topic_claims& claims, schema_comparison& schemas, cluster_watch& watch,
                           std::function<void()> on_commit)
    : job_(job),
      claims_(claims),
      schemas_(schemas),
      watch_(watch),
      on_commit_(std::move(on_commit)),
      writers_(job, claims),
      reader_(paced_reader_config(job)),
      compacted_(job.source.options, job.interrupted),
      window_(writer_config(job, std::nullopt).buffer_memory) {
  claims.take_over();
  refresh_topics(job);
  const timestamp_ms planned_at = wall_clock_now();
  plan_partitions(job, plan_stage::fenced);
  // If another copy process has taken over a topic meanwhile, the plan may have mistaken its records for those of an
  // unrelated producer. So check for a takeover before reporting any finding, in order to name the real cause.
  const auto has_findings = [](const topic_copy* topic) { return !topic->found.empty(); };
  if (std::ranges::any_of(job.active(topic_stage::held), has_findings)) claims.verify();
  job.print_target_warnings();
  for (topic_copy* topic : job.active(topic_stage::held)) job.report(*topic);
  grow_targets(job, job.active(topic_stage::held));
  claims.release_ended();
  ended_count_ = job.ended_count();
  needs_plan_ = job.active(topic_stage::held).empty();
  // Nothing is sent during the round trips of a commit, so a busy copy to a distant target commits less often.
  busy_interval_ = std::clamp<clock::duration>(12 * claims.write_time(), commit_interval, 4 * commit_interval);
  watch_tombstones(planned_at);
  writers_.start();
  assign();
  committed_at_ = checked_at_ = read_at_ = clock::now();
}

void copy_session::watch_tombstones(timestamp_ms planned_at) {
  for (topic_copy* topic : job_.active(topic_stage::held)) {
    if (!topic->is_source_compacted) continue;
    for (auto& [number, part] : topic->partitions) {
      const bool has_keys = part.page.records > 0 || part.has_unlisted;
      const timestamp_ms stored = part.page.current_at.value_or(job_.progress.written_at(topic->name));
      part.page.current_at = std::max(has_keys ? stored : planned_at, topic->next_record_times[number]);
      part.tombstones = {topic->tombstone_retention_ms, part.page.next, *part.page.current_at};
      part.tombstones.note_end(part.source_end, planned_at);
    }
  }
}

void copy_session::assign() {
  std::vector<assignment> starts;
  for (topic_copy* topic : job_.active(topic_stage::held)) {
    // An error may have ended the last session between a record's finding and its report.
    schemas_.forget(*topic);
    topic->forget_checks();
    for (const auto& [number, part] : topic->partitions) {
      if (!job_.options.follows && part.page.next >= part.end) continue;
      starts.push_back({topic->source.name, number, part.start});
      if (!job_.options.follows) limits_[topic->source.name].add(number, part.page.next, part.end);
    }
    if (topic->is_source_compacted && job_.options.range.until.what <= range_end::kind::newest)
      extend_after_gaps(*topic);
  }
  reader_.assign(std::move(starts));
}

void copy_session::extend_after_gaps(topic_copy& topic) {
  const auto limits = limits_.find(topic.source.name);
  if (limits == limits_.end()) return;
  compacted_.note_policy(topic.source.name, true);
  limits->second.extend_with([this, &topic](std::int32_t number, std::int64_t end) {
    partition_copy& part = topic.partitions.at(number);
    part.likely_end = part.end = compacted_.extend(reader_, {topic.source.name, number}, end);
    return part.end;
  });
}

bool copy_session::run() {
  // If copying any topic is given up, this session returns, and the next `copy_session` plans the remaining topics
  // again.
  while (!is_finished() && !needs_plan_ && job_.ended_count() == ended_count_ && !job_.interrupted) {
    read();
    // check_clusters() must directly follow a commit, so it runs after the commit below. In a busy copy, make_room()
    // commits first, so that a commit may never be due here. The second condition makes such a copy check the clusters
    // too.
    if (!is_commit_due() && clock::now() < checked_at_ + 2 * busy_interval_) continue;
    note_positions();
    commit();
    check_clusters();
  }
  note_positions();
  commit();
  writers_.finish();
  if (job_.interrupted) return true;
  if (!is_finished()) return false;
  for (const topic_partition& where : compacted_.outrun()) {
    topic_copy& topic = job_.topics.at(where.topic);
    topic.found.push_back({finding::needs::force, compacted_ends::describe({where})});
    job_.report(topic);
  }
  refresh_topics(job_);
  watch_.find_new_topics();
  return true;
}

void copy_session::read() {
  // A range may end with offsets that have no record, such as markers. A poll does not return early for those, so a
  // short timeout is needed to notice the end soon.
  const std::chrono::milliseconds timeout(job_.options.follows ? 200 : 20);
  if (clock::now() < read_at_) return job_.interrupted.wait_until(std::min(read_at_, clock::now() + timeout));
  error failure;
  const records batch = reader_.poll(timeout, failure);
  polled_at_ = wall_clock_now();
  choose_codecs(job_, batch, [this] { commit(); });
  copy(batch);
  if (failure) handle(failure);
  if ((batch.empty() && !job_.options.follows) || compacted_.has_extended()) note_positions();
  if (!job_.options.rate) return;
  // --rate lets the copy catch up by at most half a commit interval. That makes up for a commit, but allows no burst
  // after a longer pause.
  read_at_ = std::max(read_at_, clock::now() - commit_interval / 2) +
             std::chrono::duration_cast<clock::duration>(
                 std::chrono::duration<double>(static_cast<double>(batch.size()) / *job_.options.rate));
}

void copy_session::handle(const error& failure) {
  if (is_transient(failure)) return notice("kafka-cli: copy: waiting for the source: " + failure.message());
  if (!failure.partition()) job_.source.check(failure);
  topic_copy& topic = job_.topics.at(failure.partition()->topic);
  // The offset is out of range, probably because retention has deleted records before they were copied. Plan the topics
  // again: planning reports the lost offsets, and continues after them only with --force.
  if (failure == client_errc::no_such_offset && ++topic.lost_positions <= 5) {
    needs_plan_ = true;
    return;
  }
  give_up(topic, failure.with_context(job_.source.role).message());
}

bool copy_session::survives_findings(topic_copy& topic) {
  commit();
  job_.report(topic);
  return !topic.has_ended();
}

void copy_session::give_up(topic_copy& topic, const std::string& cause) {
  commit();
  job_.end(topic, cause);
}

void copy_session::copy(const records& batch) {
  topic_partition where;
  destination to;
  for (const record_view& record : batch) {
    if (record.partition() != where.partition || record.topic() != where.topic) {
      writers_.send();
      pause_finished(where.topic);
      where = {std::string(record.topic()), record.partition()};
      to = destination_of(where);
    }
    if (to.topic && !to.topic->has_ended()) copy(record, to);
  }
  writers_.send();
  pause_finished(where.topic);
}

copy_session::destination copy_session::destination_of(const topic_partition& where) {
  topic_copy& topic = job_.topics.at(where.topic);
  partition_copy& part = topic.partitions.at(where.partition);
  if (!topic.has_ended() && ids_differ(reader_.topic_id_of(where), part.page.source_id))
    give_up(topic, "the source " + where.topic + " was recreated during the copy");
  // Without transactions, a producer must write the topic's progress pages before its first record, which commit()
  // does. After a crash, the next process recognizes the copied records because they have the same producer id as those
  // pages.
  if (!*job_.uses_transactions && !topic.has_ended() && topic.pages_codec != topic.codec) commit();
  if (job_.options.follows) return {&topic, &part};
  const auto limits = limits_.find(where.topic);
  return limits == limits_.end() ? destination() : destination{&topic, &part, &limits->second};
}

void copy_session::copy(const record_view& record, const destination& to) {
  partition_copy& part = *to.part;
  const auto is_in_time = [&] {
    return part.page.time_to < 0 || to.limits->take_time(record.partition(), {part.page.time_from, part.page.time_to},
                                                         record.timestamp(), record.timestamp_type());
  };
  if (to.limits && !(to.limits->take(record.partition(), record.offset()) && is_in_time())) {
    if (!std::exchange(part.is_held, true))
      (void)advance(*to.topic, record.partition(), std::min(record.offset(), part.end));
    return;
  }
  if (to.topic->forwarded.contains(record, to.topic->forwarded.oldest_original(record.partition()))) {
    if (!std::exchange(part.has_skipped_forwarded, true))
      job_.warn("skipping the records of " + to.topic->source.name + " that were copied there from the target");
    // Clear the leader epoch. With an epoch, a restarted copy would continue directly after the last copied record;
    // without one, it continues at `page.next`, after the skipped records.
    part.page.leader_epoch = -1;
    return;
  }
  schemas_.check(*to.topic, record, to.topic->found);
  to.topic->check_record(record);
  const auto last_gap_end = [&] { return client::tool_consumer::last_gap_end(reader_, record.to_topic_partition()); };
  if (part.tombstones.doubts(record.offset(), polled_at_, last_gap_end)) to.topic->doubt_tombstones();
  if (!to.topic->found.empty() && !survives_findings(*to.topic)) return;
  part.tombstones.note_record(record.offset(), record.timestamp(), polled_at_);
  if (std::exchange(part.is_held, false)) part.page.complete_from = record.offset();
  part.page.leader_epoch = record.leader_epoch();
  open_memory_ += writers_.add(*to.topic, part, record);
  if (++open_records_ >= unlisted_records_max) commit();
  if (open_memory_ >= full_at_) make_room();
}

void copy_session::make_room() {
  writers_.send();
  if (open_memory_ >= send_window::most) backlog_at_ = clock::now();
  for (bool is_pushed = false; !is_commit_due() && !job_.interrupted;) {
    const std::uint64_t pending = std::min(writers_.pending_bytes(), open_memory_);
    window_.note_acknowledged(open_memory_ - pending, clock::now() - committed_at_);
    full_at_ = open_memory_ - pending + window_.limit();
    if (pending < window_.limit() / 8 * 7) return;
    backlog_at_ = clock::now();
    // A small window may not fill a batch, which would then wait for the linger time.
    if (window_.limit() < send_window::most && !std::exchange(is_pushed, true)) writers_.push();
    job_.interrupted.wait_until(clock::now() + std::chrono::milliseconds(5));
  }
  commit();
}

bool copy_session::advance(topic_copy& topic, std::int32_t partition, std::int64_t next) {
  partition_copy& part = topic.partitions.at(partition);
  const auto last_gap_end = [&] {
    return client::tool_consumer::last_gap_end(reader_, {topic.source.name, partition});
  };
  if (part.tombstones.doubts(next, wall_clock_now(), last_gap_end)) {
    topic.doubt_tombstones();
    if (!survives_findings(topic)) return false;
  }
  part.tombstones.note_position(next);
  part.page.next = std::max(part.page.next, next);
  return true;
}

void copy_session::note_positions() {
  for (topic_copy* topic : job_.active(topic_stage::held)) {
    const auto limits = limits_.find(topic->source.name);
    for (auto& [number, part] : topic->partitions) {
      const topic_partition where{topic->source.name, number};
      const auto reached = reader_.position_of(where);
      if (!reached || ids_differ(reader_.topic_id_of(where), part.page.source_id)) continue;
      if (limits != limits_.end()) limits->second.set_position(number, *reached);
      if (!part.is_held && !advance(*topic, number, job_.options.follows ? *reached : std::min(*reached, part.end)))
        break;
    }
    pause_finished(topic->source.name);
  }
}

void copy_session::pause_finished(const std::string& topic) {
  const auto limits = limits_.find(topic);
  if (limits == limits_.end()) return;
  std::vector<topic_partition> finished;
  for (const std::int32_t partition : limits->second.take_finished()) finished.push_back({topic, partition});
  if (!finished.empty()) reader_.pause(finished);
  if (limits->second.finished()) limits_.erase(limits);
}

bool copy_session::is_commit_due() const {
  const clock::time_point now = clock::now();
  return now >= committed_at_ + (now < backlog_at_ + std::chrono::milliseconds(500) ? busy_interval_ : commit_interval);
}

void copy_session::commit() {
  writers_.commit();
  const clock::time_point now = clock::now();
  window_.note_acknowledged(open_memory_, now - std::exchange(committed_at_, now));
  full_at_ = window_.limit();
  open_records_ = 0;
  if (std::exchange(open_memory_, 0) > 0) sizes_.compare(job_, reader_.metrics(), writers_.written_bytes());
  on_commit_();
  // Without transactions, check now whether another copy process wants to take over. Directly after a commit, the
  // stored progress covers all written records, so that process would not have to compare the target with the source.
  if (!job_.interrupted) claims_.renew(commit_interval / 2);
}

void copy_session::check_clusters() {
  const bool has_timeout = job_.source.options.timeout_given;
  try {
    claims_.recheck_loops();
    needs_plan_ = watch_.check() || needs_plan_;
    if (has_timeout && job_.ended_count() == ended_count_) job_.source.check_stalls(reader_);
  } catch (const error& failure) {
    if (!job_.interrupted && (has_timeout || !is_transient(failure))) throw;
  }
  committed_at_ = checked_at_ = clock::now();
}

}  // namespace kafka::cli::copying
