// SPDX-License-Identifier: Apache-2.0
// The log of a client: to a callback, to standard error, or as events.

#include <chrono>
#include <cstdio>
#include <utility>

#include "rdkafka/handle/handle.hpp"
#include "rdkafka/system/system_log.hpp"

namespace severity = kafka::rdkafka::severity;

namespace {

/// A line of the log, as an event.
class log_op final : public rd_kafka_op_s {
 public:
  log_op(rd_kafka_t* client, int level, std::string facility, std::string line)
      : client_(client), level_(level), facility_(std::move(facility)), line_(std::move(line)) {}

  [[nodiscard]] rd_kafka_event_type_t type() const noexcept override { return RD_KAFKA_EVENT_LOG; }
  void serve() override {
    if (const auto call = client_->logger.load()) call(client_, level_, facility_.c_str(), line_.c_str());
  }
  [[nodiscard]] const char* text() const noexcept override { return line_.c_str(); }
  [[nodiscard]] const std::string& facility() const noexcept { return facility_; }
  [[nodiscard]] int level() const noexcept { return level_; }

 private:
  rd_kafka_t* client_;
  int level_;
  std::string facility_;
  std::string line_;
};

}  // namespace

kafka::log_handler rd_kafka_s::log_handler() {
  return [this](kafka::log_level level, std::string_view line) {
    const bool is_serious = level == kafka::log_level::error || level == kafka::log_level::warning;
    log(is_serious ? severity::warning : severity::debug, is_serious ? "CLIENT" : "DEBUG", std::string(line));
  };
}

void rd_kafka_s::log(int level, const char* facility, const std::string& line) {
  if (level > log_level || (level == severity::debug && !conf->texts.is_set("debug"))) return;
  const char* const thread = kafka::rdkafka::announced_thread::owner ? "[thrd:main]: " : "[thrd:app]: ";
  auto made =
      std::make_unique<log_op>(this, level, facility, conf->texts.flag("log.thread.name") ? thread + line : line);
  if (conf->texts.flag("log.queue")) return logs->push(std::move(made));
  made->serve();
}

void rd_kafka_set_log_level(rd_kafka_t* client, int level) {
  client->log_level = level;
}
void rd_kafka_set_logger(rd_kafka_t* client, void (*call)(const rd_kafka_t*, int, const char*, const char*)) {
  client->logger = call;
}
rd_kafka_resp_err_t rd_kafka_set_log_queue(rd_kafka_t* client, rd_kafka_queue_t* queue) {
  if (!client->conf->texts.flag("log.queue")) return RD_KAFKA_RESP_ERR__NOT_CONFIGURED;
  client->logs->forward(queue ? queue->to : client->main);
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
void rd_kafka_log_print(const rd_kafka_t* client, int level, const char* facility, const char* line) {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
  (void)std::fprintf(stderr, "%%%d|%lld.%03d|%s|%s| %s\n", level, static_cast<long long>(ms / 1000),
                     static_cast<int>(ms % 1000), facility, client ? client->name.c_str() : "", line);
}
void rd_kafka_log_syslog(const rd_kafka_t* client, int level, const char* facility, const char* line) {
  kafka::rdkafka::write_to_syslog(level, facility, client ? client->name.c_str() : "", line);
}

// --- events of the log

int rd_kafka_event_log(rd_kafka_event_t* event, const char** facility, const char** text, int* level) {
  if (!event || event->type() != RD_KAFKA_EVENT_LOG) return -1;
  const auto* const line = static_cast<log_op*>(event);
  if (facility) *facility = line->facility().c_str();
  if (text) *text = line->text();
  if (level) *level = line->level();
  return 0;
}
