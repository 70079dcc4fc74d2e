// SPDX-License-Identifier: Apache-2.0
// Threads send in every way, open the topic again, flush and purge, while brokers fail.
#include <pthread.h>
#include <stdlib.h>

#include "families.h"
#include "faults.h"
#include "injection.h"
#include "ledger.h"
#include "statistics.h"
#include "telemetry.h"

enum { MANY = 1000000, LONG_TIMEOUT_MS = 300000 };

static struct {
  bool is_idempotent, uses_events, purges, has_faults, has_partitioner, is_sticky, calls_from_callbacks,
      compresses_slowly;
  int retries, timeout_ms, queue_limit;
} plan;

static rd_kafka_t* producer;
static rd_kafka_queue_t* main_queue;
/// If there is one, the topic keeps the settings that it has.
static rd_kafka_topic_t* held_topic;
static atomic_int senders_at_work;
static statistics newest;
/// The most attempts of one message that the faults so far can have failed.
static int attempts_lost;
static bool has_rejection;
/// The call or the key has decided the partition.
static bool has_fixed_partition[MESSAGES_MAX];

static atomic_int purges_begun, purges_ended;
/// The value of purges_ended before each message was sent.
static atomic_int purges_before[MESSAGES_MAX];

static void purge(int flags) {
  note("purge with flags %d", flags);
  ++purges_begun;
  require_success("purge", rd_kafka_purge(producer, flags));
  ++purges_ended;
}

/// One callback at a time makes calls, so that their messages have an order.
static struct {
  pthread_mutex_t mutex;
  dice random;
  int32_t next_id;
} callbacks = {.mutex = PTHREAD_MUTEX_INITIALIZER, .next_id = SENDERS_MAX * MESSAGES_EACH};

static void call_from_callback(void) {
  if (!plan.calls_from_callbacks || pthread_mutex_trylock(&callbacks.mutex) != 0) return;
  const int call = senders_at_work > 0 ? below(&callbacks.random, 100) : 100;
  if (call < 10 && callbacks.next_id < MESSAGES_MAX) {
    const int32_t id = callbacks.next_id++;
    note("a callback sends message %d", id);
    purges_before[id] = purges_ended;
    enter_call(id);
    enter_result(id, send_numbered(producer, below(&callbacks.random, cluster.partitions), id, 30));
  } else if (call < 13) {
    idle_ms(below(&callbacks.random, 80));
  } else if (call < 15 && plan.purges) {
    purge(RD_KAFKA_PURGE_F_QUEUE);
  } else if (call < 25) {
    rd_kafka_outq_len(producer);
  }
  pthread_mutex_unlock(&callbacks.mutex);
}

static void on_report(rd_kafka_t* client, const rd_kafka_message_t* message, void* unused) {
  enter_report(client, message, unused);
  const bool is_purged = message->err == ERR(_PURGE_QUEUE) || message->err == ERR(_PURGE_INFLIGHT);
  REQUIRE(!is_purged || purges_begun > purges_before[id_of(message)], "a purge takes no later message", "message %d",
          id_of(message));
  call_from_callback();
}

static void on_error(rd_kafka_t* client, int code, const char* reason, void* unused) {
  (void)client, (void)code, (void)reason, (void)unused;
  call_from_callback();
}

static void serve(int timeout_ms) {
  if (!plan.uses_events) {
    rd_kafka_poll(producer, timeout_ms);
    return;
  }
  rd_kafka_event_t* const event = rd_kafka_queue_poll(main_queue, timeout_ms);
  if (rd_kafka_event_type(event) == RD_KAFKA_EVENT_DR) {
    for (const rd_kafka_message_t* message; (message = rd_kafka_event_message_next(event));)
      on_report(producer, message, NULL);
  }
  if (rd_kafka_event_type(event) == RD_KAFKA_EVENT_STATS) keep_statistics(&newest, rd_kafka_event_stats(event));
  if (event) rd_kafka_event_destroy(event);
}

static void serve_for(int milliseconds) {
  for (const int64_t end = now_ms() + milliseconds; now_ms() < end;) serve(20);
}

static int32_t by_first_byte(const rd_kafka_topic_t* topic, const void* key, size_t size, int32_t partitions,
                             void* of_topic, void* of_message) {
  (void)topic, (void)of_topic, (void)of_message;
  REQUIRE(key || !plan.is_sticky, "sticky partitioning keeps messages without a key from the partitioner", "null key");
  return size > 0 ? *(const unsigned char*)key % partitions : 0;
}

static rd_kafka_topic_t* open_topic(dice* random) {
  rd_kafka_topic_conf_t* conf = NULL;
  if (chance(random, 60)) {
    // Without a handle that is held, these settings may take effect: they must not make a message fail sooner.
    char timeout[20];
    snprintf(timeout, sizeof timeout, "%d", held_topic ? 200 : plan.timeout_ms + 100 * below(random, 3));
    conf = rd_kafka_default_topic_conf_dup(producer);
    rd_kafka_topic_conf_set(conf, "message.timeout.ms", timeout, NULL, 0);
    rd_kafka_topic_conf_set(conf, "compression.codec", ONE_OF(random, word, "inherit", "none", "lz4"), NULL, 0);
  }
  rd_kafka_topic_t* const topic = rd_kafka_topic_new(producer, TOPIC, conf);
  REQUIRE(topic, "a valid call succeeds", "topic_new: %s", rd_kafka_err2name(rd_kafka_last_error()));
  REQUIRE(!held_topic || topic == held_topic, "a topic has one handle", "topic_new returns another");
  return topic;
}

typedef enum { BY_NAME, COPIED, GIVEN_AWAY, AS_BATCH } way_to_send;

static rd_kafka_resp_err_t try_to_send(way_to_send way, rd_kafka_topic_t* topic, rd_kafka_message_t message) {
  if (way == BY_NAME) {
    return rd_kafka_producev(producer, RD_KAFKA_V_TOPIC(TOPIC), RD_KAFKA_V_PARTITION(message.partition),
                             RD_KAFKA_V_VALUE(message.payload, message.len), RD_KAFKA_V_HEADER("name", "value", -1),
                             RD_KAFKA_V_KEY(message.key, message.key_len), RD_KAFKA_V_OPAQUE(message._private),
                             RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY), RD_KAFKA_V_END);
  }
  if (way == AS_BATCH) {
    rd_kafka_produce_batch(topic, message.partition, RD_KAFKA_MSG_F_COPY, &message, 1);
    return message.err;
  }
  const int flags = way == COPIED ? RD_KAFKA_MSG_F_COPY | RD_KAFKA_MSG_F_BLOCK : RD_KAFKA_MSG_F_FREE;
  return rd_kafka_produce(topic, message.partition, flags, message.payload, message.len, message.key, message.key_len,
                          message._private) == 0
             ? ERR(NO_ERROR)
             : rd_kafka_last_error();
}

static void send_one(dice* random, int32_t id) {
  const way_to_send way = (way_to_send)below(random, 4);
  rd_kafka_topic_t* const topic = way == BY_NAME ? NULL : open_topic(random);
  uint64_t key = roll(random);
  rd_kafka_message_t message = {.partition = RD_KAFKA_PARTITION_UA, ._private = (void*)(intptr_t)id};
  if (chance(random, 60))
    message.partition = chance(random, 2) ? cluster.partitions : below(random, cluster.partitions);
  if (chance(random, 50)) message.key = &key, message.key_len = (size_t)between(random, 1, sizeof key);
  message.len = ONE_OF(random, size_t, 4, 30, 30, plan.compresses_slowly ? PAYLOAD_MAX : 700);
  message.payload = malloc(message.len);
  fill_payload(message.payload, message.len, id);
  has_fixed_partition[id] = message.key || message.partition != RD_KAFKA_PARTITION_UA;

  purges_before[id] = purges_ended;
  enter_call(id);
  rd_kafka_resp_err_t code;
  while ((code = try_to_send(way, topic, message)) == ERR(_QUEUE_FULL)) serve(20);
  enter_result(id, code);
  const int accepted = messages_accepted, waiting = accepted - messages_reported;
  REQUIRE(waiting <= plan.queue_limit, "queue.buffering.max.messages is a limit", "%d messages wait", waiting);
  if (code || way != GIVEN_AWAY) free(message.payload);
  if (topic) rd_kafka_topic_destroy(topic);
}

typedef struct {
  pthread_t thread;
  dice random;
  int32_t first_id;
} sender;

static void flush_until(const sender* self, int32_t next_id, int timeout_ms) {
  const rd_kafka_resp_err_t code = injected_bug == PREMATURE ? ERR(NO_ERROR) : rd_kafka_flush(producer, timeout_ms);
  note("flush before message %d: %s", next_id, rd_kafka_err2name(code));
  for (int32_t id = self->first_id; !code && id < next_id; ++id)
    REQUIRE(ledger[id].has_outcome, "a flush that succeeds has served all reports", "message %d has none", id);
}

static void* send_messages(void* argument) {
  sender* const self = argument;
  dice* const random = &self->random;
  int32_t id = self->first_id;
  for (int steps = between(random, 10, 35); steps > 0; --steps) {
    const int step = below(random, 100);
    if (step < 55) {
      const int count = between(random, 1, 10);
      note("send messages %d to %d", id, id + count - 1);
      for (const int32_t end = id + count; id < end; ++id) send_one(random, id);
      if (injected_bug == PREMATURE) flush_until(self, id, 0);
    } else if (step < (plan.purges ? 80 : 90)) {
      serve_for(below(random, plan.has_faults ? 150 : 20));
    } else if (step < (plan.purges ? 87 : 97)) {
      flush_until(self, id, ONE_OF(random, int, 0, 20, 200));
    } else if (plan.purges) {
      purge(RD_KAFKA_PURGE_F_QUEUE | (chance(random, 50) ? RD_KAFKA_PURGE_F_INFLIGHT : 0));
    }
  }
  --senders_at_work;
  return NULL;
}

static void cause_fault(dice* random) {
  const int fault = below(random, 100), outage_ms = between(random, 100, 1200);
  if (fault < 35) {
    const int broker = chance(random, 50) ? ALL_BROKERS : between(random, 1, cluster.brokers);
    ++attempts_lost;
    set_broker_down(broker);
    serve_for(outage_ms);
    set_broker_up(broker);
  } else if (fault < 55) {
    const int partition = below(random, cluster.partitions);
    attempts_lost = MANY;  // until the client has new metadata
    set_leader(partition, NO_LEADER);
    serve_for(outage_ms);
    set_leader(partition, between(random, 1, cluster.brokers));
  } else if (fault < 65) {
    attempts_lost = MANY;
    move_a_leader(random);
  } else if (fault < 75) {
    delay_a_broker(random);
  } else if (fault < 95) {
    ++attempts_lost;
    push_passing_error(random, ONE_OF(random, int, API_PRODUCE, API_PRODUCE, API_METADATA, API_INIT_PRODUCER_ID));
  } else {
    has_rejection = true;
    push_error(API_PRODUCE, ERR(TOPIC_AUTHORIZATION_FAILED));
  }
  serve_for(below(random, 150));
}

static rd_kafka_conf_t* plan_settings(dice* random) {
  plan.has_faults = chance(random, 80);
  plan.is_idempotent = chance(random, 50);
  plan.uses_events = chance(random, 30);
  plan.purges = chance(random, 15);
  plan.has_partitioner = chance(random, 25);
  plan.is_sticky = chance(random, 70);
  plan.retries = chance(random, 40) ? between(random, plan.is_idempotent, 3) : MANY;
  plan.timeout_ms = chance(random, 35) ? between(random, 400, 900) : LONG_TIMEOUT_MS;
  plan.queue_limit = ONE_OF(random, int, 8, 50, 100000, 100000);
  callbacks.random = (dice){~random->state};
  plan.calls_from_callbacks = chance(&callbacks.random, 40);
  plan.compresses_slowly = chance(&callbacks.random, 70) && plan.purges;

  rd_kafka_conf_t* const conf = quiet_conf();
  rd_kafka_topic_conf_t* const topic_conf = rd_kafka_topic_conf_new();
  if (plan.has_partitioner) rd_kafka_topic_conf_set_partitioner_cb(topic_conf, by_first_byte);
  rd_kafka_conf_set_default_topic_conf(conf, topic_conf);
  // The others choose at random where the key's partition has no leader.
  if (!plan.has_partitioner) set(conf, "partitioner", "%s", ONE_OF(random, word, "consistent", "murmur2", "fnv1a"));
  set_flag(conf, "enable.idempotence", plan.is_idempotent);
  if (!plan.is_idempotent) set(conf, "acks", "%s", ONE_OF(random, word, "1", "all"));
  set(conf, "retries", "%d", plan.retries);
  set(conf, "message.timeout.ms", "%d", plan.timeout_ms);
  set(conf, "queue.buffering.max.messages", "%d", plan.queue_limit);
  set(conf, "sticky.partitioning.linger.ms", "%d", plan.is_sticky ? 10 : 0);
  set(conf, "linger.ms", "%d", ONE_OF(random, int, 0, 5, 50));
  set(conf, "batch.num.messages", "%d", ONE_OF(random, int, 3, 20, 10000));
  set(conf, "max.in.flight", "%d", ONE_OF(random, int, 1, 5, 5));
  set(conf, "compression.type", "%s", ONE_OF(random, word, "none", "none", "lz4", "snappy"));
  if (plan.compresses_slowly) set(conf, "compression.type", "gzip");
  set(conf, "statistics.interval.ms", "200");
  note("reports come as %s", plan.uses_events ? "events" : "callbacks");
  if (plan.uses_events) {
    rd_kafka_conf_set_events(conf, RD_KAFKA_EVENT_DR | RD_KAFKA_EVENT_STATS);
  } else {
    rd_kafka_conf_set_dr_msg_cb(conf, on_report);
    rd_kafka_conf_set_error_cb(conf, on_error);
    watch_statistics(conf, &newest);
  }
  return conf;
}

static bool may_run_out_of_retries(void) {
  // A request also fails when the timeout of its oldest message ends.
  return plan.retries < MANY && (attempts_lost > plan.retries || plan.timeout_ms < LONG_TIMEOUT_MS);
}

static void judge_failure(int id, const sent_message* sent) {
  const char* const name = rd_kafka_err2name(sent->code);
  REQUIRE(sent->status != RD_KAFKA_MSG_STATUS_PERSISTED, "a report is true", "message %d: persisted and %s", id, name);
  // librdkafka forgets an earlier attempt without a response when a later one is rejected.
  REQUIRE(is_reference || sent->status != RD_KAFKA_MSG_STATUS_NOT_PERSISTED || sent->copies == 0, "a report is true",
          "message %d is in the log, but not persisted: %s", id, name);
  if (sent->code == ERR(_UNKNOWN_PARTITION)) return;
  if (plan.purges && (sent->code == ERR(_PURGE_QUEUE) || sent->code == ERR(_PURGE_INFLIGHT))) return;
  if (has_rejection && sent->code == ERR(TOPIC_AUTHORIZATION_FAILED)) return;
  // After a gap in the sequence, a message that may have been written cannot be sent again without the risk of a copy.
  const bool may_have_gap = plan.is_idempotent && (has_rejection || plan.purges || plan.timeout_ms < LONG_TIMEOUT_MS);
  if (may_have_gap && (sent->status == RD_KAFKA_MSG_STATUS_POSSIBLY_PERSISTED || (is_reference && has_rejection)))
    return;
  if (may_run_out_of_retries()) return;
  REQUIRE(sent->code == ERR(_MSG_TIMED_OUT), "no message fails while it has retries left",
          "message %d fails with %s; at most %d attempts have failed", id, name, attempts_lost);
  REQUIRE(sent->waited_ms >= plan.timeout_ms * 9 / 10, "no message times out before message.timeout.ms",
          "message %d does after %ld of %d ms", id, (long)sent->waited_ms, plan.timeout_ms);
}

static void judge_outcomes(void) {
  int delivered = 0, without_partition = 0;
  uint32_t partitions_digest = 0;
  for (int id = 0; id < MESSAGES_MAX; ++id) {
    const sent_message* const sent = &ledger[id];
    const bool is_from_callback = id >= SENDERS_MAX * MESSAGES_EACH;  // which cannot wait for room
    if (!sent->has_outcome || (is_from_callback && sent->code == ERR(_QUEUE_FULL))) continue;
    without_partition += sent->code == ERR(_UNKNOWN_PARTITION);
    if (sent->code) {
      judge_failure(id, sent);
      continue;
    }
    REQUIRE(sent->copies > 0 && sent->status == RD_KAFKA_MSG_STATUS_PERSISTED, "a report is true",
            "message %d is delivered with status %d, and %d times in the log", id, sent->status, sent->copies);
    delivered += !is_from_callback;
    if (has_fixed_partition[id]) partitions_digest = partitions_digest * 31 + (uint32_t)sent->partition;
  }
  if (plan.purges || has_rejection || plan.timeout_ms < LONG_TIMEOUT_MS || may_run_out_of_retries()) return;
  record("outcomes", "%d delivered, %d without a partition", delivered, without_partition);
  record("partitions of keys", "%08x", partitions_digest);
}

void run_producer(dice* random) {
  const int brokers = between(random, 1, 3);
  start_cluster(brokers, between(random, 1, 4));
  rd_kafka_conf_t* const conf = plan_settings(random);
  const bool starts_without_brokers = plan.has_faults && chance(random, 15);
  if (starts_without_brokers) set_broker_down(ALL_BROKERS);
  producer = new_client(RD_KAFKA_PRODUCER, conf);
  main_queue = rd_kafka_queue_get_main(producer);
  if (chance(random, 40)) held_topic = rd_kafka_topic_new(producer, TOPIC, NULL);

  expect("calls of a producer return");
  sender senders[SENDERS_MAX];
  const int count = senders_at_work = between(random, 1, SENDERS_MAX);
  for (int at = 0; at < count; ++at) {
    senders[at] = (sender){.random = split(random), .first_id = at * MESSAGES_EACH};
    pthread_create(&senders[at].thread, NULL, send_messages, &senders[at]);
  }
  serve_for(below(random, 600));
  if (starts_without_brokers) set_broker_up(ALL_BROKERS);
  for (int faults = plan.has_faults ? between(random, 1, 3) : 0; faults > 0; --faults) cause_fault(random);
  heal_cluster();
  while (senders_at_work > 0) serve(20);
  for (int at = 0; at < count; ++at) pthread_join(senders[at].thread, NULL);

  expect("each message gets a report");
  while (rd_kafka_outq_len(producer) > 0) serve(20);
  const rd_kafka_resp_err_t fatal = rd_kafka_fatal_error(producer, NULL, 0);
  REQUIRE(!fatal || is_reference, "faults that pass are not fatal", "%s", rd_kafka_err2name(fatal));
  expect("statistics count no message after the last report");
  for (const int seen = newest.count; newest.count == seen || number_in_statistics(&newest, "msg_cnt") != 0 ||
                                      number_in_statistics(&newest, "msg_size") != 0;)
    serve(50);
  await_push();
  expect("destroy returns");
  if (held_topic) rd_kafka_topic_destroy(held_topic);
  rd_kafka_queue_destroy(main_queue);
  rd_kafka_destroy(producer);
  compare_with_log(plan.is_idempotent);
  if (!fatal) judge_outcomes();
}
