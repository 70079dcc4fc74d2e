// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>

#include "behaviour/scene.hpp"
#include "guarantees/rdkafka_client.hpp"

namespace kafka::test::behaviour {

/// A client of librdkafka.so.1 with default settings, whose log and errors go to the scene.
class rdkafka_handle {
 public:
  using partition_list = rd_kafka_topic_partition_list_t;

  /// `rebalanced`, if set, is the rebalance callback.
  rdkafka_handle(scene& at, rd_kafka_type_t type, rdkafka_properties properties,
                 std::function<void(bool assigns, partition_list&)> rebalanced = {})
      : at_(at), rebalanced_(std::move(rebalanced)) {
    properties["bootstrap.servers"] = at.net.servers_for_new_client();
    if (type == RD_KAFKA_CONSUMER) properties["group.id"] = group;
    const auto prepare = type == RD_KAFKA_PRODUCER ? for_producer : rebalanced_ ? for_rebalancing : for_any_client;
    client_.reset(new_rdkafka_client(type, properties, {}, this, prepare));
    if (type == RD_KAFKA_CONSUMER) rd_kafka_poll_set_consumer(get());
  }

  [[nodiscard]] rd_kafka_t* get() const { return client_.get(); }
  void destroy() { client_.reset(); }
  /// Records an error. Returns whether the call has succeeded.
  bool check(rd_kafka_resp_err_t code) {
    if (code != RD_KAFKA_RESP_ERR_NO_ERROR) at_.events.insert(rd_kafka_err2name(code));
    return code == RD_KAFKA_RESP_ERR_NO_ERROR;
  }
  /// The first `count` partitions of the topic.
  [[nodiscard]] static std::shared_ptr<partition_list> partitions(int count) {
    std::shared_ptr<partition_list> out(rd_kafka_topic_partition_list_new(count),
                                        rd_kafka_topic_partition_list_destroy);
    rd_kafka_topic_partition_list_add_range(out.get(), topic, 0, count - 1);
    return out;
  }

  /// The latest ones, as JSON.
  std::string statistics;

 private:
  static rdkafka_handle& of(void* self) { return *static_cast<rdkafka_handle*>(self); }

  static void for_any_client(rd_kafka_conf_t* conf) {
    rd_kafka_conf_set_log_cb(conf, [](const rd_kafka_t* client, int level, const char*, const char* line) {
      constexpr int syslog_warning = 4;
      of(rd_kafka_opaque(client)).at_.log(level <= syslog_warning, line);
    });
    rd_kafka_conf_set_error_cb(conf, [](rd_kafka_t*, int code, const char*, void* self) {
      of(self).check(static_cast<rd_kafka_resp_err_t>(code));
    });
    rd_kafka_conf_set_stats_cb(conf, [](rd_kafka_t*, char* json, std::size_t size, void* self) {
      of(self).statistics.assign(json, size);
      return 0;
    });
  }
  static void for_producer(rd_kafka_conf_t* conf) {
    for_any_client(conf);
    rd_kafka_conf_set_dr_msg_cb(conf, [](rd_kafka_t*, const rd_kafka_message_t* sent, void* self) {
      of(self).at_.end_item(std::stoul(std::string(static_cast<const char*>(sent->payload), sent->len)),
                            of(self).check(sent->err));
    });
  }
  static void for_rebalancing(rd_kafka_conf_t* conf) {
    for_any_client(conf);
    rd_kafka_conf_set_rebalance_cb(conf, [](rd_kafka_t*, rd_kafka_resp_err_t code, partition_list* list, void* self) {
      of(self).rebalanced_(code == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS, *list);
    });
  }

  scene& at_;
  std::function<void(bool, partition_list&)> rebalanced_;
  std::unique_ptr<rd_kafka_t, void (*)(rd_kafka_t*)> client_{nullptr, rd_kafka_destroy};
};

}  // namespace kafka::test::behaviour
