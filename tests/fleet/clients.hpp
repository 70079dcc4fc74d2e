// SPDX-License-Identifier: Apache-2.0
// Applications with default settings that use every partition of the topic t. None of their calls blocks.
#pragma once

#include <librdkafka/rdkafka.h>

#include <chrono>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include <kafka/consumer.hpp>
#include <kafka/producer.hpp>

namespace kafka::test::fleet {

/// They are never destroyed, because closing a thousand clients would take longer than the test.
class application {
 public:
  virtual ~application() = default;
  virtual void work() = 0;
  /// That makes the client check its brokers.
  virtual void read_metrics() {}

  /// The partitions for which a record was acknowledged or received.
  std::set<std::int32_t> served;
};

/// Sends a record to each partition, and the next one two seconds after its result.
class sender : public application {
 public:
  explicit sender(int partitions) : due_(static_cast<std::size_t>(partitions)) {}
  void work() override {
    for (std::size_t partition = 0; partition < due_.size(); ++partition) {
      if (std::chrono::steady_clock::now() < due_[partition]) continue;
      due_[partition] = std::chrono::steady_clock::time_point::max();
      send(static_cast<std::int32_t>(partition));
    }
  }

 protected:
  virtual void send(std::int32_t partition) = 0;
  void on_result(std::int32_t partition, bool is_acknowledged) {
    due_.at(static_cast<std::size_t>(partition)) = std::chrono::steady_clock::now() + std::chrono::seconds(2);
    if (is_acknowledged) served.insert(partition);
  }

 private:
  std::vector<std::chrono::steady_clock::time_point> due_;
};

class native_sender final : public sender {
 public:
  native_sender(const std::string& servers, int partitions)
      : sender(partitions), client_(producer_config{.bootstrap_servers = servers, .log = [](auto, auto) {}}) {}
  void read_metrics() override { (void)client_.metrics(); }

 private:
  void send(std::int32_t partition) override {
    client_.enqueue({.topic = "t", .value = "v", .partition = partition},
                    [this, partition](const auto& result) { on_result(partition, static_cast<bool>(result)); });
  }

  producer client_;
};

class native_member final : public application {
 public:
  native_member(const std::string& servers, const std::string& group) : client_(settings(servers, group)) {
    client_.subscribe({"t"});
  }
  void work() override {
    error ignored;
    for (const record_view& one : client_.poll(std::chrono::milliseconds(0), ignored)) served.insert(one.partition());
  }
  void read_metrics() override { (void)client_.metrics(); }

 private:
  static consumer_config settings(const std::string& servers, const std::string& group) {
    consumer_config out{.bootstrap_servers = servers, .group_id = group, .offset_reset = offset_reset::earliest};
    out.log = [](auto, auto) {};
    return out;
  }

  consumer client_;
};

inline rd_kafka_conf_t* rdkafka_settings(const std::string& servers) {
  rd_kafka_conf_t* const out = rd_kafka_conf_new();
  rd_kafka_conf_set(out, "bootstrap.servers", servers.c_str(), nullptr, 0);
  rd_kafka_conf_set(out, "log_level", "0", nullptr, 0);
  return out;
}

class rdkafka_sender final : public sender {
 public:
  rdkafka_sender(const std::string& servers, int partitions) : sender(partitions) {
    rd_kafka_conf_t* const settings = rdkafka_settings(servers);
    rd_kafka_conf_set_opaque(settings, this);
    rd_kafka_conf_set_dr_msg_cb(settings, [](rd_kafka_t*, const rd_kafka_message_t* report, void* self) {
      static_cast<rdkafka_sender*>(self)->on_result(*static_cast<const char*>(report->payload), report->err == 0);
    });
    client_ = rd_kafka_new(RD_KAFKA_PRODUCER, settings, nullptr, 0);
    topic_ = rd_kafka_topic_new(client_, "t", nullptr);
  }
  void work() override {
    rd_kafka_poll(client_, 0);
    sender::work();
  }

 private:
  void send(std::int32_t partition) override {
    char value = static_cast<char>(partition);
    if (rd_kafka_produce(topic_, partition, RD_KAFKA_MSG_F_COPY, &value, 1, nullptr, 0, nullptr) != 0)
      on_result(partition, false);
  }

  rd_kafka_t* client_;
  rd_kafka_topic_t* topic_;
};

class rdkafka_member final : public application {
 public:
  rdkafka_member(const std::string& servers, const std::string& group) {
    rd_kafka_conf_t* const settings = rdkafka_settings(servers);
    rd_kafka_conf_set(settings, "group.id", group.c_str(), nullptr, 0);
    rd_kafka_conf_set(settings, "auto.offset.reset", "earliest", nullptr, 0);
    client_ = rd_kafka_new(RD_KAFKA_CONSUMER, settings, nullptr, 0);
    rd_kafka_poll_set_consumer(client_);
    rd_kafka_topic_partition_list_t* const topics = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(topics, "t", -1);
    rd_kafka_subscribe(client_, topics);
    rd_kafka_topic_partition_list_destroy(topics);
  }
  void work() override {
    while (rd_kafka_message_t* const next = rd_kafka_consumer_poll(client_, 0)) {
      if (next->err == 0) served.insert(next->partition);
      rd_kafka_message_destroy(next);
    }
  }

 private:
  rd_kafka_t* client_;
};

}  // namespace kafka::test::fleet
