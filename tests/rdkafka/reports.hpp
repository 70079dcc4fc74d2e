// SPDX-License-Identifier: Apache-2.0
// A producer that keeps its delivery reports, for the tests of producing.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "session.hpp"

namespace kafka::rdkafka_tests {

inline constexpr std::int16_t produce_api = 0;
inline constexpr std::int16_t init_producer_id_api = 22;

struct delivery_report {
  std::string topic, value;
  rd_kafka_resp_err_t code;
  rd_kafka_msg_status_t status;
  std::int32_t partition;
  std::int64_t offset;
  std::int64_t latency_us;
};

struct reporting_producer {
  explicit reporting_producer(const cluster& brokers, properties more = {})
      : reporting_producer(brokers.conf(std::move(more))) {}
  explicit reporting_producer(rd_kafka_conf_t* conf) {
    rd_kafka_conf_set_log_cb(conf, nullptr);
    rd_kafka_conf_set_opaque(conf, this);
    rd_kafka_conf_set_dr_msg_cb(conf, [](rd_kafka_t*, const rd_kafka_message_t* one, void* self) {
      static_cast<reporting_producer*>(self)->reports.push_back(
          {rd_kafka_topic_name(one->rkt), one->payload ? std::string(static_cast<char*>(one->payload), one->len) : "",
           one->err, rd_kafka_message_status(one), one->partition, one->offset, rd_kafka_message_latency(one)});
    });
    rd_kafka_conf_set_stats_cb(conf, [](rd_kafka_t*, char* json, std::size_t size, void* self) {
      static_cast<reporting_producer*>(self)->statistics.assign(json, size);
      return 0;
    });
    client = make_client(RD_KAFKA_PRODUCER, conf);
  }

  [[nodiscard]] rd_kafka_t* get() const noexcept { return client.get(); }
  [[nodiscard]] static rd_kafka_topic_conf_t* topic_conf(const properties& all) {
    rd_kafka_topic_conf_t* const out = rd_kafka_topic_conf_new();
    for (const auto& [name, value] : all)
      REQUIRE(rd_kafka_topic_conf_set(out, name.c_str(), value.c_str(), nullptr, 0) == RD_KAFKA_CONF_OK);
    return out;
  }
  [[nodiscard]] owned<rd_kafka_topic_t> open(const char* name, const properties& settings = {}) const {
    return owned<rd_kafka_topic_t>(rd_kafka_topic_new(get(), name, topic_conf(settings)));
  }
  rd_kafka_resp_err_t send(const std::string& value, std::int32_t partition = 0, const char* topic = "t") const {
    return rd_kafka_producev(get(), RD_KAFKA_V_TOPIC(topic), RD_KAFKA_V_PARTITION(partition),
                             RD_KAFKA_V_VALUE(value.data(), value.size()), RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
                             RD_KAFKA_V_END);
  }
  /// Returns the reports since the last call.
  std::vector<delivery_report> flush() {
    REQUIRE(rd_kafka_flush(get(), 30'000) == RD_KAFKA_RESP_ERR_NO_ERROR);
    return std::exchange(reports, {});
  }
  /// Sends one message, and returns its report.
  delivery_report deliver(const std::string& value = "x", std::int32_t partition = 0, const char* topic = "t") {
    REQUIRE(send(value, partition, topic) == RD_KAFKA_RESP_ERR_NO_ERROR);
    const std::vector<delivery_report> all = flush();
    REQUIRE(all.size() == 1);
    return all.front();
  }
  template <class Condition>
  bool polls_until(Condition condition) {
    return wait_until([&] { return rd_kafka_poll(get(), 20), condition(); });
  }

  std::vector<delivery_report> reports;
  std::string statistics;
  owned<rd_kafka_t> client;
};

/// Destroys the error.
inline rd_kafka_resp_err_t code_of(rd_kafka_error_t* why) {
  const owned<rd_kafka_error_t> kept(why);
  return rd_kafka_error_code(why);
}

}  // namespace kafka::rdkafka_tests
