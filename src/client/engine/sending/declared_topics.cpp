// SPDX-License-Identifier: Apache-2.0
#include "client/engine/sending/declared_topics.hpp"

#include <algorithm>
#include <new>
#include <utility>

#include "base/deadline.hpp"
#include "protocol/records/record_cursor.hpp"

namespace kafka::client {

namespace {

/// The size limit for a run, which is a temporary batch of records that wait for metadata. The limit is about the
/// default size of a full batch, so that real batches can reuse the buffers of runs.
constexpr std::size_t run_bytes_max = std::size_t{1} << 20U;

/// Creates an empty run (a batch of waiting records without a partition) that has room for `first`.
batch_ptr make_run(buffer_pool& pool, const std::string& topic, const message& first, std::size_t expected_bytes) {
  const std::size_t needed = protocol::batch_overhead + protocol::record_batch_writer::record_bytes_max(
                                                            first.key, first.value.size(), first.headers);
  auto run = std::make_shared<producer_batch>();
  run->partition = {topic, -1};
  run->writer = protocol::record_batch_writer(
      pool, {.bytes_max = std::max(needed, run_bytes_max), .capacity = std::max(needed, expected_bytes)});
  return run;
}

bool add_to_run(producer_batch& run, const message& record, const record_note& note) {
  run.reserve_note();
  if (!run.writer.append(record.timestamp, record.key, record.value, record.headers)) return false;
  run.add_note(record, note);
  return true;
}

/// Adds a failed record to the batches in `failed`. If there is no memory to copy the record, only its record_note is
/// reported.
void add_failed(std::vector<completed_batch>& failed, buffer_pool& pool, const std::string& topic,
                const message& record, const record_note& note, const error& why) {
  batch_ptr run;
  try {
    if (!failed.empty() && failed.back().failure == why && add_to_run(*failed.back().batch, record, note)) return;
    run = make_run(pool, topic, record, 0);
    (void)add_to_run(*run, record, note);
  } catch (const std::bad_alloc&) {
    run = std::make_shared<producer_batch>();
    run->partition = {topic, -1};
    run->add_note(record, note);
  }
  failed.push_back({std::move(run), why});
}

}  // namespace

error declared_topic::unknown_partition(const queue_list& all) const {
  return {client_errc::invalid_argument, "topic " + name_ + " has " + std::to_string(all.size()) +
                                             " partitions, and the record's partition is not one of them"};
}

declared_topic& declared_topics::declare(const std::string& name, const topic_settings& settings,
                                         declared_topic::partitioner&& choose) {
  const auto [at, is_new] = declared_.try_emplace(name, name, settings, std::move(choose));
  if (is_new) {
    records_.configure(name, settings);
    follow_route(at->second);
  }
  return at->second;
}

void declared_topics::follow_routes(const std::optional<std::vector<std::string>>& changed) {
  if (changed) {
    for (const std::string& name : *changed) {
      if (const auto found = declared_.find(name); found != declared_.end()) follow_route(found->second);
    }
  } else {
    for (auto& [name, topic] : declared_) follow_route(topic);
  }
}

void declared_topics::follow_route(declared_topic& topic) {
  const topic_route* const route = routes_.current(topic.name_);
  const bool has_failed = route && route->reported.is_hopeless(records_.rules().missing_topic_max);
  topic.failure_ = has_failed ? route->failure : error();
  const declared_topic::queue_list* known = nullptr;
  if (route && !has_failed && !route->queues.empty()) {
    const auto same = std::ranges::find(topic.lists_, route->queues.size(), &declared_topic::queue_list::size);
    known = same != topic.lists_.end() ? &*same : &topic.lists_.emplace_back(route->queues);
  }
  topic.known_.store(known, std::memory_order_release);
  reopen(topic);
}

void declared_topics::reopen(declared_topic& topic) {
  const bool has_waiting = topic.waiting_.records > 0;
  topic.open_.store(has_waiting ? nullptr : topic.known_.load(), std::memory_order_release);
}

bool declared_topics::take_look_up(declared_topic& topic, steady_time now) {
  if (!topic.failure_ || topic.look_up_at_ > now) return false;
  topic.look_up_at_ = now + look_up_time;
  return true;
}

void declared_topics::describe(produce_status& out) const {
  for (const auto& [name, topic] : declared_) out.topics[name].waiting = topic.waiting_;
}

waiting_records::record_ptr declared_topics::keep(declared_topic& topic, const message& record, const record_note& note,
                                                  steady_time now) {
  const auto open_time = accumulator::open_time(topic.settings_);
  waiting_records::record_ptr run =
      topic.filling_ && now < topic.filling_->since + open_time ? topic.filling_ : nullptr;
  if (run && run->partitions.size() == run->partitions.capacity()) run->partitions.reserve(2 * run->partitions.size());
  const bool is_new = !run || !add_to_run(*run->run, record, note);
  if (is_new) {
    const std::size_t expected = run ? run->run->writer.size() : 0;
    run = std::make_shared<waiting_record>(message{.topic = topic.name_}, nullptr);
    run->topic = &topic;
    run->run = make_run(pool_, topic.name_, record, std::min(expected, run_bytes_max));
    run->partitions.reserve(1);
    (void)add_to_run(*run->run, record, note);
    run->since = now;
    run->until = deadline_after(now + open_time, topic.settings_.delivery_timeout);
    topic.filling_ = run;
  }
  run->partitions.push_back(record.partition);
  run->run->filled_at = now;
  topic.waiting_ += {1, record.key.size() + record.value.size()};
  return is_new ? run : nullptr;
}

void declared_topics::close_run(const waiting_record& run) {
  if (run.topic->filling_.get() == &run) run.topic->filling_.reset();
}

std::vector<completed_batch> declared_topics::append_run(waiting_record& run, const declared_topic::queue_list& queues,
                                                         const explanation& why_refused) {
  const declared_topic& topic = *run.topic;
  producer_batch& from = *run.run;
  seal(from, compression::none, {});
  const shared_bytes bytes = from.sealed_bytes.bytes().slice(protocol::batch_overhead);
  protocol::record_cursor cursor(from.sealed_bytes.header(), bytes.span());
  std::vector<completed_batch> failed;
  std::vector<header> headers;
  std::size_t index = 0;
  for (protocol::record_ref read; cursor.next(read); ++index) {
    headers.clear();
    for (const header& one : read.headers) headers.push_back(one);
    const message record{topic.name_, read.key, read.value, headers, read.timestamp, run.partitions[index]};
    const record_note& note = from.notes[index];
    accumulator::queue* const to = topic.queue_for(record, note, queues);
    const auto result =
        to ? records_.append(*to, record, note, from.filled_at, run.permit) : accumulator::append_result();
    if (result.count > 0) continue;
    add_failed(failed, pool_, topic.name_, record, note,
               to ? why_refused(result, record) : topic.unknown_partition(queues));
  }
  return failed;
}

void declared_topics::end_run(const waiting_record& run) {
  declared_topic& topic = *run.topic;
  topic.waiting_.records -= run.run->notes.size();
  topic.waiting_.bytes -= run.run->content_bytes;
  close_run(run);
  reopen(topic);
}

}  // namespace kafka::client
