// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/produce/producing.hpp"

#include <syslog.h>

#include <algorithm>
#include <bit>
#include <chrono>
#include <tuple>
#include <utility>

#include "base/thread_kept.hpp"
#include "rdkafka/base/errors.hpp"
#include "rdkafka/cluster/cluster_client.hpp"
#include "rdkafka/cluster/settings.hpp"

namespace kafka::rdkafka {

namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;
using keeping = sent_message::keeping;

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

sent_records records_in(const client::completed_batch& done) {
  protocol::sealed_batch& batch = done.batch->sealed_bytes;
  if (!batch || batch.header().codec() != compression::none) return {};
  shared_bytes bytes = batch.bytes().slice(protocol::batch_overhead);
  // Reports that nobody serves must not hold buffers that are nearly empty. A batch that has failed may still be sent,
  // and the application may write to its report.
  if (done.failure || bytes.size() < bytes.pinned_bytes() / 4) bytes = shared_bytes::copy_of(bytes.span());
  return {bytes, {batch.header(), bytes.span()}};
}

void end_linger(client::producer_engine& engine) {
  engine.cancel(engine.flush(never, [](const error&) {}));
}

}  // namespace

producing::producing(rd_kafka_t& client)
    : client_role(kind::producer),
      client_(client),
      bytes_max_(static_cast<std::size_t>(client.conf->texts.number("message.max.bytes"))),
      propagation_(client.conf->texts.number("topic.metadata.propagation.max.ms")),
      reports_successes_(!client.conf->texts.flag("delivery.report.only.error")),
      has_callback_(client.conf->on_delivered_message || client.conf->on_delivery),
      has_statistics_(client.conf->texts.number("statistics.interval.ms") > 0),
      budget_(std::make_shared<message_budget>(client.conf->texts.number("queue.buffering.max.messages"),
                                               client.conf->texts.number("queue.buffering.max.kbytes") * 1024)),
      transaction_(client) {}

void producing::start() {
  const std::lock_guard lock(mutex_);
  main_ = &engine_for(client_.topics->defaults());
}

void producing::end() {
  if (const std::size_t left = waiting()) {
    client_.log(
        LOG_WARNING, "TERMINATE",
        "Producer terminating with " + std::to_string(left) + " messages that were not reported: call flush() before");
  }
  for (client::producer_engine* const one : engines()) {
    one->stop_accepting();
    one->running().call([this, one] { advance(*one, RD_KAFKA_RESP_ERR__DESTROY); });
    client::shut_down_and_wait(*one, {client_errc::closed, "the client was destroyed"});
  }
}

// --- engines

client::producer_engine& producing::engine_for(const rd_kafka_topic_conf_t& settings) {
  if (main_ && !main_->config().transactional_id.empty()) return *main_;  // a second one would fence it
  std::string key;
  for (const char* const name : {"acks", "message.timeout.ms", "compression.codec", "compression.level"})
    key.append(settings.texts.get(name)).push_back(' ');
  if (const auto found = engines_.find(key); found != engines_.end()) return *found->second;
  producer_config config = producer_settings(client_, settings);
  config.on_delivery = [](const delivery_batch&) {};  // so that batches keep the opaque values, for on_step()
  auto running = brokers_of(client_).make_runtime(
      client::runtime_options_of(config), [this](const client::actions& step, const client::core&) { on_step(step); });
  const auto made = client::producer_engine::make(std::move(config), std::move(running));
  made->records().limit_records(static_cast<std::int32_t>(client_.conf->texts.number("batch.num.messages")));
  made->records().forgive_stale_metadata();
  return *(engines_[key] = made);
}

std::vector<client::producer_engine*> producing::engines() {
  const std::lock_guard lock(mutex_);
  std::vector<client::producer_engine*> out;
  out.reserve(engines_.size());
  for (const auto& [key, one] : engines_) out.push_back(one.get());
  return out;
}

topic_sender& producing::sender_of(rd_kafka_topic_t& topic) {
  const std::lock_guard lock(mutex_);
  if (!topic.sender)
    topic.sender =
        senders_.emplace_back(new topic_sender{topic, engine_for(topic.conf), {*client_.conf, topic.conf}}).get();
  return *topic.sender;
}

void producing::look_up(rd_kafka_topic_t& topic, std::size_t partitions, steady_time end) {
  client::producer_engine& engine = sender_of(topic).engine;
  const auto is_known = [&] {
    const client::topic_view* const known = engine.view_of(topic.name);
    return known && known->partitions.size() >= partitions;
  };
  if (topic.name.empty() || is_known()) return;
  engine.want(topic.name, steady_clock::now() + propagation_);
  while (steady_clock::now() < end) {
    const auto changed = std::make_shared<client::promised<bool>>();
    engine.on_change([changed] { changed->set(true); });
    if (is_known() || !changed->wait_until(end)) return;
  }
}

bool producing::has_leader(const rd_kafka_topic_t& topic, std::int32_t partition) {
  const topic_sender* const sender = topic.sender;
  const client::topic_view* const known = sender ? sender->engine.view_of(topic.name) : nullptr;
  const auto index = static_cast<std::size_t>(partition);
  return known && index < known->partitions.size() && known->partitions[index].leader >= 0;
}

// --- sending

rd_kafka_resp_err_t producing::send(outgoing& what) noexcept {
  if (!what.payload) what.size = 0;
  if (!what.key) what.key_size = 0;
  if (client_.has_failed.load(std::memory_order_relaxed)) return RD_KAFKA_RESP_ERR__FATAL;
  if (!transaction_.may_send()) return RD_KAFKA_RESP_ERR__STATE;
  if (encoded_size(what) > bytes_max_) return RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE;
  if (!budget_->take(what.size, (what.flags & RD_KAFKA_MSG_F_BLOCK) != 0)) return RD_KAFKA_RESP_ERR__QUEUE_FULL;
  sent_message* sent = nullptr;
  rd_kafka_resp_err_t why = RD_KAFKA_RESP_ERR_NO_ERROR;
  const auto intercept = [&](const auto& interceptors) {
    if (interceptors.empty()) return;
    message_box box;
    sent->show(box);
    box.message.err = why;
    interceptors.call(&client_, &box.message);
    sent->take_back(box);
  };
  try {
    topic_sender* const known = what.topic->sender.load(std::memory_order_acquire);
    topic_sender& to = known ? *known : sender_of(*what.topic);
    what.stamp();
    const bool is_intercepted =
        !client_.interceptors.on_send.empty() || !client_.interceptors.on_acknowledgement.empty();
    // To read a report from a compressed batch would cost more than the second copy.
    const bool may_be_bare = !is_intercepted && (what.flags & RD_KAFKA_MSG_F_COPY) != 0 &&
                             to.engine.config().compression == compression::none;
    const bool goes_at_once = !is_intercepted && !to.has_waiting.load(std::memory_order_acquire);
    if (goes_at_once) why = append_new(to, what, may_be_bare ? keeping::nothing : keeping::until_report);
    if (!goes_at_once || why == needs_topic) {
      sent = sent_message::make(what, may_be_bare ? keeping::until_batch : keeping::until_report);
      intercept(client_.interceptors.on_send);
      why = accept(to, *sent);
    }
    if (why == RD_KAFKA_RESP_ERR_NO_ERROR) return why;
  } catch (const std::exception&) {  // no memory, thread or file is left
    why = RD_KAFKA_RESP_ERR__CRIT_SYS_RESOURCE;
  }
  if (sent) {
    intercept(client_.interceptors.on_acknowledgement);
    if (sent->headers != what.headers) delete sent->headers;
    sent->give_back();
  }
  budget_->give_back(1, what.size);
  return why;
}

[[gnu::always_inline]] inline rd_kafka_resp_err_t producing::append_new(topic_sender& to, const outgoing& what,
                                                                        keeping of_content) {
  const auto give_back = [](sent_message* refused) { refused->give_back(); };
  std::unique_ptr<sent_message, decltype(give_back)> sent(sent_message::make(what, of_content));
  const rd_kafka_resp_err_t result = append(to, what, *sent);
  if (result == RD_KAFKA_RESP_ERR_NO_ERROR) std::ignore = sent.release();  // the batch has it
  return result;
}

rd_kafka_resp_err_t producing::append_kept(topic_sender& to, sent_message& message) {
  if (message.keeps == keeping::until_report) return append(to, message.as_sent(), message);
  const rd_kafka_resp_err_t result = append_new(to, message.as_sent(), keeping::nothing);
  if (result == RD_KAFKA_RESP_ERR_NO_ERROR) message.give_back();
  return result;
}

rd_kafka_resp_err_t producing::append(topic_sender& to, const outgoing& what, sent_message& as) {
  message record{.topic = to.topic.name,
                 .key = view_of(what.key, what.key_size),
                 .value = view_of(what.payload, what.size),
                 .timestamp = what.timestamp,
                 .opaque = reinterpret_cast<std::uintptr_t>(&as)};
  const std::uint64_t version = to.engine.view_version();
  const auto* const route = to.engine.route_to(record.topic);
  if (!route || route->queues.empty()) return needs_topic;
  const auto count = static_cast<std::int32_t>(route->queues.size());
  const std::int32_t chosen =
      what.partition != RD_KAFKA_PARTITION_UA ? what.partition : to.chooser.choose(what, route->reported);
  if (chosen >= count) to.engine.want(record.topic, steady_clock::now());  // there may be more by now
  if (chosen < 0 || chosen >= count) return RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
  record.partition = chosen;
  if (what.headers) record.headers = views_of(*what.headers);
  // A partitioner that looks at newer metadata, or uses another producer, ends the life of the route.
  const bool has_route = !to.topic.conf.partitioner && to.engine.view_version() == version;
  if (has_route && to.engine.append_to(*route->queues[static_cast<std::size_t>(chosen)], record))
    return RD_KAFKA_RESP_ERR_NO_ERROR;
  error failure;
  const client::engine_status status = to.engine.try_append({&record, 1}, nullptr, false, failure).status;
  if (status == client::engine_status::needs_topic) return needs_topic;
  if (status != client::engine_status::accepted) return failure ? code_of(failure) : RD_KAFKA_RESP_ERR__QUEUE_FULL;
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

rd_kafka_resp_err_t producing::accept(topic_sender& to, sent_message& message) {
  if (!to.has_waiting.load(std::memory_order_acquire)) {
    if (const auto result = append_kept(to, message); result != needs_topic) return result;
  }
  const steady_time now = steady_clock::now();
  const steady_time end = now + to.engine.config().delivery_timeout;
  const std::lock_guard lock(mutex_);
  if (!to.has_waiting) {
    if (!to.topic.name.empty()) to.engine.want(to.topic.name, now + propagation_ + 1s);
    const rd_kafka_resp_err_t refused = refusal_of(to, now);
    if (refused != RD_KAFKA_RESP_ERR_NO_ERROR)
      return refused == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART ? RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC : refused;
    to.has_waiting = true;
    ++waiting_topics_;
    client_.tick_soon();
  }
  to.waiting.push_back({&message, end});
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

// --- messages that wait for their topic

rd_kafka_resp_err_t producing::refusal_of(topic_sender& to, steady_time now) const {
  if (to.topic.name.empty()) return RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION;
  const client::topic_view* const known = to.engine.view_of(to.topic.name);
  if (known && client::is_refusal(known->failure)) return code_of(known->failure);
  const bool is_missing = known && known->failure == broker_errc::unknown_topic_or_partition;
  to.missing_since = is_missing ? std::min(to.missing_since, now) : never;
  return is_missing && now - to.missing_since >= propagation_ ? RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART
                                                              : RD_KAFKA_RESP_ERR_NO_ERROR;
}

steady_time producing::tick(steady_time now) {
  if (waiting_topics_ == 0) return never;
  for (client::producer_engine* const one : engines()) one->running().call([this, one] { advance(*one); });
  return now + 100ms;
}

void producing::advance(client::producer_engine& engine, rd_kafka_resp_err_t otherwise) {
  std::vector<topic_sender*> due;
  {
    const std::lock_guard lock(mutex_);
    for (const auto& one : senders_) {
      if (&one->engine == &engine && one->has_waiting) due.push_back(one.get());
    }
  }
  for (topic_sender* const one : due) advance(*one, otherwise);
  if (!due.empty() && flushing_ > 0) end_linger(engine);
}

void producing::advance(topic_sender& to, rd_kafka_resp_err_t otherwise) {
  std::map<rd_kafka_resp_err_t, std::vector<sent_message*>> failed;
  const steady_time now = steady_clock::now();
  std::unique_lock lock(mutex_);
  if (otherwise == RD_KAFKA_RESP_ERR_NO_ERROR) otherwise = refusal_of(to, now);
  std::deque<topic_sender::waiting_message> taken;
  while (taken.empty() && !to.waiting.empty()) {
    taken.swap(to.waiting);
    lock.unlock();  // partitioners are the application's
    for (; !taken.empty(); taken.pop_front()) {
      const auto [message, end] = taken.front();
      const auto result = otherwise != RD_KAFKA_RESP_ERR_NO_ERROR ? otherwise
                          : end <= now                            ? RD_KAFKA_RESP_ERR__MSG_TIMED_OUT
                                                                  : append_kept(to, *message);
      if (result == needs_topic) break;
      if (result != RD_KAFKA_RESP_ERR_NO_ERROR) failed[result].push_back(message);
    }
    lock.lock();
  }
  taken.insert(taken.end(), to.waiting.begin(), to.waiting.end());
  to.waiting.swap(taken);
  if (to.waiting.empty()) {
    to.has_waiting = false;
    --waiting_topics_;
  } else if (to.missing_since != never) {
    to.engine.want(to.topic.name, to.missing_since + propagation_ + 1s);  // brokers may have been away at first
  }
  lock.unlock();
  for (auto& [code, messages] : failed) {
    const std::string cause = "topic " + to.topic.name + ": " + rd_kafka_err2str(code);
    transaction_.on_failure(code > 0 ? code : RD_KAFKA_RESP_ERR__INCONSISTENT, cause, false);  // above 0: a broker's
    report(std::move(messages), {code, cause});
  }
}

// --- results

void producing::on_step(const client::actions& step) {
  for (const error& why : step.transaction_failure) transaction_.on_failure(why);
  for (const client::completed_batch& done : step.batches) on_batch(done);
  if (step.view.empty()) return;
  (void)tick({});  // after the engine has seen this step
  if (!has_statistics_) return;
  const std::lock_guard lock(mutex_);
  for (const auto& [name, topic] : step.view.front().view->topics) {
    sent_totals& totals = totals_[name];
    totals.refreshed_at = steady_clock::now();
    totals.partitions.resize(std::max(totals.partitions.size(), topic.partitions.size()));
    for (std::size_t index = 0; index < topic.partitions.size(); ++index)
      totals.partitions[index].leader = topic.partitions[index];
  }
}

void producing::on_batch(const client::completed_batch& done) {
  const client::producer_batch& batch = *done.batch;
  const error& why = done.failure;
  if (has_statistics_ && !why) {
    const produce_observation seen = client::observation_of(done);
    const auto index = static_cast<std::size_t>(seen.partition);
    const std::lock_guard lock(mutex_);
    stamp_ = batch.stamp;
    sent_totals& totals = totals_[batch.partition.topic];
    totals.batch_bytes.add(static_cast<std::int64_t>(seen.bytes));
    totals.batch_messages.add(seen.records);
    totals.partitions.resize(std::max(totals.partitions.size(), index + 1));
    totals.partitions[index].messages += seen.records;
    totals.partitions[index].bytes += seen.bytes;
  }
  const bool is_open = why ? why.outcome() != write_outcome::not_written : done.base_offset < 0 && !batch.stamped();
  const bool is_purged = why == client_errc::cancelled || why == client_errc::closed;
  if (why && !is_purged && client_.conf->texts.flag("enable.gapless.guarantee"))
    client_.fail(RD_KAFKA_RESP_ERR__GAPLESS_GUARANTEE, why.message());
  std::vector<sent_message*> messages(batch.opaques.size());
  std::ranges::transform(batch.opaques, messages.begin(), [](std::uint64_t one) {
    return std::bit_cast<sent_message*>(static_cast<std::uintptr_t>(one));
  });
  report(std::move(messages),
         {delivery_code_of(why), why.message(),
          is_open ? RD_KAFKA_MSG_STATUS_POSSIBLY_PERSISTED
          : why   ? RD_KAFKA_MSG_STATUS_NOT_PERSISTED
                  : RD_KAFKA_MSG_STATUS_PERSISTED,
          batch.partition.partition, batch.node_id, done.base_offset, done.log_append_time},
         records_in(done));
}

void producing::report(std::vector<sent_message*> messages, delivery_outcome outcome, sent_records records) {
  const bool is_wanted = (has_callback_ || client_.wants(RD_KAFKA_EVENT_DR)) &&
                         (outcome.code != RD_KAFKA_RESP_ERR_NO_ERROR || reports_successes_);
  auto made =
      std::make_unique<delivery_op>(client_, budget_, std::move(messages), std::move(outcome), std::move(records));
  made->call_interceptors();
  if (is_wanted) client_.main->push(std::move(made));
}

rd_kafka_resp_err_t producing::flush(steady_time end) {
  const bool has_events = !has_callback_ && client_.wants(RD_KAFKA_EVENT_DR);  // which another thread takes
  const bool waits_for_reports = has_callback_ && reports_successes_;
  ++flushing_;
  yields = false;
  if (!has_events) (void)serve(client_, *client_.main, 0);
  while (waiting() > 0 && !yields) {
    // Each time, for what callbacks and other threads have sent meanwhile.
    for (client::producer_engine* const one : engines()) end_linger(*one);
    const steady_time now = steady_clock::now();
    if (end <= now) break;
    const auto turn = std::chrono::ceil<std::chrono::milliseconds>(std::min<steady_clock::duration>(end - now, 10ms));
    if (!waits_for_reports) (void)budget_->wait_until_empty(now + turn);
    if (!has_events) (void)serve(client_, *client_.main, waits_for_reports ? static_cast<int>(turn.count()) : 0);
  }
  --flushing_;
  return waiting() == 0 ? RD_KAFKA_RESP_ERR_NO_ERROR : RD_KAFKA_RESP_ERR__TIMED_OUT;
}

void producing::purge(int flags) {
  const bool queued = (flags & RD_KAFKA_PURGE_F_QUEUE) != 0;
  const bool in_flight = (flags & RD_KAFKA_PURGE_F_INFLIGHT) != 0;
  if (!queued && !in_flight) return;
  for (client::producer_engine* const one : engines()) {
    if (queued) one->running().call([this, one] { advance(*one, RD_KAFKA_RESP_ERR__PURGE_QUEUE); });
    one->purge(queued && in_flight ? kafka::purge::all : queued ? kafka::purge::queued : kafka::purge::in_flight);
    if ((flags & RD_KAFKA_PURGE_F_NON_BLOCKING) != 0 || one->running().inside()) continue;
    const auto over = std::make_shared<client::promised<bool>>();
    one->running().call([over] { over->set(true); });
    (void)over->get();
  }
}

std::map<std::string, sent_totals> producing::take_totals() {
  const std::lock_guard lock(mutex_);
  std::map<std::string, sent_totals> out = totals_;
  for (auto& [name, one] : totals_) one.batch_bytes = one.batch_messages = {};
  return out;
}

protocol::producer_stamp producing::stamp() {
  const std::lock_guard lock(mutex_);
  return stamp_;
}

}  // namespace kafka::rdkafka
