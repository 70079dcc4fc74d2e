// SPDX-License-Identifier: Apache-2.0
// The process with the brokers.
#include <librdkafka/rdkafka_mock.h>
#include <string.h>
#include <sys/socket.h>

#include "clients.h"
#include "cluster_orders.h"

static rd_kafka_mock_cluster_t* mock;
static int32_t ends[PARTITIONS_MAX];
static bool lacks_leader[PARTITIONS_MAX];

static rd_kafka_t* own_client(rd_kafka_type_t type) {
  static rd_kafka_t* clients[2];
  if (clients[type]) return clients[type];
  rd_kafka_conf_t* const conf = quiet_conf();
  const char* const settings[2][3][2] = {
      [RD_KAFKA_PRODUCER] = {{"enable.idempotence", "true"}, {"batch.size", "16000"}, {"linger.ms", "100"}},
      [RD_KAFKA_CONSUMER] = {{"group.id", GROUP}, {"enable.auto.commit", "false"}, {"enable.partition.eof", "true"}}};
  for (int at = 0; at < 3; ++at) rd_kafka_conf_set(conf, settings[type][at][0], settings[type][at][1], NULL, 0);
  rd_kafka_conf_set(conf, "enable.metrics.push", "false", NULL, 0);
  return clients[type] = new_client(type, conf);
}

static void give_first_leader(int partition) {
  rd_kafka_mock_partition_set_leader(mock, TOPIC, partition, 1 + partition % cluster.brokers);
  lacks_leader[partition] = false;
}

static void start(int brokers, int partitions) {
  mock = rd_kafka_mock_cluster_new(new_client(RD_KAFKA_PRODUCER, quiet_conf()), brokers);
  REQUIRE(mock, "the brokers run", "no mock cluster");
  cluster = (cluster_shape){.brokers = brokers, .partitions = partitions};
  strncpy(cluster.bootstrap_servers, rd_kafka_mock_cluster_bootstraps(mock), sizeof cluster.bootstrap_servers - 1);
  rd_kafka_mock_group_initial_rebalance_delay_ms(mock, 0);
  rd_kafka_mock_set_group_consumer_heartbeat_interval_ms(mock, 100);
  rd_kafka_mock_set_group_consumer_session_timeout_ms(mock, FOREVER_MS);
  rd_kafka_mock_coordinator_set(mock, "group", GROUP, brokers);
  rd_kafka_mock_coordinator_set(mock, "transaction", TRANSACTIONAL_ID, brokers);
  rd_kafka_mock_topic_create(mock, TOPIC, partitions, brokers);
  for (int partition = 0; partition < partitions; ++partition) give_first_leader(partition);
}

static void heal(void) {
  enum { API_KEYS = 70 };
  for (int api = 0; api < API_KEYS; ++api) rd_kafka_mock_clear_request_errors(mock, (int16_t)api);
  rd_kafka_mock_broker_set_up(mock, ALL_BROKERS);
  rd_kafka_mock_broker_set_rtt(mock, ALL_BROKERS, 0);
  for (int partition = 0; partition < cluster.partitions; ++partition) {
    if (lacks_leader[partition]) give_first_leader(partition);
  }
}

/// A compressed batch whose header makes it large enough for a consumer's workers.
static void append_for_workers(int partition, int size) {
  static rd_kafka_t* producer;
  static char padding[64000], payload[PAYLOAD_MAX];
  if (!producer) {
    rd_kafka_conf_t* const conf = quiet_conf();
    rd_kafka_conf_set(conf, "enable.idempotence", "true", NULL, 0);
    rd_kafka_conf_set(conf, "enable.metrics.push", "false", NULL, 0);
    rd_kafka_conf_set(conf, "compression.type", "lz4", NULL, 0);
    producer = new_client(RD_KAFKA_PRODUCER, conf);
    fill_payload(padding, sizeof padding, 1);
  }
  fill_payload(payload, (size_t)size, ends[partition]++);
  const rd_kafka_resp_err_t code = rd_kafka_producev(
      producer, RD_KAFKA_V_TOPIC(TOPIC), RD_KAFKA_V_PARTITION(partition), RD_KAFKA_V_VALUE(payload, (size_t)size),
      RD_KAFKA_V_HEADER("padding", padding, (ssize_t)sizeof padding), RD_KAFKA_V_END);
  REQUIRE(!code, "the log can be filled", "%s", rd_kafka_err2name(code));
  rd_kafka_flush(producer, FOREVER_MS);
}

static int64_t append_messages(int partition, int count, int size) {
  rd_kafka_t* const producer = own_client(RD_KAFKA_PRODUCER);
  if (count > 0 && (count + partition) % 2 == 1) {
    append_for_workers(partition, size);
    --count;
  }
  while (count-- > 0) {
    const rd_kafka_resp_err_t code = send_numbered(producer, partition, ends[partition]++, size);
    REQUIRE(!code, "the log can be filled", "%s", rd_kafka_err2name(code));
  }
  rd_kafka_flush(producer, FOREVER_MS);
  return ends[partition];
}

static size_t read_messages(int partition, logged* into) {
  rd_kafka_t* const consumer = own_client(RD_KAFKA_CONSUMER);
  partition_list* const list = list_of(1U << partition, RD_KAFKA_OFFSET_BEGINNING);
  rd_kafka_assign(consumer, list);
  rd_kafka_topic_partition_list_destroy(list);
  size_t count = 0;
  for (bool is_at_end = false; !is_at_end;) {
    rd_kafka_message_t* const message = rd_kafka_consumer_poll(consumer, 1000);
    if (!message) continue;
    is_at_end = message->err == RD_KAFKA_RESP_ERR__PARTITION_EOF;
    REQUIRE(count < LOGGED_MAX, "the log can be read", "it has too many messages");
    if (!message->err || is_at_end) into[count++] = (logged){(int32_t)message->offset, is_at_end ? -1 : id_of(message)};
    rd_kafka_message_destroy(message);
  }
  rd_kafka_assign(consumer, NULL);
  return count;
}

static int64_t look_up_committed(int partition) {
  partition_list* const list = list_of(1U << partition, RD_KAFKA_OFFSET_INVALID);
  while (rd_kafka_committed(own_client(RD_KAFKA_CONSUMER), list, FOREVER_MS) || list->elems->err) idle_ms(20);
  const int64_t offset = list->elems->offset;
  rd_kafka_topic_partition_list_destroy(list);
  return offset;
}

static void subscribe_to_metrics(int interval_ms) {
  rd_kafka_mock_telemetry_set_requested_metrics(mock, (char*[]){"*"}, 1);
  rd_kafka_mock_telemetry_set_push_interval(mock, interval_ms);
  rd_kafka_mock_start_request_tracking(mock);
}

static int64_t count_tracked(int api) {
  size_t count = 0;
  rd_kafka_mock_request_t** const requests = rd_kafka_mock_get_requests(mock, &count);
  int64_t matching = 0;
  for (size_t at = 0; at < count; ++at) matching += rd_kafka_mock_request_api_key(requests[at]) == api;
  rd_kafka_mock_request_destroy_array(requests, count);
  return matching;
}

void serve_orders(int socket) {
  static logged log[LOGGED_MAX];
  for (order next; recv(socket, &next, sizeof next, 0) == (ssize_t)sizeof next;) {
    const int first = next.values[0], second = next.values[1];
    int64_t number = 0;
    const void* response = &number;
    size_t size = sizeof number;
    switch (next.kind) {
      case ORDER_START:
        start(first, second);
        response = cluster.bootstrap_servers;
        size = strlen(response);
        break;
      case ORDER_SESSION_TIMEOUT:
        rd_kafka_mock_set_group_consumer_session_timeout_ms(mock, first);
        break;
      case ORDER_DOWN:
        rd_kafka_mock_broker_set_down(mock, first);
        break;
      case ORDER_UP:
        rd_kafka_mock_broker_set_up(mock, first);
        break;
      case ORDER_LATENCY:
        rd_kafka_mock_broker_set_rtt(mock, first, second);
        break;
      case ORDER_LEADER:
        rd_kafka_mock_partition_set_leader(mock, TOPIC, first, second);
        lacks_leader[first] = second == NO_LEADER;
        break;
      case ORDER_UNKNOWN:
        rd_kafka_mock_topic_set_error(mock, TOPIC, first ? ERR(UNKNOWN_TOPIC_OR_PART) : ERR(NO_ERROR));
        break;
      case ORDER_ERROR:
        rd_kafka_mock_push_request_errors(mock, (int16_t)first, 1, (rd_kafka_resp_err_t)second);
        break;
      case ORDER_HEAL:
        heal();
        break;
      case ORDER_APPEND:
        number = append_messages(first, second, next.values[2]);
        break;
      case ORDER_READ_LOG:
        response = log;
        size = read_messages(first, log) * sizeof *log;
        break;
      case ORDER_COMMITTED:
        number = look_up_committed(first);
        break;
      case ORDER_TELEMETRY:
        subscribe_to_metrics(first);
        break;
      case ORDER_REQUESTS:
        number = count_tracked(first);
        break;
    }
    send(socket, response, size, MSG_NOSIGNAL);
  }
}
