// SPDX-License-Identifier: Apache-2.0
// The part of producer_engine that librdkafka's API uses: it sends records with a record_note to a declared_topic.
#include <chrono>
#include <utility>

#include "base/error_parts.hpp"
#include "client/engine/producer_engine.hpp"

namespace kafka::client {

namespace {

/// The longest time that a sender waits while the strand moves the topic's waiting records into batches. Without this
/// pause, a fast sender would keep the strand from ever catching up. The pause is limited, so that the sender is not
/// stuck if the strand is blocked inside the user's partitioner.
constexpr auto drain_wait_max = std::chrono::milliseconds(2);

}  // namespace

declared_topic& producer_engine::declare(const std::string& name, const topic_settings& settings,
                                         declared_topic::partitioner&& choose) {
  const std::lock_guard lock(mutex_);
  return declared_.declare(name, settings, std::move(choose));
}

bool producer_engine::submit(const send_permit& permit, declared_topic& topic, const message& record,
                             const record_note& note, error& failure) {
  const declared_topic::queue_list* queues = topic.open_queues();
  if (!queues) [[unlikely]] {
    queues = add_to_waiting_run(permit, topic, record, note, failure);
    if (!queues) return !failure;
  }
  accumulator::queue* const to = topic.queue_for(record, note, *queues);
  if (!to) [[unlikely]] {
    want(topic.name(), std::chrono::steady_clock::now());  // there may be more partitions by now
    failure = topic.unknown_partition(*queues);
  } else if (!admission_.admits(permit)) [[unlikely]] {
    failure = admission_.rejection();
  } else if (records_.append_if_open(*to, record, note, permit)) [[likely]] {
    return true;
  } else if (const auto result = records_.append(*to, record, note, never, permit); result.count == 0) {
    failure = why_refused(result, record);
  }
  return !failure;
}

const declared_topic::queue_list* producer_engine::add_to_waiting_run(const send_permit& permit, declared_topic& topic,
                                                                      const message& record, const record_note& note,
                                                                      error& failure) {
  lock_type lock(mutex_);
  if (topic.known_queues() && !runtime_->inside())
    changed_.wait_for(lock, drain_wait_max, [&] { return topic.open_queues() || !topic.known_queues(); });
  if (const declared_topic::queue_list* const queues = topic.open_queues()) return queues;
  failure = !admission_.admits(permit) ? admission_.rejection()
            : admission_.has_failed()  ? admission_.failure()
                                       : topic.failure();
  const steady_time now = std::chrono::steady_clock::now();
  // If the topic has failed, request its metadata again for look_up_time rather than once, because the client requests
  // automatic creation only for topics that something waits for.
  if (declared_topics::take_look_up(topic, now)) want(topic.name(), now + declared_topics::look_up_time);
  if (failure) return nullptr;

  if (const auto started = declared_.keep(topic, record, note, now)) add_waiting(started);
  return nullptr;
}

void producer_engine::advance_run(lock_type& lock, const waiting_records::record_ptr& run) {
  declared_topic& topic = *run->topic;
  const declared_topic::queue_list* const queues = topic.known_queues();
  if (!queues && !topic.failure()) {
    waiting_.set_missing(*run);
    return want(topic.name(), after(declared_topics::look_up_time));
  }
  waiting_.remove(run->turn);
  if (!queues) return fail_run(*run, topic.failure());
  declared_topics::close_run(*run);
  in_hand_ = run;
  lock.unlock();  // the user's partitioner must run without the lock
  std::vector<completed_batch> failed =
      declared_.append_run(*run, *queues, std::bind_front(&producer_engine::why_refused, this));
  lock.lock();
  in_hand_.reset();
  for (completed_batch& one : failed) {
    if (run->removed_for) one.failure = run->removed_for;
    report_run(one);
  }
  end_run(*run);
}

void producer_engine::fail_run(waiting_record& run, const error& why) {
  metrics_.count_unbatched_failures(run.topic->name(), run.run->notes.size());
  // end_run() reads the record_note list of the failed records, so it comes first: after report_run(), the strand may
  // take that list at any time.
  end_run(run);
  report_run({run.run, why});
}

error producer_engine::run_timed_out(const waiting_record& run) const {
  const topic_route* const known = routes_.current(run.topic->name());
  const error& last = known && known->failure ? known->failure : unreachable_;
  return error_parts::caused_by(
      last, {client_errc::timed_out, "topic " + run.topic->name() +
                                         " was not found in the metadata within delivery.timeout.ms" +
                                         (last ? ": " + last.message() : std::string())});
}

void producer_engine::report_run(const completed_batch& failed) {
  // This task may run after the engine is destroyed, so it does not capture `this`.
  runtime_->call([done = failed, on_result = on_result_]() mutable {
    if (!done.batch->sealed) seal(*done.batch, compression::none, {});
    on_result(done);
  });
  fail_transaction(failed.failure);
}

void producer_engine::end_run(waiting_record& run) {
  declared_topics::end_run(run);
  if (run.topic->open_queues()) changed_.notify_all();
}

void producer_engine::describe(std::function<void(produce_status)> done) {
  runtime_->call([self = shared_from_this(), done = std::move(done)] {
    produce_status out = self->over_ ? produce_status() : self->machine_->describe_producer();
    {
      const std::lock_guard lock(self->mutex_);
      self->declared_.describe(out);
    }
    done(std::move(out));
  });
}

}  // namespace kafka::client
