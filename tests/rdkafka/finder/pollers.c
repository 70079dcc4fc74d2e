// SPDX-License-Identifier: Apache-2.0
// Several threads poll one queue, of one or two consumers, while another pauses, resumes, seeks back and stores.
#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <time.h>
#include <unistd.h>

#include "clients.h"
#include "families.h"
#include "injection.h"

enum { POLLERS_MAX = 4, CONSUMERS_MAX = 2, MESSAGES_MAX = 6000 };

/// Consumer n reads partition n.
static rd_kafka_t* consumers[CONSUMERS_MAX];
static rd_kafka_queue_t* queue;
/// For each message: how often it has come, and how many seeks have gone back to it or before it.
static atomic_int reads[CONSUMERS_MAX][MESSAGES_MAX], seeks[CONSUMERS_MAX][MESSAGES_MAX];
static atomic_bool must_stop;
static atomic_int received;
static _Thread_local volatile sig_atomic_t is_timer_set;
/// The application's own lock. Its callback for new messages takes it, as one that signals a condition does.
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;

static void on_queue_event(rd_kafka_t* client, void* unused) {
  (void)client, (void)unused;
  pthread_mutex_lock(&mutex);
  pthread_mutex_unlock(&mutex);
}

/// Stands for a scheduler that takes the processor away at any instruction.
static void hold_up(int signal_number) {
  (void)signal_number;
  const int saved = errno;
  idle_us(2000);
  errno = saved;
  is_timer_set = false;
}

static timer_t timer_of_this_thread(void) {
  struct sigevent event = {.sigev_notify = SIGEV_THREAD_ID, .sigev_signo = SIGUSR1};
  event._sigev_un._tid = gettid();
  timer_t timer;
  REQUIRE(timer_create(CLOCK_MONOTONIC, &event, &timer) == 0, "the program has timers", "errno %d", errno);
  return timer;
}

/// While messages come, the thread is held up every few microseconds.
static void* poll_messages(void* unused) {
  const timer_t timer = timer_of_this_thread();
  while (!must_stop) {
    rd_kafka_message_t* const message = rd_kafka_consume_queue(queue, 50);
    if (!message) continue;
    if (!message->err) {
      REQUIRE(id_of(message) == message->offset, "a message has its payload", "offset %ld", (long)message->offset);
      const int times = reads[message->partition][message->offset] += injected_copies(message);
      REQUIRE(is_reference || times <= 1 + seeks[message->partition][message->offset], "only a seek repeats a message",
              "offset %ld of partition %d", (long)message->offset, message->partition);
      const int count = ++received;
      if (!is_timer_set) {
        is_timer_set = true;
        timer_settime(timer, 0, &(struct itimerspec){.it_value.tv_nsec = 10000 + count % 32 * 1000}, NULL);
      }
    }
    rd_kafka_message_destroy(message);
  }
  timer_delete(timer);
  return unused;
}

static int first_unread(int partition) {
  int offset = 0;
  while (offset < MESSAGES_MAX && reads[partition][offset] > 0) ++offset;
  return offset;
}

static void interfere(dice* random, int partition) {
  rd_kafka_t* const consumer = consumers[partition];
  const int step = below(random, 100), back = below(random, 200), reached = first_unread(partition);
  partition_list* const list = list_of(1U << partition, reached > back ? reached - back : 0);
  if (step < 70) {
    note("pause and resume partition %d near %d", partition, reached);
    set_paused(consumer, 1U << partition, true);
    set_paused(consumer, 1U << partition, false);
  } else if (step < 80 && reached > 0) {
    note("seek partition %d back to %ld", partition, (long)list->elems->offset);
    for (int64_t offset = list->elems->offset; offset < MESSAGES_MAX; ++offset) ++seeks[partition][offset];
    require_success("seek", code_of(rd_kafka_seek_partitions(consumer, list, FOREVER_MS)));
  } else {
    note("store an offset of partition %d under the application's lock", partition);
    pthread_mutex_lock(&mutex);
    idle_ms(back / 10);
    require_success("offsets_store", rd_kafka_offsets_store(consumer, list));
    pthread_mutex_unlock(&mutex);
  }
  rd_kafka_topic_partition_list_destroy(list);
}

static void open_consumer(dice* random, int partition) {
  rd_kafka_conf_t* const conf = consumer_conf(EAGER);
  set(conf, "enable.auto.offset.store", "false");
  set(conf, "fetch.wait.max.ms", "10");
  set(conf, "max.partition.fetch.bytes", "%d", ONE_OF(random, int, 16000, 1000000));
  set(conf, "queued.max.messages.kbytes", "%d", ONE_OF(random, int, 20, 65536));
  consumers[partition] = new_client(RD_KAFKA_CONSUMER, conf);
  rd_kafka_queue_t* const own = rd_kafka_queue_get_consumer(consumers[partition]);
  if (partition == 0) {
    queue = own;
  } else {
    rd_kafka_queue_forward(own, queue);
    rd_kafka_queue_destroy(own);
  }
  partition_list* const list = list_of(1U << partition, 0);
  require_success("assign", rd_kafka_assign(consumers[partition], list));
  rd_kafka_topic_partition_list_destroy(list);
}

void run_pollers(dice* random) {
  start_cluster(1, between(random, 1, CONSUMERS_MAX));
  sigaction(SIGUSR1, &(struct sigaction){.sa_handler = hold_up, .sa_flags = SA_RESTART}, NULL);
  const int end = between(random, MESSAGES_MAX / 2, MESSAGES_MAX), poller_count = between(random, 1, POLLERS_MAX);
  EACH_PARTITION(partition, all_partitions()) append(partition, end, 8);
  EACH_PARTITION(partition, all_partitions()) open_consumer(random, partition);
  if (chance(random, 40)) rd_kafka_queue_cb_event_enable(queue, on_queue_event, NULL);
  idle_ms(below(random, 200));

  note("%d threads poll", poller_count);
  pthread_t pollers[POLLERS_MAX];
  for (int at = 0; at < poller_count; ++at) pthread_create(&pollers[at], NULL, poll_messages, NULL);
  for (int steps = between(random, 0, 40); steps > 0; --steps) {
    expect("calls beside polling threads return");
    const int before = received;
    for (const int64_t until = now_ms() + 30; received == before && now_ms() < until;) idle_us(200);
    idle_us(below(random, 2000));
    interfere(random, below(random, cluster.partitions));
  }
  expect("partitions that share a queue are read to their ends");
  EACH_PARTITION(partition, all_partitions()) {
    while (reads[partition][end - 1] == 0) idle_ms(10);
  }
  must_stop = true;
  for (int at = 0; at < poller_count; ++at) pthread_join(pollers[at], NULL);
  EACH_PARTITION(partition, all_partitions()) {
    REQUIRE(first_unread(partition) == end, "polling threads skip no message", "offset %d of partition %d",
            first_unread(partition), partition);
  }

  expect("destroy returns");
  rd_kafka_queue_cb_event_enable(queue, NULL, NULL);
  for (int at = cluster.partitions - 1; at >= 0; --at) {
    rd_kafka_queue_t* const own = at == 0 ? queue : rd_kafka_queue_get_consumer(consumers[at]);
    rd_kafka_queue_forward(own, NULL);
    require_success("consumer_close", rd_kafka_consumer_close(consumers[at]));
    rd_kafka_queue_destroy(own);
  }
  for (int at = 0; at < cluster.partitions; ++at) rd_kafka_destroy(consumers[at]);
}
