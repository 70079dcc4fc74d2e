// SPDX-License-Identifier: Apache-2.0
// The functions for the handles of topics.

#include <memory>
#include <string>

#include "rdkafka/base/errors.hpp"
#include "rdkafka/cluster/settings.hpp"
#include "rdkafka/handle/handle.hpp"
#include "rdkafka/produce/producer.hpp"
#include "rdkafka/system/system_log.hpp"

using namespace kafka::rdkafka;

rd_kafka_topic_t* rd_kafka_topic_new(rd_kafka_t* client, const char* topic, rd_kafka_topic_conf_t* conf) {
  const std::unique_ptr<rd_kafka_topic_conf_t> owned(conf);
  constexpr std::size_t name_max = 512;
  if (!topic || std::string_view(topic).size() > name_max) return report(RD_KAFKA_RESP_ERR__INVALID_ARG), nullptr;
  rd_kafka_topic_t* out = nullptr;
  try {
    if (conf && producer_of(*client) && !client->topics->find(topic)) check_topic(*client->conf, *conf);
    out = &client->topics->open(topic, conf);
    // Brokers may create the topic when a producer asks for it, and programs rely on that.
    if (producer_of(*client) && !out->sender) producer_of(*client)->look_up(*out);
    return out;
  } catch (const std::exception& wrong) {
    rd_kafka_topic_destroy(out);
    client->log(severity::error, "TOPICCONF", std::string(topic) + ": " + wrong.what());
    return report(RD_KAFKA_RESP_ERR__INVALID_ARG), nullptr;
  }
}
void rd_kafka_topic_destroy(rd_kafka_topic_t* topic) {
  if (topic) topic->table.close(*topic);
}
const char* rd_kafka_topic_name(const rd_kafka_topic_t* topic) {
  return topic ? topic->name.c_str() : "";
}
void* rd_kafka_topic_opaque(const rd_kafka_topic_t* topic) {
  return topic->conf.opaque;
}
rd_kafka_topic_conf_t* rd_kafka_default_topic_conf_dup(rd_kafka_t* client) {
  return new rd_kafka_topic_conf_t(client->topics->defaults());
}
