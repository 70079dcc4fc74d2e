// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/produce/producer.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "base/sizes.hpp"
#include "base/thread_kept.hpp"
#include "rdkafka/base/errors.hpp"
#include "rdkafka/base/partitions.hpp"
#include "rdkafka/cluster/cluster_client.hpp"
#include "rdkafka/cluster/core_rules.hpp"
#include "rdkafka/cluster/settings.hpp"
#include "rdkafka/produce/partitioners.hpp"
#include "rdkafka/system/cancellation.hpp"
#include "rdkafka/system/system_log.hpp"
#include "system/compiler.hpp"

namespace kafka::rdkafka {

namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

/// How long a topic that has failed is looked up every second.
constexpr auto asking_time = 5min;
/// A flush waits in turns of this length, between which it serves callbacks.
constexpr auto flush_turn = 10ms;

bytes_view view_of(const void* bytes, std::size_t size) noexcept {
  return bytes ? bytes_view(std::string_view(static_cast<const char*>(bytes), size)) : bytes_view();
}

/// They borrow from `from`, and are valid until the next call on this thread.
std::span<const header> views_of(const rd_kafka_headers_t& from) {
  struct views {
    std::vector<header> all;
  };
  std::vector<header>& out = thread_kept<views>::get().all;
  out.clear();
  for (const auto& one : from.entries) out.push_back({one.name(), one.value()});
  return out;
}

/// With what the format adds to it at most.
std::size_t encoded_size(const outgoing& what) noexcept {
  constexpr std::size_t overhead = 36;
  std::size_t out =
      std::min<std::size_t>(what.size, INT32_MAX) + std::min<std::size_t>(what.key_size, INT32_MAX) + overhead;
  if (!what.headers) return out;
  for (const auto& one : what.headers->entries) out += one.name().size() + one.value().size() + 2;
  return out;
}

/// For a message that is in no partition: whether the call fails, or the message after it has waited.
rd_kafka_resp_err_t unplaced_code_of(const error& why, bool has_waited) noexcept {
  if (why == client_errc::invalid_argument) return RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
  if (has_waited) return delivery_code_of(why);
  if (why == broker_errc::unknown_topic_or_partition) return RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC;
  return why.severity() == error_class::abortable ? RD_KAFKA_RESP_ERR__STATE : rdkafka::code_of(why);
}

delivery_outcome outcome_of(const client::completed_batch& done) {
  const client::producer_batch& batch = *done.batch;
  const error& why = done.failure;
  if (batch.partition.partition < 0) return {unplaced_code_of(why, true), why.message()};
  const bool is_open = why ? why.outcome() != write_outcome::not_written : done.base_offset < 0 && !batch.stamped();
  // A purge takes a rejected batch from the queue, although it may be in the log.
  const bool is_queued = why && batch.doubt != client::append_doubt::none && !batch.maybe_written && !batch.under_way;
  return {why == broker_errc::unknown_topic_or_partition
              ? RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION
              : delivery_code_of(is_queued ? why.with_outcome(write_outcome::not_written) : why),
          why.message(),
          is_open ? RD_KAFKA_MSG_STATUS_POSSIBLY_PERSISTED
          : why   ? RD_KAFKA_MSG_STATUS_NOT_PERSISTED
                  : RD_KAFKA_MSG_STATUS_PERSISTED,
          batch.partition.partition,
          batch.node_id,
          done.base_offset,
          done.log_append_time};
}

}  // namespace

producer::producer(rd_kafka_t& client)
    : client_role(kind::producer),
      client_(client),
      bytes_max_(static_cast<std::size_t>(client.conf->texts.number("message.max.bytes"))),
      propagation_(client.conf->texts.number("topic.metadata.propagation.max.ms")),
      reports_successes_(!client.conf->texts.flag("delivery.report.only.error")),
      has_callback_(client.conf->on_delivered_message || client.conf->on_delivery),
      is_intercepted_(!client.interceptors.on_send.empty() || !client.interceptors.on_acknowledgement.empty()),
      is_gapless_(client.conf->texts.flag("enable.gapless.guarantee")),
      budget_(std::make_shared<client::record_budget>(
          client.conf->texts.number("queue.buffering.max.messages"),
          size_limit(client.conf->texts.number("queue.buffering.max.kbytes") * 1024))),
      transaction_(client),
      statistics_(client.conf->texts.number("statistics.interval.ms") > 0) {}

void producer::start() {
  producer_config config = producer_settings(client_);
  client::produce_rules rules = fixed_produce_rules;
  rules.keeps_uncompressed = has_callback_ || client_.wants(RD_KAFKA_EVENT_DR) || is_intercepted_;
  rules.batch_records_max = static_cast<std::int32_t>(client_.conf->texts.number("batch.num.messages"));
  rules.missing_topic_max = propagation_;
  rules.stops_at_gap = is_gapless_;
  if (!client_.conf->texts.is_set("max.in.flight")) rules.small_requests_max = small_requests_default;
  auto running = brokers_of(client_).make_runtime(
      client::runtime_options_of(config),
      [this](const client::actions& step, const client::core& machine) { on_step(step, machine); });
  const std::lock_guard lock(mutex_);
  engine_ = client::producer_engine::make(std::move(config), std::move(running),
                                          {rules, [this](client::completed_batch& done) { on_result(done); }});
}

void producer::end() {
  if (!engine_) return;
  if (const std::size_t left = waiting()) {
    client_.log(severity::warning, "TERMINATE",
                "Producer terminating with " + std::to_string(left) +
                    " messages still awaiting a delivery report: call flush() first");
  }
  client::shut_down_and_wait(*engine_, {client_errc::closed, "the client was destroyed"}, never);
  wait_for_engine();  // for the results of records that failed meanwhile
}

void producer::wait_for_engine() {
  if (engine_->running().inside()) return;
  const auto over = std::make_shared<client::promised<bool>>();
  engine_->running().call([over] { over->set(true); });
  (void)over->get();
}

void producer::on_fatal_error() {
  statistics_.on_fatal_error();
  purge(RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_NON_BLOCKING);
}

// --- topics

client::declared_topic& producer::declare(rd_kafka_topic_t& topic) {
  if (client::declared_topic* const known = topic.sender.load(std::memory_order_acquire)) return *known;
  client::declared_topic& out =
      engine_->declare(topic.name, settings_of(*client_.conf, topic.conf), partitioner_of(*client_.conf, topic));
  topic.sender.store(&out, std::memory_order_release);
  return out;
}

void producer::look_up(rd_kafka_topic_t& topic, std::size_t partitions, steady_time end) {
  const client::declared_topic& declared = declare(topic);
  const auto last = static_cast<std::int32_t>(std::max<std::size_t>(partitions, 1) - 1);
  if (topic.name.empty() || declared.queue_of(last)) return;
  // Long enough to learn that the topic stays missing.
  engine_->want(topic.name, steady_clock::now() + propagation_ + 2s);
  while (partitions > 0 && steady_clock::now() < end) {
    const auto changed = std::make_shared<client::promised<bool>>();
    engine_->on_change([changed] { changed->set(true); });
    if (declared.queue_of(last) || !changed->wait_until(end)) return;
  }
}

void producer::on_view(const client::action::publish_view& reported) {
  const client::cluster_view& view = *reported.view;
  std::unique_lock lock(mutex_);
  bool has_new = false;
  const auto update = [&](const std::string& name, const client::topic_view* topic) {
    if (topic && topic->is_hopeless(propagation_)) {
      has_new = failed_topics_.try_emplace(name, steady_clock::now() + asking_time).second || has_new;
    } else {
      failed_topics_.erase(name);
    }
  };
  if (reported.changed) {
    for (const std::string& name : *reported.changed) update(name, view.find(name));
  } else {
    for (const auto& [name, topic] : view.topics) update(name, &topic);
  }
  lock.unlock();
  if (has_new) client_.tick_soon();
}

steady_time producer::tick(steady_time now) {
  const std::lock_guard lock(mutex_);
  if (failed_topics_.empty()) return never;
  if (now < ask_again_at_) return ask_again_at_;
  bool has_asked = false;
  for (const auto& [name, until] : failed_topics_) {
    if (until <= now) continue;
    engine_->want(name, now);
    has_asked = true;
  }
  return has_asked ? ask_again_at_ = now + 1s : never;
}

bool producer::suspend(rd_kafka_topic_partition_list_t& partitions, bool is_suspended) {
  for (rd_kafka_topic_partition_t& one : entries_of(&partitions)) {
    one.err = RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
    if (!one.topic || one.partition < 0 || !client_.topics->find(one.topic)) continue;
    // The topic need not be known yet.
    const client::declared_topic& topic = declare(client_.topics->named(one.topic));
    if (topic.queue_of(0) && !topic.queue_of(one.partition)) continue;
    engine_->records().suspend(engine_->records().queue_of(one.topic, one.partition), is_suspended);
    one.err = RD_KAFKA_RESP_ERR_NO_ERROR;
  }
  return true;
}

// --- sending

KAFKA_ALWAYS_INLINE inline rd_kafka_resp_err_t producer::submit(const client::send_permit& permit, const outgoing& what,
                                                                const sent_message& as) noexcept {
  if (what.topic->name.empty()) return RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION;
  try {
    client::declared_topic* const known = what.topic->sender.load(std::memory_order_acquire);
    message record{.topic = what.topic->name,
                   .key = view_of(what.key, what.key_size),
                   .value = view_of(what.payload, what.size),
                   .timestamp = what.timestamp_of(as)};
    if (what.partition != RD_KAFKA_PARTITION_UA) record.partition = what.partition;
    std::vector<header> kept;
    if (as.headers) record.headers = views_of(*as.headers);
    if (as.headers && what.topic->conf.partitioner) {  // which may send messages itself
      kept.assign(record.headers.begin(), record.headers.end());
      record.headers = kept;
    }
    error failure;
    if (engine_->submit(permit, known ? *known : declare(*what.topic), record, as.as_note(), failure))
      return RD_KAFKA_RESP_ERR_NO_ERROR;
    return unplaced_code_of(failure, false);
  } catch (const std::exception&) {  // no memory is left
    return RD_KAFKA_RESP_ERR__CRIT_SYS_RESOURCE;
  }
}

rd_kafka_resp_err_t producer::submit_intercepted(const client::send_permit& permit, const outgoing& what,
                                                 sent_message as) noexcept {
  const deferred_cancellation whole;
  const auto intercept = [&](const auto& interceptors, rd_kafka_resp_err_t code) {
    message_box box;
    as.show(*what.topic,
            {.timestamp = what.timestamp_of(as),
             .key = view_of(what.key, what.key_size),
             .value = view_of(what.payload, what.size),
             .headers = {}},
            box);
    box.message.err = code;
    interceptors.call(&client_, &box.message);
    as.headers = box.headers;
  };
  intercept(client_.interceptors.on_send, RD_KAFKA_RESP_ERR_NO_ERROR);
  const rd_kafka_resp_err_t why = submit(permit, what, as);
  if (why == RD_KAFKA_RESP_ERR_NO_ERROR) return why;
  intercept(client_.interceptors.on_acknowledgement, why);
  if (as.headers != what.headers) delete as.headers;
  return why;
}

rd_kafka_resp_err_t producer::send(const outgoing& what) {
  if (client_.has_failed.load(std::memory_order_relaxed)) return RD_KAFKA_RESP_ERR__FATAL;
  const client::send_permit permit = engine_->admit();
  if (!transaction_.may_send() || client_.origin.is_inherited()) return RD_KAFKA_RESP_ERR__STATE;
  if (encoded_size(what) > bytes_max_) return RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE;
  if (!budget_->take(what.size, (what.flags & RD_KAFKA_MSG_F_BLOCK) != 0)) return RD_KAFKA_RESP_ERR__QUEUE_FULL;
  const sent_message as = sent_message::of(what);
  rd_kafka_resp_err_t why = RD_KAFKA_RESP_ERR__FATAL;  // which may have happened during a wait for room
  if (!client_.has_failed.load(std::memory_order_relaxed))
    why = is_intercepted_ ? submit_intercepted(permit, what, as) : submit(permit, what, as);
  if (why != RD_KAFKA_RESP_ERR_NO_ERROR) budget_->give_back(1, what.size);
  return why;
}

// --- results

void producer::on_step(const client::actions& step, const client::core& machine) {
  for (const error& why : step.transaction_failure) transaction_.on_failure(why);
  const client::producer_identity& identity = machine.identity();
  statistics_.on_identity(identity);
  // Not after a login that was rejected: the next one may succeed.
  if (const error& why = identity.refusal(); why && why != client_errc::authentication_failed && !client_.has_failed) {
    (void)std::lock_guard(mutex_);  // start() has set engine_
    client_.fail(rdkafka::code_of(why), why.message());
  }
  for (const auto& reported : step.view) on_view(reported);
}

void producer::on_result(client::completed_batch& done) {
  if (is_flushed_.load(std::memory_order_relaxed) && is_flushed_.exchange(false, std::memory_order_relaxed))
    engine_->running().expect_call();
  const error& why = done.failure;
  delivery_outcome outcome = outcome_of(done);
  if (outcome.partition < 0) {
    // Above 0: a broker's.
    transaction_.on_failure(outcome.code > 0 ? outcome.code : RD_KAFKA_RESP_ERR__INCONSISTENT, outcome.cause, false);
  } else if (!why) {
    statistics_.on_delivery(*done.batch);
  } else if (is_gapless_ && client::leaves_gap(why)) {
    client_.fail(RD_KAFKA_RESP_ERR__GAPLESS_GUARANTEE, why.message());
  }
  const bool is_wanted = (has_callback_ || client_.wants(RD_KAFKA_EVENT_DR)) && (why || reports_successes_);
  auto made = std::make_unique<delivery_op>(client_.topics->named(done.batch->partition.topic), budget_,
                                            std::move(done.batch->notes), std::move(outcome),
                                            is_wanted || is_intercepted_ ? sent_records::in(done) : sent_records());
  made->call_interceptors();
  if (is_wanted) client_.main->push(std::move(made));
}

/// An application that flushes after each message would spend most of its time on waking the engine's thread, and on
/// being woken by it. While that thread is idle, the caller therefore sends the batches and reads the responses.
void producer::start_flush(steady_time end) {
  client::accumulator& records = engine_->records();
  const std::uint64_t before = records.next_batch_id();
  const auto hurry = [&] { return records.hurry(), true; };
  const auto is_over = [&] { return records.oldest_batch_id() >= before; };
  const steady_time now = steady_clock::now();
  // Interceptors may rely on the threads that were announced to them.
  if (!is_intercepted_ && end > now && !is_over()) {
    const calling_back marked(client_);  // log_cb may be called
    const deferred_cancellation whole;
    is_flushed_.store(true, std::memory_order_relaxed);
    if (engine_->running().run_here(hurry, is_over, std::min(end, now + flush_turn))) return;
  }
  records.hurry();
}

rd_kafka_resp_err_t producer::flush(steady_time end) {
  // No thread of this process would ever send them.
  if (client_.origin.is_inherited()) return waiting() == 0 ? RD_KAFKA_RESP_ERR_NO_ERROR : RD_KAFKA_RESP_ERR__STATE;
  // A callback would wait for its own return.
  if (end == never && waiting() > 0 && (reporting_client == &client_ || engine_->running().inside()))
    return RD_KAFKA_RESP_ERR__STATE;
  const bool has_events = !has_callback_ && client_.wants(RD_KAFKA_EVENT_DR);  // which another thread takes
  const bool waits_for_reports = has_callback_ && reports_successes_;
  yields = false;
  start_flush(end);
  if (!has_events) (void)serve(client_, *client_.main, 0);
  while (waiting() > 0 && !yields) {
    engine_->records().hurry();  // for what callbacks and other threads have sent meanwhile
    const steady_time now = steady_clock::now();
    if (end <= now) break;
    const auto turn =
        std::chrono::ceil<std::chrono::milliseconds>(std::min<steady_clock::duration>(end - now, flush_turn));
    if (!waits_for_reports) (void)budget_->wait_until_empty(now + turn);
    if (!has_events) (void)serve(client_, *client_.main, waits_for_reports ? static_cast<int>(turn.count()) : 0);
  }
  return waiting() == 0 ? RD_KAFKA_RESP_ERR_NO_ERROR : RD_KAFKA_RESP_ERR__TIMED_OUT;
}

void producer::purge(int flags) {
  const bool queued = (flags & RD_KAFKA_PURGE_F_QUEUE) != 0;
  const bool in_flight = (flags & RD_KAFKA_PURGE_F_INFLIGHT) != 0;
  if ((!queued && !in_flight) || client_.origin.is_inherited()) return;
  engine_->purge(queued && in_flight ? kafka::purge::all : queued ? kafka::purge::queued : kafka::purge::in_flight);
  if ((flags & RD_KAFKA_PURGE_F_NON_BLOCKING) != 0 || engine_->running().inside()) return;
  engine_->records().await_sealing();
  engine_->running().post(client::event::tick{});
  wait_for_engine();
  wait_for_engine();  // a step posts the results of the messages that it was partitioning
}

role_statistics producer::describe() {
  role_statistics out = statistics_.take(*engine_);
  out.messages = budget_->count();
  out.bytes = budget_->bytes();
  if (engine_->config().idempotence != idempotence::on) return out;
  out.idempotence = statistics_.identity();
  transaction_.describe(*out.idempotence);
  return out;
}

}  // namespace kafka::rdkafka
