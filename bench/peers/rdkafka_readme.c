// SPDX-License-Identifier: Apache-2.0
// The README's program for librdkafka, to compare sizes. With PRODUCER_ONLY, it only sends the record.
#include <rdkafka.h>
#include <stdio.h>

static rd_kafka_t* create(rd_kafka_type_t type, rd_kafka_conf_t* conf, const char* brokers) {
  char why[512];
  rd_kafka_t* client = NULL;
  if (rd_kafka_conf_set(conf, "bootstrap.servers", brokers, why, sizeof why) == RD_KAFKA_CONF_OK)
    client = rd_kafka_new(type, conf, why, sizeof why);
  if (!client) fprintf(stderr, "%s\n", why);
  return client;
}

static void on_delivery(rd_kafka_t* producer, const rd_kafka_message_t* message, void* sent) {
  (void)producer;
  *(rd_kafka_message_t*)sent = *message;
}

int main(int argc, char** argv) {
  const char* brokers = argc > 1 ? argv[1] : "127.0.0.1:9092";
  rd_kafka_message_t sent = {.err = RD_KAFKA_RESP_ERR__TIMED_OUT};
  rd_kafka_conf_t* conf = rd_kafka_conf_new();
  rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
  rd_kafka_conf_set_opaque(conf, &sent);
  rd_kafka_t* producer = create(RD_KAFKA_PRODUCER, conf, brokers);
  if (!producer) return 1;
  rd_kafka_producev(producer, RD_KAFKA_V_TOPIC("orders"), RD_KAFKA_V_KEY("customer-7", 10),
                    RD_KAFKA_V_VALUE("three apples", 12), RD_KAFKA_V_END);
  rd_kafka_flush(producer, 30000);
  rd_kafka_destroy(producer);
  if (sent.err) return 1;

#ifndef PRODUCER_ONLY
  conf = rd_kafka_conf_new();
  rd_kafka_conf_set(conf, "group.id", "packers", NULL, 0);
  rd_kafka_conf_set(conf, "auto.offset.reset", "earliest", NULL, 0);
  rd_kafka_t* consumer = create(RD_KAFKA_CONSUMER, conf, brokers);
  if (!consumer) return 1;
  rd_kafka_topic_partition_list_t* topics = rd_kafka_topic_partition_list_new(1);
  rd_kafka_topic_partition_list_add(topics, "orders", RD_KAFKA_PARTITION_UA);
  rd_kafka_subscribe(consumer, topics);
  rd_kafka_topic_partition_list_destroy(topics);
  rd_kafka_message_t* record = rd_kafka_consumer_poll(consumer, 30000);
  if (!record || record->err) return 1;
  printf("%lld %.*s\n", (long long)record->offset, (int)record->len, (const char*)record->payload);
  rd_kafka_message_destroy(record);
  rd_kafka_consumer_close(consumer);
  rd_kafka_destroy(consumer);
#endif
  return 0;
}
