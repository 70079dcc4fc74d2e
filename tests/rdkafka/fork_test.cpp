// SPDX-License-Identifier: Apache-2.0
// What a child process may do with the clients of its parent.
#include <string>
#include <thread>

#include "session.hpp"
#include "support/child_process.hpp"

namespace kafka::rdkafka_tests {
namespace {

using test::result_in_child;

TEST_CASE("a child destroys inherited handles, and the parent's clients continue", "[real_time]") {
  cluster brokers;
  auto producer = brokers.producer({{"statistics.interval.ms", "1"}});
  auto consumer = brokers.consumer();
  owned<rd_kafka_topic_t> topic(rd_kafka_topic_new(producer.get(), "t", nullptr));
  owned<rd_kafka_queue_t> queue(rd_kafka_queue_new(consumer.get()));
  brokers.fill(1);
  REQUIRE(rd_kafka_subscribe(consumer.get(), list_of({{RD_KAFKA_PARTITION_UA, 0}}).get()) == 0);
  auto message = next_message(consumer.get());
  // A thread that waits at the time of the fork never leaves the child's copy of the queue.
  std::jthread waiter([&] { rd_kafka_event_destroy(rd_kafka_queue_poll(queue.get(), 120'000)); });

  const std::string result = result_in_child([&] {
    if (rd_kafka_consumer_close(consumer.get()) != RD_KAFKA_RESP_ERR__STATE) return false;
    message.reset();
    topic.reset();
    queue.reset();
    producer.reset();
    consumer.reset();
    brokers.brokers.reset();
    return rd_kafka_wait_destroyed(0) == 0 && rd_kafka_thread_cnt() == 0;
  });
  rd_kafka_queue_yield(queue.get());
  REQUIRE(result == "true");

  REQUIRE(cluster::send(producer.get(), "after") == 0);
  REQUIRE(next_message(consumer.get())->offset == 1);
  REQUIRE(rd_kafka_commit(consumer.get(), nullptr, 0) == 0);
}

TEST_CASE("purge and flush of an inherited producer return at once", "[real_time]") {
  const auto producer = make_client(RD_KAFKA_PRODUCER, conf_of({{"log_level", "0"}}));
  REQUIRE(result_in_child([&] { return rd_kafka_flush(producer.get(), -1) == 0; }) == "true");
  REQUIRE(cluster::send(producer.get(), "parent") == 0);
  REQUIRE(result_in_child([&] {
            return rd_kafka_purge(producer.get(), RD_KAFKA_PURGE_F_QUEUE) == 0 &&
                   rd_kafka_flush(producer.get(), -1) == RD_KAFKA_RESP_ERR__STATE;
          }) == "true");
}

TEST_CASE("an inherited producer rejects messages and transaction calls at once", "[real_time]") {
  const cluster brokers;
  const auto producer = brokers.producer({{"transactional.id", "x"}});
  REQUIRE(rd_kafka_init_transactions(producer.get(), 30'000) == nullptr);
  REQUIRE(rd_kafka_begin_transaction(producer.get()) == nullptr);
  REQUIRE(result_in_child([&] {
            const owned<rd_kafka_error_t> why(rd_kafka_abort_transaction(producer.get(), -1));
            return rd_kafka_error_code(why.get()) == RD_KAFKA_RESP_ERR__STATE &&
                   cluster::send(producer.get(), "x") == RD_KAFKA_RESP_ERR__STATE;
          }) == "true");
  REQUIRE(rd_kafka_commit_transaction(producer.get(), 30'000) == nullptr);
}

TEST_CASE("calls of inherited clients that wait for a broker fail at once", "[real_time]") {
  const cluster brokers;
  const auto consumer = brokers.consumer();
  rd_kafka_t* const client = consumer.get();
  const std::shared_ptr<rd_kafka_share_t> sharing(
      rd_kafka_share_consumer_new(brokers.conf({{"group.id", "s"}}), nullptr, 0), rd_kafka_share_destroy);
  const auto offsets = list_of({{0, 0}});
  const rd_kafka_metadata_t* metadata = nullptr;
  REQUIRE(rd_kafka_metadata(client, 1, nullptr, &metadata, 30'000) == 0);
  rd_kafka_metadata_destroy(metadata);
  const auto fails = [](const auto& call) {
    return result_in_child([&] { return call() == RD_KAFKA_RESP_ERR__STATE; }) == "true";
  };
  std::int64_t offset = 0;
  const rd_kafka_group_list* groups = nullptr;
  CHECK(fails([&] { return rd_kafka_metadata(client, 1, nullptr, &metadata, -1); }));
  CHECK(fails([&] { return rd_kafka_query_watermark_offsets(client, "t", 0, &offset, &offset, -1); }));
  CHECK(fails([&] { return rd_kafka_offsets_for_times(client, offsets.get(), -1); }));
  CHECK(fails([&] { return rd_kafka_list_groups(client, nullptr, &groups, -1); }));
  CHECK(fails([&] { return rd_kafka_committed(client, offsets.get(), -1); }));
  CHECK(fails([&] { return rd_kafka_commit(client, offsets.get(), 0); }));
  CHECK(fails([&] { return rd_kafka_error_code(rd_kafka_share_consumer_close(sharing.get())); }));
  CHECK(result_in_child([&] { return rd_kafka_share_destroy(sharing.get()) == nullptr; }) == "true");
  CHECK(fails([&] {
    rd_kafka_queue_t* const results = rd_kafka_queue_new(client);
    rd_kafka_DescribeCluster(client, nullptr, results);
    return rd_kafka_event_error(rd_kafka_queue_poll(results, -1));
  }));
}

TEST_CASE("stopping an inherited simple consumer does not wait for a commit", "[real_time]") {
  const cluster brokers;
  brokers.fill(1);
  const auto consumer = brokers.consumer();
  const owned<rd_kafka_topic_t> topic(rd_kafka_topic_new(consumer.get(), "t", nullptr));
  REQUIRE(rd_kafka_consume_start(topic.get(), 0, RD_KAFKA_OFFSET_STORED) == 0);
  REQUIRE(owned<rd_kafka_message_t>(rd_kafka_consume(topic.get(), 0, 30'000)));
  CHECK(result_in_child([&] { return rd_kafka_consume_stop(topic.get(), 0) == 0; }) == "true");
  REQUIRE(rd_kafka_consume_stop(topic.get(), 0) == 0);
}

TEST_CASE("children that are forked while a client starts can send with clients of their own", "[real_time]") {
  const cluster brokers;
  for (int round = 0; round < 30; ++round) {
    auto producer = brokers.producer();
    REQUIRE(cluster::send(producer.get(), "parent") == 0);
    REQUIRE(result_in_child([&] {
              producer = brokers.producer();
              const bool is_sent =
                  cluster::send(producer.get(), "child") == 0 && rd_kafka_flush(producer.get(), 30'000) == 0;
              producer.reset();
              return is_sent && rd_kafka_wait_destroyed(0) == 0;
            }) == "true");
    REQUIRE(rd_kafka_flush(producer.get(), 30'000) == 0);
  }
  std::int64_t low = 0;
  std::int64_t high = 0;
  REQUIRE(rd_kafka_query_watermark_offsets(brokers.producer().get(), "t", 0, &low, &high, 30'000) == 0);
  REQUIRE(high == 60);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
