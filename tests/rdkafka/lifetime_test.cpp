// SPDX-License-Identifier: Apache-2.0
// Threads, and the order in which things end. The sanitizers judge these tests, too.
#include <atomic>
#include <string_view>

#include "session.hpp"
#include "support/system.hpp"

namespace kafka::rdkafka_tests {
namespace {

TEST_CASE("creating, using and destroying a thousand clients leaks no thread or descriptor", "[real_time]") {
  const auto descriptors = test::open_descriptors();
  {
    const cluster brokers;
    for (int round = 0; round < 1000; ++round) {
      brokers.fill(1);
      const auto client = brokers.consumer({{"fetch.wait.max.ms", "1"}});
      REQUIRE(rd_kafka_assign(client.get(), list_of({{0, round}}).get()) == 0);
      REQUIRE(next_message(client.get())->offset == round);
    }
  }
  REQUIRE(rd_kafka_wait_destroyed(0) == 0);
  REQUIRE(rd_kafka_thread_cnt() == 0);
  REQUIRE(test::open_descriptors() == descriptors);
}

TEST_CASE("messages, topics and queues may outlive their client") {
  const cluster brokers;
  brokers.fill(3);
  auto client = brokers.consumer();
  const owned<rd_kafka_topic_t> topic(rd_kafka_topic_new(client.get(), "t", nullptr));
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(client.get()));
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 1}}).get()) == 0);
  const auto message = next_message(client.get());
  client.reset();
  REQUIRE(std::string_view(static_cast<const char*>(message->payload), message->len) == "1");
  REQUIRE(std::string_view(rd_kafka_topic_name(message->rkt)) == "t");
}

TEST_CASE("the last broker state reported to an interceptor is down") {
  const cluster brokers;
  std::string last;
  rd_kafka_conf_t* const conf = brokers.conf();
  const auto on_new = [](rd_kafka_t* client, const rd_kafka_conf_t*, void* opaque, char*, std::size_t) {
    const auto hear = [](rd_kafka_t*, std::int32_t, const char*, const char*, int, const char* state, void* to) {
      *static_cast<std::string*>(to) = state;
      return RD_KAFKA_RESP_ERR_NO_ERROR;
    };
    return rd_kafka_interceptor_add_on_broker_state_change(client, "test", hear, opaque);
  };
  rd_kafka_conf_interceptor_add_on_new(conf, "test", on_new, &last);
  auto client = make_client(RD_KAFKA_PRODUCER, conf);
  REQUIRE(cluster::send(client.get(), "x") == 0);
  REQUIRE(rd_kafka_flush(client.get(), 30'000) == 0);
  client.reset();
  REQUIRE(last == "DOWN");
}

TEST_CASE("threads that share a producer and a consumer send and read each message once", "[real_time]") {
  constexpr int threads = 3;
  constexpr int each = 3000;
  const cluster brokers(2);
  std::atomic<int> reported = 0;
  rd_kafka_conf_t* const conf = brokers.conf({{"statistics.interval.ms", "5"}});
  rd_kafka_conf_set_opaque(conf, &reported);
  rd_kafka_conf_set_stats_cb(conf, [](rd_kafka_t*, char*, std::size_t, void*) { return 0; });
  rd_kafka_conf_set_dr_msg_cb(conf, [](rd_kafka_t*, const rd_kafka_message_t* message, void* count) {
    if (message->err == 0) ++*static_cast<std::atomic<int>*>(count);
  });
  const auto producer = make_client(RD_KAFKA_PRODUCER, conf);
  const auto consumer = brokers.consumer({{"auto.commit.interval.ms", "5"}});
  REQUIRE(rd_kafka_subscribe(consumer.get(), list_of({{-1, 0}}).get()) == 0);
  std::vector<std::atomic<int>> seen(std::size_t{threads} * each);
  std::atomic<int> read = 0;
  const auto read_one = [&] {
    const owned<rd_kafka_message_t> message(rd_kafka_consumer_poll(consumer.get(), 10));
    if (message && message->err == 0) {
      ++seen.at(std::stoul(std::string(static_cast<const char*>(message->payload), message->len)));
      if (++read % 500 == 0) {
        rd_kafka_commit(consumer.get(), nullptr, 0);
        rd_kafka_position(consumer.get(), list_of({{0, 0}}).get());
      }
    }
    return read >= threads * each;
  };
  {
    std::vector<std::jthread> all;
    for (int thread = 0; thread < threads; ++thread) {
      all.emplace_back([&, thread] {
        for (int number = 0; number < each; ++number) {
          cluster::send(producer.get(), std::to_string((thread * each) + number), number % 2);
          rd_kafka_poll(producer.get(), 0);
        }
        rd_kafka_flush(producer.get(), 30'000);
      });
      all.emplace_back([&] { wait_until(read_one); });
    }
  }
  REQUIRE(reported == threads * each);
  for (const auto& count : seen) REQUIRE(count == 1);
}

TEST_CASE("members with rebalance callbacks divide a topic, and closing revokes and commits") {
  const auto setting =
      GENERATE(properties{{"partition.assignment.strategy", "range"}, {"heartbeat.interval.ms", "20"}},
               properties{{"partition.assignment.strategy", "cooperative-sticky"}, {"heartbeat.interval.ms", "20"}},
               properties{{"group.protocol", "consumer"}});
  const cluster brokers(2);
  rd_kafka_mock_set_group_consumer_heartbeat_interval_ms(brokers.brokers.get(), 20);
  brokers.fill(1);
  const auto member = [&](int& held) {
    properties all = setting;
    all.insert(all.end(), {{"group.id", "g"}, {"auto.offset.reset", "earliest"}});
    rd_kafka_conf_t* const conf = brokers.conf(all);
    rd_kafka_conf_set_opaque(conf, &held);
    rd_kafka_conf_set_rebalance_cb(
        conf, [](rd_kafka_t* client, rd_kafka_resp_err_t what, rd_kafka_topic_partition_list_t* list, void* count) {
          const bool adds = what == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS;
          *static_cast<int*>(count) += adds ? list->cnt : -list->cnt;
          if (std::string_view(rd_kafka_rebalance_protocol(client)) == "COOPERATIVE") {
            CHECK((adds ? rd_kafka_incremental_assign : rd_kafka_incremental_unassign)(client, list) == nullptr);
          } else {
            CHECK(rd_kafka_assign(client, adds ? list : nullptr) == 0);
          }
        });
    auto out = make_client(RD_KAFKA_CONSUMER, conf);
    REQUIRE(rd_kafka_subscribe(out.get(), list_of({{-1, 0}}).get()) == 0);
    return out;
  };
  int of_first = 0;
  int of_second = 0;
  const auto first = member(of_first);
  REQUIRE(next_message(first.get())->offset == 0);
  const auto second = member(of_second);
  const auto poll = [](rd_kafka_t* client) { REQUIRE(!owned<rd_kafka_message_t>(rd_kafka_consumer_poll(client, 5))); };
  REQUIRE(wait_until([&] { return poll(first.get()), poll(second.get()), of_first == 1 && of_second == 1; }));
  REQUIRE(rd_kafka_consumer_close(first.get()) == 0);
  REQUIRE(of_first == 0);
  REQUIRE(wait_until([&] { return poll(second.get()), of_second == 2; }));
  brokers.fill(1);
  REQUIRE(next_message(second.get())->offset == 1);
}

TEST_CASE("messages can be sent while the sending thread's objects are being destroyed", "[real_time]") {
  const cluster brokers;
  const auto client = brokers.producer();
  struct farewell {
    ~farewell() { send(); }
    void send() const {
      for (int count = 0; count < 100; ++count) {
        (void)rd_kafka_producev(client, RD_KAFKA_V_TOPIC("t"), RD_KAFKA_V_HEADER("name", "value", -1), RD_KAFKA_V_END);
      }
      (void)rd_kafka_flush(client, 30'000);
    }
    rd_kafka_t* client;
  };
  std::thread([&] {
    thread_local const farewell last{client.get()};  // made before the library's own, so it ends after them
    last.send();
  }).join();
  std::int64_t low = 0;
  std::int64_t high = 0;
  REQUIRE(rd_kafka_query_watermark_offsets(client.get(), "t", 0, &low, &high, 30'000) == 0);
  REQUIRE(high == 200);
}

TEST_CASE("a client outlives a callback that tries to destroy it") {
  const cluster brokers;
  rd_kafka_conf_t* const conf = brokers.conf({{"log_level", "0"}});
  rd_kafka_conf_set_dr_msg_cb(conf, [](rd_kafka_t* of, const rd_kafka_message_t*, void*) { rd_kafka_destroy(of); });
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  for (int round = 0; round < 2; ++round) {
    REQUIRE(cluster::send(client.get(), "x") == 0);
    REQUIRE(rd_kafka_flush(client.get(), 30'000) == 0);
  }
}

TEST_CASE("a pending admin call completes with _DESTROY when its client is destroyed immediately", "[real_time]") {
  constexpr int clients = 200;
  std::atomic<int> results{0};
  for (int round = 0; round < clients; ++round) {
    rd_kafka_conf_t* const conf = conf_of({{"log_level", "0"}});
    rd_kafka_conf_set_opaque(conf, &results);
    rd_kafka_conf_set_background_event_cb(conf, [](rd_kafka_t*, rd_kafka_event_t* event, void* count) {
      if (rd_kafka_event_error(event) == RD_KAFKA_RESP_ERR__DESTROY) ++*static_cast<std::atomic<int>*>(count);
      rd_kafka_event_destroy(event);
    });
    const auto client = make_client(RD_KAFKA_PRODUCER, conf);
    const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_background(client.get()));
    rd_kafka_DescribeCluster(client.get(), nullptr, queue.get());
  }
  REQUIRE(results == clients);
}

TEST_CASE("a header keeps its address while other headers are added and removed") {
  rd_kafka_headers_t* const headers = rd_kafka_headers_new(0);
  REQUIRE(rd_kafka_header_add(headers, "first", -1, nullptr, 0) == 0);
  REQUIRE(rd_kafka_header_add(headers, "id", -1, "7", -1) == 0);
  const void* before = nullptr;
  const void* after = nullptr;
  std::size_t size = 0;
  REQUIRE(rd_kafka_header_get_last(headers, "id", &before, &size) == 0);
  for (int count = 0; count < 100; ++count) REQUIRE(rd_kafka_header_add(headers, "copy", -1, before, 1) == 0);
  REQUIRE(rd_kafka_header_remove(headers, "first") == 0);
  REQUIRE(rd_kafka_header_get_last(headers, "id", &after, &size) == 0);
  CHECK(after == before);
  REQUIRE(rd_kafka_header_get_last(headers, "copy", &after, &size) == 0);
  CHECK(std::string_view(static_cast<const char*>(after)) == "7");
  rd_kafka_headers_destroy(headers);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
