// SPDX-License-Identifier: Apache-2.0
#include "client/engine/producer_engine.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <kafka/partitioner.hpp>

#include "base/error_parts.hpp"
#include "base/syntax/phrases.hpp"
#include "base/syntax/utf8.hpp"

namespace kafka::client {

namespace {

/// The longest name that brokers accept.
constexpr std::size_t topic_name_max = 249;
/// A topic that is being created is missing at first. After this long, try_send reports that it is missing.
constexpr auto missing_max = std::chrono::seconds(3);
/// Buffers beyond this go back to the system after a burst.
constexpr std::size_t idle_bytes_max = std::size_t{64} << 20U;

}  // namespace

producer_engine::producer_engine(producer_config config, std::shared_ptr<runtime> running, note_options notes)
    : config_(std::move(config)),
      runtime_(std::move(running)),
      pool_(std::min(config_.buffer_memory, idle_bytes_max), config_.buffer_memory),
      workers_(config_, *runtime_),
      records_(config_, pool_,
               {[this] { runtime_->wake(); }, [] { return std::chrono::steady_clock::now(); },
                [this] { report_change(); }, [this](steady_time when) { runtime_->wake_by(when); }, workers_.outlet()},
               notes.rules),
      on_result_(std::move(notes.on_result)),
      hook_log_(config_.on_send ? std::make_shared<const log_handler>(config_.log) : nullptr),
      routes_(config_, records_, mutex_),
      declared_(routes_, records_, pool_),
      admission_(records_, !config_.transactional_id.empty() && !config_.transactions_optional) {}

std::shared_ptr<producer_engine> producer_engine::make(producer_config config, std::shared_ptr<runtime> running,
                                                       note_options notes) {
  const core_config settings = checked_core_config(config, config.allow_auto_create_topics);
  auto made = std::make_shared<producer_engine>(std::move(config), std::move(running), std::move(notes));
  made->start(settings);
  return made;
}

void producer_engine::start(const core_config& settings) {
  auto machine = std::make_unique<core>(settings);
  machine->add_producer(config_, records_, pool_);
  machine->telemetry().read = [this] {
    producer_metrics counted;
    metrics_.add_unbatched_failures(counted);
    return application_counts{.unbatched_failures = counted.total.records_failed};
  };
  machine_ = machine.get();
  runtime_->sweep(pool_);
  runtime_->start(std::move(machine), sink_of(weak_from_this()));
}

void producer_engine::take(actions& step) {
  for (const auto& view : step.view) publish(view);
  for (const auto& reported : step.reachability) on_last_failure(reported);
  for (const observed_request& seen : step.requests) metrics_.count(seen);
  for (const broker_condition& now : step.brokers) metrics_.update(now);
  for (std::vector<stall>& now : step.stalls) metrics_.update(std::move(now));
  bool has_delivered = false;
  for (completed_batch& batch : step.batches) {
    has_delivered = has_delivered || !batch.failure;
    complete(batch);
  }
  for (error& why : step.transaction_failure) keep_transaction_failure(std::move(why));
  for (completed_transaction_call& call : step.transaction_calls) {
    leaves_open_ = call.leaves_open;
    finish_call(call.operation, std::move(call.failure));
  }
  for (const completed_call& call : step.calls) finish_readiness(call);
  for (auto& [operation, failure] : step.flushes) finish_call(operation, std::move(failure));
  if (has_waiting_) advance_waiting(has_delivered);
}

void producer_engine::publish(const action::publish_view& reported) {
  std::shared_ptr<const route_table> table = routes_.make_table(*reported.view, reported.changed);
  {
    const std::lock_guard lock(mutex_);
    routes_.publish(std::move(table));
    declared_.follow_routes(reported.changed);
    waiting_.retry_missing();
  }
  changed_.notify_all();
  report_change();
}

void producer_engine::report_change() {
  changes_.fetch_add(1);
  if (!has_listeners_.exchange(false, std::memory_order_acq_rel)) return;
  std::vector<std::function<void()>> again;
  {
    const std::lock_guard lock(mutex_);
    again.swap(listeners_);
  }
  for (auto& one : again) one();
}

void producer_engine::on_change(std::function<void()> again) {
  {
    const std::lock_guard lock(mutex_);
    listeners_.push_back(std::move(again));
  }
  // Either report_change() sees this, or the caller then sees what came before report_change().
  has_listeners_.exchange(true, std::memory_order_acq_rel);
}

error producer_engine::no_partition(const topic_route& route, const message& record, std::int32_t partition) const {
  const std::string topic = "topic " + std::string(record.topic);
  if (!record.partition && config_.partitioner == partitioning::manual && !config_.custom_partitioner) {
    return {client_errc::invalid_argument, "a record for " + topic + " has no partition, but partitioner is manual"};
  }
  return {client_errc::invalid_argument, topic + " has " + std::to_string(route.queues.size()) +
                                             " partitions, so there is no partition " + std::to_string(partition)};
}

error producer_engine::why_impossible(const send_permit& permit, const message& record) const {
  if (record.topic.empty()) return {client_errc::invalid_argument, "the record's topic name is empty"};
  if (record.topic.size() > topic_name_max) {
    return {client_errc::invalid_argument, "the topic name is " + std::to_string(record.topic.size()) +
                                               " bytes long, but the limit is " + std::to_string(topic_name_max)};
  }
  if (!is_utf8(record.topic)) {
    return {client_errc::invalid_argument, "the topic name is not valid UTF-8"};
  }
  if (record.partition && *record.partition < 0) {
    return {client_errc::invalid_argument, "partition " + std::to_string(*record.partition) + " of topic " +
                                               std::string(record.topic) + ": the partition number is negative"};
  }
  if (record.timestamp < -1 && !records_.rules().allows_negative_timestamps)
    return why_refused({accumulator::append_status::impossible_time}, record);
  if (records_.exceeds_limit(record, permit)) return why_refused({accumulator::append_status::too_large}, record);
  return {};
}

engine_status producer_engine::without_route(const send_permit& permit, const message& record, const topic_route* route,
                                             steady_time since, error& failure) const {
  if (records_.is_closed()) {
    failure = producer_closed();
  } else if (error impossible = why_impossible(permit, record)) {
    failure = std::move(impossible);
  } else if (route && is_refusal(route->failure) && route->failure_as_of >= since) {
    failure = route->failure;
  } else if (admission_.has_failed()) {
    failure = transaction_failure();
  } else if (error refused = refusal_since(since)) {
    failure = std::move(refused);
  } else {
    topic_routes::set_misses_topic(true);
    return engine_status::needs_topic;
  }
  return engine_status::failed;
}

producer_engine::destination producer_engine::find_destination(const send_permit& permit,
                                                               std::span<const message> records, steady_time since,
                                                               engine_status& status, error& failure) const {
  const std::string_view topic = records.front().topic;
  const topic_route* route = routes_.route_to(topic);
  const auto look_up = [&]() -> destination {
    status = without_route(permit, records.front(), route, since, failure);
    return {};
  };
  if (!route || route->queues.empty()) return look_up();
  const auto [partition, count] =
      config_.custom_partitioner ? topic_routes::choose_custom(*route, records) : route->chooser->choose(records);
  if (partition >= 0 && static_cast<std::size_t>(partition) < route->queues.size()) {
    return {route->queues[static_cast<std::size_t>(partition)], count};
  }
  if (records.front().partition) return look_up();  // the topic may have got more partitions
  status = engine_status::failed;
  failure = no_partition(*route, records.front(), partition);
  return {};
}

error producer_engine::why_refused(const accumulator::append_result& refused, const message& record) const {
  if (refused.status == accumulator::append_status::closed) return producer_closed();
  if (refused.status == accumulator::append_status::not_permitted) return admission_.rejection();
  if (refused.status == accumulator::append_status::impossible_time) {
    return {client_errc::invalid_argument,
            "timestamp " + std::to_string(record.timestamp) + " of a record for topic " + std::string(record.topic) +
                ": Kafka does not support timestamps before 1970; use -1 for the current time"};
  }
  std::size_t bytes = record.key.size() + record.value.size();
  for (const bytes_view piece : record.value_pieces) bytes += piece.size();
  std::string cause = "a record of " + std::to_string(bytes) + " bytes for topic " + std::string(record.topic);
  if (refused.status == accumulator::append_status::no_memory)
    return {client_errc::out_of_memory, "buffering " + cause};
  if (refused.wanted_bytes > 0) {
    cause += " needs a buffer of " + std::to_string(refused.wanted_bytes) + " bytes, but buffer.memory is " +
             std::to_string(config_.buffer_memory);
  } else {
    cause += " is larger than max.request.size (" + std::to_string(records_.limits().record) + ")";
  }
  return {client_errc::record_too_large, std::move(cause)};
}

producer_engine::taken producer_engine::try_append(const send_permit& permit, std::span<const message> records,
                                                   delivery_callback* done, bool urgent, error& failure,
                                                   steady_time since) {
  if (admission_.admits(permit)) return append_admitted(permit, records, done, urgent, failure, since);
  failure = admission_.rejection();
  return {engine_status::failed, 0};
}

producer_engine::taken producer_engine::append_admitted(const send_permit& permit, std::span<const message> records,
                                                        delivery_callback* done, bool urgent, error& failure,
                                                        steady_time since) {
  taken out;
  append_counting(permit, records, done, urgent, failure, since, out);
  return out;
}

void producer_engine::append_counting(const send_permit& permit, std::span<const message> records,
                                      delivery_callback* done, bool urgent, error& failure, steady_time since,
                                      taken& out) {
  // For records that have no time of their own.
  const bool needs_time = records.size() != 1 || records.front().timestamp == -1;
  const timestamp_ms now = needs_time ? wall_clock_ms() : records.front().timestamp;
  sender_id sender = no_sender;
  if (is_detached(permit, done) && !config_.on_delivery)
    sender = permit.sender != no_sender ? permit.sender : topic_routes::this_sender();
  while (out.count < records.size()) {
    // Records for the same partition are appended under one lock.
    const std::span<const message> rest = records.subspan(out.count);
    const destination to = find_destination(permit, rest, since, out.status, failure);
    if (!to.queue) return;
    if (has_waiting_ && permit.sender == no_sender && would_overtake(*to.queue)) {
      out = {engine_status::needs_room, out.count, 0, &to.queue->partition()};
      return;
    }
    const auto run = records_.append(*to.queue, rest.first(to.count), now, done, urgent, permit, sender);
    out.count += run.count;
    if (run.status == accumulator::append_status::appended) continue;
    if (run.status == accumulator::append_status::no_room) {
      out = {engine_status::needs_room, out.count, run.wanted_bytes};
    } else {
      out.status = engine_status::failed;
      failure = why_refused(run, records[out.count]);
    }
    return;
  }
}

std::size_t producer_engine::try_send(std::span<const message> records, delivery_callback* done) {
  error failure;
  taken now;
  try {
    if (config_.on_send) {
      try_append_hooked(records, done, failure, now);
    } else if (const send_permit permit = admit(); admission_.admits(permit)) {
      append_counting(permit, records, done, false, failure, steady_time::min(), now);
    } else {
      failure = admission_.rejection();
    }
  } catch (...) {
    if (now.count == 0) throw;
    // The caller must learn how many records were accepted, or it would send them again.
    guarded(config_.log, "the partitioner", [] { throw; });
  }
  if (now.count == records.size()) return now.count;
  const message& next = records[now.count];
  const bool is_unknown = now.status == engine_status::needs_topic || is_refusal(failure);
  if (is_unknown || (failure && refusal_since(steady_time::min()))) want(next.topic, after(config_.max_block));
  if (now.status == engine_status::needs_topic) {
    {
      const std::lock_guard lock(mutex_);
      routes_.set_last_missing({std::string(next.topic), next.partition.value_or(-1)});
    }
    if (now.count == 0) failure = why_missing(next);
  }
  if (now.status == engine_status::needs_room) topic_routes::set_misses_topic(false);
  if (failure && now.count == 0) throw failure;
  return now.count;
}

error producer_engine::why_missing(const message& record) {
  const topic_route* route = routes_.route_to(record.topic);
  const bool has_partitions = route && !route->queues.empty();
  if (!route || (!has_partitions && !(route->failure == broker_errc::unknown_topic_or_partition))) return {};
  const steady_time now = std::chrono::steady_clock::now();
  const std::lock_guard lock(mutex_);
  if (routes_.missing_for({std::string(record.topic), record.partition.value_or(-1)}, route->queues.size(), now) <
      missing_max)
    return {};
  return has_partitions ? no_partition(*route, record, record.partition.value_or(-1)) : route->failure;
}

engine_status producer_engine::check_destination(const message& record, steady_time& since, error& failure) {
  const topic_route* const route = routes_.route_to(record.topic);
  if (route && std::cmp_less(record.partition.value_or(0), route->queues.size())) return engine_status::accepted;

  const steady_time now = after({});
  since = std::min(since, now);
  const steady_time until = deadline_after(since, config_.max_block);
  if (route && is_refusal(route->failure) && route->failure_as_of >= since) {
    failure = route->failure;
  } else if (error refused = refusal_since(since)) {
    failure = std::move(refused);
  } else if (now > until) {
    failure = topic_timed_out(record);
  } else {
    want(record.topic, until);
    return engine_status::needs_topic;
  }
  return engine_status::failed;
}

void producer_engine::want(std::string_view topic, steady_time until) {
  runtime_->post(event::topic_wanted{std::string(topic), until});
}

error producer_engine::topic_timed_out(const message& record) const {
  const topic_route* route = routes_.route_to(record.topic);
  // The topic may have become known since the wait ended.
  if (route && !route->queues.empty() && record.partition &&
      std::cmp_greater_equal(*record.partition, route->queues.size())) {
    return no_partition(*route, record, *record.partition);
  }
  std::string cause = "topic " + std::string(record.topic) + " was not found in the metadata within max.block.ms";
  const std::lock_guard lock(mutex_);
  const error& last = route && route->failure ? route->failure : unreachable_;
  if (last) cause += ": " + last.message();
  return error_parts::caused_by(last, {client_errc::timed_out, std::move(cause)});
}

error producer_engine::last_obstacle(std::string_view topic) const {
  if (const topic_route* const route = routes_.current(topic); route && route->failure) return route->failure;
  return unreachable_ ? unreachable_ : metrics_.why_stalled({});
}

error producer_engine::held_up(const error& why) const {
  const std::lock_guard lock(mutex_);
  return error_parts::caused_by(last_obstacle(waiting_.empty() ? "" : waiting_.oldest()->kept.record.topic), why);
}

void producer_engine::call_waiters(completed_batch& done) {
  producer_batch& batch = *done.batch;
  batch.waiters.for_each([&](const delivery_callback& report, timestamp_ms timestamp, std::int32_t index) {
    guarded(config_.log, "a delivery callback", [&] {
      if (done.failure) return report(delivery_result(done.failure));
      delivery out;
      out.partition = batch.partition.partition;
      out.offset = done.base_offset < 0 ? -1 : done.base_offset + index;
      out.timestamp = done.log_append_time >= 0 ? done.log_append_time : timestamp;
      report(delivery_result(out));
    });
  });
  batch.watches.clear();
  batch.waiters.clear();
}

void producer_engine::complete(completed_batch& done) {
  metrics_.count(done);
  if (config_.observer) guarded(config_.log, "the observer", [&] { config_.observer(observation_of(done)); });
  if (config_.on_send) report_to_observers(done);
  if (!done.batch->senders.empty()) keep_for_flush(done);
  call_waiters(done);
  if (on_result_) {
    on_result_(done);
  } else if (done.batch->has_detached && config_.on_delivery) {
    done.batch->opaques.resize(static_cast<std::size_t>(done.batch->record_count()));
    guarded(config_.log, "on_delivery", [&] { config_.on_delivery(delivery_batch(done)); });
  }
  reported_ += done.batch->amount().records;
  for (auto& [sender, result] : senders_to_wake_) sender->set(std::move(result));
  senders_to_wake_.clear();
  report_change();
}

void producer_engine::wake_sender(std::shared_ptr<promised<delivery_result>> to, const delivery_result& result) {
  runtime_->expect_call();
  senders_to_wake_.emplace_back(std::move(to), result);
}

void producer_engine::on_last_failure(const action::report_last_failure& reported) {
  {
    const std::lock_guard lock(mutex_);
    unreachable_ = reported.why;
    refused_at_.reset();
    if (!reported.is_refusal) return;
    refused_at_ = std::chrono::steady_clock::now();
    waiting_.retry_missing();
  }
  changed_.notify_all();
  report_change();
}

error producer_engine::refusal_since(steady_time since) const {
  const std::lock_guard lock(mutex_);
  return refused_at_ && *refused_at_ >= since ? unreachable_ : error();
}

void producer_engine::keep_transaction_failure(error why) {
  {
    const std::lock_guard lock(mutex_);
    admission_.fail(std::move(why));
    discard_waiting(admission_.failure());
  }
  report_change();
}

error producer_engine::transaction_failure() const {
  const std::lock_guard lock(mutex_);
  return admission_.failure();
}

void producer_engine::keep_for_flush(const completed_batch& done) {
  const producer_batch& batch = *done.batch;
  std::uint64_t count = batch.amount().records - batch.waiters.size();
  for (const auto& [index, watch] : batch.watches) count += watch->is_detached() ? 1U : 0U;
  lock_type lock(mutex_, std::defer_lock);
  if (done.failure && count > 0) {
    lock.lock();
    failures_.add(batch.senders, count, done.failure);
  }
  completed_for_flush_ += count;
}

producer_engine::flusher producer_engine::begin_flush(sender_id caller) const {
  const std::lock_guard lock(mutex_);
  return failures_.begin_flush(caller);
}

error producer_engine::take_failure(flusher who) {
  const std::lock_guard lock(mutex_);
  return failures_.take(who);
}

void producer_engine::begin_destruction() {
  const std::lock_guard lock(mutex_);
  failures_.mark_unread();
}

void producer_engine::log_unreported(const error& cause) const {
  lock_type lock(mutex_);
  const std::uint64_t completed = completed_for_flush_;
  const std::uint64_t count = failures_.records() + records_.appended_for_flush() - completed;
  lock.unlock();
  if (count == 0 || !config_.log) return;
  config_.log(log_level::error, "the producer was destroyed with " + counted(count, "unacknowledged record") +
                                    " that no callback reports: call close first, and check its result" +
                                    (cause ? "; " + cause.message() : ""));
}

producer_metrics producer_engine::metrics() const {
  producer_metrics out = runtime_->meter().added_to(metrics_.snapshot(std::chrono::steady_clock::now()));
  // Counted after the outcomes, and the batches after the waiting records, so that there are never fewer.
  {
    const std::lock_guard lock(mutex_);
    out.records_pending = waiting_.size();
  }
  out.records_pending += records_.appended() - out.total.records_delivered - out.total.records_failed;
  metrics_.add_unbatched_failures(out);
  out.buffer_bytes_used = records_.buffered_bytes();
  out.buffer_bytes_max = config_.buffer_memory;
  return out;
}

}  // namespace kafka::client
