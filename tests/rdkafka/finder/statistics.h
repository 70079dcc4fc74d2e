// SPDX-License-Identifier: Apache-2.0
// The newest statistics of a client. Any thread may keep and read them.
#pragma once

#include <librdkafka/rdkafka.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

typedef struct {
  char* json;
  atomic_int count;  ///< of those that have come
} statistics;

/// Sets the callback for statistics and the opaque.
void watch_statistics(rd_kafka_conf_t* conf, statistics* in);
void keep_statistics(statistics* in, const char* json);
void drop_statistics(statistics* in);

/// `path` names keys in the order of the text, as "cgrp state". `values` are alternatives, as "init steady".
bool statistics_say(statistics* in, const char* path, const char* values);
/// INT64_MIN if there is none.
int64_t number_in_statistics(statistics* in, const char* path);
