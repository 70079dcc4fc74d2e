// SPDX-License-Identifier: Apache-2.0
// Members that subscribe to the same topics again, lose a topic, or join again in another cluster.
#include <atomic>
#include <chrono>
#include <string>
#include <string_view>
#include <utility>

#include "administering.hpp"

namespace kafka::rdkafka_tests {
namespace {

TEST_CASE("a member that subscribes to the same topics again reads a partition that was added") {
  const auto setting = GENERATE(values<properties::value_type>({{"partition.assignment.strategy", "range"},
                                                                {"partition.assignment.strategy", "cooperative-sticky"},
                                                                {"group.protocol", "consumer"}}));
  const std::string name = GENERATE("t", "^t.*");
  CAPTURE(setting.second, name);
  fake_cluster brokers({.broker_configs = {{"group.initial.rebalance.delay.ms", "0"}}});
  brokers.create_topic("t");
  brokers.append("t", 0, {{.value = "old"}});
  const auto client = make_client(RD_KAFKA_CONSUMER,
                                  conf_for(brokers, {{"group.id", "g"}, {"auto.offset.reset", "earliest"}, setting}));
  const auto topics = list_of({{RD_KAFKA_PARTITION_UA, 0}}, name.c_str());
  REQUIRE(rd_kafka_subscribe(client.get(), topics.get()) == no_error);
  REQUIRE(next_message(client.get())->partition == 0);
  REQUIRE(rd_kafka_commit(client.get(), nullptr, 0) == no_error);
  brokers.add_partitions("t", 2);
  brokers.append("t", 1, {{.value = "added"}});
  REQUIRE(rd_kafka_subscribe(client.get(), topics.get()) == no_error);
  CHECK(next_message(client.get())->partition == 1);
}

/// Has read the only message of the topic `t`, which was then deleted.
struct member_of_deleted_topic {
  member_of_deleted_topic(const std::string& name, properties more) {
    brokers.create_topic("t");
    brokers.append("t", 0, {{.value = "old"}});
    more.insert(more.begin(), {{"group.id", "g"}, {"auto.offset.reset", "earliest"}});
    client = make_client(RD_KAFKA_CONSUMER, conf_for(brokers, std::move(more)));
    REQUIRE(rd_kafka_subscribe(client.get(), list_of({{RD_KAFKA_PARTITION_UA, 0}}, name.c_str()).get()) == no_error);
    REQUIRE(next_message(client.get())->offset == 0);
    brokers.delete_topic("t");
  }
  [[nodiscard]] owned<rd_kafka_message_t> poll(int timeout_ms) const {
    return owned<rd_kafka_message_t>(rd_kafka_consumer_poll(client.get(), timeout_ms));
  }

  fake_cluster brokers;
  owned<rd_kafka_t> client;
};

TEST_CASE("a member gets no error if its topic is recreated within the propagation time") {
  const std::string name = GENERATE("t", "^t.*");
  const std::string assignor = GENERATE("range", "cooperative-sticky");
  CAPTURE(name, assignor);
  member_of_deleted_topic member(name, {{"partition.assignment.strategy", assignor}});
  CHECK_FALSE(member.poll(2000));
  member.brokers.create_topic("t");
  member.brokers.append("t", 0, {{.value = "new"}});
  CHECK(next_message(member.client.get())->offset == 0);
}

TEST_CASE("a member gets one error if its topic stays deleted for the propagation time or the refresh interval") {
  const std::string name = GENERATE("t", "^t.*");
  const std::string limit = GENERATE("topic.metadata.propagation.max.ms", "topic.metadata.refresh.interval.ms");
  CAPTURE(name, limit);
  const member_of_deleted_topic member(name, {{"topic.metadata.propagation.max.ms", "600000"}, {limit, "500"}});
  const auto notice = member.poll(patient_ms);
  REQUIRE(notice);
  CHECK(notice->err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART);
  CHECK_FALSE(member.poll(2000));
}

TEST_CASE("the error for a missing topic has partition 0 as a message, and no partition as an event") {
  const member_of_deleted_topic member("t", {{"topic.metadata.propagation.max.ms", "500"}});
  SECTION("message") {
    const auto notice = member.poll(patient_ms);
    REQUIRE(notice);
    CHECK(notice->partition == 0);
  }
  SECTION("event") {
    const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(member.client.get()));
    const owned<rd_kafka_event_t> event(rd_kafka_queue_poll(queue.get(), patient_ms));
    REQUIRE(event);
    CHECK(rd_kafka_event_error(event.get()) == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART);
    CHECK(rd_kafka_event_topic_partition(event.get()) == nullptr);
  }
}

TEST_CASE("a member that moves to a cluster without its offset skips no record, whatever auto.offset.reset says") {
  const std::string protocol = GENERATE("classic", "consumer");
  fake_cluster primary;
  fake_cluster standby({.seed = 2});
  for (fake_cluster* one : {&primary, &standby}) one->create_topic("t");
  standby.append("t", 0, {{.value = "only here"}});
  standby.stop_node(1);
  const std::string both = primary.bootstrap_servers() + "," + standby.bootstrap_servers();
  const auto client = make_client(RD_KAFKA_CONSUMER, conf_for(primary, {{"bootstrap.servers", both},
                                                                        {"group.id", "g"},
                                                                        {"group.protocol", protocol},
                                                                        {"auto.offset.reset", "latest"},
                                                                        {"enable.partition.eof", "true"}}));
  REQUIRE(rd_kafka_subscribe(client.get(), list_of({{RD_KAFKA_PARTITION_UA, 0}}, "t").get()) == no_error);
  owned<rd_kafka_message_t> next;
  const auto has_message_or_end = [&] {
    next = owned<rd_kafka_message_t>(rd_kafka_consumer_poll(client.get(), 100));
    return next && (next->err == no_error || next->err == RD_KAFKA_RESP_ERR__PARTITION_EOF);
  };
  REQUIRE(wait_until(has_message_or_end));
  primary.stop_node(1);
  standby.start_node(1);
  REQUIRE(wait_until(has_message_or_end));
  CHECK(next->err == no_error);
  CHECK(next->offset == 0);
}

TEST_CASE("a poll with a timeout of 0 gets no backlog of the former cluster while its consumer moves to another") {
  fake_cluster primary;
  fake_cluster standby({.seed = 2});
  for (fake_cluster* one : {&primary, &standby}) one->create_topic("t");
  for (int batch = 0; batch < 40; ++batch) primary.append("t", 0, {{.value = std::string(100'000, 'x')}});
  standby.stop_node(1);
  const std::string both = primary.bootstrap_servers() + "," + standby.bootstrap_servers();
  rd_kafka_conf_t* const conf = conf_for(primary, {{"bootstrap.servers", both}, {"group.id", "g"}, {"log_level", "4"}});
  struct move {
    rd_kafka_queue_t* polled = nullptr;
    std::atomic<ssize_t> taken = -1;
  } during;
  rd_kafka_conf_set_opaque(conf, &during);
  // This line is logged after the queues were cleared, and before the engine drops what it has fetched.
  rd_kafka_conf_set_log_cb(conf, [](const rd_kafka_t* client, int, const char*, const char* line) {
    if (std::string_view(line).find("has replaced cluster") == std::string_view::npos) return;
    auto& self = *static_cast<move*>(rd_kafka_opaque(client));
    rd_kafka_message_t* message = nullptr;
    self.taken = rd_kafka_consume_batch_queue(self.polled, 0, &message, 1);
    if (message) rd_kafka_message_destroy(message);
  });
  const auto client = make_client(RD_KAFKA_CONSUMER, conf);
  const owned<rd_kafka_queue_t> queue(during.polled = rd_kafka_queue_get_consumer(client.get()));
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}, "t").get()) == no_error);
  REQUIRE_FALSE(wait_until([&] { return rd_kafka_queue_length(queue.get()) == 40; }, std::chrono::seconds(2)));
  REQUIRE(rd_kafka_queue_length(queue.get()) > 0);
  primary.stop_node(1);
  standby.start_node(1);
  REQUIRE(wait_until([&] { return during.taken >= 0; }));
  CHECK(during.taken == 0);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
