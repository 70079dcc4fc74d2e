// SPDX-License-Identifier: Apache-2.0
// Links librdkafka.a, and calls no function of the mock cluster. It prints why its client cannot be created, and
// linked_rdkafka_parts.py reads its symbols.
#include <librdkafka/rdkafka.h>

#include <iostream>

int main() {
  char problem[512] = "";
  rd_kafka_conf_t* const conf = rd_kafka_conf_new();
  rd_kafka_conf_set(conf, "test.mock.num.brokers", "1", problem, sizeof problem);
  rd_kafka_t* const producer = rd_kafka_new(RD_KAFKA_PRODUCER, conf, problem, sizeof problem);
  if (!producer) {
    std::cout << problem << '\n';
    rd_kafka_conf_destroy(conf);
    return 0;
  }
  rd_kafka_flush(producer, 0);
  rd_kafka_destroy(producer);
  return 1;
}
