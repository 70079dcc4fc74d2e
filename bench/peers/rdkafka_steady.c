/* SPDX-License-Identifier: Apache-2.0
 * One role of `kafka-bench steady --events --json` through librdkafka's interface, with the same options and output.
 * It runs on the librdkafka.so.1 that the loader finds, and names that file in "library". Further options:
 *
 *   --poll-thread  a thread waits for delivery reports. Otherwise the producer polls whenever it wakes up to send, which
 *                  is cheaper but sees acknowledgements late.
 *   --flush-each   the producer sends one record after the other and flushes after each, whatever --rate says.
 *   --plain        the producer is not idempotent, which is librdkafka's default.
 *   --queue N      the producer queues at most this many records.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <math.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <time.h>

#include "rdkafka.h"

enum { produce_key = 0, fetch_key = 1, commit_key = 8, timeout_ms = 60000 };

static struct {
  const char *role, *brokers, *topic, *group, *assignor, *linger_ms, *fetch_wait_ms, *queue;
  double rate, seconds, warm_up;
  long size, tick_us, burst;
  uint64_t seed;
  int poll_thread, flush_each, plain;
} options = {.role = "", .assignor = "range", .linger_ms = "5", .fetch_wait_ms = "500", .rate = 2000, .seconds = 10,
             .warm_up = 2, .size = 300, .tick_us = 1000, .seed = 1};

static void die(const char* what, const char* why) {
  fprintf(stderr, "rdkafka_steady: %s: %s\n", what, why);
  exit(1);
}

static void notify(const char* event) {
  puts(event);
  fflush(stdout);
}

static int64_t wall_ns(void) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  return now.tv_sec * 1000000000LL + now.tv_nsec;
}

/* --- measuring */

/* Latencies in steps of 10 us. Pages of steps that never occur are not resident. */
enum { step_ns = 10000, step_count = 2000000 };
static uint32_t latencies[step_count];
static long latency_count;
static int64_t latency_max;

static void add_latency(int64_t ns) {
  const int64_t step = ns < 0 ? 0 : ns / step_ns;
  ++latencies[step < step_count ? step : step_count - 1];
  ++latency_count;
  if (ns > latency_max) latency_max = ns;
}

static long latency_us(double share) {
  const long wanted = (long)ceil(share * (double)latency_count);
  long seen = 0, step = 0;
  while (seen < wanted) seen += latencies[step++];
  return (step * step_ns < latency_max ? step * step_ns : latency_max) / 1000;
}

static atomic_long requests, commits;

static rd_kafka_resp_err_t on_request_sent(rd_kafka_t* client, int socket, const char* broker, int32_t node, int16_t key,
                                           int16_t version, int32_t correlation, size_t size, void* opaque) {
  if (key == produce_key || key == fetch_key) ++requests;
  if (key == commit_key) ++commits;
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

static rd_kafka_resp_err_t on_new(rd_kafka_t* client, const rd_kafka_conf_t* conf, void* opaque, char* why, size_t room) {
  return rd_kafka_interceptor_add_on_request_sent(client, "requests", on_request_sent, NULL);
}

static long status_kib(const char* format) {
  char line[256];
  long kib = 0;
  FILE* status = fopen("/proc/self/status", "r");
  while (status && fgets(line, sizeof line, status)) sscanf(line, format, &kib);
  if (status) fclose(status);
  return kib;
}

struct sample {
  double seconds, cpu_ms;
  long wakeups, requests, commits;
};

static struct {
  long records, rss_before, rss, peak_rss;
  double first_record_ms;
  struct sample start, end;
} measured;

static struct sample sample_now(void) {
  struct rusage used;
  getrusage(RUSAGE_SELF, &used);
  const double cpu_ms = (double)(used.ru_utime.tv_sec + used.ru_stime.tv_sec) * 1e3 +
                        (double)(used.ru_utime.tv_usec + used.ru_stime.tv_usec) / 1e3;
  return (struct sample){(double)wall_ns() / 1e9, cpu_ms, used.ru_nvcsw, requests, commits};
}

static void start_measuring(void) {
  measured.rss_before = status_kib("VmRSS: %ld");
  measured.start = sample_now();
}

static void end_measuring(void) {
  measured.end = sample_now();
  measured.rss = status_kib("VmRSS: %ld");
  measured.peak_rss = status_kib("VmHWM: %ld");
}

static void print(void) {
  const double seconds = fmax(measured.end.seconds - measured.start.seconds, 1e-6);
  const double cpu_ms = measured.end.cpu_ms - measured.start.cpu_ms;
  Dl_info library = {.dli_fname = ""};
  dladdr(dlsym(RTLD_NEXT, "rd_kafka_new"), &library);
  printf("{\"benchmark\":\"steady\",\"role\":\"%s\",\"records\":%ld,\"seconds\":%.6f,\"first_record_ms\":%.3f,"
         "\"cpu_ms\":%.3f,\"cpu_us_per_record\":%.3f,\"requests_per_second\":%.2f,\"wakeups_per_second\":%.2f,"
         "\"commits_per_second\":%.2f,\"rss_before_kib\":%ld,\"rss_kib\":%ld,\"peak_rss_kib\":%ld,"
         "\"latency_us\":{\"p50\":%ld,\"p90\":%ld,\"p99\":%ld,\"max\":%ld},\"version\":\"%s\",\"library\":\"%s\"}\n",
         options.role, measured.records, seconds, measured.first_record_ms, cpu_ms,
         measured.records ? cpu_ms * 1e3 / (double)measured.records : 0,
         (double)(measured.end.requests - measured.start.requests) / seconds,
         (double)(measured.end.wakeups - measured.start.wakeups) / seconds,
         (double)(measured.end.commits - measured.start.commits) / seconds, measured.rss_before, measured.rss,
         measured.peak_rss, latency_us(0.5), latency_us(0.9), latency_us(0.99), (long)(latency_max / 1000),
         rd_kafka_version_str(), library.dli_fname);
  fflush(stdout);
}

static void set(rd_kafka_conf_t* conf, const char* name, const char* value) {
  char why[512];
  if (rd_kafka_conf_set(conf, name, value, why, sizeof why) != RD_KAFKA_CONF_OK) die(name, why);
}

static rd_kafka_t* make_client(rd_kafka_type_t type, rd_kafka_conf_t* conf) {
  char why[512];
  set(conf, "bootstrap.servers", options.brokers);
  set(conf, "socket.nagle.disable", "true");
  rd_kafka_conf_interceptor_add_on_new(conf, "requests", on_new, NULL);
  rd_kafka_t* client = rd_kafka_new(type, conf, why, sizeof why);
  if (!client) die("rd_kafka_new", why);
  return client;
}

/* --- the producer */

static rd_kafka_t* producer;
static rd_kafka_topic_t* topic;
static char* value;
static uint64_t key_state;
static atomic_int polling;

/* As in arrivals.hpp. */
static uint64_t draw(uint64_t* state) {
  uint64_t mixed = *state += 0x9e3779b97f4a7c15U;
  mixed = (mixed ^ (mixed >> 30U)) * 0xbf58476d1ce4e5b9U;
  mixed = (mixed ^ (mixed >> 27U)) * 0x94d049bb133111ebU;
  return mixed ^ (mixed >> 31U);
}

static void on_delivery(rd_kafka_t* client, const rd_kafka_message_t* message, void* opaque) {
  if (message->err) die("delivery", rd_kafka_err2str(message->err));
  if (message->_private) add_latency(wall_ns() - (int64_t)(intptr_t)message->_private);
}

static void* poll_reports(void* unused) {
  while (polling) rd_kafka_poll(producer, 200);
  return NULL;
}

static void send_one(int64_t due, int timed) {
  const uint64_t key = draw(&key_state);
  memcpy(value, &due, sizeof due);
  while (rd_kafka_produce(topic, RD_KAFKA_PARTITION_UA, RD_KAFKA_MSG_F_COPY, value, (size_t)options.size, &key, sizeof key,
                          timed ? (void*)(intptr_t)due : NULL) != 0) {
    if (rd_kafka_last_error() != RD_KAFKA_RESP_ERR__QUEUE_FULL) die("produce", rd_kafka_err2str(rd_kafka_last_error()));
    rd_kafka_poll(producer, 10);
  }
}

static void flush(void) {
  const rd_kafka_resp_err_t error = rd_kafka_flush(producer, timeout_ms);
  if (error) die("flush", rd_kafka_err2str(error));
}

static void wait_until(int64_t time) {
  if (wall_ns() >= time) return;
  const struct timespec until = {time / 1000000000, time % 1000000000};
  while (clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &until, NULL) == EINTR) continue;
  if (!options.poll_thread) rd_kafka_poll(producer, 0);
}

static long send_for(double seconds, int timed) {
  const int64_t start = wall_ns(), end = start + (int64_t)(seconds * 1e9), tick = options.tick_us * 1000;
  long sent = 0;
  if (options.flush_each) {
    for (int64_t now = start; now < end; now = wall_ns(), ++sent) {
      send_one(now, timed);
      flush();
    }
    return sent;
  }
  uint64_t state = options.seed;
  for (double exact = 0;; ++sent) {
    exact -= log((double)((draw(&state) >> 11U) + 1) * 0x1p-53) * (1e9 / options.rate);
    const int64_t time = (int64_t)exact, due = start + (tick ? (time + tick - 1) / tick * tick : time);
    if (due >= end) break;
    wait_until(due);
    send_one(due, timed);
  }
  wait_until(end);
  return sent;
}

static void produce(rd_kafka_conf_t* conf) {
  if (!options.plain) set(conf, "enable.idempotence", "true");
  if (options.queue) set(conf, "queue.buffering.max.messages", options.queue);
  set(conf, "linger.ms", options.linger_ms);
  set(conf, "partitioner", "murmur2_random");
  rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
  value = memset(malloc((size_t)options.size), 'x', (size_t)options.size);
  key_state = ~options.seed;
  const int64_t created = wall_ns();
  producer = make_client(RD_KAFKA_PRODUCER, conf);
  topic = rd_kafka_topic_new(producer, options.topic, NULL);
  if (!topic) die("rd_kafka_topic_new", rd_kafka_err2str(rd_kafka_last_error()));
  send_one(wall_ns(), 0);
  flush();
  measured.first_record_ms = (double)(wall_ns() - created) / 1e6;
  notify("first_record");

  pthread_t poller;
  polling = options.poll_thread;
  if (options.poll_thread && pthread_create(&poller, NULL, poll_reports, NULL) != 0) die("--poll-thread", "no thread");
  send_for(options.warm_up, 0);
  start_measuring();
  if (options.burst) {
    for (long sent = 0; sent < options.burst; ++sent) {
      send_one(wall_ns(), 0);
      if (sent % 256 == 0) rd_kafka_poll(producer, 0);
    }
    flush();
    notify("burst");
  }
  measured.records = options.burst + send_for(options.seconds, 1);
  end_measuring();
  polling = 0;
  if (options.poll_thread) pthread_join(poller, NULL);
  flush();
  print();
  rd_kafka_topic_destroy(topic);
  rd_kafka_destroy(producer);
}

/* --- the consumer */

static void on_rebalance(rd_kafka_t* client, rd_kafka_resp_err_t what, rd_kafka_topic_partition_list_t* partitions,
                         void* opaque) {
  static int assigned;
  const int assigns = what == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS;
  if (strcmp(options.assignor, "cooperative-sticky") == 0) {
    rd_kafka_error_t* error =
        assigns ? rd_kafka_incremental_assign(client, partitions) : rd_kafka_incremental_unassign(client, partitions);
    if (error) die("rebalance", rd_kafka_error_string(error));
  } else {
    rd_kafka_assign(client, assigns ? partitions : NULL);
  }
  if (assigns && partitions->cnt > 0 && !assigned++) notify("assigned");
}

/* Polls once, at most until `end`, and updates `now`. Returns the number of records. */
static int read_one(rd_kafka_t* consumer, int64_t* now, int64_t end, int timed) {
  rd_kafka_message_t* message = rd_kafka_consumer_poll(consumer, (int)((end - *now + 999999) / 1000000));
  *now = wall_ns();
  if (!message) return 0;
  if (message->err) die("poll", rd_kafka_message_errstr(message));
  int64_t due = 0;
  if (timed && message->len >= sizeof due) memcpy(&due, message->payload, sizeof due);
  if (due > 0) add_latency(*now - due);
  rd_kafka_message_destroy(message);
  return 1;
}

static void consume(rd_kafka_conf_t* conf) {
  set(conf, "group.id", options.group ? options.group : options.topic);
  set(conf, "auto.offset.reset", "earliest");
  set(conf, "partition.assignment.strategy", options.assignor);
  set(conf, "fetch.wait.max.ms", options.fetch_wait_ms);
  rd_kafka_conf_set_rebalance_cb(conf, on_rebalance);
  const int64_t created = wall_ns();
  rd_kafka_t* consumer = make_client(RD_KAFKA_CONSUMER, conf);
  rd_kafka_poll_set_consumer(consumer);
  rd_kafka_topic_partition_list_t* topics = rd_kafka_topic_partition_list_new(1);
  rd_kafka_topic_partition_list_add(topics, options.topic, RD_KAFKA_PARTITION_UA);
  const rd_kafka_resp_err_t error = rd_kafka_subscribe(consumer, topics);
  if (error) die("subscribe", rd_kafka_err2str(error));
  rd_kafka_topic_partition_list_destroy(topics);

  int64_t now = created;
  for (const int64_t end = now + timeout_ms * 1000000LL; !read_one(consumer, &now, end, options.warm_up == 0);) {
    if (now >= end) die(options.topic, "no record arrived");
  }
  measured.records = options.warm_up == 0;
  measured.first_record_ms = (double)(now - created) / 1e6;
  notify("first_record");

  for (const int64_t end = now + (int64_t)(options.warm_up * 1e9); now < end;) read_one(consumer, &now, end, 0);
  start_measuring();
  for (const int64_t end = now + (int64_t)(options.seconds * 1e9); now < end;) {
    measured.records += read_one(consumer, &now, end, 1);
  }
  end_measuring();
  print();
  rd_kafka_consumer_close(consumer);
  rd_kafka_destroy(consumer);
}

static void parse(int argc, char** argv, rd_kafka_conf_t* conf) {
  for (int i = 1; i < argc; ++i) {
    const char* name = argv[i];
    if (strcmp(name, "--poll-thread") == 0) { options.poll_thread = 1; continue; }
    if (strcmp(name, "--flush-each") == 0) { options.flush_each = 1; continue; }
    if (strcmp(name, "--plain") == 0) { options.plain = 1; continue; }
    if (++i == argc) die(name, "needs a value");
    char* text = argv[i];
    if (strcmp(name, "--role") == 0) options.role = text;
    else if (strcmp(name, "--brokers") == 0) options.brokers = text;
    else if (strcmp(name, "--topic") == 0) options.topic = text;
    else if (strcmp(name, "--group") == 0) options.group = text;
    else if (strcmp(name, "--assignor") == 0) options.assignor = text;
    else if (strcmp(name, "--linger-ms") == 0) options.linger_ms = text;
    else if (strcmp(name, "--fetch-wait-ms") == 0) options.fetch_wait_ms = text;
    else if (strcmp(name, "--rate") == 0) options.rate = atof(text);
    else if (strcmp(name, "--seconds") == 0) options.seconds = atof(text);
    else if (strcmp(name, "--warm-up") == 0) options.warm_up = atof(text);
    else if (strcmp(name, "--size") == 0) options.size = atol(text);
    else if (strcmp(name, "--tick-us") == 0) options.tick_us = atol(text);
    else if (strcmp(name, "--queue") == 0) options.queue = text;
    else if (strcmp(name, "--burst") == 0) options.burst = atol(text);
    else if (strcmp(name, "--seed") == 0) options.seed = strtoull(text, NULL, 10);
    else if (strcmp(name, "-X") == 0 && strchr(text, '=')) {
      char* equals = strchr(text, '=');
      *equals = '\0';
      set(conf, text, equals + 1);
    } else die(name, "unknown option");
  }
  if (!options.brokers || !options.topic) die("usage", "--brokers and --topic are required");
  if (options.size < 8 || options.rate <= 0) die("usage", "--size is at least 8, and --rate is positive");
}

int main(int argc, char** argv) {
  rd_kafka_conf_t* conf = rd_kafka_conf_new();
  parse(argc, argv, conf);
  if (strcmp(options.role, "producer") == 0) produce(conf);
  else if (strcmp(options.role, "consumer") == 0) consume(conf);
  else die("usage", "--role is producer or consumer");
  return 0;
}
