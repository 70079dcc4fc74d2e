// SPDX-License-Identifier: Apache-2.0
// What the adapters of librdkafka.so.1 share.
#pragma once

#include <librdkafka/rdkafka.h>

#include <map>
#include <stdexcept>
#include <string>

#include <kafka/config.hpp>

#include "guarantees/cell.hpp"

namespace kafka::test {

using rdkafka_properties = std::map<std::string, std::string>;

/// `prepare` sets the callbacks, which get `owner` as their last argument.
inline rd_kafka_t* new_rdkafka_client(rd_kafka_type_t type, rdkafka_properties properties,
                                      const connection_config& connection, void* owner,
                                      void (*prepare)(rd_kafka_conf_t*)) {
  properties["topic.metadata.refresh.interval.ms"] = text(connection.metadata_max_age.count());
  properties["retry.backoff.max.ms"] = text(connection.retry_backoff_max.count());
  if (!connection.security.username.empty()) {
    properties["security.protocol"] = "sasl_plaintext";
    properties["sasl.mechanism"] = connection.security.mechanism;
    properties["sasl.username"] = connection.security.username;
    properties["sasl.password"] = connection.security.password.reveal();
  }
  char reason[512] = "";
  rd_kafka_conf_t* conf = rd_kafka_conf_new();
  for (const auto& [name, value] : properties) {
    if (rd_kafka_conf_set(conf, name.c_str(), value.c_str(), reason, sizeof reason) != RD_KAFKA_CONF_OK)
      throw std::invalid_argument(reason);
  }
  rd_kafka_conf_set_opaque(conf, owner);
  rd_kafka_conf_set_log_cb(conf, [](const rd_kafka_t*, int, const char*, const char* line) { note(line); });
  prepare(conf);
  rd_kafka_t* client = rd_kafka_new(type, conf, reason, sizeof reason);
  if (!client) throw std::invalid_argument(reason);
  return client;
}

/// The scenarios do not look at the code.
inline error error_of(rd_kafka_resp_err_t code) {
  if (code == RD_KAFKA_RESP_ERR_NO_ERROR) return {};
  return {broker_errc::unknown_server_error, rd_kafka_err2name(code)};
}

}  // namespace kafka::test
