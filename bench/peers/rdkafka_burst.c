/* SPDX-License-Identifier: Apache-2.0
 * Queues a burst for the topic "bulk", and then sends a few records to "quiet". Prints the microseconds that each of
 * these waited, and last those of the whole run. Values come from standard input. It runs on the librdkafka.so.1 that
 * the loader finds.
 */
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "rdkafka.h"

enum { bulk_size = 1000, quiet_size = 10000, quiet_records = 9, quiet_interval_us = 20000, patience_ms = 200000 };

static char values[8000000];

static void die(const char* why) {
  fprintf(stderr, "rdkafka_burst: %s\n", why);
  exit(1);
}

static long long now_us(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000000LL + now.tv_nsec / 1000;
}

static void on_delivery(rd_kafka_t* producer, const rd_kafka_message_t* message, void* opaque) {
  const long long* sent_at = message->_private;
  if (message->err) die(rd_kafka_err2str(message->err));
  if (sent_at) printf("%lld\n", now_us() - *sent_at);
}

static void send_to(rd_kafka_t* producer, const char* topic, int partition, size_t size, long long* sent_at) {
  static size_t next;
  if (next + size > sizeof values) next = 0;
  rd_kafka_resp_err_t error;
  while ((error = rd_kafka_producev(producer, RD_KAFKA_V_TOPIC(topic), RD_KAFKA_V_PARTITION(partition),
                                    RD_KAFKA_V_VALUE(values + next, size), RD_KAFKA_V_OPAQUE(sent_at),
                                    RD_KAFKA_V_END)) == RD_KAFKA_RESP_ERR__QUEUE_FULL)
    rd_kafka_poll(producer, 1);
  if (error) die(rd_kafka_err2str(error));
  next += size;
}

int main(int argc, char** argv) {
  if (argc != 5) die("usage: rdkafka_burst BROKERS RECORDS BULK_PARTITION QUIET_PARTITION < VALUES");
  if (fread(values, 1, sizeof values, stdin) != sizeof values) die("standard input has less than 8 MB");
  const int records = atoi(argv[2]), bulk = atoi(argv[3]), quiet = atoi(argv[4]);
  char why[512];
  rd_kafka_conf_t* conf = rd_kafka_conf_new();
  rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
  if (rd_kafka_conf_set(conf, "bootstrap.servers", argv[1], why, sizeof why) ||
      rd_kafka_conf_set(conf, "compression.type", "gzip", why, sizeof why))
    die(why);
  rd_kafka_t* producer = rd_kafka_new(RD_KAFKA_PRODUCER, conf, why, sizeof why);
  if (!producer) die(why);
  send_to(producer, "bulk", bulk, bulk_size, NULL);
  send_to(producer, "quiet", quiet, bulk_size, NULL);
  if (rd_kafka_flush(producer, patience_ms)) die("no connection");

  const long long start = now_us();
  for (int each = 0; each < records; ++each) send_to(producer, "bulk", bulk, bulk_size, NULL);
  rd_kafka_poll(producer, 0);
  long long sent_at[quiet_records];
  for (int each = 0; each < quiet_records; ++each) {
    sent_at[each] = now_us();
    send_to(producer, "quiet", quiet, quiet_size, &sent_at[each]);
    while (now_us() < sent_at[each] + quiet_interval_us) rd_kafka_poll(producer, 2);
  }
  if (rd_kafka_flush(producer, patience_ms)) die("the burst was not delivered");
  printf("%lld\n", now_us() - start);
  rd_kafka_destroy(producer);
  return 0;
}
