// SPDX-License-Identifier: Apache-2.0
// The brokers of a seed. They run in a process of their own, on the mock cluster of asio-kafka whichever library is
// tested: both libraries meet the same brokers, and the heap of the tested process holds only clients.
// Clients in that process fill and read the log. Only the main thread may call these functions.
#pragma once

#include <librdkafka/rdkafka.h>
#include <stdbool.h>
#include <stdint.h>

#define TOPIC "events"
#define GROUP "readers"
#define TRANSACTIONAL_ID "writer"

enum { ALL_BROKERS = -1, NO_LEADER = -1 };

typedef struct {
  int brokers;  ///< numbered from 1; the last one is the coordinator
  int partitions;
  char bootstrap_servers[200];
} cluster_shape;
extern cluster_shape cluster;

/// A message in the log. Each payload begins with an id; that of an appended message is its offset.
typedef struct {
  int32_t offset, id;
} logged;

/// Call it before there are threads. `library` is the folder with the brokers' librdkafka.so.1, or null for this one.
void spawn_cluster(const char* library);
void start_cluster(int brokers, int partitions);
void stop_cluster(void);
/// For group.protocol=consumer, where the broker decides it. Without this call, sessions do not end.
void set_session_timeout(int milliseconds);

void set_broker_down(int broker);
void set_broker_up(int broker);
void set_latency(int broker, int milliseconds);
void set_leader(int partition, int broker);
/// Metadata responses call the topic unknown, as those of a lagging broker do.
void set_topic_unknown(bool is_unknown);
/// The next request of this API gets the error; _TRANSPORT closes its connection.
void push_error(int api, rd_kafka_resp_err_t code);
/// Ends all faults.
void heal_cluster(void);

/// Returns when the messages are in the log.
void append(int partition, int count, int size);
/// What a consumer with read_committed gets. Returns the number of messages.
int read_log(int partition, logged* into, int capacity);
int64_t committed_offset(int partition);

/// Subscribes to all client metrics, and starts to count requests.
void request_metrics(int interval_ms);
int64_t count_requests(int api);
