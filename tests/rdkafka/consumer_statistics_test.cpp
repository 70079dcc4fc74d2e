// SPDX-License-Identifier: Apache-2.0
// What the statistics say of a consumer, and how far it reads ahead.
#if __has_include(<malloc.h>)
#include <malloc.h>
#endif

#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "consumer_session.hpp"

namespace kafka::rdkafka_tests {
namespace {

/// A consumer whose statistics are events of its main queue.
struct watched_consumer {
  explicit watched_consumer(const cluster& brokers, properties more = {}, int events = 0) {
    more.emplace_back("statistics.interval.ms", "20");
    rd_kafka_conf_t* const conf = consumer_conf(brokers, std::move(more));
    rd_kafka_conf_set_events(conf, RD_KAFKA_EVENT_STATS | events);
    client = make_client(RD_KAFKA_CONSUMER, conf);
    main.reset(rd_kafka_queue_get_main(client.get()));
  }
  /// From statistics that were made after this call: the value of the last name, each looked for after the one before.
  [[nodiscard]] std::string value(std::initializer_list<std::string_view> path) const {
    while (owned<rd_kafka_event_t>(rd_kafka_queue_poll(main.get(), 0))) continue;
    std::string json;
    for (int count = 0; count < 2;) {
      const auto event = next_event(main.get());
      if (const char* const text = rd_kafka_event_stats(event.get()); text && ++count == 2) json = text;
    }
    std::size_t at = 0;
    for (const std::string_view name : path) {
      at = json.find(std::string("\"").append(name).append("\":"), at);
      if (at == std::string::npos) return "";
      at += name.size() + 3;
    }
    at = json.find_first_not_of(" \"", at);
    return json.substr(at, json.find_first_of("\",}", at) - at);
  }
  [[nodiscard]] bool comes_to(std::initializer_list<std::string_view> path, std::string_view wanted) const {
    return wait_until([&] { return value(path) == wanted; });
  }

  owned<rd_kafka_t> client;
  owned<rd_kafka_queue_t> main;
};

TEST_CASE("the join state follows the member through a rebalance") {
  const cluster brokers;
  const watched_consumer consumer(brokers, {}, RD_KAFKA_EVENT_REBALANCE);
  rd_kafka_t* const client = consumer.client.get();
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(client));
  CHECK(consumer.value({"join_state"}) == "init");
  REQUIRE(rd_kafka_subscribe(client, list_of({{-1, 0}}).get()) == 0);
  const auto event = next_event(queue.get());
  CHECK(consumer.value({"join_state"}) == "wait-assign-call");
  REQUIRE(rd_kafka_assign(client, rd_kafka_event_topic_partition_list(event.get())) == 0);
  CHECK(consumer.value({"join_state"}) == "steady");
  CHECK(consumer.value({"assignment_size"}) == "1");
  {
    const watched_consumer second(brokers);
    REQUIRE(rd_kafka_subscribe(second.client.get(), list_of({{-1, 0}}).get()) == 0);
    REQUIRE(rd_kafka_event_error(next_event(queue.get()).get()) == RD_KAFKA_RESP_ERR__REVOKE_PARTITIONS);
    CHECK(consumer.value({"join_state"}) == "wait-unassign-call");
    CHECK(second.value({"join_state"}) == "wait-join");
    CHECK(consumer.value({"rebalance_cnt"}) == "2");
  }
  REQUIRE(rd_kafka_unsubscribe(client) == 0);
  REQUIRE(rd_kafka_assign(client, nullptr) == 0);
  CHECK(consumer.comes_to({"join_state"}, "init"));
}

TEST_CASE("a member whose pattern matches nothing does not wait for a join") {
  const cluster brokers;
  const watched_consumer consumer(brokers);
  REQUIRE(rd_kafka_subscribe(consumer.client.get(), list_of({{-1, 0}}, "^none").get()) == 0);
  const owned<rd_kafka_message_t> missing(rd_kafka_consumer_poll(consumer.client.get(), 30'000));
  REQUIRE((missing && missing->err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART));
  CHECK(consumer.value({"join_state"}) == "init");
}

TEST_CASE("the state of the group and the entry of its coordinator follow that broker") {
  const cluster brokers(1, 2);
  REQUIRE(rd_kafka_mock_coordinator_set(brokers.brokers.get(), "group", "g", 2) == 0);
  const watched_consumer consumer(brokers, {{"heartbeat.interval.ms", "50"}, {"reconnect.backoff.max.ms", "100"}});
  REQUIRE(rd_kafka_subscribe(consumer.client.get(), list_of({{-1, 0}}).get()) == 0);
  REQUIRE(consumer.comes_to({"join_state"}, "steady"));
  CHECK(consumer.value({"cgrp", "state"}) == "up");
  CHECK(std::stol(consumer.value({"cgrp", "stateage"})) >= 20);
  CHECK(consumer.value({"GroupCoordinator", "state"}) == "UP");
  CHECK(consumer.value({"GroupCoordinator", "source"}) == "logical");
  CHECK(std::string_view(brokers.address()).ends_with(consumer.value({"GroupCoordinator", "nodename"})));
  REQUIRE(rd_kafka_mock_broker_set_down(brokers.brokers.get(), 2) == 0);
  CHECK(wait_until([&] { return consumer.value({"cgrp", "state"}) != "up"; }));
  CHECK(consumer.value({"GroupCoordinator", "state"}) != "UP");
  REQUIRE(rd_kafka_mock_broker_set_up(brokers.brokers.get(), 2) == 0);
  CHECK(consumer.comes_to({"cgrp", "state"}, "up"));
}

TEST_CASE("the statistics of a partition have its fetch state, its offsets and the bytes of its values") {
  const cluster brokers;
  brokers.fill(10);
  const watched_consumer consumer(brokers, {{"enable.auto.commit", "false"}, {"auto.offset.reset", "error"}});
  rd_kafka_t* const client = consumer.client.get();
  REQUIRE(rd_kafka_assign(client, list_of({{0, 0}}).get()) == 0);
  for (int offset = 0; offset < 4; ++offset) REQUIRE(next_message(client)->offset == offset);
  REQUIRE(rd_kafka_commit(client, list_of({{0, 1}}).get(), 0) == 0);
  REQUIRE(consumer.comes_to({"fetchq_cnt"}, "6"));
  CHECK(consumer.value({"fetch_state"}) == "active");
  CHECK(consumer.value({"consumer_lag"}) == "9");
  CHECK(consumer.value({"consumer_lag_stored"}) == "6");
  CHECK(consumer.value({"rxmsg_bytes"}) == "10");
  CHECK(std::stol(consumer.value({"metadata_age"})) >= 20);
  REQUIRE(rd_kafka_seek_partitions(client, list_of({{0, 99}}).get(), 0) == nullptr);
  CHECK(consumer.comes_to({"fetch_state"}, "none"));
  REQUIRE(rd_kafka_assign(client, nullptr) == 0);
  CHECK(consumer.value({"fetch_state"}) == "stopped");
}

TEST_CASE("fetching stops at the configured number of waiting messages, and the lag still grows") {
  const cluster brokers;
  fill_with_kilobytes(brokers, 1000);
  const watched_consumer consumer(brokers, {{"queued.min.messages", "10"}, {"max.partition.fetch.bytes", "20000"}});
  REQUIRE(rd_kafka_assign(consumer.client.get(), list_of({{0, 0}}).get()) == 0);
  REQUIRE(next_message(consumer.client.get())->offset == 0);
  REQUIRE(wait_until([&] { return std::stol(consumer.value({"fetchq_cnt"})) >= 10; }));
  brokers.fill(5);
  CHECK(consumer.comes_to({"consumer_lag_stored"}, "1004"));
  CHECK(std::stol(consumer.value({"rx_bytes"})) < 200'000);
  for (int offset = 1; offset < 1005; ++offset) REQUIRE(next_message(consumer.client.get())->offset == offset);
}

TEST_CASE("fetching stops at the limit of bytes, and the lag still grows") {
  const cluster brokers;
  fill_with_kilobytes(brokers, 1000);
  const watched_consumer consumer(brokers,
                                  {{"queued.max.messages.kbytes", "32"}, {"max.partition.fetch.bytes", "20000"}});
  REQUIRE(rd_kafka_assign(consumer.client.get(), list_of({{0, 0}}).get()) == 0);
  REQUIRE(next_message(consumer.client.get())->offset == 0);
  brokers.fill(5);
  CHECK(consumer.comes_to({"consumer_lag_stored"}, "1004"));
  CHECK(std::stol(consumer.value({"rx_bytes"})) < 200'000);
}

#if __GLIBC__ == 2 && __GLIBC_MINOR__ >= 33
std::size_t heap_bytes() {
  return mallinfo2().uordblks + mallinfo2().hblkhd;
}

TEST_CASE("a consumer that has caught up frees the memory of its backlog") {
  constexpr int partitions = 20;
  constexpr int each = 1000;
  const cluster brokers(partitions);
  std::vector<std::pair<std::int32_t, std::int64_t>> all;
  for (int partition = 0; partition < partitions; ++partition) {
    fill_with_kilobytes(brokers, each, partition);
    all.emplace_back(partition, 0);
  }
  const auto client = quiet_consumer(brokers);
  const std::size_t before = heap_bytes();
  REQUIRE(rd_kafka_assign(client.get(), list_of(all).get()) == 0);
  int count = 0;
  REQUIRE(wait_until([&] {
    while (count < partitions * each && owned<rd_kafka_message_t>(rd_kafka_consumer_poll(client.get(), 100))) ++count;
    return count == partitions * each;
  }));
  CHECK(poll_until(client.get(), [&] { return heap_bytes() < before + (8U << 20U); }));
}

TEST_CASE("partitions that are paused one after the other keep no more than the queue's limit allows") {
  constexpr std::int32_t count = 24;
  const cluster brokers(count);
  const auto all = list_of({});
  for (std::int32_t partition = 0; partition < count; ++partition) {
    fill_with_kilobytes(brokers, 300, partition);
    rd_kafka_topic_partition_list_add(all.get(), "t", partition)->offset = 0;
  }
  const auto client = quiet_consumer(
      brokers, {{"queued.max.messages.kbytes", "256"}, {"fetch.max.bytes", "300000"}, {"message.max.bytes", "300000"}});
  const std::size_t before = heap_bytes();
  REQUIRE(rd_kafka_assign(client.get(), all.get()) == 0);
  for (std::int32_t round = 0; round < count; ++round)
    REQUIRE(rd_kafka_pause_partitions(client.get(), list_of({{next_message(client.get())->partition, 0}}).get()) == 0);
  CHECK(heap_bytes() < before + (4U << 20U));
}
#endif

TEST_CASE("a long pause frees the waiting records, and reading goes on after the last message") {
  const cluster brokers;
  brokers.fill(10);
  const watched_consumer consumer(brokers);
  const auto partition = list_of({{0, 0}});
  REQUIRE(rd_kafka_assign(consumer.client.get(), partition.get()) == 0);
  REQUIRE(next_message(consumer.client.get())->offset == 0);
  REQUIRE(rd_kafka_pause_partitions(consumer.client.get(), partition.get()) == 0);
  REQUIRE(consumer.comes_to({"fetchq_size"}, "0"));
  CHECK(position_in(consumer.client.get()) == 1);
  REQUIRE(rd_kafka_resume_partitions(consumer.client.get(), partition.get()) == 0);
  for (int offset = 1; offset < 10; ++offset) REQUIRE(next_message(consumer.client.get())->offset == offset);
}

TEST_CASE("a deleted partition leaves the statistics once it is no longer assigned") {
  const cluster brokers;
  brokers.fill(1);
  const watched_consumer consumer(brokers, {{"enable.auto.commit", "false"}, {"log_level", "0"}});
  REQUIRE(rd_kafka_assign(consumer.client.get(), list_of({{0, 0}}).get()) == 0);
  REQUIRE(next_message(consumer.client.get())->offset == 0);
  REQUIRE(rd_kafka_mock_topic_delete(brokers.brokers.get(), "t") == 0);
  CHECK_FALSE(wait_until([&] { return consumer.value({"0", "fetch_state"}).empty(); }, std::chrono::seconds(2)));
  REQUIRE(rd_kafka_assign(consumer.client.get(), nullptr) == 0);
  CHECK(consumer.comes_to({"0", "fetch_state"}, ""));
}

}  // namespace
}  // namespace kafka::rdkafka_tests
