/* SPDX-License-Identifier: Apache-2.0
 * `kafka-bench trace` through librdkafka's interface, with the same options and output. It runs on the librdkafka.so.1
 * that the loader finds. `--idempotence on` sets enable.idempotence.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "rdkafka.h"

enum { tick_ms = 5 };

static struct {
  const char *role, *brokers, *topic, *keys, *idempotence, *group;
  long long records, rate;
  int size, partitions;
} options = {.role = "producer", .keys = "off", .idempotence = "off", .records = 1000, .size = 1000, .partitions = 1};

static int64_t start_us;
/* Only the thread that polls uses these, until it has ended. */
static long long outcomes;
static rd_kafka_resp_err_t first_failure;

static void die(const char* what, const char* why) {
  fprintf(stderr, "rdkafka_trace: %s: %s\n", what, why);
  exit(1);
}

static int64_t wall_us(void) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  return now.tv_sec * 1000000LL + now.tv_nsec / 1000;
}

static void wait_until(int64_t time) {
  if (wall_us() >= time) return;
  const struct timespec until = {time / 1000000, time % 1000000 * 1000};
  while (clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &until, NULL) == EINTR) continue;
}

static void print_record(long long number, int32_t partition) {
  printf("%lld %d %lld\n", number, partition, (long long)(wall_us() - start_us));
}

static void set(rd_kafka_conf_t* conf, const char* name, const char* value) {
  char why[512];
  if (rd_kafka_conf_set(conf, name, value, why, sizeof why) != RD_KAFKA_CONF_OK) die(name, why);
}

static rd_kafka_t* make_client(rd_kafka_type_t type, rd_kafka_conf_t* conf) {
  char why[512];
  set(conf, "bootstrap.servers", options.brokers);
  rd_kafka_t* client = rd_kafka_new(type, conf, why, sizeof why);
  if (!client) die("rd_kafka_new", why);
  return client;
}

static void on_delivery(rd_kafka_t* client, const rd_kafka_message_t* message, void* opaque) {
  ++outcomes;
  if (!message->err) print_record((intptr_t)message->_private, message->partition);
  else if (!first_failure) first_failure = message->err;
}

static void* poll_reports(void* producer) {
  while (outcomes < options.records) {
    rd_kafka_poll(producer, 200);
    fflush(stdout);
  }
  return NULL;
}

static void produce(rd_kafka_conf_t* conf) {
  rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
  if (strcmp(options.idempotence, "on") == 0) set(conf, "enable.idempotence", "true");
  rd_kafka_t* producer = make_client(RD_KAFKA_PRODUCER, conf);
  rd_kafka_topic_t* topic = rd_kafka_topic_new(producer, options.topic, NULL);
  if (!topic) die("rd_kafka_topic_new", rd_kafka_err2str(rd_kafka_last_error()));
  pthread_t poller;
  if (pthread_create(&poller, NULL, poll_reports, producer) != 0) die("pthread_create", "no thread");
  char* value = memset(malloc((size_t)options.size), 'x', (size_t)options.size);
  const int has_keys = strcmp(options.keys, "on") == 0;
  for (long long number = 0; number < options.records; ++number) {
    if (options.rate > 0) wait_until(start_us + number * 1000 / options.rate / tick_ms * tick_ms * 1000);
    char key[24];
    const size_t key_size = has_keys ? (size_t)snprintf(key, sizeof key, "%lld", number) : 0;
    if (rd_kafka_produce(topic, RD_KAFKA_PARTITION_UA, RD_KAFKA_MSG_F_COPY | RD_KAFKA_MSG_F_BLOCK, value,
                         (size_t)options.size, has_keys ? key : NULL, key_size, (void*)(intptr_t)number) != 0)
      die("produce", rd_kafka_err2str(rd_kafka_last_error()));
  }
  pthread_join(poller, NULL);
  if (first_failure) die("delivery", rd_kafka_err2str(first_failure));
  free(value);
  rd_kafka_topic_destroy(topic);
  rd_kafka_destroy(producer);
}

static void consume(rd_kafka_conf_t* conf) {
  /* rd_kafka_assign needs a group, but the consumer does not join it. */
  set(conf, "group.id", options.topic);
  set(conf, "enable.auto.commit", "false");
  rd_kafka_t* consumer = make_client(RD_KAFKA_CONSUMER, conf);
  rd_kafka_topic_partition_list_t* partitions = rd_kafka_topic_partition_list_new(options.partitions);
  for (int each = 0; each < options.partitions; ++each)
    rd_kafka_topic_partition_list_add(partitions, options.topic, each)->offset = RD_KAFKA_OFFSET_BEGINNING;
  const rd_kafka_resp_err_t error = rd_kafka_assign(consumer, partitions);
  if (error) die("assign", rd_kafka_err2str(error));
  rd_kafka_topic_partition_list_destroy(partitions);
  setvbuf(stdout, NULL, _IOLBF, 0);
  for (long long left = options.records; left > 0;) {
    rd_kafka_message_t* message = rd_kafka_consumer_poll(consumer, 1000);
    if (!message) continue;
    if (!message->err) {
      print_record(message->offset, message->partition);
      --left;
    }
    rd_kafka_message_destroy(message);
  }
  rd_kafka_consumer_close(consumer);
  rd_kafka_destroy(consumer);
}

static void commit_each(rd_kafka_conf_t* conf) {
  set(conf, "group.id", options.group);
  set(conf, "enable.auto.commit", "false");
  set(conf, "auto.offset.reset", "earliest");
  rd_kafka_t* member = make_client(RD_KAFKA_CONSUMER, conf);
  rd_kafka_topic_partition_list_t* topics = rd_kafka_topic_partition_list_new(1);
  rd_kafka_topic_partition_list_add(topics, options.topic, RD_KAFKA_PARTITION_UA);
  const rd_kafka_resp_err_t error = rd_kafka_subscribe(member, topics);
  if (error) die("subscribe", rd_kafka_err2str(error));
  rd_kafka_topic_partition_list_destroy(topics);
  setvbuf(stdout, NULL, _IOLBF, 0);
  for (long long left = options.records; left > 0;) {
    if (options.rate > 0) wait_until(wall_us() + 1000000 / options.rate);
    rd_kafka_message_t* message = rd_kafka_consumer_poll(member, 1000);
    if (!message) continue;
    if (!message->err) {
      if (!rd_kafka_commit_message(member, message, 0)) print_record(message->offset, message->partition);
      --left;
    }
    rd_kafka_message_destroy(message);
  }
  rd_kafka_consumer_close(member);
  rd_kafka_destroy(member);
}

int main(int argc, char** argv) {
  for (int i = 1; i < argc; ++i) {
    const char* name = argv[i];
    if (++i == argc) die(name, "needs a value");
    const char* text = argv[i];
    if (strcmp(name, "--role") == 0) options.role = text;
    else if (strcmp(name, "--brokers") == 0) options.brokers = text;
    else if (strcmp(name, "--topic") == 0) options.topic = text;
    else if (strcmp(name, "--group") == 0) options.group = text;
    else if (strcmp(name, "--keys") == 0) options.keys = text;
    else if (strcmp(name, "--idempotence") == 0) options.idempotence = text;
    else if (strcmp(name, "--records") == 0) options.records = atoll(text);
    else if (strcmp(name, "--rate") == 0) options.rate = atoll(text);
    else if (strcmp(name, "--size") == 0) options.size = atoi(text);
    else if (strcmp(name, "--partitions") == 0) options.partitions = atoi(text);
    else die(name, "unknown option");
  }
  if (!options.brokers || !options.topic || options.size < 1) die("usage", "--brokers and --topic are required, and --size is positive");
  start_us = wall_us();
  if (strcmp(options.role, "producer") == 0) produce(rd_kafka_conf_new());
  else if (strcmp(options.role, "consumer") == 0) (options.group ? commit_each : consume)(rd_kafka_conf_new());
  else die("usage", "--role is producer or consumer");
  return 0;
}
