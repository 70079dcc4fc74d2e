// SPDX-License-Identifier: Apache-2.0
#include "clients.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "telemetry.h"

static void set_quietly(rd_kafka_conf_t* conf, const char* name, const char* value) {
  char why[300];
  REQUIRE(rd_kafka_conf_set(conf, name, value, why, sizeof why) == RD_KAFKA_CONF_OK, "settings are accepted", "%s",
          why);
}

static void log_as_note(const rd_kafka_t* client, int level, const char* facility, const char* text) {
  note("%s %d %s %s", client ? rd_kafka_name(client) : "", level, facility, text);
}

rd_kafka_conf_t* quiet_conf(void) {
  rd_kafka_conf_t* const conf = rd_kafka_conf_new();
  const char* const debug = getenv("FINDER_DEBUG");
  rd_kafka_conf_set_log_cb(conf, debug ? log_as_note : NULL);
  if (debug) set_quietly(conf, "debug", debug);
  if (cluster.brokers > 0) set_quietly(conf, "bootstrap.servers", cluster.bootstrap_servers);
  if (refuses_telemetry) set_quietly(conf, "enable.metrics.push", "false");
  set_quietly(conf, "reconnect.backoff.ms", "20");
  set_quietly(conf, "reconnect.backoff.max.ms", "100");
  set_quietly(conf, "retry.backoff.ms", "20");
  set_quietly(conf, "retry.backoff.max.ms", "100");
  set_quietly(conf, "topic.metadata.refresh.fast.interval.ms", "50");
  return conf;
}

void set(rd_kafka_conf_t* conf, const char* name, const char* format, ...) {
  char value[100];
  va_list values;
  va_start(values, format);
  vsnprintf(value, sizeof value, format, values);
  va_end(values);
  note("%s=%s", name, value);
  set_quietly(conf, name, value);
}

void set_flag(rd_kafka_conf_t* conf, const char* name, bool value) {
  set(conf, name, "%s", value ? "true" : "false");
}

rd_kafka_conf_t* consumer_conf(group_protocol protocol) {
  rd_kafka_conf_t* const conf = quiet_conf();
  set_quietly(conf, "group.id", GROUP);
  set_quietly(conf, "auto.offset.reset", "earliest");
  set_quietly(conf, "fetch.wait.max.ms", "50");
  set_quietly(conf, "fetch.error.backoff.ms", "20");
  set_quietly(conf, "fetch.queue.backoff.ms", "20");
  if (protocol == CONSUMER_PROTOCOL) {
    set(conf, "group.protocol", "consumer");
  } else {
    set(conf, "partition.assignment.strategy", protocol == EAGER ? "range,roundrobin" : "cooperative-sticky");
    set_quietly(conf, "heartbeat.interval.ms", "100");
    set_quietly(conf, "session.timeout.ms", "300000");
  }
  return conf;
}

rd_kafka_t* new_client(rd_kafka_type_t type, rd_kafka_conf_t* conf) {
  char why[300];
  rd_kafka_t* const client = rd_kafka_new(type, conf, why, sizeof why);
  REQUIRE(client, "settings are accepted", "%s", why);
  return client;
}

partition_set all_partitions(void) {
  return (partition_set)((1ULL << cluster.partitions) - 1);
}

int count_of(partition_set partitions) {
  return __builtin_popcount(partitions);
}

partition_list* list_of(partition_set partitions, int64_t offset) {
  partition_list* const list = rd_kafka_topic_partition_list_new(cluster.partitions);
  EACH_PARTITION(partition, partitions) rd_kafka_topic_partition_list_add(list, TOPIC, partition)->offset = offset;
  return list;
}

partition_set set_of(const partition_list* list) {
  partition_set partitions = 0;
  for (int at = 0; at < list->cnt; ++at) partitions |= 1U << list->elems[at].partition;
  return partitions;
}

partition_set assignment_of(rd_kafka_t* consumer) {
  partition_list* list = NULL;
  require_success("assignment", rd_kafka_assignment(consumer, &list));
  const partition_set partitions = set_of(list);
  rd_kafka_topic_partition_list_destroy(list);
  return partitions;
}

void subscribe_to(rd_kafka_t* consumer, const char* topic) {
  note("subscribe to %s", topic);
  partition_list* const list = rd_kafka_topic_partition_list_new(1);
  rd_kafka_topic_partition_list_add(list, topic, RD_KAFKA_PARTITION_UA);
  require_success("subscribe", rd_kafka_subscribe(consumer, list));
  rd_kafka_topic_partition_list_destroy(list);
}

rd_kafka_resp_err_t apply_rebalance(rd_kafka_t* consumer, rd_kafka_resp_err_t what, const partition_list* list) {
  const bool assigns = what == ERR(_ASSIGN_PARTITIONS);
  const char* const protocol = rd_kafka_rebalance_protocol(consumer);
  if (!protocol || strcmp(protocol, "COOPERATIVE") != 0) return rd_kafka_assign(consumer, assigns ? list : NULL);
  return code_of(assigns ? rd_kafka_incremental_assign(consumer, list) : rd_kafka_incremental_unassign(consumer, list));
}

void set_paused(rd_kafka_t* consumer, partition_set partitions, bool is_paused) {
  partition_list* const list = list_of(partitions, RD_KAFKA_OFFSET_INVALID);
  require_success(is_paused ? "pause" : "resume",
                  is_paused ? rd_kafka_pause_partitions(consumer, list) : rd_kafka_resume_partitions(consumer, list));
  rd_kafka_topic_partition_list_destroy(list);
}

rd_kafka_resp_err_t code_of(rd_kafka_error_t* error) {
  if (!error) return ERR(NO_ERROR);
  const rd_kafka_resp_err_t code = rd_kafka_error_code(error);
  rd_kafka_error_destroy(error);
  return code;
}

void require_success(const char* call, rd_kafka_resp_err_t code) {
  REQUIRE(!code, "a valid call succeeds", "%s returns %s", call, rd_kafka_err2name(code));
}

void fill_payload(char* payload, size_t size, int32_t id) {
  dice random = {(uint64_t)id};
  memcpy(payload, &id, sizeof id);
  for (size_t at = sizeof id; at < size; ++at) payload[at] = (char)('a' + below(&random, 4));
}

rd_kafka_resp_err_t send_numbered(rd_kafka_t* producer, int partition, int32_t id, int size) {
  char payload[PAYLOAD_MAX];
  fill_payload(payload, (size_t)size, id);
  return rd_kafka_producev(producer, RD_KAFKA_V_TOPIC(TOPIC), RD_KAFKA_V_PARTITION(partition),
                           RD_KAFKA_V_VALUE(payload, (size_t)size), RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
                           RD_KAFKA_V_OPAQUE((void*)(intptr_t)id), RD_KAFKA_V_END);
}

int32_t id_of(const rd_kafka_message_t* message) {
  int32_t id = -1;
  if (message->len >= sizeof id) memcpy(&id, message->payload, sizeof id);
  return id;
}
