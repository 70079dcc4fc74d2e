// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/handle/handle.hpp"

#include <optional>
#include <utility>

#include "rdkafka/system/system_log.hpp"

using namespace kafka::rdkafka;

namespace {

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
    client.log(severity::error, "ERROR", rd_kafka_message_errstr(&message));
  }
  rd_kafka_message_destroy(&message);
}

}  // namespace

rd_kafka_s::rd_kafka_s(rd_kafka_type_t what, const rd_kafka_conf_t& settings)
    : type(what),
      conf(std::make_unique<rd_kafka_conf_t>(settings)),
      name(name_of(what, settings)),
      log_level(settings.texts.is_set("debug") ? severity::debug
                                               : static_cast<int>(settings.texts.number("log_level"))),
      logger(settings.on_log),
      topics(
          std::make_shared<topic_table>(this, conf->topic_defaults ? *conf->topic_defaults : rd_kafka_topic_conf_t())),
      main(std::make_shared<queue>(this)),
      background(std::make_shared<queue>(this)),
      logs(std::make_shared<queue>(this)) {}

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
  log(severity::emergency, "FATAL", line);
  if (!role->report_fatal_error(line)) {
    main->push(std::make_unique<fatal_op>(RD_KAFKA_EVENT_ERROR, code, text, [this, line](notice_op&) {
      if (conf->on_error) conf->on_error(this, RD_KAFKA_RESP_ERR__FATAL, line.c_str(), conf->opaque);
    }));
  }
  role->on_fatal_error();
  return true;
}

rd_kafka_resp_err_t rd_kafka_s::fatal_error(std::string* text) const {
  const std::lock_guard lock(mutex_);
  if (text) *text = fatal_text_;
  return fatal_;
}

void rd_kafka_s::tick_soon() {
  const std::lock_guard lock(mutex_);
  is_due_ = true;
  due_.notify_one();
}

void rd_kafka_s::wait_for_tick(kafka::steady_time until) {
  std::unique_lock lock(mutex_);
  due_.wait_until(lock, until, [this] { return std::exchange(is_due_, false); });
}

int kafka::rdkafka::serve(rd_kafka_t& client, queue& from, int timeout_ms) {
  const std::size_t messages_max =
      client.role->what() == client_role::kind::consumer && client.conf->on_message ? 1 : 0;
  const bool has_listener = messages_max > 0 || client.conf->on_error;
  int count = 0;
  std::optional<queue::in_poll> polling;
  yields = false;
  // What callbacks cause belongs to the next call, or this one might never end.
  for (std::size_t left = 1; left > 0 && !yields; --left, ++count) {
    call_timeout wait(count == 0 ? timeout_ms : 0);
    rd_kafka_message_t* message = nullptr;
    op_ptr next;
    if (from.take(has_listener ? &message : nullptr, messages_max, wait, next) == 0 && !next) break;
    if (count == 0) {
      left += from.size();
      if (client.type == RD_KAFKA_CONSUMER) polling.emplace(from, timeout_ms);
    }
    const calling_back marked(client);
    if (next) {
      next->serve();
      if (next->has_rest()) from.put_back(std::move(next));
    } else {
      client.role->on_messages({&message, 1});
      serve_message(client, *message);
    }
  }
  return count;
}
