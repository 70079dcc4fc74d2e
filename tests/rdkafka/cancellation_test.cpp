// SPDX-License-Identifier: Apache-2.0
// Threads that the application ends with pthread_cancel.
#include <pthread.h>

#include <functional>
#include <string>

#include "consumer_session.hpp"

// Other C libraries do not unwind a cancelled thread, so it keeps its locks.
#ifdef __GLIBC__
namespace kafka::rdkafka_tests {
namespace {

/// Repeats the call on a thread that has been cancelled, until that ends at a cancellation point.
void run_cancelled(std::function<void()> call) {
  const auto run = [](void* what) -> void* {
    pthread_cancel(pthread_self());
    for (;; pthread_testcancel()) (*static_cast<std::function<void()>*>(what))();
  };
  pthread_t thread{};
  REQUIRE(pthread_create(&thread, nullptr, run, &call) == 0);
  REQUIRE(pthread_join(thread, nullptr) == 0);
}

TEST_CASE("a thread that is cancelled while it waits to produce leaves all of the queue to others", "[real_time]") {
  const auto client =
      make_client(RD_KAFKA_PRODUCER, conf_of({{"queue.buffering.max.kbytes", "1"}, {"log_level", "0"}}));
  std::string value(600, 'x');
  const auto send = [&] {
    return rd_kafka_producev(client.get(), RD_KAFKA_V_TOPIC("t"), RD_KAFKA_V_VALUE(value.data(), value.size()),
                             RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY | RD_KAFKA_MSG_F_BLOCK), RD_KAFKA_V_END);
  };
  REQUIRE(send() == 0);
  run_cancelled(send);
  REQUIRE(rd_kafka_purge(client.get(), RD_KAFKA_PURGE_F_QUEUE) == 0);
  CHECK(send() == 0);
}

TEST_CASE("a producer still delivers after a thread was cancelled in a flush or a poll", "[real_time]") {
  const cluster brokers;
  const auto client = brokers.producer({{"linger.ms", "60000"}});
  for (int round = 0; round < 20; ++round) {  // only a flush that finds the IO thread idle does the IO itself
    REQUIRE(cluster::send(client.get(), "x") == 0);
    run_cancelled([&] { rd_kafka_flush(client.get(), 60'000); });
    run_cancelled([&] { rd_kafka_poll(client.get(), 60'000); });
    REQUIRE(rd_kafka_flush(client.get(), 30'000) == 0);
  }
}

TEST_CASE("a consumer still reads after a thread was cancelled in a poll", "[real_time]") {
  const cluster brokers;
  const auto client = quiet_consumer(brokers);
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  run_cancelled([&] { rd_kafka_consumer_poll(client.get(), 60'000); });
  brokers.fill(1);
  CHECK(next_message(client.get())->offset == 0);
}

TEST_CASE("a thread that is cancelled in a partitioner ends after its message is accepted", "[real_time]") {
  const cluster brokers;
  const auto client = brokers.producer();
  rd_kafka_topic_conf_t* const conf = rd_kafka_topic_conf_new();
  rd_kafka_topic_conf_set_partitioner_cb(conf, [](auto*, auto*, auto, auto, auto*, auto*) {
    pthread_testcancel();
    return 0;
  });
  const owned<rd_kafka_topic_t> topic(rd_kafka_topic_new(client.get(), "t", conf));
  const auto send = [&] {
    return rd_kafka_produce(topic.get(), RD_KAFKA_PARTITION_UA, 0, nullptr, 0, "k", 1, nullptr);
  };
  REQUIRE(send() == 0);
  REQUIRE(rd_kafka_flush(client.get(), 30'000) == 0);  // from now on, the sender's thread calls the partitioner
  int result = -1;
  run_cancelled([&] { result = send(); });
  CHECK(result == 0);
  CHECK(rd_kafka_flush(client.get(), 30'000) == 0);
}

TEST_CASE("a thread that is cancelled in a consumer's interceptor ends after it has the message", "[real_time]") {
  const cluster brokers;
  brokers.fill(1);
  rd_kafka_conf_t* const conf = consumer_conf(brokers);
  const auto intercept = [](rd_kafka_t* client, const rd_kafka_conf_t*, void*, char*, std::size_t) {
    const auto on_consume = [](rd_kafka_t*, rd_kafka_message_t*, void*) {
      pthread_testcancel();
      return RD_KAFKA_RESP_ERR_NO_ERROR;
    };
    return rd_kafka_interceptor_add_on_consume(client, "t", on_consume, nullptr);
  };
  REQUIRE(rd_kafka_conf_interceptor_add_on_new(conf, "t", intercept, nullptr) == 0);
  const auto client = make_client(RD_KAFKA_CONSUMER, conf);
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(client.get()));
  REQUIRE(wait_until([&] { return rd_kafka_queue_length(queue.get()) > 0; }));
  owned<rd_kafka_message_t> message;
  run_cancelled([&] { message.reset(rd_kafka_consumer_poll(client.get(), 0)); });
  REQUIRE(message);
  CHECK(message->offset == 0);
}

TEST_CASE("a thread that is cancelled in a queue's event callback ends after it has forwarded the queue",
          "[real_time]") {
  const cluster brokers;
  brokers.fill(1);
  const auto client = quiet_consumer(brokers);
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  const owned<rd_kafka_queue_t> from(rd_kafka_queue_get_consumer(client.get()));
  const owned<rd_kafka_queue_t> to(rd_kafka_queue_new(client.get()));
  REQUIRE(wait_until([&] { return rd_kafka_queue_length(from.get()) > 0; }));
  rd_kafka_queue_cb_event_enable(to.get(), [](rd_kafka_t*, void*) { pthread_testcancel(); }, nullptr);
  run_cancelled([&] { rd_kafka_queue_forward(from.get(), to.get()); });
  CHECK(rd_kafka_queue_length(to.get()) > 0);
  rd_kafka_queue_forward(from.get(), nullptr);
}

TEST_CASE("a thread that is cancelled while it destroys a client ends after that", "[real_time]") {
  const cluster brokers;
  rd_kafka_t* const client = make_client(GENERATE(RD_KAFKA_PRODUCER, RD_KAFKA_CONSUMER), brokers.conf()).release();
  bool has_returned = false;
  run_cancelled([&] {
    rd_kafka_destroy(client);
    has_returned = true;
  });
  CHECK(has_returned);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
#endif
