// SPDX-License-Identifier: Apache-2.0
// A plugin for plugin.library.paths. It sets client.id, and fails if that is already "reject".
#include <librdkafka/rdkafka.h>
#include <stdio.h>
#include <string.h>

RD_EXPORT rd_kafka_plugin_f_conf_init_t conf_init;

rd_kafka_resp_err_t conf_init(rd_kafka_conf_t* conf, void** opaque, char* problem, size_t problem_size) {
  char id[32] = "";
  size_t size = sizeof id;
  (void)opaque;
  if (rd_kafka_conf_get(conf, "client.id", id, &size) == RD_KAFKA_CONF_OK && strcmp(id, "reject") == 0) {
    snprintf(problem, problem_size, "rejected as requested");
    return RD_KAFKA_RESP_ERR__FAIL;
  }
  rd_kafka_conf_set(conf, "client.id", "from-plugin", NULL, 0);
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
