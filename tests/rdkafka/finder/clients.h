// SPDX-License-Identifier: Apache-2.0
// What all programs do with librdkafka's interface.
#pragma once

#include <librdkafka/rdkafka.h>

#include "cluster.h"
#include "dice.h"
#include "journal.h"

#define ERR(name) RD_KAFKA_RESP_ERR_##name

enum { PARTITIONS_MAX = 32, PAYLOAD_MAX = 8000 };

typedef rd_kafka_topic_partition_list_t partition_list;
/// A bit for each partition of the topic.
typedef uint32_t partition_set;
typedef const char* word;

#define EACH_PARTITION(name, set)                       \
  for (int name = 0; name < cluster.partitions; ++name) \
    if ((set) >> name & 1U)

typedef enum { EAGER, COOPERATIVE, CONSUMER_PROTOCOL } group_protocol;

/// For the cluster, with short pauses before retries. It logs only what FINDER_DEBUG names, as the setting `debug`
/// does.
rd_kafka_conf_t* quiet_conf(void);
PRINTF_LIKE(3) void set(rd_kafka_conf_t* conf, const char* name, const char* format, ...);
void set_flag(rd_kafka_conf_t* conf, const char* name, bool value);
/// For a consumer whose session outlasts the watchdog's patience.
rd_kafka_conf_t* consumer_conf(group_protocol protocol);
rd_kafka_t* new_client(rd_kafka_type_t type, rd_kafka_conf_t* conf);

partition_set all_partitions(void);
int count_of(partition_set partitions);
partition_list* list_of(partition_set partitions, int64_t offset);
partition_set set_of(const partition_list* list);
partition_set assignment_of(rd_kafka_t* consumer);
void subscribe_to(rd_kafka_t* consumer, const char* topic);
/// Assigns or unassigns, as the rebalance asks and the protocol demands.
rd_kafka_resp_err_t apply_rebalance(rd_kafka_t* consumer, rd_kafka_resp_err_t what, const partition_list* list);
void set_paused(rd_kafka_t* consumer, partition_set partitions, bool is_paused);

/// Destroys the error.
rd_kafka_resp_err_t code_of(rd_kafka_error_t* error);
void require_success(const char* call, rd_kafka_resp_err_t code);

/// Writes `id`, and then text that takes long to compress.
void fill_payload(char* payload, size_t size, int32_t id);
/// The payload begins with `id`, which is also the message's opaque.
rd_kafka_resp_err_t send_numbered(rd_kafka_t* producer, int partition, int32_t id, int size);
int32_t id_of(const rd_kafka_message_t* message);
