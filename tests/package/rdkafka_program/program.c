/* SPDX-License-Identifier: Apache-2.0
 * Sends a record to a mock cluster. */
#include <librdkafka/rdkafka.h>
#include <librdkafka/rdkafka_mock.h>

#ifndef ASIO_KAFKA_LIBRDKAFKA_RDKAFKA_H
#error "this is the header of another librdkafka"
#endif

static int delivered = 0;

static void on_delivery(rd_kafka_t* producer, const rd_kafka_message_t* message, void* opaque) {
  (void)producer;
  (void)opaque;
  delivered = message->err == RD_KAFKA_RESP_ERR_NO_ERROR;
}

int main(void) {
  char problem[512] = "";
  rd_kafka_conf_t* const conf = rd_kafka_conf_new();
  rd_kafka_conf_set(conf, "test.mock.num.brokers", "1", problem, sizeof problem);
  rd_kafka_conf_set(conf, "debug", "generic", problem, sizeof problem);
  rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
  rd_kafka_t* const producer = rd_kafka_new(RD_KAFKA_PRODUCER, conf, problem, sizeof problem);
  if (!producer) {
    puts(problem);
    return 1;
  }
  rd_kafka_mock_topic_create(rd_kafka_handle_mock_cluster(producer), "orders", 1, 1);
  rd_kafka_producev(producer, RD_KAFKA_V_TOPIC("orders"), RD_KAFKA_V_VALUE("apples", 6), RD_KAFKA_V_END);
  rd_kafka_flush(producer, 60000);
  rd_kafka_destroy(producer);
  return !delivered;
}
