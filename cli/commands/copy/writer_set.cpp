// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/writer_set.hpp"

#include <algorithm>
#include <utility>

#include "base/assertion.hpp"
#include "cli/text/moment.hpp"

namespace kafka::cli::copying {

writer_set::writer_set(copy_job& job, topic_claims& claims) : job_(job), claims_(claims) {
  std::set<compression> codecs = job.unsettled;
  for (const topic_copy* topic : job.active(topic_stage::admitted)) codecs.insert(topic->codec);
  for (const compression codec : codecs) writers_.try_emplace(codec, job, codec);
  for (auto& [codec, writer] : writers_) lookups_.push_back(look_up_targets(writer));
}

copy_writer& writer_set::writer_of(const topic_copy& topic) {
  const auto [entry, is_new] = writers_.try_emplace(topic.codec, job_, topic.codec);
  if (is_new) {
    // If another copy process has taken over a topic, it could not fence this producer, which had not started yet. So
    // check for a takeover before using the producer.
    claims_.verify();
    look_up_targets(entry->second).wait();
  }
  return entry->second;
}

/// Fetches the metadata of all targets in the background. Callers ignore a failure, because the sends then find out
/// which topic has caused it.
std::future<error> writer_set::look_up_targets(copy_writer& writer) {
  std::vector<std::string> names = names_of(job_.active(topic_stage::admitted), &topic_copy::target);
  names.push_back(job_.options.progress_topic);
  return std::async(std::launch::async, &copy_writer::await_topics, &writer, std::move(names),
                    job_.interrupted.closing_time());
}

void writer_set::start() {
  lookups_.clear();
  topics_ = job_.active(topic_stage::held);
  for (topic_copy* topic : topics_) {
    topic->open_bytes = 0;
    topic->pages_codec.reset();
    for (auto& [number, part] : topic->partitions) {
      part.page.may_repeat =
          part.has_unlisted || (!*job_.uses_transactions && (job_.options.follows || part.page.next < part.end));
      if (part.page.may_repeat) part.page.skips_from = topic->forwarded.oldest_original(number);
    }
  }
  commit();
  job_.advance(job_.in_stage(topic_stage::held), topic_stage::started);
}

void writer_set::finish() {
  for (topic_copy* topic : topics_) {
    for (auto& [number, part] : topic->partitions) part.page.may_repeat = part.has_unlisted;
  }
  commit();
}

std::uint64_t writer_set::add(topic_copy& topic, partition_copy& part, const record_view& record) {
  KAFKA_ASSERT(topic.stage() >= topic_stage::started, "records follow the stored plan");
  KAFKA_ASSERT(*job_.uses_transactions || part.stored->may_repeat, "a successor looks for unlisted records");
  unsent_topic_ = &topic;
  unsent_.push_back({.topic = topic.target.name,
                     .key = record.key(),
                     .value = record.value(),
                     .headers = record.headers(),
                     .timestamp = record.timestamp(),
                     .partition = record.partition(),
                     .opaque = static_cast<std::uint64_t>(record.offset())});
  ++part.open_read;
  std::uint64_t bytes = record.key().size() + record.value().size();
  topic.open_bytes += bytes;
  for (const header& each : unsent_.back().headers) bytes += each.key.size() + each.value.size();
  unsent_bytes_ += bytes + sizeof(offset_run);
  return bytes + sizeof(offset_run);
}

void writer_set::send() {
  if (unsent_.empty()) return;
  const timestamp_ms oldest = std::ranges::min(unsent_, {}, &message::timestamp).timestamp;
  if (oldest >= 0 && *job_.uses_transactions) job_.warn_about_markers(wall_clock_now() - oldest);
  copy_writer& writer = writer_of(*unsent_topic_);
  claims_.renew();
  if (!unsent_topic_->has_ended()) writer.send(unsent_, unsent_bytes_);
  unsent_bytes_ = 0;
  unsent_.clear();
}

void writer_set::push() {
  for (auto& [codec, writer] : writers_) writer.push();
}

std::uint64_t writer_set::pending_bytes() const {
  std::uint64_t bytes = 0;
  for (const auto& [codec, writer] : writers_) bytes += writer.pending_bytes();
  return bytes;
}

void writer_set::flush() {
  if (writers_.size() > 1) push();
  // If another copy process takes over a topic during the flush, drop the queued records. On a slow link, that process
  // would wait a long time until they are sent.
  bool has_lost = false;
  const auto stop_if_taken_over = [&] {
    if (has_lost) return;
    try {
      claims_.renew(std::chrono::milliseconds(500));
    } catch (const error&) {
      // The check for a takeover has failed, but keep flushing. This producer's retries create no duplicates, whereas
      // restarting the copy with a new producer could.
      return;
    }
    has_lost = std::ranges::any_of(topics_, [](const topic_copy* topic) {
      return topic->stage() == topic_stage::taken_over && topic->has_open_records();
    });
    if (!has_lost) return;
    for (auto& [codec, writer] : writers_) writer.drop_queued();
  };
  for (auto& [codec, writer] : writers_) writer.flush({}, stop_if_taken_over);
  if (has_lost) throw session_void();
}

acknowledged_runs writer_set::take_acknowledged() {
  acknowledged_runs acknowledged;
  for (auto& [codec, writer] : writers_) writer.take_acknowledged(acknowledged);
  for (auto& [where, runs] : acknowledged) {
    // After a retry, batches may be reported in another order than they were written.
    std::ranges::sort(runs, {}, &offset_run::source);
    topic_copy& topic = job_.with_target(where.topic);
    std::int64_t end = topic.partitions.at(where.partition).page.target_end();
    for (const offset_run& run : runs) {
      if (run.target < std::exchange(end, run.target + run.count))
        job_.end(topic, "the target " + to_string(where) + " was truncated or recreated during the copy");
    }
  }
  std::erase_if(acknowledged, [this](const auto& each) { return job_.with_target(each.first.topic).has_ended(); });
  return acknowledged;
}

void writer_set::add_runs(const acknowledged_runs& acknowledged) {
  for (const auto& [where, runs] : acknowledged) {
    partition_copy& part = job_.with_target(where.topic).partitions.at(where.partition);
    for (const offset_run& run : runs) {
      if (auto full = part.page.add(run)) part.full_pages.push_back(std::move(*full));
      part.open_written += run.count;
    }
    part.has_unlisted = false;
    if (*job_.uses_transactions) part.page.may_repeat = false;
  }
}

void writer_set::send_pages(topic_copy& topic) {
  // Without transactions, a new producer writes even unchanged progress pages. After a crash, the next process learns
  // the producer id from them, and recognizes the copied records by that id.
  const bool is_new_producer = std::exchange(topic.pages_codec, topic.codec) != topic.codec;
  for (auto& [number, part] : topic.partitions) {
    if (part.page.current_at && (part.page != part.stored || part.tombstones.is_outdated(*part.page.current_at)))
      part.page.current_at = std::max(*part.page.current_at, part.tombstones.current_at());
    if (part.page == part.stored && !(is_new_producer && part.page.may_repeat)) continue;
    copy_writer& writer = writer_of(topic);
    if (topic.has_ended()) return;
    for (const progress_page& page : std::exchange(part.full_pages, {}))
      writer.send_progress(page_key(topic.name, page), encode_page(page));
    writer.send_progress(page_key(topic.name, part.page), encode_page(part.page));
  }
}

void writer_set::note_committed(topic_copy& topic) {
  if (topic.has_open_records()) topic.lost_positions = 0;
  job_.done.bytes += std::exchange(topic.open_bytes, 0);
  for (auto& [number, part] : topic.partitions) {
    KAFKA_ASSERT(topic.has_ended() || part.open_read == part.open_written, "a commit lists every record that was read");
    if (part.page != part.stored) part.stored = part.page;
    job_.done.records += static_cast<std::uint64_t>(part.open_read);
    part.read += std::exchange(part.open_read, 0);
    part.written += std::exchange(part.open_written, 0);
  }
}

void writer_set::commit() {
  send();
  flush();
  const acknowledged_runs acknowledged = take_acknowledged();
  check_gaps(job_, acknowledged);
  add_runs(acknowledged);
  claims_.renew();
  for (topic_copy* topic : job_.active(topic_stage::held)) send_pages(*topic);
  // No progress is written for a topic that was given up, so a transaction with its records must be aborted. Otherwise
  // the next copy process would copy those records again.
  const auto is_unlisted = [](const topic_copy* topic) { return topic->has_ended() && topic->has_open_records(); };
  if (*job_.uses_transactions && std::ranges::any_of(topics_, is_unlisted)) throw session_void();
  topics_ = job_.active(topic_stage::held);
  flush();
  for (auto& [codec, writer] : writers_) {
    writer.commit();
    for (topic_copy* topic : topics_) {
      if (topic->codec == codec) note_committed(*topic);
    }
  }
}

std::map<std::string, std::uint64_t> writer_set::written_bytes() const {
  std::map<std::string, std::uint64_t> bytes;
  for (const auto& [codec, writer] : writers_) {
    for (const auto& [name, counts] : writer.metrics().topics) bytes[name] += counts.bytes_delivered;
  }
  return bytes;
}

}  // namespace kafka::cli::copying
