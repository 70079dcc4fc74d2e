// SPDX-License-Identifier: Apache-2.0
/* The measurements of bench/scaled_work.cpp with librdkafka's API, with the same arguments and output. */
#include <rdkafka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { timeout_ms = 120000 };

static const char *brokers, *name;
static int size, delivered;

static void die(const char* what, const char* why) {
  fprintf(stderr, "rdkafka_scaled: %s: %s\n", what, why);
  exit(1);
}

static void require(const char* what, rd_kafka_resp_err_t error) {
  if (error) die(what, rd_kafka_err2str(error));
}

static void report(const char* part, clock_t before) {
  printf("{\"%s\":%.6f}\n", part, (double)(clock() - before) / CLOCKS_PER_SEC);
}

/* Valid until the next call. */
static const char* topic_of(int number) {
  static char text[16];
  snprintf(text, sizeof text, "t%d", number);
  return text;
}

static void on_delivery(rd_kafka_t* client, const rd_kafka_message_t* message, void* opaque) {
  require("delivery", message->err);
  ++delivered;
}

/* `settings` has names and values in turn, and ends with NULL. */
static rd_kafka_t* make(rd_kafka_type_t type, const char* const* settings) {
  char why[512];
  rd_kafka_conf_t* conf = rd_kafka_conf_new();
  if (rd_kafka_conf_set(conf, "bootstrap.servers", brokers, why, sizeof why)) die("bootstrap.servers", why);
  for (; *settings; settings += 2) {
    if (rd_kafka_conf_set(conf, settings[0], settings[1], why, sizeof why)) die(settings[0], why);
  }
  if (type == RD_KAFKA_PRODUCER) rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
  rd_kafka_t* made = rd_kafka_new(type, conf, why, sizeof why);
  if (!made) die("rd_kafka_new", why);
  return made;
}

static void read_records(rd_kafka_t* consumer, int count) {
  for (; count > 0; --count) {
    rd_kafka_message_t* message = rd_kafka_consumer_poll(consumer, timeout_ms);
    require("poll", message ? message->err : RD_KAFKA_RESP_ERR__TIMED_OUT);
    rd_kafka_message_destroy(message);
  }
}

static void commit_topics(void) {
  rd_kafka_t* consumer = make(RD_KAFKA_CONSUMER, (const char*[]){"group.id", name, "enable.auto.commit", "false", NULL});
  rd_kafka_topic_partition_list_t* partitions = rd_kafka_topic_partition_list_new(size);
  for (int i = 0; i < size; ++i) rd_kafka_topic_partition_list_add(partitions, topic_of(i), 0)->offset = RD_KAFKA_OFFSET_BEGINNING;
  require("assign", rd_kafka_assign(consumer, partitions));
  read_records(consumer, size);
  const clock_t before = clock();
  require("commit", rd_kafka_commit(consumer, NULL, 0));
  report("commit", before);
}

static void alter_configs(void) {
  rd_kafka_t* client = make(RD_KAFKA_PRODUCER, (const char*[]){NULL});
  rd_kafka_queue_t* results = rd_kafka_queue_new(client);
  rd_kafka_ConfigResource_t** changes = calloc((size_t)size, sizeof *changes);
  for (int i = 0; i < size; ++i) {
    changes[i] = rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, topic_of(i));
    if (rd_kafka_ConfigResource_add_incremental_config(changes[i], "retention.ms", RD_KAFKA_ALTER_CONFIG_OP_TYPE_SET, "86400000"))
      die("alter", "the change was rejected");
  }
  const clock_t before = clock();
  rd_kafka_IncrementalAlterConfigs(client, changes, (size_t)size, NULL, results);
  rd_kafka_event_t* result = rd_kafka_queue_poll(results, timeout_ms);
  require("alter", result ? rd_kafka_event_error(result) : RD_KAFKA_RESP_ERR__TIMED_OUT);
  report("alter", before);
  size_t count = 0;
  const rd_kafka_ConfigResource_t** altered =
      rd_kafka_IncrementalAlterConfigs_result_resources(rd_kafka_event_IncrementalAlterConfigs_result(result), &count);
  if (count != (size_t)size) die("alter", "results are missing");
  for (size_t i = 0; i < count; ++i) require("alter", rd_kafka_ConfigResource_error(altered[i]));
}

static void read_as_new_group(int records) {
  clock_t before = clock();
  rd_kafka_t* consumer = make(RD_KAFKA_CONSUMER, (const char*[]){"group.id", name, "auto.offset.reset", "earliest", NULL});
  rd_kafka_topic_partition_list_t* topics = rd_kafka_topic_partition_list_new(1);
  rd_kafka_topic_partition_list_add(topics, topic_of(0), RD_KAFKA_PARTITION_UA);
  require("subscribe", rd_kafka_subscribe(consumer, topics));
  read_records(consumer, records);
  report("read", before);
  before = clock();
  rd_kafka_destroy(consumer);
  report("destroy", before);
}

/* rd_kafka_destroy alone would drop the records. */
static void destroy_producer(void) {
  rd_kafka_t* producer = make(RD_KAFKA_PRODUCER, (const char*[]){"linger.ms", "20000", "queue.buffering.max.messages", "0", NULL});
  char value[100], key[16];
  memset(value, 'v', sizeof value);
  for (int i = 0; i < size; ++i) {
    const size_t key_size = (size_t)snprintf(key, sizeof key, "%d", i);
    require("produce", rd_kafka_producev(producer, RD_KAFKA_V_TOPIC(topic_of(0)), RD_KAFKA_V_KEY(key, key_size),
                                         RD_KAFKA_V_VALUE(value, sizeof value), RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY), RD_KAFKA_V_END));
  }
  const clock_t before = clock();
  require("flush", rd_kafka_flush(producer, timeout_ms));
  rd_kafka_destroy(producer);
  report("destroy", before);
  if (delivered != size) die("flush", "records were lost");
}

int main(int argc, char** argv) {
  if (argc != 5) die("usage", "rdkafka_scaled BROKERS WORK SIZE NAME");
  const char* work = argv[2];
  brokers = argv[1];
  size = atoi(argv[3]);
  name = argv[4];
  if (strcmp(work, "commit-topics") == 0) commit_topics();
  else if (strcmp(work, "alter-configs") == 0) alter_configs();
  else if (strcmp(work, "first-start") == 0) read_as_new_group(size);
  else if (strcmp(work, "read-committed") == 0) read_as_new_group(1 + size / 2);
  else if (strcmp(work, "destroy-producer") == 0) destroy_producer();
  else die(work, "unknown work");
  fflush(stdout);
  _Exit(0); /* some clients are still running */
}
