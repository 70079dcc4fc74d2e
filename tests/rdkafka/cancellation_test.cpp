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

TEST_CASE("a thread that is cancelled while it waits to produce leaves all of the queue to others") {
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

TEST_CASE("a producer still delivers after a thread was cancelled in a flush or a poll") {
  const cluster brokers;
  const auto client = brokers.producer({{"linger.ms", "60000"}});
  for (int round = 0; round < 20; ++round) {  // only a flush that finds the IO thread idle does the IO itself
    REQUIRE(cluster::send(client.get(), "x") == 0);
    run_cancelled([&] { rd_kafka_flush(client.get(), 60'000); });
    run_cancelled([&] { rd_kafka_poll(client.get(), 60'000); });
    REQUIRE(rd_kafka_flush(client.get(), 30'000) == 0);
  }
}

TEST_CASE("a consumer still reads after a thread was cancelled in a poll") {
  const cluster brokers;
  const auto client = quiet_consumer(brokers);
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  run_cancelled([&] { rd_kafka_consumer_poll(client.get(), 60'000); });
  brokers.fill(1);
  CHECK(next_message(client.get())->offset == 0);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
#endif
