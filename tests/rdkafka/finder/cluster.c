// SPDX-License-Identifier: Apache-2.0
#include "cluster.h"

#include <stdlib.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cluster_orders.h"
#include "injection.h"
#include "journal.h"
#include "telemetry.h"

cluster_shape cluster;

static int orders;
static pid_t process;

void spawn_cluster(const char* library) {
  int ends[2];
  REQUIRE(socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) == 0, "the brokers run", "no socket");
  process = fork();
  REQUIRE(process >= 0, "the brokers run", "no process");
  if (process == 0) {
    dup2(ends[1], STDIN_FILENO);
    if (library) setenv("LD_LIBRARY_PATH", library, 1);
    execl("/proc/self/exe", "rdkafka_finder", "--serve", (char*)NULL);
    _exit(2);
  }
  close(ends[1]);
  orders = ends[0];
}

static size_t ask(order what, void* response, size_t capacity) {
  const ssize_t size = send(orders, &what, sizeof what, MSG_NOSIGNAL) < 0 ? -1 : recv(orders, response, capacity, 0);
  REQUIRE(size > 0, "the brokers run", "no response to order %d", what.kind);
  return (size_t)size;
}

static int64_t ask_number(order_kind kind, int first, int second, int third) {
  int64_t response = 0;
  ask((order){kind, {first, second, third}}, &response, sizeof response);
  return response;
}

void start_cluster(int brokers, int partitions) {
  cluster = (cluster_shape){.brokers = brokers, .partitions = partitions};
  ask((order){ORDER_START, {brokers, partitions}}, cluster.bootstrap_servers, sizeof cluster.bootstrap_servers - 1);
  note("%d brokers, %d partitions", brokers, partitions);
  start_telemetry();
}

void stop_cluster(void) {
  int status = 0;
  shutdown(orders, SHUT_RDWR);
  waitpid(process, &status, 0);
  REQUIRE(status == 0, "the brokers run", "their process ends with status %d", status);
}

void set_session_timeout(int milliseconds) {
  ask_number(ORDER_SESSION_TIMEOUT, milliseconds, 0, 0);
}

void set_broker_down(int broker) {
  note("broker %d goes down", broker);
  ask_number(ORDER_DOWN, broker, 0, 0);
}

void set_broker_up(int broker) {
  note("broker %d comes up", broker);
  ask_number(ORDER_UP, broker, 0, 0);
}

void set_latency(int broker, int milliseconds) {
  note("broker %d responds after %d ms", broker, milliseconds);
  ask_number(ORDER_LATENCY, broker, milliseconds, 0);
}

void set_leader(int partition, int broker) {
  note("partition %d gets leader %d", partition, broker);
  ask_number(ORDER_LEADER, partition, broker, 0);
}

void set_topic_unknown(bool is_unknown) {
  note("the topic is %s", is_unknown ? "unknown" : "known again");
  ask_number(ORDER_UNKNOWN, is_unknown, 0, 0);
}

void push_error(int api, rd_kafka_resp_err_t code) {
  note("the next request of API %d gets %s", api, rd_kafka_err2name(code));
  ask_number(ORDER_ERROR, api, code, 0);
}

void heal_cluster(void) {
  note("all faults end");
  ask_number(ORDER_HEAL, 0, 0, 0);
}

void append(int partition, int count, int size) {
  const int64_t end = ask_number(ORDER_APPEND, partition, count, size);
  note("partition %d gets %d messages of %d bytes, and ends at %ld", partition, count, size, (long)end);
}

int read_log(int partition, logged* into, int capacity) {
  // The last element stands for the end, so that no packet is empty.
  const int count =
      (int)(ask((order){ORDER_READ_LOG, {partition}}, into, (size_t)capacity * sizeof *into) / sizeof *into) - 1;
  return inject_into_log(partition, into, count);
}

int64_t committed_offset(int partition) {
  return inject_into_commit(partition, ask_number(ORDER_COMMITTED, partition, 0, 0));
}

void request_metrics(int interval_ms) {
  note("the brokers request metrics every %d ms", interval_ms);
  ask_number(ORDER_TELEMETRY, interval_ms, 0, 0);
}

int64_t count_requests(int api) {
  return ask_number(ORDER_REQUESTS, api, 0, 0);
}
