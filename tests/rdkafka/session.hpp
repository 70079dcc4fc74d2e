// SPDX-License-Identifier: Apache-2.0
// What the tests of librdkafka's interface share: clients that end by themselves, and a cluster for them.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <librdkafka/rdkafka.h>
#include <librdkafka/rdkafka_mock.h>

#include "support/catch.hpp"
#include "support/wait_until.hpp"

namespace kafka::rdkafka_tests {

struct ending {
  void operator()(rd_kafka_t* client) const noexcept { rd_kafka_destroy(client); }
  void operator()(rd_kafka_topic_t* topic) const noexcept { rd_kafka_topic_destroy(topic); }
  void operator()(rd_kafka_queue_t* queue) const noexcept { rd_kafka_queue_destroy(queue); }
  void operator()(rd_kafka_event_t* event) const noexcept { rd_kafka_event_destroy(event); }
  void operator()(rd_kafka_message_t* message) const noexcept { rd_kafka_message_destroy(message); }
  void operator()(rd_kafka_error_t* error) const noexcept { rd_kafka_error_destroy(error); }
  void operator()(rd_kafka_topic_partition_list_t* list) const noexcept { rd_kafka_topic_partition_list_destroy(list); }
  void operator()(rd_kafka_mock_cluster_t* cluster) const noexcept { rd_kafka_mock_cluster_destroy(cluster); }
};
template <class Handle>
using owned = std::unique_ptr<Handle, ending>;

using properties = std::vector<std::pair<std::string, std::string>>;

inline rd_kafka_conf_t* conf_of(const properties& all) {
  rd_kafka_conf_t* const out = rd_kafka_conf_new();
  char why[512] = "";
  for (const auto& [name, value] : all) {
    INFO(name << ": " << why);
    REQUIRE(rd_kafka_conf_set(out, name.c_str(), value.c_str(), why, sizeof why) == RD_KAFKA_CONF_OK);
  }
  return out;
}

inline owned<rd_kafka_t> make_client(rd_kafka_type_t type, rd_kafka_conf_t* conf) {
  char why[512] = "";
  owned<rd_kafka_t> out(rd_kafka_new(type, conf, why, sizeof why));
  INFO(why);
  REQUIRE(out);
  return out;
}

inline owned<rd_kafka_topic_partition_list_t> list_of(
    const std::vector<std::pair<std::int32_t, std::int64_t>>& partitions, const char* topic = "t") {
  owned<rd_kafka_topic_partition_list_t> out(rd_kafka_topic_partition_list_new(1));
  for (const auto& [partition, offset] : partitions) {
    rd_kafka_topic_partition_list_add(out.get(), topic, partition)->offset = offset;
  }
  return out;
}

using test::wait_until;

/// A cluster with the topic `t`.
struct cluster {
  explicit cluster(int partitions = 1, int nodes = 1) : brokers(rd_kafka_mock_cluster_new(owner.get(), nodes)) {
    REQUIRE(brokers);
    REQUIRE(rd_kafka_mock_topic_create(brokers.get(), "t", partitions, 1) == RD_KAFKA_RESP_ERR_NO_ERROR);
  }

  [[nodiscard]] const char* address() const { return rd_kafka_mock_cluster_bootstraps(brokers.get()); }
  [[nodiscard]] rd_kafka_conf_t* conf(properties more = {}) const {
    more.emplace_back("bootstrap.servers", address());
    return conf_of(more);
  }
  [[nodiscard]] owned<rd_kafka_t> producer(properties more = {}) const {
    return make_client(RD_KAFKA_PRODUCER, conf(std::move(more)));
  }
  [[nodiscard]] owned<rd_kafka_t> consumer(properties more = {}) const {
    more.insert(more.begin(), {{"group.id", "g"}, {"auto.offset.reset", "earliest"}});
    return make_client(RD_KAFKA_CONSUMER, conf(std::move(more)));
  }
  void fill(int count, std::int32_t partition = 0) const {
    const owned<rd_kafka_t> client = producer();
    for (int number = 0; number < count; ++number) REQUIRE(send(client.get(), std::to_string(number), partition) == 0);
    REQUIRE(rd_kafka_flush(client.get(), 30'000) == RD_KAFKA_RESP_ERR_NO_ERROR);
  }
  static rd_kafka_resp_err_t send(rd_kafka_t* client, const std::string& value,
                                  std::int32_t partition = RD_KAFKA_PARTITION_UA) {
    return rd_kafka_producev(client, RD_KAFKA_V_TOPIC("t"), RD_KAFKA_V_PARTITION(partition),
                             RD_KAFKA_V_VALUE(value.data(), value.size()), RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
                             RD_KAFKA_V_END);
  }

  owned<rd_kafka_t> owner{make_client(RD_KAFKA_PRODUCER, conf_of({{"log_level", "0"}}))};
  owned<rd_kafka_mock_cluster_t> brokers;
};

/// The next message, and not an error.
inline owned<rd_kafka_message_t> next_message(rd_kafka_t* client) {
  owned<rd_kafka_message_t> out;
  REQUIRE(
      wait_until([&] { return (out = owned<rd_kafka_message_t>(rd_kafka_consumer_poll(client, 100))) != nullptr; }));
  INFO(rd_kafka_err2name(out->err));
  REQUIRE(out->err == RD_KAFKA_RESP_ERR_NO_ERROR);
  return out;
}

}  // namespace kafka::rdkafka_tests
