// SPDX-License-Identifier: Apache-2.0
// A process forks while its clients work. The child destroys what it has inherited, and sends with a client of its own.
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "families.h"
#include "ledger.h"

// The child of a process with threads cannot start threads under the thread sanitizer, and may find the address
// sanitizer's locks taken. There the parent runs alone.
#ifdef FINDER_SANITIZED
static const bool can_fork = false;
#else
static const bool can_fork = true;
#endif

static rd_kafka_t *producer, *consumer;
static int32_t next_id;

static rd_kafka_t* new_producer(dice* random) {
  rd_kafka_conf_t* const conf = quiet_conf();
  set(conf, "linger.ms", "%d", ONE_OF(random, int, 0, 100));
  set(conf, "max.in.flight", "1");
  rd_kafka_conf_set_dr_msg_cb(conf, enter_report);
  return new_client(RD_KAFKA_PRODUCER, conf);
}

static void send_some(rd_kafka_t* through, int partition, int count) {
  for (const int32_t end = next_id + count; next_id < end; ++next_id) {
    enter_call(next_id);
    enter_result(next_id, send_numbered(through, partition, next_id, 20));
  }
}

static _Noreturn void run_child(dice* random, int count) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  // librdkafka may wait for a lock or a thread of the parent here.
  if (chance(random, 70) && !is_reference) {
    note("the child destroys the inherited clients");
    rd_kafka_destroy(producer);
    if (consumer) rd_kafka_destroy(consumer);
  }
  note("the child sends %d messages", count);
  rd_kafka_t* const own = new_producer(random);
  const int32_t first_id = next_id;
  send_some(own, 1, count);
  require_success("flush in the child", rd_kafka_flush(own, FOREVER_MS));
  for (int32_t id = first_id; id < next_id; ++id)
    REQUIRE(ledger[id].has_outcome && !ledger[id].code, "a child's own client delivers", "message %d", id);
  rd_kafka_destroy(own);
  _exit(0);
}

static void fork_child(dice random, int count) {
  expect("a child after fork ends");
  const pid_t child = fork();
  REQUIRE(child >= 0, "the program can fork", "no process");
  if (child == 0) run_child(&random, count);
  int status = 0;
  waitpid(child, &status, 0);
  REQUIRE(status == 0, "a child after fork ends", "with status %d", status);
}

/// The parent writes to partition 0, its children to partition 1.
void run_fork(dice* random) {
  start_cluster(between(random, 1, 2), 2);
  producer = new_producer(random);
  if (chance(random, 50)) {
    consumer = new_client(RD_KAFKA_CONSUMER, consumer_conf((group_protocol)below(random, 3)));
    subscribe_to(consumer, TOPIC);
  }
  int sent_by_children = 0;
  for (int forks = between(random, 1, 3); forks > 0; --forks) {
    send_some(producer, 0, below(random, 20));
    rd_kafka_poll(producer, below(random, 150));
    const int count = between(random, 1, 10);
    if (can_fork) fork_child(split(random), count), sent_by_children += count;
  }
  send_some(producer, 0, 1);
  expect("the clients of a parent work after fork");
  require_success("flush", rd_kafka_flush(producer, FOREVER_MS));
  for (int missing = next_id + sent_by_children; consumer && missing > 0;) {
    rd_kafka_message_t* const message = rd_kafka_consumer_poll(consumer, 100);
    missing -= message && !message->err;
    if (message) rd_kafka_message_destroy(message);
  }
  expect("destroy returns");
  rd_kafka_destroy(producer);
  if (consumer) rd_kafka_destroy(consumer);

  logged log[100];
  const int of_parent = read_log(0, log, COUNT_OF(log)), of_children = read_log(1, log, COUNT_OF(log));
  REQUIRE(of_parent == next_id && of_children == sent_by_children, "after fork each message is written once",
          "%d of the parent's %d, %d of the children's %d", of_parent, next_id, of_children, sent_by_children);
}
