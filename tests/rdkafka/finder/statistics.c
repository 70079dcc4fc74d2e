// SPDX-License-Identifier: Apache-2.0
#include "statistics.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { VALUE_MAX = 64 };

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;

static void replace(statistics* in, char* json) {
  pthread_mutex_lock(&mutex);
  free(in->json);
  in->json = json;
  pthread_mutex_unlock(&mutex);
}

void keep_statistics(statistics* in, const char* json) {
  replace(in, strdup(json));
  ++in->count;
}

static int on_statistics(rd_kafka_t* client, char* json, size_t size, void* opaque) {
  (void)client, (void)size;
  keep_statistics(opaque, json);
  return 0;
}

void watch_statistics(rd_kafka_conf_t* conf, statistics* in) {
  rd_kafka_conf_set_opaque(conf, in);
  rd_kafka_conf_set_stats_cb(conf, on_statistics);
}

void drop_statistics(statistics* in) {
  replace(in, NULL);
}

static bool find(statistics* in, const char* path, char value[VALUE_MAX]) {
  pthread_mutex_lock(&mutex);
  const char* at = in->json;
  while (at && *path) {
    const int size = (int)strcspn(path, " ");
    char key[VALUE_MAX];
    snprintf(key, sizeof key, "\"%.*s\":", size, path);
    at = strstr(at, key);
    if (at) at += strlen(key);
    path += size + (path[size] == ' ');
  }
  const bool is_found = at && sscanf(at + strspn(at, " \""), "%63[^\", }]", value) == 1;
  pthread_mutex_unlock(&mutex);
  return is_found;
}

bool statistics_say(statistics* in, const char* path, const char* values) {
  char value[VALUE_MAX], padded[VALUE_MAX + 2], alternatives[200];
  if (!find(in, path, value)) return false;
  snprintf(padded, sizeof padded, " %s ", value);
  snprintf(alternatives, sizeof alternatives, " %s ", values);
  return strstr(alternatives, padded) != NULL;
}

int64_t number_in_statistics(statistics* in, const char* path) {
  char value[VALUE_MAX];
  return find(in, path, value) ? strtoll(value, NULL, 10) : INT64_MIN;
}
