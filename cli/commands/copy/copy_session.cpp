// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/copy_session.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "cli/commands/copy/copy_plan.hpp"
#include "cli/commands/copy/copy_topics.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli::copying {
namespace {

constexpr std::chrono::seconds commit_interval{1};
constexpr std::chrono::seconds check_interval{2};

}  // namespace

copy_session::copy_session(copy_job& job, std::span<topic_copy> topics, schema_comparison& schemas, group_mover& groups,
                           commit_handler on_commit)
    : job_(job),
      schemas_(schemas),
      groups_(groups),
      on_commit_(std::move(on_commit)),
      reader_(job.source.reader_config()) {
  for (topic_copy& topic : topics) writers_.try_emplace(topic.source.name, job, topic);
  for (topic_copy& topic : topics) {
    refresh_topic(job, topic);
    plan_partitions(job, topic, plan_stage::fenced, found_);
  }
  job.report(std::exchange(found_, {}));
  for (auto& [name, writer] : writers_) {
    grow_target(job, writer.topic());
    writer.start();
  }
  assign();
}

void copy_session::assign() {
  std::vector<assignment> starts;
  for (const auto& [name, writer] : writers_) {
    for (const auto& [number, part] : writer.topic().partitions) {
      starts.push_back({name, number, part.start});
      if (!job_.options.follows) limits_.of(name).add(number, part.page.next, part.end);
      if (part.page.time_to >= 0) limits_.set_times({part.page.time_from, part.page.time_to});
    }
  }
  reader_.assign(std::move(starts));
}

bool copy_session::run() {
  bool has_all_partitions = true;
  while (has_all_partitions && !limits_.finished() && !job_.interrupted) {
    limits_.pause_finished(reader_);
    const records batch = poll();
    copy(batch);
    if (batch.empty()) limits_.set_positions(reader_);
    const clock::time_point now = clock::now();
    if (now < committed_at_ + commit_interval && now < check_at_) continue;
    note_positions();
    commit();
    if (now >= check_at_) has_all_partitions = check_clusters();
  }
  note_positions();
  commit();
  for (auto& [name, writer] : writers_) {
    writer.finish();
    if (!job_.interrupted) refresh_topic(job_, writer.topic());
    if (limits_.bounded() && !limits_.of(name).cut_short().empty())
      job_.warn("stopped reading " + name +
                " after many records with later timestamps; records of the range that were written even later are not "
                "copied");
  }
  return has_all_partitions;
}

records copy_session::poll() {
  error failure;
  // Offsets without a record do not end a poll, and may be the last ones of a range.
  records batch = reader_.poll(std::chrono::milliseconds(job_.options.follows ? 200 : 20), failure);
  if (failure && !is_transient(failure)) job_.source.check(failure);
  if (failure) notice("kafka-cli: copy: waiting for the source: " + failure.message());
  return batch;
}

void copy_session::copy(const records& batch) {
  copy_writer* writer = nullptr;
  partition_copy* part = nullptr;
  for (const record_view& record : batch) {
    if (!part || part->page.partition != record.partition() || writer->topic().source.name != record.topic()) {
      if (writer) writer->send();
      writer = &writers_.find(record.topic())->second;
      part = &writer->topic().partitions.at(record.partition());
    }
    if (limits_.take(record)) {
      copy(record, *writer, *part);
    } else if (!std::exchange(part->is_held, true)) {
      part->page.next = std::max(part->page.next, std::min(record.offset(), part->end));
    }
  }
  if (writer) writer->send();
}

void copy_session::copy(const record_view& record, copy_writer& writer, partition_copy& part) {
  schemas_.check(writer.topic(), record, found_);
  if (!found_.empty()) job_.report(std::exchange(found_, {}));
  if (std::exchange(part.is_held, false)) part.page.complete_from = record.offset();
  part.page.leader_epoch = record.leader_epoch();
  ++open_.records;
  open_.bytes += record.key().size() + record.value().size();
  open_.memory += writer.add(record);
  if (open_.memory >= size_.limit()) commit();
}

void copy_session::note_positions() {
  for (auto& [name, writer] : writers_) {
    for (auto& [number, part] : writer.topic().partitions) {
      const std::int64_t reached = part.is_held ? 0 : reader_.position_of({name, number}).value_or(0);
      part.page.next = std::max(part.page.next, job_.options.follows ? reached : std::min(reached, part.end));
    }
  }
}

void copy_session::commit() {
  for (auto& [name, writer] : writers_) {
    for (const auto& [number, part] : writer.topic().partitions) {
      if (ids_differ(reader_.topic_id_of({name, number}), part.page.source_id))
        throw std::runtime_error("the source " + name + " was recreated during the copy");
    }
    writer.commit();
  }
  const clock::time_point now = clock::now();
  size_.note_commit(open_.memory, now - std::exchange(committed_at_, now));
  on_commit_(open_.records, open_.bytes);
  open_ = {};
}

bool copy_session::check_clusters() {
  const clock::time_point began = clock::now();
  const bool has_timeout = job_.source.options.timeout_given;
  try {
    if (has_timeout) job_.source.check_stalls(reader_);
    for (auto& [name, writer] : writers_) {
      if (refresh_topic(job_, writer.topic()) && job_.options.follows) return false;
    }
    for (const finding& each : job_.options.follows ? groups_.move() : findings()) job_.warn(each.text);
  } catch (const error& failure) {
    if (!job_.interrupted && (has_timeout || !is_transient(failure))) throw;
  }
  // With many topics and groups, most of the time must remain for records.
  committed_at_ = clock::now();
  check_at_ = committed_at_ +
              std::clamp<clock::duration>(4 * (committed_at_ - began), check_interval, std::chrono::seconds(30));
  return true;
}

}  // namespace kafka::cli::copying
