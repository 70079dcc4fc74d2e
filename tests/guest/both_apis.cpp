// SPDX-License-Identifier: Apache-2.0
// Links librdkafka.a and the native library. The native producer sends a record, and librdkafka's consumer reads it.
#include <librdkafka/rdkafka.h>
#include <librdkafka/rdkafka_mock.h>

#include <iostream>
#include <string_view>

#include <kafka/producer.hpp>

int main() try {
  char problem[512] = "";
  rd_kafka_conf_t* const conf = rd_kafka_conf_new();
  rd_kafka_conf_set(conf, "test.mock.num.brokers", "1", problem, sizeof problem);
  rd_kafka_t* const consumer = rd_kafka_new(RD_KAFKA_CONSUMER, conf, problem, sizeof problem);
  if (!consumer) {
    std::cerr << problem << '\n';
    return 1;
  }
  rd_kafka_mock_cluster_t* const cluster = rd_kafka_handle_mock_cluster(consumer);
  rd_kafka_mock_topic_create(cluster, "orders", 1, 1);
  kafka::producer({.bootstrap_servers = rd_kafka_mock_cluster_bootstraps(cluster)}).send("orders", "key", "apples");

  rd_kafka_topic_t* const topic = rd_kafka_topic_new(consumer, "orders", nullptr);
  rd_kafka_consume_start(topic, 0, RD_KAFKA_OFFSET_BEGINNING);
  rd_kafka_message_t* const message = rd_kafka_consume(topic, 0, 60'000);
  if (!message) return 1;
  const bool has_arrived = std::string_view(static_cast<const char*>(message->payload), message->len) == "apples";
  rd_kafka_message_destroy(message);
  rd_kafka_consume_stop(topic, 0);
  rd_kafka_topic_destroy(topic);
  rd_kafka_destroy(consumer);
  return has_arrived ? 0 : 1;
} catch (const kafka::error& why) {
  std::cerr << why.what() << '\n';
  return 1;
}
