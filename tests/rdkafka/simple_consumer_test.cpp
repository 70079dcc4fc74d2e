// SPDX-License-Identifier: Apache-2.0
// The legacy consumer: rd_kafka_consume_start() and what belongs to it.
#include <algorithm>
#include <array>
#include <vector>

#include "consumer_session.hpp"

namespace kafka::rdkafka_tests {
namespace {

struct simple_consumer {
  explicit simple_consumer(const cluster& brokers, properties more = {})
      : client(quiet_consumer(brokers, std::move(more))), topic(rd_kafka_topic_new(client.get(), "t", nullptr)) {}
  [[nodiscard]] std::int64_t next() const {
    const owned<rd_kafka_message_t> message(rd_kafka_consume(topic.get(), 0, 30'000));
    REQUIRE((message && message->err == 0));
    return message->offset;
  }

  owned<rd_kafka_t> client;
  owned<rd_kafka_topic_t> topic;
};

TEST_CASE("a simple consumer reads batches, and seeks") {
  const cluster brokers;
  brokers.fill(10);
  const simple_consumer consumer(brokers);
  std::array<rd_kafka_message_t*, 4> batch{};
  CHECK(rd_kafka_consume_batch(consumer.topic.get(), 0, 0, batch.data(), batch.size()) == -1);
  CHECK(rd_kafka_last_error() == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION);
  REQUIRE(rd_kafka_consume_start(consumer.topic.get(), 0, RD_KAFKA_OFFSET_BEGINNING) == 0);
  REQUIRE(rd_kafka_consume_batch(consumer.topic.get(), 0, 30'000, batch.data(), batch.size()) == 4);
  CHECK((batch.front()->offset == 0 && batch.back()->offset == 3));
  std::ranges::for_each(batch, rd_kafka_message_destroy);
  REQUIRE(rd_kafka_seek(consumer.topic.get(), 0, 1, 30'000) == 0);
  CHECK(consumer.next() == 1);
  REQUIRE(rd_kafka_consume_stop(consumer.topic.get(), 0) == 0);
  CHECK(rd_kafka_seek(consumer.topic.get(), 0, 1, 30'000) == RD_KAFKA_RESP_ERR__STATE);
  CHECK(rd_kafka_consume(consumer.topic.get(), 0, 0) == nullptr);
}

TEST_CASE("a simple consumer calls back with at most the configured number of messages") {
  const cluster brokers;
  brokers.fill(5);
  const simple_consumer consumer(brokers, {{"consume.callback.max.messages", "3"}});
  REQUIRE(rd_kafka_consume_start(consumer.topic.get(), 0, 0) == 0);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_partition(consumer.client.get(), "t", 0));
  REQUIRE(wait_until([&] { return rd_kafka_queue_length(queue.get()) == 5; }));
  std::vector<std::int64_t> offsets;
  const auto note = [](rd_kafka_message_t* message, void* to) {
    static_cast<decltype(offsets)*>(to)->push_back(message->offset);
  };
  CHECK(rd_kafka_consume_callback(consumer.topic.get(), 0, 0, note, &offsets) == 3);
  CHECK(rd_kafka_consume_callback(consumer.topic.get(), 0, 0, note, &offsets) == 2);
  CHECK(offsets == std::vector<std::int64_t>{0, 1, 2, 3, 4});
}

TEST_CASE("partitions that are started into one queue are stopped one by one") {
  const cluster brokers(2);
  const simple_consumer consumer(brokers);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_new(consumer.client.get()));
  for (const int partition : {0, 1}) {
    brokers.fill(2, partition);
    REQUIRE(rd_kafka_consume_start_queue(consumer.topic.get(), partition, 0, queue.get()) == 0);
  }
  REQUIRE(wait_until([&] { return rd_kafka_queue_length(queue.get()) == 4; }));
  REQUIRE(rd_kafka_consume_stop(consumer.topic.get(), 0) == 0);
  CHECK(rd_kafka_queue_length(queue.get()) == 2);
  CHECK(owned<rd_kafka_message_t>(rd_kafka_consume_queue(queue.get(), 0))->partition == 1);
}

TEST_CASE("a simple consumer commits the offset after the stored one when it stops, and starts there again") {
  const cluster brokers;
  brokers.fill(10);
  const simple_consumer consumer(brokers, {{"enable.auto.offset.store", "false"}});
  REQUIRE(rd_kafka_consume_start(consumer.topic.get(), 0, RD_KAFKA_OFFSET_STORED) == 0);
  REQUIRE(consumer.next() == 0);
  REQUIRE(rd_kafka_offset_store(consumer.topic.get(), 0, 5) == 0);
  REQUIRE(rd_kafka_consume_stop(consumer.topic.get(), 0) == 0);
  CHECK(committed_offset(brokers) == 6);
  REQUIRE(rd_kafka_consume_start(consumer.topic.get(), 0, RD_KAFKA_OFFSET_STORED) == 0);
  CHECK(consumer.next() == 6);
}

TEST_CASE("an assignment does not affect the partitions of a simple consumer") {
  const cluster brokers;
  brokers.fill(2);
  const simple_consumer consumer(brokers);
  REQUIRE(rd_kafka_consume_start(consumer.topic.get(), 0, 0) == 0);
  REQUIRE(consumer.next() == 0);
  REQUIRE(rd_kafka_assign(consumer.client.get(), nullptr) == 0);
  CHECK(consumer.next() == 1);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
