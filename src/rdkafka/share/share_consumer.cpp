// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/share/share_consumer.hpp"

#include <algorithm>
#include <deque>
#include <new>
#include <stdexcept>

#include "rdkafka/base/errors.hpp"
#include "rdkafka/cluster/cluster_client.hpp"
#include "rdkafka/cluster/settings.hpp"

using namespace kafka::rdkafka;

namespace {

op_ptr task_of(std::function<void()> what) {
  return std::make_unique<notice_op>(RD_KAFKA_EVENT_NONE, RD_KAFKA_RESP_ERR_NO_ERROR, "",
                                     [what = std::move(what)](notice_op&) { what(); });
}

void check_sharing(const rd_kafka_conf_t& settings) {
  for (const char* const name : {"auto.offset.reset", "enable.auto.commit", "group.instance.id", "isolation.level",
                                 "partition.assignment.strategy", "session.timeout.ms", "heartbeat.interval.ms",
                                 "group.protocol", "group.remote.assignor"}) {
    const bool is_set = find_property(property_row::scope::client, name)
                            ? settings.texts.is_set(name)
                            : settings.topic_defaults && settings.topic_defaults->texts.is_set(name);
    if (is_set) throw std::invalid_argument(std::string(name) + " is not applicable to a share consumer");
  }
  if (settings.on_rebalance || (settings.events & RD_KAFKA_EVENT_REBALANCE) != 0)
    throw std::invalid_argument("rebalance_cb and RD_KAFKA_EVENT_REBALANCE are not applicable to a share consumer");
  if (settings.on_commit || settings.on_message)
    throw std::invalid_argument("offset_commit_cb and consume_cb are not applicable to a share consumer");
}

bool acknowledges_explicitly(const rd_kafka_conf_t& settings) {
  check_sharing(settings);
  const std::string& mode = settings.texts.get("share.acknowledgement.mode");
  if (mode != "implicit" && mode != "explicit")
    throw std::invalid_argument("share.acknowledgement.mode must be implicit or explicit");
  return mode == "explicit";
}

}  // namespace

rd_kafka_share_s::rd_kafka_share_s(const rd_kafka_conf_t& settings)
    : client(std::make_unique<client_instance>(RD_KAFKA_CONSUMER, settings)),
      is_explicit_(acknowledges_explicitly(settings)) {
  client->start(settings.interceptors, true);
  kafka::consumer_config config = consumer_settings(*client);
  config.read_committed = false;
  config.fetch_bytes_max = std::max(1, config.fetch_bytes_max);
  config.poll_records_max = static_cast<std::size_t>(settings.texts.number("max.poll.records"));
  auto running = brokers_of(*client).make_runtime(kafka::client::runtime_options_of(config), nullptr);
  engine_ = kafka::client::share_engine::make(
      std::move(config), [this](const kafka::decided_range& result) { on_decided(result); }, std::move(running));
  engine_->let_locks_expire();
}

rd_kafka_share_s::~rd_kafka_share_s() {
  kafka::client::shut_down_and_wait(*engine_, kafka::client_errc::closed, kafka::never);
  engine_.reset();
  rd_kafka_destroy(client.release());
}

rd_kafka_error_t* rd_kafka_share_s::subscribe(std::vector<std::string> names) {
  std::ranges::sort(names);
  if (std::ranges::adjacent_find(names) != names.end())
    return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG, "duplicate topics are not allowed");
  if (client->has_failed && !names.empty())
    return new_error(RD_KAFKA_RESP_ERR__FATAL, "the group has rejected this member");
  engine_->subscribe(names);
  if (topics.empty()) polled_at_ = std::chrono::steady_clock::now();
  topics = std::move(names);
  return nullptr;
}

// --- records

rd_kafka_messages_t* rd_kafka_share_s::hand_over(kafka::acquired_records records) {
  std::vector<message_box> boxes;
  try {
    boxes.reserve(records.size());
    open_.reserve(open_.size() + records.size());
  } catch (const std::bad_alloc&) {
    (void)engine_->take_back(records);
    return nullptr;
  }
  polled_ = std::make_shared<kafka::acquired_records>(std::move(records));
  auto out = std::make_unique<rd_kafka_messages_t>(rd_kafka_messages_t{polled_, client->topics, std::move(boxes)});
  const auto bytes = [](kafka::bytes_view of) { return of.is_null() ? nullptr : const_cast<char*>(of.view().data()); };
  rd_kafka_topic_t* topic = nullptr;
  for (const kafka::acquired_record& one : *polled_) {
    open_.push_back({one, is_explicit_ ? std::nullopt : std::optional(kafka::decision::accept)});
    if (!topic || topic->name != one.topic()) topic = &client->topics->named(one.topic());
    out->boxes.push_back({.message = {RD_KAFKA_RESP_ERR_NO_ERROR, topic, one.partition(), bytes(one.value()),
                                      one.value().size(), bytes(one.key()), one.key().size(), one.offset(), nullptr},
                          .timestamp = one.timestamp(),
                          .timestamp_type = one.timestamp_type() == kafka::timestamp_type::log_append_time
                                                ? RD_KAFKA_TIMESTAMP_LOG_APPEND_TIME
                                                : RD_KAFKA_TIMESTAMP_CREATE_TIME,
                          .leader_epoch = one.leader_epoch(),
                          .delivery_count = static_cast<std::int16_t>(one.attempt()),
                          .encoded_headers = one.headers()});
  }
  return out.release();
}

rd_kafka_error_t* rd_kafka_share_s::poll(int timeout_ms, rd_kafka_messages_t*& out) {
  const bool is_late =
      !topics.empty() && std::chrono::steady_clock::now() - polled_at_ > engine_->config().max_poll_interval;
  rd_kafka_error_t* const why =
      is_late ? new_error(RD_KAFKA_RESP_ERR__MAX_POLL_EXCEEDED,
                          "the time between polls exceeded max.poll.interval.ms; poll again to continue")
              : wait_for_records(timeout_ms, out);
  engine_->end_poll();
  polled_at_ = std::chrono::steady_clock::now();
  return why;
}

rd_kafka_error_t* rd_kafka_share_s::wait_for_records(int timeout_ms, rd_kafka_messages_t*& out) {
  serve(*client, *client->main, 0);
  if (!std::ranges::all_of(open_, [](const open_record& one) { return one.what.has_value(); }))
    return new_error(RD_KAFKA_RESP_ERR__STATE, "not all records from the previous poll have been acknowledged");
  send_decisions();
  yields = false;
  for (const kafka::steady_time end = until(timeout_ms);;) {
    std::string why;
    if (const rd_kafka_resp_err_t code = client->fatal_error(&why)) return new rd_kafka_error_t{code, why, true};
    auto polled = engine_->poll_now({engine_->usual_demand(end), true});
    if (!polled.records.empty()) {
      out = hand_over(std::move(polled.records));
      call_back();
      return out ? nullptr
                 : new_error({kafka::client_errc::out_of_memory, "returning the messages of a poll; try again"});
    }
    if (topics.empty()) return new_error(polled.failure);
    // Callbacks have the failures of decisions, connections and logins.
    if (polled.is_final && !kafka::client::breaks_connection(polled.failure)) {
      client->fail(code_of(polled.failure), polled.failure.message());
    } else if (kafka::client::needs_help(polled.failure) || polled.failure == kafka::client_errc::out_of_memory) {
      return new_error(polled.failure);
    }
    if (polled.failure) continue;
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - std::chrono::steady_clock::now()).count();
    if (left <= 0 || yields) return nullptr;
    engine_->on_ready([to = client->main] { to->push(task_of([] {})); });
    serve(*client, *client->main, static_cast<int>(std::min<std::int64_t>(left, INT32_MAX)));
  }
}

// --- decisions

rd_kafka_error_t* rd_kafka_share_s::acknowledge(std::string_view topic, std::int32_t partition, std::int64_t offset,
                                                kafka::decision what) {
  for (std::size_t left = is_explicit_ ? open_.size() : 0; left > 0; --left) {
    open_record& one = open_[next_++ % open_.size()];
    if (one.record.offset() != offset || one.record.partition() != partition || one.record.topic() != topic) continue;
    one.what = what;
    return nullptr;
  }
  return new_error(RD_KAFKA_RESP_ERR__STATE, "the record is not awaiting an explicit acknowledgement");
}

rd_kafka_share_s::outcomes rd_kafka_share_s::send_decisions() {
  outcomes out;
  std::deque<open_record> decided;  // needs no large allocation
  kafka::topic_partition last;
  std::erase_if(open_, [&](const open_record& one) {
    if (!one.what) return false;
    decided.push_back(one);
    if (one.record.partition() != last.partition || one.record.topic() != last.topic) {
      last = {std::string(one.record.topic()), one.record.partition()};
      out[last] = RD_KAFKA_RESP_ERR_REQUEST_TIMED_OUT;
    }
    return true;
  });
  next_ = 0;
  if (decided.empty()) return out;
  // On the strand, so that they go in one request and cause one callback.
  engine_->running().call([owner = polled_, decided = std::move(decided)] {
    for (const open_record& one : decided) one.record.decide(*one.what);
  });
  return out;
}

list_ptr rd_kafka_share_s::commit(int timeout_ms) {
  serve(*client, *client->main, 0);
  {
    const std::lock_guard lock(mutex_);
    awaited_ = send_decisions();
    if (awaited_.empty()) return nullptr;
  }
  if (timeout_ms != 0) {
    (void)engine_->flush_and_wait(until(timeout_ms));
    call_back();
  }
  const std::lock_guard lock(mutex_);
  list_ptr out(rd_kafka_topic_partition_list_new(0));
  for (const auto& [where, code] : std::exchange(awaited_, {})) add(*out, where).err = code;
  return out;
}

void rd_kafka_share_s::on_decided(const kafka::decided_range& result) {
  const std::lock_guard lock(mutex_);
  const auto awaited = awaited_.find(result.partition);
  if (awaited != awaited_.end() && (result.failure || awaited->second == RD_KAFKA_RESP_ERR_REQUEST_TIMED_OUT))
    awaited->second = code_of(result.failure);
  results_.push_back(result);
  if (results_.size() > 1) return;
  // After the other results of this step.
  engine_->running().call([this, to = client->main, alive = std::weak_ptr(is_closed_)] {
    to->push(task_of([this, alive] {
      if (!alive.expired()) call_back();
    }));
  });
}

void rd_kafka_share_s::call_back() {
  const auto all = (static_cast<void>(std::lock_guard(mutex_)), std::exchange(results_, {}));
  for (auto next = all.begin(); next != all.end() && on_commit;) {
    const kafka::decided_range& first = *next;
    rd_kafka_share_partition_offsets_list_t list{{list_of(std::vector{first.partition})}};
    for (; next != all.end() && next->partition == first.partition && next->failure == first.failure; ++next) {
      for (std::int64_t offset = next->first_offset; offset <= next->last_offset; ++offset)
        list.only.offsets.push_back(offset);
    }
    on_commit(this, &list, code_of(first.failure), commit_opaque);
  }
}

kafka::error rd_kafka_share_s::close(const queue_ptr& to) {
  // Only a poll or a commit accepts implicitly.
  if (is_explicit_) send_decisions();
  if (to) client->main->forward(to);
  const auto deadline = kafka::client::after(engine_->config().connection.request_timeout);
  engine_->leave(deadline, [this, is_blocking = !to](const kafka::error&) {
    // Without a callback to call, the application need not serve its queue. A blocking close serves all queued events.
    if (!is_blocking && !on_commit) *is_closed_ = true;
    client->main->push(task_of([this, alive = std::weak_ptr(is_closed_)] {
      if (alive.expired()) return;
      call_back();
      *is_closed_ = true;
    }));
  });
  while (!to && !is_closed()) serve(*client, *client->main, -1);
  return to ? kafka::error() : engine_->skipped();
}
