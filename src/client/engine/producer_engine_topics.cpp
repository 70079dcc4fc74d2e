// SPDX-License-Identifier: Apache-2.0
// Declared topics, and their records with notes. Those that have to wait for metadata are encoded into runs, each of
// which has one place among the waiting records.
#include <algorithm>
#include <chrono>
#include <utility>

#include "client/engine/producer_engine.hpp"

namespace kafka::client {

namespace {

/// As large as a full batch usually is, so that batches can use the buffers of runs afterwards.
constexpr std::size_t run_bytes_max = std::size_t{1} << 20U;
/// How long a sender waits at most while the strand moves the runs of its topic into batches. Without a pause, a fast
/// sender would keep the strand from ever catching up. With a limit, it does not depend on the partitioner's return.
constexpr auto drain_wait_max = std::chrono::milliseconds(2);
/// Each metadata response renews the look-up of a topic for this long, while records wait for it.
constexpr auto look_up_time = std::chrono::seconds(3);

/// An empty run with room for this record.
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

error unknown_partition(const declared_topic& topic, std::size_t count) {
  return {client_errc::invalid_argument, "topic " + topic.name() + " has " + std::to_string(count) +
                                             " partitions, and the record's partition is not one of them"};
}

}  // namespace

declared_topic& producer_engine::declare(const std::string& name, const topic_settings& settings,
                                         declared_topic::partitioner&& choose) {
  const std::lock_guard lock(mutex_);
  const auto [at, is_new] = declared_.try_emplace(name, name, settings, std::move(choose));
  if (is_new) {
    records_.configure(name, settings);
    follow_route(at->second);
  }
  return at->second;
}

void producer_engine::follow_route(declared_topic& topic) {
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

void producer_engine::reopen(declared_topic& topic) {
  const bool has_waiting = topic.waiting_.records > 0;
  topic.open_.store(has_waiting ? nullptr : topic.known_.load(), std::memory_order_release);
}

bool producer_engine::submit(declared_topic& topic, const message& record, const record_note& note, error& failure) {
  const declared_topic::queue_list* queues = topic.open_.load(std::memory_order_acquire);
  if (!queues) [[unlikely]] {
    queues = add_to_waiting_run(topic, record, note, failure);
    if (!queues) return !failure;
  }
  accumulator::queue* const to = topic.queue_for(record, note, *queues);
  if (!to) [[unlikely]] {
    want(topic.name_, std::chrono::steady_clock::now());  // there may be more partitions by now
    failure = unknown_partition(topic, queues->size());
  } else if (!admission_.is_open()) [[unlikely]] {
    failure = admission_.rejection();
  } else if (records_.append_if_open(*to, record, note)) [[likely]] {
    return true;
  } else if (const auto result = records_.append(*to, record, note); result.count == 0) {
    failure = why_refused(result, record);
  }
  return !failure;
}

const declared_topic::queue_list* producer_engine::add_to_waiting_run(declared_topic& topic, const message& record,
                                                                      const record_note& note, error& failure) {
  lock_type lock(mutex_);
  if (topic.known_ && !runtime_->inside())
    changed_.wait_for(lock, drain_wait_max, [&] { return topic.open_ || !topic.known_; });
  if (const declared_topic::queue_list* const queues = topic.open_) return queues;
  failure = !admission_.is_open()     ? admission_.rejection()
            : admission_.has_failed() ? admission_.failure()
                                      : topic.failure_;
  const steady_time now = std::chrono::steady_clock::now();
  if (topic.failure_ && topic.look_up_at_ <= now) {
    topic.look_up_at_ = now + look_up_time;
    want(topic.name_, topic.look_up_at_);  // brokers create only a topic that something waits for
  }
  if (failure) return nullptr;

  const auto open_time = accumulator::open_time(topic.settings_);
  waiting_records::record_ptr run =
      topic.filling_ && now < topic.filling_->since + open_time ? topic.filling_ : nullptr;
  if (run && run->partitions.size() == run->partitions.capacity()) run->partitions.reserve(2 * run->partitions.size());
  if (!run || !add_to_run(*run->run, record, note)) {
    const std::size_t expected = run ? run->run->writer.size() : 0;
    run = std::make_shared<waiting_record>(message{.topic = topic.name_}, nullptr);
    run->topic = &topic;
    run->run = make_run(pool_, topic.name_, record, std::min(expected, run_bytes_max));
    run->partitions.reserve(1);
    (void)add_to_run(*run->run, record, note);
    run->since = now;
    run->until = deadline_after(now + open_time, topic.settings_.delivery_timeout);
    add_waiting(run);
    topic.filling_ = run;
  }
  run->partitions.push_back(record.partition);
  run->run->filled_at = now;
  topic.waiting_ += {1, record.key.size() + record.value.size()};
  return nullptr;
}

void producer_engine::advance_run(lock_type& lock, const waiting_records::record_ptr& run) {
  declared_topic& topic = *run->topic;
  const declared_topic::queue_list* const queues = topic.known_;
  if (!queues && !topic.failure_) {
    waiting_.set_missing(*run);
    return want(topic.name_, after(look_up_time));
  }
  waiting_.remove(run->turn);
  if (!queues) return fail_run(*run, topic.failure_);
  if (topic.filling_ == run) topic.filling_.reset();
  in_hand_ = run;
  lock.unlock();  // the partitioner is the user's
  const std::vector<completed_batch> failed = append_run(*run, *queues);
  lock.lock();
  in_hand_.reset();
  for (const completed_batch& one : failed) report_run(one);
  end_run(*run);
}

std::vector<completed_batch> producer_engine::append_run(waiting_record& run,
                                                         const declared_topic::queue_list& queues) {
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
    const auto result = to ? records_.append(*to, record, note, from.filled_at) : accumulator::append_result();
    if (result.count > 0) continue;
    error why = to ? why_refused(result, record) : unknown_partition(topic, queues.size());
    if (!failed.empty() && failed.back().failure == why && add_to_run(*failed.back().batch, record, note)) continue;
    failed.push_back({make_run(pool_, topic.name_, record, 0), std::move(why)});
    (void)add_to_run(*failed.back().batch, record, note);
  }
  return failed;
}

void producer_engine::fail_run(waiting_record& run, const error& why) {
  metrics_.count_unbatched_failures(run.topic->name_, run.run->notes.size());
  end_run(run);  // first: the strand may take the notes at once
  report_run({run.run, why});
}

error producer_engine::run_timed_out(const waiting_record& run) const {
  const topic_route* const known = routes_.current(run.topic->name_);
  const error& last = known && known->failure ? known->failure : unreachable_;
  return {client_errc::timed_out, "topic " + run.topic->name_ +
                                      " was not found in the metadata within delivery.timeout.ms" +
                                      (last ? ": " + last.message() : std::string())};
}

void producer_engine::report_run(const completed_batch& failed) {
  // May run after the engine's end.
  runtime_->call([done = failed, on_result = on_result_]() mutable {
    if (!done.batch->sealed) seal(*done.batch, compression::none, {});
    on_result(done);
  });
  fail_transaction(failed.failure);
}

void producer_engine::end_run(waiting_record& run) {
  declared_topic& topic = *run.topic;
  topic.waiting_.records -= run.run->notes.size();
  topic.waiting_.bytes -= run.run->content_bytes;
  if (topic.filling_.get() == &run) topic.filling_.reset();
  reopen(topic);
  if (topic.open_) changed_.notify_all();
}

void producer_engine::describe(std::function<void(produce_status)> done) {
  runtime_->call([self = shared_from_this(), done = std::move(done)] {
    produce_status out = self->over_ ? produce_status() : self->machine_->describe_producer();
    {
      const std::lock_guard lock(self->mutex_);
      for (const auto& [name, topic] : self->declared_) out.topics[name].waiting = topic.waiting_;
    }
    done(std::move(out));
  });
}

}  // namespace kafka::client
