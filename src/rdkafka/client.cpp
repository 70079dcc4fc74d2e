// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/client.hpp"

#include <syslog.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <utility>

#include <kafka/error.hpp>

#include "base/signals.hpp"
#include "client/engine/admin_engine.hpp"
#include "rdkafka/brokers.hpp"
#include "rdkafka/config/settings.hpp"
#include "rdkafka/consume/reading.hpp"
#include "rdkafka/errors.hpp"
#include "rdkafka/logins.hpp"
#include "rdkafka/mock/mock.hpp"
#include "rdkafka/produce/producing.hpp"
#include "rdkafka/statistics.hpp"

using namespace kafka::rdkafka;

namespace {

/// How many clients there are, for whoever waits for their end.
struct {
  std::mutex mutex;
  std::condition_variable changed;
  int count = 0;
} live_clients;

void count_client(int change) {
  {
    const std::lock_guard lock(live_clients.mutex);
    live_clients.count += change;
  }
  live_clients.changed.notify_all();
}

std::string name_of(rd_kafka_type_t type, const rd_kafka_conf_t& conf) {
  static std::atomic<int> made{0};
  return conf.texts.get("client.id") + (type == RD_KAFKA_PRODUCER ? "#producer-" : "#consumer-") +
         std::to_string(++made);
}

/// As an event, it has the cause; the callback gets RD_KAFKA_RESP_ERR__FATAL.
class fatal_op final : public notice_op {
 public:
  using notice_op::notice_op;
  [[nodiscard]] bool is_fatal() const noexcept override { return true; }
};

/// A message that a call for callbacks has met.
void serve_message(rd_kafka_t& client, rd_kafka_message_t& message) {
  const rd_kafka_conf_t& conf = *client.conf;
  if (message.err == RD_KAFKA_RESP_ERR_NO_ERROR) {
    conf.on_message(&message, conf.opaque);
  } else if (conf.on_error) {
    conf.on_error(&client, message.err, rd_kafka_message_errstr(&message), conf.opaque);
  } else {
    client.log(LOG_ERR, "ERROR", rd_kafka_message_errstr(&message));
  }
  rd_kafka_message_destroy(&message);
}

}  // namespace

rd_kafka_s::rd_kafka_s(rd_kafka_type_t what, const rd_kafka_conf_t& settings)
    : type(what),
      conf(std::make_unique<rd_kafka_conf_t>(settings)),
      name(name_of(what, settings)),
      log_level(settings.texts.is_set("debug") ? LOG_DEBUG : static_cast<int>(settings.texts.number("log_level"))),
      logger(settings.on_log),
      topics(
          std::make_shared<topic_table>(this, conf->topic_defaults ? *conf->topic_defaults : rd_kafka_topic_conf_t())),
      main(std::make_shared<queue>(this)),
      background(std::make_shared<queue>(this)),
      logs(std::make_shared<queue>(this)),
      brokers(std::make_unique<broker_table>(*this)),
      login(std::make_unique<logins>(*this)) {
  count_client(1);
}

void rd_kafka_s::start(const conf_interceptors& from, bool shares) {
  check_client(*this, shares);
  for (const auto& one : from.on_new) {
    char problem[512] = "";
    const rd_kafka_resp_err_t why = one.call(this, conf.get(), one.opaque, problem, sizeof problem);
    if (why != RD_KAFKA_RESP_ERR_NO_ERROR)
      log(LOG_ERR, "ICFAIL", one.name + ": " + rd_kafka_err2str(why) + " " + problem);
  }
  if (const auto nodes = static_cast<int>(conf->texts.number("test.mock.num.brokers")); nodes > 0) {
    mock = std::make_unique<rd_kafka_mock_cluster_s>(this, nodes);
    (void)rd_kafka_mock_broker_set_rtt(mock.get(), -1, static_cast<int>(conf->texts.number("test.mock.broker.rtt")));
  }
  if (brokers->add(mock ? mock->bootstrap_servers : conf->texts.get("metadata.broker.list")) == 0) {
    log(LOG_NOTICE, "CONFWARN",
        "No `bootstrap.servers` configured: this client reaches no cluster until brokers are added");
  }
  (void)login->tick(made_at);
  if (type == RD_KAFKA_PRODUCER) {
    producer = std::make_unique<producing>(*this);
    producer->start();
  } else if (!shares) {
    consumer = std::make_unique<reading>(*this);
    consumer->start();
  }
  if (conf->on_background_event || wants(RD_KAFKA_EVENT_BACKGROUND)) start_background();
  const kafka::signals_blocked during_the_start;
  timer_ = std::thread([this] { keep_time(); });
  log(LOG_DEBUG, "INIT", name + " initialized: asio-kafka as librdkafka v" + rd_kafka_version_str());
}

rd_kafka_s::~rd_kafka_s() {
  is_over_ = true;
  tick_soon();
  if (timer_.joinable()) timer_.join();
  // Admin calls end first, so that the background thread can still serve their results.
  const auto end_calls = [this] {
    const auto calls = (static_cast<void>(std::lock_guard(making_)), administration_);
    if (calls) kafka::client::shut_down_and_wait(*calls, kafka::client::closed_by_user());
  };
  end_calls();
  background->interrupt();
  if (background_thread_.joinable()) background_thread_.join();
  end_calls();
  (void)std::unique_lock(waiting_calls);
  login->end();
  if (producer) producer->end();
  if (consumer) consumer->end();
  brokers->end();
  for (const queue_ptr& one : {main, background, logs}) one->close();
  producer.reset();
  consumer.reset();
  administration_.reset();
  mock.reset();
  count_client(-1);
}

kafka::client::admin_engine& rd_kafka_s::administration() {
  const std::lock_guard lock(making_);
  if (!administration_) {
    kafka::admin_config settings = admin_settings(*this);
    auto running = brokers->make_runtime(kafka::client::runtime_options_of(settings), nullptr);
    administration_ = kafka::client::admin_engine::make(std::move(settings), std::move(running));
  }
  return *administration_;
}

// --- errors

void rd_kafka_s::report_error(rd_kafka_resp_err_t code, const std::string& text) {
  main->push(std::make_unique<notice_op>(RD_KAFKA_EVENT_ERROR, code, text, [this](notice_op& op) {
    if (conf->on_error) conf->on_error(this, op.error_code(), op.text(), conf->opaque);
  }));
}

bool rd_kafka_s::fail(rd_kafka_resp_err_t code, const std::string& text) {
  {
    const std::lock_guard lock(mutex_);
    if (has_failed) return false;
    fatal_ = code;
    fatal_text_ = text;
    has_failed = true;
  }
  const std::string line = "Fatal error: " + std::string(rd_kafka_err2str(code)) + ": " + text;
  log(LOG_EMERG, "FATAL", line);
  if (consumer && consumer->has_group()) {
    consumer->report(RD_KAFKA_RESP_ERR__FATAL, line);
  } else {
    main->push(std::make_unique<fatal_op>(RD_KAFKA_EVENT_ERROR, code, text, [this, line](notice_op&) {
      if (conf->on_error) conf->on_error(this, RD_KAFKA_RESP_ERR__FATAL, line.c_str(), conf->opaque);
    }));
  }
  if (producer) producer->purge(RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_NON_BLOCKING);
  return true;
}

rd_kafka_resp_err_t rd_kafka_s::fatal_error(std::string* text) const {
  const std::lock_guard lock(mutex_);
  if (text) *text = fatal_text_;
  return fatal_;
}

// --- threads

void rd_kafka_s::start_background() {
  const std::lock_guard lock(mutex_);
  if (is_over_ || background_thread_.joinable()) return;
  const kafka::signals_blocked during_the_start;
  background_thread_ = std::thread([this] { serve_background(); });
}

void rd_kafka_s::serve_background() {
  const announced_thread announced(*this, RD_KAFKA_THREAD_BACKGROUND, "background");
  rd_kafka_queue_t from{background, this};
  while (true) {
    const bool is_last = is_over_;
    op_ptr next(rd_kafka_queue_poll(&from, is_last ? 0 : -1));
    if (!next && is_last) return;
    if (!next) continue;
    const bool has_callback = next->type() == RD_KAFKA_EVENT_OAUTHBEARER_TOKEN_REFRESH && conf->on_token_needed;
    if (conf->on_background_event && !has_callback) {
      conf->on_background_event(this, next.release(), conf->opaque);
    } else {
      next->serve();
    }
  }
}

void rd_kafka_s::tick_soon() {
  const std::lock_guard lock(mutex_);
  is_due_ = true;
  due_.notify_one();
}

void rd_kafka_s::keep_time() {
  const announced_thread announced(*this, RD_KAFKA_THREAD_MAIN, "main");
  const auto period = std::chrono::milliseconds(conf->texts.number("statistics.interval.ms"));
  kafka::steady_time statistics_at = period.count() > 0 ? made_at + period : kafka::never;
  while (!is_over_) {
    const kafka::steady_time now = std::chrono::steady_clock::now();
    if (statistics_at <= now) {
      statistics_at += period * (1 + (now - statistics_at) / period);
      emit_statistics();
    }
    const kafka::steady_time next =
        std::min({now + std::chrono::hours(1), statistics_at, login->tick(now),
                  producer ? producer->tick(now) : kafka::never, consumer ? consumer->tick(now) : kafka::never});
    std::unique_lock lock(mutex_);
    due_.wait_until(lock, next, [this] { return std::exchange(is_due_, false); });
  }
}

void rd_kafka_s::emit_statistics() {
  const auto call = [this](notice_op& op) {
    if (!conf->on_statistics) return;
    const std::string_view text = op.text();
    char* const copy = copy_text(text);
    // With 1, the application keeps the text, and frees it later.
    if (conf->on_statistics(this, copy, text.size(), conf->opaque) != 1) std::free(copy);
  };
  main->push(std::make_unique<notice_op>(RD_KAFKA_EVENT_STATS, RD_KAFKA_RESP_ERR_NO_ERROR, statistics_of(*this), call));
}

int kafka::rdkafka::serve(rd_kafka_t& client, queue& from, int timeout_ms) {
  const std::size_t messages_max = client.consumer && client.conf->on_message ? 1 : 0;
  const bool has_listener = messages_max > 0 || client.conf->on_error;
  int count = 0;
  yields = false;
  // What callbacks cause belongs to the next call, or this one might never end.
  for (std::size_t left = 1; left > 0 && !yields; --left, ++count) {
    patience wait(count == 0 ? timeout_ms : 0);
    rd_kafka_message_t* message = nullptr;
    op_ptr next;
    if (from.take(has_listener ? &message : nullptr, messages_max, wait, next) == 0 && !next) break;
    if (count == 0) left += from.size();
    const calling_back marked(client);
    if (next) {
      next->serve();
      if (next->has_rest()) from.put_back(std::move(next));
    } else if (client.consumer->hand_over(&message, 1) == 1) {
      serve_message(client, *message);
    }
  }
  return count;
}

// --- the functions

int rd_kafka_version(void) {
  return RD_KAFKA_VERSION;
}
const char* rd_kafka_version_str(void) {
  return "2.16.0";
}
const char* rd_kafka_get_debug_contexts(void) {
  return RD_KAFKA_DEBUG_CONTEXTS;
}

rd_kafka_t* rd_kafka_new(rd_kafka_type_t type, rd_kafka_conf_t* conf, char* text, size_t text_size) {
  try {
    const rd_kafka_conf_t standard;
    auto made = std::make_unique<rd_kafka_t>(type, conf ? *conf : standard);
    made->start((conf ? *conf : standard).interceptors);
    if (conf) made->conf->interceptors = std::move(conf->interceptors);
    delete conf;
    report(RD_KAFKA_RESP_ERR_NO_ERROR);
    return made.release();
  } catch (const std::exception& wrong) {
    write_text(wrong.what(), text, text_size);
    report(RD_KAFKA_RESP_ERR__INVALID_ARG);
    return nullptr;
  }
}
void rd_kafka_destroy(rd_kafka_t* client) {
  rd_kafka_destroy_flags(client, 0);
}
void rd_kafka_destroy_flags(rd_kafka_t* client, int flags) {
  if (!client) return;
  if (announced_thread::owner == client) {
    client->log(LOG_ERR, "DESTROY", "rd_kafka_destroy() on a thread of this client: it ends after the callback");
    return std::thread(rd_kafka_destroy_flags, client, flags | RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE).detach();
  }
  if (calling_back::of == client)
    return client->log(LOG_ERR, "DESTROY", "rd_kafka_destroy() inside a callback of this client has no effect");
  if (client->consumer && (flags & RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE) == 0) (void)client->consumer->close();
  client->interceptors.on_destroy.call(client);
  const auto of_conf = client->conf->interceptors.on_destroy;
  delete client;
  of_conf.call();
}

const char* rd_kafka_name(const rd_kafka_t* client) {
  return client->name.c_str();
}
rd_kafka_type_t rd_kafka_type(const rd_kafka_t* client) {
  return client->type;
}
const rd_kafka_conf_t* rd_kafka_conf(rd_kafka_t* client) {
  return client->conf.get();
}
void* rd_kafka_opaque(const rd_kafka_t* client) {
  return client->conf->opaque;
}
int rd_kafka_brokers_add(rd_kafka_t* client, const char* addresses) {
  return addresses ? client->brokers->add(addresses) : 0;
}

rd_kafka_resp_err_t rd_kafka_fatal_error(rd_kafka_t* client, char* text, size_t text_size) {
  std::string why;
  const rd_kafka_resp_err_t code = client->fatal_error(&why);
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR) write_text(why, text, text_size);
  return code;
}
rd_kafka_resp_err_t rd_kafka_test_fatal_error(rd_kafka_t* client, rd_kafka_resp_err_t code, const char* why) {
  return client->fail(code, std::string("test_fatal_error: ") + why) ? RD_KAFKA_RESP_ERR_NO_ERROR
                                                                     : RD_KAFKA_RESP_ERR__PREV_IN_PROGRESS;
}

int rd_kafka_poll(rd_kafka_t* client, int timeout_ms) {
  return serve(*client, *client->main, timeout_ms);
}
void rd_kafka_yield(rd_kafka_t*) {
  yields = true;
}
int rd_kafka_outq_len(rd_kafka_t* client) {
  return static_cast<int>(client->main->size() + client->background->size() +
                          (client->producer ? client->producer->waiting() : 0));
}
int rd_kafka_wait_destroyed(int timeout_ms) {
  std::unique_lock lock(live_clients.mutex);
  const auto is_over = [] { return live_clients.count == 0; };
  if (live_clients.changed.wait_until(lock, until(timeout_ms), is_over)) return 0;
  report(RD_KAFKA_RESP_ERR__TIMED_OUT);
  return -1;
}
int rd_kafka_thread_cnt(void) {
  return announced_thread::count;
}

void* rd_kafka_mem_malloc(rd_kafka_t*, size_t size) {
  return std::malloc(size);
}
void* rd_kafka_mem_calloc(rd_kafka_t*, size_t count, size_t size) {
  return std::calloc(count, size);
}
void rd_kafka_mem_free(rd_kafka_t*, void* memory) {
  std::free(memory);
}
