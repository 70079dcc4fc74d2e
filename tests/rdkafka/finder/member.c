// SPDX-License-Identifier: Apache-2.0
#include "member.h"

#include <stdlib.h>
#include <string.h>

#include "faults.h"
#include "injection.h"

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
/// Guarded by the mutex, as is each member's history.
static const member* owners[GROUP_PARTITIONS];
static atomic_bool is_read[GROUP_PARTITIONS][GROUP_MESSAGES_MAX];

int64_t count_unread(int partition, int64_t first, int64_t end) {
  int64_t count = 0;
  for (int64_t offset = first; offset < end; ++offset)
    count += offset >= GROUP_MESSAGES_MAX || !is_read[partition][offset];
  return count;
}

static void claim(const member* self, partition_set partitions) {
  pthread_mutex_lock(&mutex);
  EACH_PARTITION(partition, partitions) {
    REQUIRE(!owners[partition] || longest_stall_ms() > SESSION_TIMEOUT_MS / 4, "a partition has one owner",
            "member %d gets partition %d of member %d", self->number, partition, owners[partition]->number);
    owners[partition] = self;
  }
  pthread_mutex_unlock(&mutex);
}

static void release(const member* self, partition_set partitions) {
  pthread_mutex_lock(&mutex);
  EACH_PARTITION(partition, partitions) {
    if (owners[partition] == self) owners[partition] = NULL;
  }
  pthread_mutex_unlock(&mutex);
}

static void add_to_history(member* self, char sign, int count) {
  pthread_mutex_lock(&mutex);
  char* end = strchr(self->history, 0);
  if (end > self->history && end[-2] == sign) count += end[-1] - '0', end -= 2;
  if (count > 0 && end + 2 < self->history + sizeof self->history)
    end[0] = sign, end[1] = (char)('0' + count), end[2] = 0;
  pthread_mutex_unlock(&mutex);
}

void record_rebalances(member* self) {
  pthread_mutex_lock(&mutex);
  record("rebalances", "member %d: %s", self->number, self->history);
  self->history[0] = 0;
  pthread_mutex_unlock(&mutex);
}

/// For callbacks: the polling thread has then handled every message that a poll has returned.
static void require_received(const member* self, const partition_list* offsets, const char* invariant) {
  for (const rd_kafka_topic_partition_t* one = offsets->elems; one < offsets->elems + offsets->cnt; ++one) {
    REQUIRE(one->offset <= 0 || injected_bug == LOST || count_unread(one->partition, one->offset - 1, one->offset) == 0,
            invariant, "member %d is at %ld in partition %d", self->number, (long)one->offset, one->partition);
  }
}

static void seek_back(member* self, partition_list* list) {
  for (rd_kafka_topic_partition_t* one = list->elems; one < list->elems + list->cnt; ++one) {
    one->offset = below(&self->random, 20);
    while (count_unread(one->partition, 0, one->offset) > 0) --one->offset;
    note("member %d seeks partition %d to %ld", self->number, one->partition, (long)one->offset);
    self->next[one->partition] = 0;
  }
  code_of(rd_kafka_seek_partitions(self->client, list, FOREVER_MS));
}

/// Results are not checked, because the partitions may be on their way to another member.
static void call_from_callback(member* self) {
  while (self->calls_from_callbacks && chance(&self->random, 45)) {
    partition_list* const list = list_of((partition_set)roll(&self->random), RD_KAFKA_OFFSET_INVALID);
    const int call = below(&self->random, 100);
    if (call < 35) {
      note("member %d commits in a callback: %s", self->number,
           rd_kafka_err2name(rd_kafka_commit(self->client, NULL, call < 15 || self->must_keep_polling)));
    } else if (call < 55) {
      seek_back(self, list);
    } else if (call < 65) {
      note("member %d pauses and resumes %#x", self->number, set_of(list));
      rd_kafka_pause_partitions(self->client, list);
      rd_kafka_resume_partitions(self->client, list);
    } else if (call < 90) {
      rd_kafka_position(self->client, list);
      require_received(self, list, "the position follows the last message");
    } else {
      idle_ms(below(&self->random, 250));
    }
    rd_kafka_topic_partition_list_destroy(list);
  }
}

static void on_commit(rd_kafka_t* client, rd_kafka_resp_err_t code, partition_list* offsets, void* opaque) {
  (void)client, (void)code;
  if (offsets) require_received(opaque, offsets, "only received messages are committed");
  call_from_callback(opaque);
}

static void on_error(rd_kafka_t* client, int code, const char* reason, void* opaque) {
  (void)client, (void)code, (void)reason;
  call_from_callback(opaque);
}

static void* answer(void* argument) {
  member* const self = argument;
  const rd_kafka_resp_err_t what = self->asked;
  partition_list* const list = self->asked_for;
  const partition_set partitions = set_of(list);
  idle_ms(self->answer_delay_ms);
  if (what == ERR(_REVOKE_PARTITIONS)) {
    if (!self->plan.commits_automatically)
      note("member %d commits: %s", self->number, rd_kafka_err2name(rd_kafka_commit(self->client, NULL, 0)));
    release(self, partitions);
    self->owned &= ~partitions;
  }
  note("member %d answers", self->number);
  self->owes_answer = false;
  const rd_kafka_resp_err_t code = apply_rebalance(self->client, what, list);
  if (!self->is_closing) require_success("the answer to a rebalance", code);
  if (what == ERR(_REVOKE_PARTITIONS)) self->readable &= ~partitions;
  rd_kafka_topic_partition_list_destroy(list);
  return NULL;
}

static void await_answerer(member* self) {
  if (self->has_answerer) pthread_join(self->answerer, NULL);
  self->has_answerer = false;
}

static void on_rebalance(rd_kafka_t* client, rd_kafka_resp_err_t what, partition_list* list, void* opaque) {
  member* const self = opaque;
  const partition_set partitions = set_of(list);
  const bool assigns = what == ERR(_ASSIGN_PARTITIONS);
  note("member %d: %s %#x", self->number, rd_kafka_err2name(what), partitions);
  REQUIRE(pthread_equal(pthread_self(), self->poller), "callbacks run on the thread that polls",
          "a rebalance does not");
  REQUIRE(!self->owes_answer || self->is_closing, "a rebalance waits for the answer to the one before", "member %d",
          self->number);
  await_answerer(self);
  if (!self->is_closing) {
    const partition_set found = assignment_of(client), owned = self->owned;
    REQUIRE(found == owned, "the assignment is what the calls made it", "%#x, not %#x", found, owned);
    REQUIRE(assigns ? !(partitions & owned) : !(partitions & ~owned), "assignments and revocations alternate",
            "member %d has %#x", self->number, owned);
    if (assigns) claim(self, partitions);
  }
  if (assigns) {
    self->owned |= partitions;
    self->readable |= partitions;
    EACH_PARTITION(partition, partitions) self->next[partition] = 0;
  }
  add_to_history(self, assigns ? '+' : '-', list->cnt);
  ++self->rebalances;

  self->owes_answer = true;
  call_from_callback(self);
  self->asked = what;
  self->asked_for = rd_kafka_topic_partition_list_copy(list);
  self->answer_delay_ms = ONE_OF(&self->random, int, 0, 0, 20, 150);
  if (self->plan.style == FROM_OTHER_THREAD) {
    self->has_answerer = pthread_create(&self->answerer, NULL, answer, self) == 0;
    return;
  }
  if (self->plan.poll_interval_ms && self->rebalances == 1) {
    const int64_t start = now_ms();
    idle_ms(self->plan.poll_interval_ms + 700);
    self->last_poll_ms += now_ms() - start;
  }
  answer(self);
  call_from_callback(self);
}

static int on_statistics(rd_kafka_t* client, char* json, size_t size, void* opaque) {
  (void)client, (void)size;
  keep_statistics(&((member*)opaque)->newest, json);
  return 0;
}

static void receive(member* self, const rd_kafka_message_t* message, partition_set readable_before) {
  if (message->err) {
    note("member %d: %s", self->number, rd_kafka_message_errstr(message));
    REQUIRE(message->err != ERR(_MAX_POLL_EXCEEDED) || self->longest_gap_ms > self->plan.poll_interval_ms / 2,
            "time inside a poll does not count for max.poll.interval.ms", "polls were at most %ld ms apart",
            (long)self->longest_gap_ms);
    return;
  }
  REQUIRE(self->plan.style == NO_CALLBACK || (readable_before | self->readable) >> message->partition & 1U,
          "only assigned partitions deliver", "member %d gets partition %d", self->number, message->partition);
  REQUIRE(id_of(message) == message->offset, "a message has its payload", "offset %ld", (long)message->offset);
  for (int copies = injected_copies(message); copies > 0; --copies) {
    // Without a callback, the member does not know when an assignment begins.
    REQUIRE(self->plan.style == NO_CALLBACK || message->offset >= self->next[message->partition],
            "a message comes once per assignment", "member %d gets offset %ld of partition %d again", self->number,
            (long)message->offset, message->partition);
    self->next[message->partition] = message->offset + 1;
    is_read[message->partition][message->offset] = true;
  }
}

static void poll_event(member* self) {
  rd_kafka_event_t* const event = rd_kafka_queue_poll(self->queue, 50);
  if (!event) return;
  if (rd_kafka_event_type(event) == RD_KAFKA_EVENT_FETCH) {
    receive(self, rd_kafka_event_message_next(event), 0);
  } else if (rd_kafka_event_type(event) == RD_KAFKA_EVENT_STATS) {
    keep_statistics(&self->newest, rd_kafka_event_stats(event));
  } else if (rd_kafka_event_type(event) == RD_KAFKA_EVENT_REBALANCE) {
    on_rebalance(self->client, rd_kafka_event_error(event), rd_kafka_event_topic_partition_list(event), self);
  }
  rd_kafka_event_destroy(event);
}

static void poll_message(member* self) {
  const partition_set readable = self->readable;
  rd_kafka_message_t* batch[GROUP_BATCH_MAX];
  const ssize_t size = self->batch_size > 1
                           ? rd_kafka_consume_batch_queue(self->queue, 50, batch, (size_t)self->batch_size)
                           : (batch[0] = rd_kafka_consumer_poll(self->client, 50)) != NULL;
  const int64_t now = now_ms();
  if (now - self->last_poll_ms > self->longest_gap_ms) self->longest_gap_ms = now - self->last_poll_ms;
  self->last_poll_ms = now;
  for (ssize_t at = 0; at < size; ++at) {
    receive(self, batch[at], readable);
    rd_kafka_message_destroy(batch[at]);
  }
}

static void close_member(member* self) {
  note("member %d closes", self->number);
  self->is_closing = true;
  // librdkafka does not wait for the answer to a rebalance that began before the close.
  const partition_set held = self->plan.style != NO_CALLBACK && self->is_group_stable ? assignment_of(self->client) : 0;
  release(self, all_partitions());
  if (self->plan.style == AS_EVENT) {
    require_success("consumer_close_queue", code_of(rd_kafka_consumer_close_queue(self->client, self->queue)));
    while (!rd_kafka_consumer_closed(self->client)) poll_event(self);
  } else {
    require_success("consumer_close", rd_kafka_consumer_close(self->client));
  }
  REQUIRE(!(held & self->owned), "close revokes the partitions and waits for the answer", "member %d still has %#x",
          self->number, held & self->owned);
  await_answerer(self);
}

static void* run_member(void* argument) {
  member* const self = argument;
  pthread_mutex_lock(&mutex);  // until `poller` is set
  pthread_mutex_unlock(&mutex);
  self->last_poll_ms = now_ms();
  subscribe_to(self->client, self->plan.topic);
  while (!self->must_close) self->plan.style == AS_EVENT ? poll_event(self) : poll_message(self);
  close_member(self);
  return NULL;
}

member* start_member(dice* random, member_plan plan) {
  static int members_started;
  member* const self = calloc(1, sizeof *self);
  self->plan = plan;
  self->number = ++members_started;
  self->random = split(random);
  self->calls_from_callbacks = chance(&self->random, 60) && !plan.poll_interval_ms;
  // librdkafka runs callbacks while a batch call holds messages, which these checks cannot follow.
  self->batch_size = chance(&self->random, 30) && plan.style != AS_EVENT && !is_reference ? GROUP_BATCH_MAX : 1;
  note("member %d starts, polls up to %d messages, and answers %s", self->number, self->batch_size,
       (word[]){"no rebalance", "in the callback", "from another thread", "events"}[plan.style]);
  rd_kafka_conf_t* const conf = consumer_conf(plan.protocol);
  set_flag(conf, "enable.auto.commit", plan.commits_automatically);
  set(conf, "auto.commit.interval.ms", "%d", ONE_OF(random, int, 50, FOREVER_MS));
  set(conf, "fetch.wait.max.ms", "100");
  set(conf, "topic.metadata.refresh.interval.ms", "%d", METADATA_REFRESH_MS);
  set(conf, "statistics.interval.ms", "100");
  if (plan.poll_interval_ms) set(conf, "max.poll.interval.ms", "%d", plan.poll_interval_ms);
  if (plan.protocol != CONSUMER_PROTOCOL)
    set(conf, "session.timeout.ms", "%d", plan.poll_interval_ms ? plan.poll_interval_ms : SESSION_TIMEOUT_MS);
  rd_kafka_conf_set_opaque(conf, self);
  if (plan.style == AS_EVENT) {
    rd_kafka_conf_set_events(conf, RD_KAFKA_EVENT_REBALANCE | RD_KAFKA_EVENT_STATS);
  } else {
    rd_kafka_conf_set_stats_cb(conf, on_statistics);
    rd_kafka_conf_set_offset_commit_cb(conf, on_commit);
    rd_kafka_conf_set_error_cb(conf, on_error);
    if (plan.style != NO_CALLBACK) rd_kafka_conf_set_rebalance_cb(conf, on_rebalance);
  }
  self->client = new_client(RD_KAFKA_CONSUMER, conf);
  rd_kafka_poll_set_consumer(self->client);
  self->queue = rd_kafka_queue_get_consumer(self->client);
  pthread_mutex_lock(&mutex);
  pthread_create(&self->poller, NULL, run_member, self);
  pthread_mutex_unlock(&mutex);
  return self;
}

void stop_member(member* self, bool is_group_stable) {
  self->is_group_stable = is_group_stable;
  expect("close returns");
  self->must_close = true;
  pthread_join(self->poller, NULL);
  expect("destroy returns");
  rd_kafka_queue_destroy(self->queue);
  rd_kafka_destroy(self->client);
  drop_statistics(&self->newest);
  free(self);
}
