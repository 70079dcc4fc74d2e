// SPDX-License-Identifier: Apache-2.0
// A quiet and a busy producer, each with a consumer, for rdkafka_restarts_test.py. It runs on any librdkafka.so.1.
//
// usage: rdkafka_clients BROKERS NAME
// The topics NAME-quiet and NAME-busy must have one and three partitions. For each byte of its input, the quiet
// producer sends one message. "caught-up" is printed when that and all earlier messages have been read.
// Each error is a line of "error", the client, the name of the code and the text. The program ends with its input.
#include <poll.h>
#include <unistd.h>

#include <cstdint>
#include <cstdio>
#include <initializer_list>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <librdkafka/rdkafka.h>

namespace {

class reporting_client {
 public:
  reporting_client(rd_kafka_type_t type, std::string name,
                   std::initializer_list<std::pair<const char*, std::string>> properties)
      : name_(std::move(name)) {
    rd_kafka_conf_t* const conf = rd_kafka_conf_new();
    char why[512] = "";
    for (const auto& [key, value] : properties) {
      if (rd_kafka_conf_set(conf, key, value.c_str(), why, sizeof why) != RD_KAFKA_CONF_OK)
        throw std::runtime_error(why);
    }
    rd_kafka_conf_set_log_cb(conf, nullptr);
    rd_kafka_conf_set_opaque(conf, this);
    rd_kafka_conf_set_error_cb(conf, [](rd_kafka_t*, int code, const char* text, void* self) {
      static_cast<reporting_client*>(self)->report(static_cast<rd_kafka_resp_err_t>(code), text);
    });
    if (type == RD_KAFKA_PRODUCER) {
      rd_kafka_conf_set_dr_msg_cb(conf, [](rd_kafka_t*, const rd_kafka_message_t* message, void* self) {
        static_cast<reporting_client*>(self)->report(message->err, "in a delivery report");
      });
    }
    handle_ = rd_kafka_new(type, conf, why, sizeof why);
    if (!handle_) throw std::runtime_error(why);
  }
  reporting_client(const reporting_client&) = delete;
  reporting_client& operator=(const reporting_client&) = delete;
  ~reporting_client() { rd_kafka_destroy_flags(handle_, RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE); }

  [[nodiscard]] rd_kafka_t* get() const noexcept { return handle_; }
  void report(rd_kafka_resp_err_t code, const char* text) const {
    if (code != RD_KAFKA_RESP_ERR_NO_ERROR)
      std::printf("error %s %s %s\n", name_.c_str(), rd_kafka_err2name(code), text);
  }

 private:
  std::string name_;
  rd_kafka_t* handle_ = nullptr;
};

/// Sends consecutive numbers to the partitions of a topic in turn, and reads them back.
class message_flow {
 public:
  message_flow(const std::string& brokers, const std::string& name, const std::string& kind, std::int32_t partitions,
               bool is_idempotent)
      : topic_(name + "-" + kind),
        producer_(RD_KAFKA_PRODUCER, kind + "-producer",
                  {{"bootstrap.servers", brokers}, {"enable.idempotence", is_idempotent ? "true" : "false"}}),
        consumer_(RD_KAFKA_CONSUMER, kind + "-consumer",
                  {{"bootstrap.servers", brokers}, {"group.id", topic_}, {"auto.offset.reset", "earliest"}}),
        partitions_(partitions) {
    rd_kafka_poll_set_consumer(consumer_.get());
    rd_kafka_topic_partition_list_t* const topics = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(topics, topic_.c_str(), RD_KAFKA_PARTITION_UA);
    consumer_.report(rd_kafka_subscribe(consumer_.get(), topics), "from subscribe");
    rd_kafka_topic_partition_list_destroy(topics);
  }

  void send() {
    std::string value = std::to_string(was_read_.size());
    const auto partition = static_cast<std::int32_t>(was_read_.size()) % partitions_;
    was_read_.push_back(false);
    producer_.report(rd_kafka_producev(producer_.get(), RD_KAFKA_V_TOPIC(topic_.c_str()),
                                       RD_KAFKA_V_PARTITION(partition), RD_KAFKA_V_VALUE(value.data(), value.size()),
                                       RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY), RD_KAFKA_V_END),
                     "from produce");
  }
  void serve() {
    rd_kafka_poll(producer_.get(), 0);
    while (rd_kafka_message_t* const message = rd_kafka_consumer_poll(consumer_.get(), 0)) {
      if (message->err == RD_KAFKA_RESP_ERR_NO_ERROR) {
        was_read_.at(std::stoul(std::string(static_cast<const char*>(message->payload), message->len))) = true;
      } else {
        consumer_.report(message->err, rd_kafka_message_errstr(message));
      }
      rd_kafka_message_destroy(message);
    }
    while (read_ < was_read_.size() && was_read_[read_]) ++read_;
  }
  [[nodiscard]] std::size_t sent() const noexcept { return was_read_.size(); }
  /// How many messages were read before the first that is missing.
  [[nodiscard]] std::size_t read() const noexcept { return read_; }

 private:
  std::string topic_;
  reporting_client producer_;
  reporting_client consumer_;
  std::int32_t partitions_;
  std::vector<bool> was_read_;
  std::size_t read_ = 0;
};

void run(const std::string& brokers, const std::string& name) {
  constexpr int busy_interval_ms = 20;
  message_flow quiet(brokers, name, "quiet", 1, false);
  message_flow busy(brokers, name, "busy", 3, true);
  bool is_awaited = false;
  std::size_t goal = 0;
  for (;;) {
    pollfd input{.fd = STDIN_FILENO, .events = POLLIN, .revents = 0};
    if (::poll(&input, 1, busy_interval_ms) > 0) {
      char ignored = 0;
      if (::read(STDIN_FILENO, &ignored, 1) != 1) return;
      quiet.send();
      is_awaited = true;
      goal = busy.sent();
    }
    busy.send();
    quiet.serve();
    busy.serve();
    if (is_awaited && quiet.read() == quiet.sent() && busy.read() >= goal) {
      is_awaited = false;
      std::puts("caught-up");
    }
    std::fflush(stdout);
  }
}

}  // namespace

int main(int count, char** arguments) {
  try {
    if (count != 3) throw std::runtime_error("usage: rdkafka_clients BROKERS NAME");
    run(arguments[1], arguments[2]);
  } catch (const std::exception& thrown) {
    std::fprintf(stderr, "%s\n", thrown.what());
    return 1;
  }
}
