/* SPDX-License-Identifier: Apache-2.0
 * What a C program pays for each message with the librdkafka.so.1 that it finds: run it once with each library.
 *
 *   rdkafka-speed send|poll|batch BROKERS TOPIC COUNT [NAME=VALUE...]
 */
#include <librdkafka/rdkafka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <time.h>

enum { value_size = 100, value_count = 2000, word_size = 10, batch_max = 1000 };

static long reported = 0;

static void on_delivery(rd_kafka_t *client, const rd_kafka_message_t *message, void *opaque) {
  (void)client;
  (void)opaque;
  if (!message->err) ++reported;
}

static rd_kafka_t *make_client(rd_kafka_type_t type, const char *brokers, char **settings) {
  char why[512];
  rd_kafka_t *out;
  rd_kafka_conf_t *conf = rd_kafka_conf_new();
  rd_kafka_conf_set(conf, "bootstrap.servers", brokers, why, sizeof(why));
  rd_kafka_conf_set(conf, "group.id", "speed", why, sizeof(why));
  /* By default librdkafka rests for a second whenever its queue is full. */
  rd_kafka_conf_set(conf, "fetch.queue.backoff.ms", "10", why, sizeof(why));
  rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
  for (; *settings; ++settings) {
    char *value = strchr(*settings, '=');
    if (value) *value++ = 0;
    if (rd_kafka_conf_set(conf, *settings, value, why, sizeof(why)) != RD_KAFKA_CONF_OK) {
      fprintf(stderr, "%s\n", why);
      exit(2);
    }
  }
  out = rd_kafka_new(type, conf, why, sizeof(why));
  if (out) return out;
  fprintf(stderr, "%s\n", why);
  exit(2);
}

static void send_all(rd_kafka_t *client, const char *topic, long count) {
  static const char *const words[] = {"red shirt ", "blue coat ", "wool socks", "small hat ", "large bag ", "old boots "};
  static char values[value_count][value_size];
  unsigned random = 1;
  size_t at;
  long sent = 0;
  rd_kafka_topic_t *to = rd_kafka_topic_new(client, topic, NULL);
  for (at = 0; at < sizeof(values); at += word_size) {
    random = random * 1103515245U + 12345U;
    memcpy((char *)values + at, words[(random >> 16U) % 6], word_size);
  }
  while (sent < count) {
    char *value = values[sent % value_count];
    if (rd_kafka_produce(to, RD_KAFKA_PARTITION_UA, RD_KAFKA_MSG_F_COPY, value, value_size, NULL, 0, NULL) == 0) {
      ++sent;
      if (sent % 256 == 0) rd_kafka_poll(client, 0);
    } else {
      rd_kafka_poll(client, 10); /* the queue is full */
    }
  }
  rd_kafka_flush(client, 60000);
  rd_kafka_topic_destroy(to);
}

/* Reads partition 0. */
static long read_all(rd_kafka_t *client, const char *topic, long count, int in_batches) {
  static rd_kafka_message_t *messages[batch_max];
  long read = 0;
  rd_kafka_queue_t *queue = rd_kafka_queue_get_consumer(client);
  rd_kafka_topic_partition_list_t *all = rd_kafka_topic_partition_list_new(1);
  rd_kafka_topic_partition_list_add(all, topic, 0)->offset = RD_KAFKA_OFFSET_BEGINNING;
  rd_kafka_assign(client, all);
  rd_kafka_topic_partition_list_destroy(all);
  while (read < count) {
    long got = 0;
    long index;
    if (in_batches) {
      got = rd_kafka_consume_batch_queue(queue, 1000, messages, batch_max);
    } else {
      messages[0] = rd_kafka_consumer_poll(client, 1000);
      got = messages[0] ? 1 : 0;
    }
    for (index = 0; index < got; ++index) {
      if (!messages[index]->err) ++read;
      rd_kafka_message_destroy(messages[index]);
    }
  }
  rd_kafka_queue_destroy(queue);
  return read;
}

/* Unlike getrusage, without what the parent process had. */
static long peak_kib(void) {
  char line[256];
  long out = 0;
  FILE *status = fopen("/proc/self/status", "r");
  while (status && fgets(line, sizeof(line), status)) sscanf(line, "VmHWM: %ld", &out);
  if (status) fclose(status);
  return out;
}

int main(int argc, char **argv) {
  struct rusage used;
  struct timespec begin;
  struct timespec end;
  rd_kafka_t *client;
  long count;
  if (argc < 5) {
    fprintf(stderr, "usage: %s send|poll|batch BROKERS TOPIC COUNT [NAME=VALUE...]\n", argv[0]);
    return 2;
  }
  count = strtol(argv[4], NULL, 10);
  client = make_client(strcmp(argv[1], "send") ? RD_KAFKA_CONSUMER : RD_KAFKA_PRODUCER, argv[2], argv + 5);
  clock_gettime(CLOCK_MONOTONIC, &begin);
  if (!strcmp(argv[1], "send")) {
    send_all(client, argv[3], count);
  } else {
    reported = read_all(client, argv[3], count, !strcmp(argv[1], "batch"));
  }
  clock_gettime(CLOCK_MONOTONIC, &end);
  getrusage(RUSAGE_SELF, &used);
  printf("%s: %ld messages, %.2f s, CPU %.2f s, %ld MiB\n", argv[1], reported,
         (double)(end.tv_sec - begin.tv_sec) + (double)(end.tv_nsec - begin.tv_nsec) / 1e9,
         (double)(used.ru_utime.tv_sec + used.ru_stime.tv_sec) +
             (double)(used.ru_utime.tv_usec + used.ru_stime.tv_usec) / 1e6,
         peak_kib() / 1024);
  rd_kafka_destroy(client);
  return reported == count ? 0 : 1;
}
