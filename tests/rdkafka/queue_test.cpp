// SPDX-License-Identifier: Apache-2.0
// Queues, their signals and their events.
#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "consumer_session.hpp"

namespace kafka::rdkafka_tests {
namespace {

TEST_CASE("a descriptor is written to when the empty queue gets an element, until that is switched off") {
  const cluster brokers;
  const auto client = quiet_consumer(brokers);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_new(client.get()));
  std::array<int, 2> ends{};
  REQUIRE(pipe(ends.data()) == 0);
  for (const int end : ends) REQUIRE(fcntl(end, F_SETFL, O_NONBLOCK) == 0);
  const auto written_after_two_events = [&] {
    for (int count = 0; count < 2; ++count)
      REQUIRE(rd_kafka_commit_queue(client.get(), nullptr, queue.get(), nullptr, nullptr) == 0);
    REQUIRE(wait_until([&] { return rd_kafka_queue_length(queue.get()) == 2; }));
    for (int count = 0; count < 2; ++count) (void)next_event(queue.get());
    std::array<char, 16> text{};
    return read(ends[0], text.data(), text.size() - 1) < 0 ? std::string() : std::string(text.data());
  };
  rd_kafka_queue_io_event_enable(queue.get(), ends[1], "ab", 2);
  CHECK(written_after_two_events() == "ab");
  CHECK(written_after_two_events() == "ab");
  rd_kafka_queue_io_event_enable(queue.get(), -1, nullptr, 0);
  CHECK(written_after_two_events().empty());
  for (const int one : ends) close(one);
}

/// The callback of a queue takes a mutex of the program.
struct locking_listener {
  static void call(rd_kafka_t* /*client*/, void* opaque) {
    auto& self = *static_cast<locking_listener*>(opaque);
    ++self.entered;
    const std::lock_guard lock(self.mutex);
    ++self.left;
  }
  std::mutex mutex;
  std::atomic<int> entered = 0, left = 0;
};

TEST_CASE("the consumer can be used while the callback of its queue waits for a mutex") {
  const cluster brokers;
  brokers.fill(2);
  locking_listener listener;
  const auto client = quiet_consumer(brokers, {{"enable.auto.offset.store", "false"}});
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(client.get()));
  rd_kafka_queue_cb_event_enable(queue.get(), locking_listener::call, &listener);
  const std::lock_guard lock(listener.mutex);
  const auto partition = list_of({{0, 0}});
  REQUIRE(rd_kafka_assign(client.get(), partition.get()) == 0);
  REQUIRE(wait_until([&] { return listener.entered == 1; }));
  CHECK(next_message(client.get())->offset == 0);
  CHECK(rd_kafka_offsets_store(client.get(), list_of({{0, 1}}).get()) == 0);
  CHECK(position_in(client.get()) == 1);
  CHECK(rd_kafka_pause_partitions(client.get(), partition.get()) == 0);
  CHECK(rd_kafka_resume_partitions(client.get(), partition.get()) == 0);
}

TEST_CASE("the callback of a queue is not called on a thread that commits, and switching it off waits for it") {
  const cluster brokers;
  locking_listener listener;
  const auto client = quiet_consumer(brokers);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_new(client.get()));
  rd_kafka_queue_cb_event_enable(queue.get(), locking_listener::call, &listener);
  int left_when_off = 0;
  std::jthread switching;
  {
    const std::lock_guard lock(listener.mutex);
    REQUIRE(rd_kafka_commit_queue(client.get(), nullptr, queue.get(), nullptr, nullptr) == 0);
    REQUIRE(wait_until([&] { return listener.entered == 1; }));
    switching = std::jthread([&] {
      rd_kafka_queue_cb_event_enable(queue.get(), nullptr, nullptr);
      left_when_off = listener.left;
    });
    CHECK(rd_kafka_event_error(next_event(queue.get()).get()) == RD_KAFKA_RESP_ERR__NO_OFFSET);
    CHECK(rd_kafka_queue_poll(queue.get(), 50) == nullptr);
  }
  switching.join();
  CHECK(left_when_off == 1);
}

TEST_CASE("the log callback may call the consumer") {
  const cluster brokers;
  static std::atomic<const char*> protocol;
  protocol = nullptr;
  rd_kafka_conf_t* const conf = consumer_conf(brokers, {{"log_level", "4"}});
  rd_kafka_conf_set_log_cb(conf, [](const rd_kafka_t* of, int, const char* facility, const char*) {
    if (std::string_view(facility) == "ASSIGN") protocol = rd_kafka_rebalance_protocol(const_cast<rd_kafka_t*>(of));
  });
  const auto client = make_client(RD_KAFKA_CONSUMER, conf);
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}, {0, 0}}).get()) == RD_KAFKA_RESP_ERR__INVALID_ARG);
  REQUIRE(wait_until([&] { return protocol != nullptr; }));
  CHECK(std::string_view(protocol.load()) == "NONE");
}

TEST_CASE("two consumers that share a full queue both continue when it is drained") {
  constexpr int each = 200;
  const cluster brokers(2);
  const properties small = {{"queued.max.messages.kbytes", "32"}};
  const std::array consumers{quiet_consumer(brokers, small), quiet_consumer(brokers, small)};
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(consumers[0].get()));
  rd_kafka_queue_forward(owned<rd_kafka_queue_t>(rd_kafka_queue_get_consumer(consumers[1].get())).get(), queue.get());
  for (const int partition : {0, 1}) {
    rd_kafka_t* const client = consumers.at(static_cast<std::size_t>(partition)).get();
    fill_with_kilobytes(brokers, each, partition);
    REQUIRE(rd_kafka_assign(client, list_of({{partition, 0}}).get()) == 0);
    std::int64_t low = 0;
    std::int64_t high = 0;
    REQUIRE(wait_until(
        [&] { return rd_kafka_get_watermark_offsets(client, "t", partition, &low, &high) == 0 && high == each; }));
  }
  std::array<std::int64_t, 2> next{};
  for (int count = 0; count < 2 * each; ++count) {
    const owned<rd_kafka_message_t> message(rd_kafka_consume_queue(queue.get(), 30'000));
    REQUIRE(message);
    REQUIRE(message->offset == next.at(static_cast<std::size_t>(message->partition))++);
  }
}

TEST_CASE("a partition whose queue is not polled does not block the others") {
  const cluster brokers(2);
  fill_with_kilobytes(brokers, 3000, 0);
  const auto client = quiet_consumer(brokers, {{"queued.max.messages.kbytes", "32"}});
  const owned<rd_kafka_queue_t> own(rd_kafka_queue_get_partition(client.get(), "t", 0));
  rd_kafka_queue_forward(own.get(), nullptr);
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}, {1, 0}}).get()) == 0);
  REQUIRE(wait_until([&] { return rd_kafka_queue_length(own.get()) > 0; }));
  brokers.fill(1, 1);
  CHECK(next_message(client.get())->partition == 1);
  for (int offset = 0; offset < 3000; ++offset) {
    const owned<rd_kafka_message_t> message(rd_kafka_consume_queue(own.get(), 30'000));
    REQUIRE((message && message->offset == offset));
  }
}

TEST_CASE("a response with partitions of several queues wakes the thread that waits in each queue") {
  const cluster brokers(3);
  for (const std::int32_t partition : {0, 1, 2}) brokers.fill(1, partition);
  const auto client = quiet_consumer(brokers);
  const auto late = std::chrono::steady_clock::now() + std::chrono::seconds(20);
  std::atomic<int> woken = 0;
  std::vector<std::jthread> readers;
  for (const std::int32_t partition : {0, 1, 2}) {
    owned<rd_kafka_queue_t> own(rd_kafka_queue_get_partition(client.get(), "t", partition));
    rd_kafka_queue_forward(own.get(), nullptr);
    readers.emplace_back([&, own = std::move(own)] {
      // A reader that is not woken also gets the message, but only at its timeout.
      const owned<rd_kafka_message_t> message(rd_kafka_consume_queue(own.get(), 30'000));
      if (message && std::chrono::steady_clock::now() < late) ++woken;
    });
  }
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}, {1, 0}, {2, 0}}).get()) == 0);
  readers.clear();
  CHECK(woken == 3);
}

TEST_CASE("yielding a queue ends a poll, and makes a batch call return the messages collected so far") {
  const cluster brokers;
  brokers.fill(2);
  const auto client = quiet_consumer(brokers);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(client.get()));
  {
    const std::jthread other([&] { rd_kafka_queue_yield(queue.get()); });
    CHECK(rd_kafka_consumer_poll(client.get(), -1) == nullptr);
  }
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  REQUIRE(wait_until([&] { return rd_kafka_queue_length(queue.get()) == 2; }));
  const std::jthread other([&] { rd_kafka_queue_yield(queue.get()); });
  std::array<rd_kafka_message_t*, 5> batch{};
  REQUIRE(rd_kafka_consume_batch_queue(queue.get(), -1, batch.data(), batch.size()) == 2);
  for (rd_kafka_message_t* const one : {batch[0], batch[1]}) rd_kafka_message_destroy(one);
}

TEST_CASE("messages and the end of a partition are events of the consumer's queue") {
  const cluster brokers;
  brokers.fill(2);
  const auto client = quiet_consumer(brokers, {{"enable.partition.eof", "true"}});
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(client.get()));
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  const auto first = next_event(queue.get());
  CHECK(std::string_view(rd_kafka_event_name(first.get())) == "Fetch");
  CHECK(rd_kafka_event_message_count(first.get()) == 1);
  CHECK(rd_kafka_event_message_next(first.get())->offset == 0);
  CHECK(rd_kafka_event_message_next(first.get()) == nullptr);
  CHECK(position_in(client.get()) == 1);
  const auto second = next_event(queue.get());
  std::array<const rd_kafka_message_t*, 3> messages{};
  REQUIRE(rd_kafka_event_message_array(second.get(), messages.data(), messages.size()) == 1);
  CHECK(messages[0]->offset == 1);
  const auto end = next_event(queue.get());
  CHECK(rd_kafka_event_type(end.get()) == RD_KAFKA_EVENT_ERROR);
  CHECK(rd_kafka_event_error(end.get()) == RD_KAFKA_RESP_ERR__PARTITION_EOF);
  CHECK(rd_kafka_event_error_is_fatal(end.get()) == 0);
  CHECK_THAT(rd_kafka_event_error_string(end.get()), Catch::Contains("offset 2"));
  rd_kafka_topic_partition_t* const where = rd_kafka_event_topic_partition(end.get());
  CHECK((std::string_view(where->topic) == "t" && where->partition == 0 && where->offset == 2));
  rd_kafka_topic_partition_destroy(where);
}

TEST_CASE("an error of a partition reaches the error callback when the consumer's queue is served for callbacks") {
  const cluster brokers;
  int heard = 0;
  rd_kafka_conf_t* const conf = consumer_conf(brokers, {{"auto.offset.reset", "error"}});
  rd_kafka_conf_set_opaque(conf, &heard);
  rd_kafka_conf_set_error_cb(conf, [](rd_kafka_t*, int code, const char*, void* to) { *static_cast<int*>(to) = code; });
  const auto client = make_client(RD_KAFKA_CONSUMER, conf);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(client.get()));
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 99}}).get()) == 0);
  CHECK(wait_until([&] {
    return rd_kafka_queue_poll_callback(queue.get(), 20) > 0 && heard == RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET;
  }));
}

TEST_CASE("messages reach the consume callback when the consumer's queue is served for callbacks") {
  const cluster brokers;
  brokers.fill(3);
  std::vector<std::int64_t> offsets;
  rd_kafka_conf_t* const conf = consumer_conf(brokers);
  rd_kafka_conf_set_opaque(conf, &offsets);
  rd_kafka_conf_set_consume_cb(conf, [](rd_kafka_message_t* message, void* to) {
    static_cast<std::vector<std::int64_t>*>(to)->push_back(message->offset);
  });
  const auto client = make_client(RD_KAFKA_CONSUMER, conf);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(client.get()));
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  REQUIRE(wait_until([&] { return rd_kafka_queue_poll_callback(queue.get(), 20) > 0 && offsets.size() >= 3; }));
  CHECK(offsets == std::vector<std::int64_t>{0, 1, 2});
  CHECK(position_in(client.get()) == 3);
}

TEST_CASE("a fatal error is an event with its cause") {
  const cluster brokers;
  const auto client = quiet_consumer(brokers);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(client.get()));
  REQUIRE(rd_kafka_test_fatal_error(client.get(), RD_KAFKA_RESP_ERR_FENCED_INSTANCE_ID, "by the test") == 0);
  const auto event = next_event(queue.get());
  CHECK(rd_kafka_event_error_is_fatal(event.get()) == 1);
  CHECK(rd_kafka_event_error(event.get()) == RD_KAFKA_RESP_ERR_FENCED_INSTANCE_ID);
  CHECK(rd_kafka_consumer_close(client.get()) == RD_KAFKA_RESP_ERR__FATAL);
}

TEST_CASE("the result of a commit goes to its queue, as an event or to its callback") {
  const cluster brokers;
  const auto client = quiet_consumer(brokers);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_new(client.get()));
  std::int64_t heard = 0;
  const auto note = [](rd_kafka_t*, rd_kafka_resp_err_t, rd_kafka_topic_partition_list_t* offsets, void* to) {
    *static_cast<std::int64_t*>(to) = offsets->elems->offset;
  };
  REQUIRE(rd_kafka_commit_queue(client.get(), list_of({{0, 4}}).get(), queue.get(), note, &heard) == 0);
  const auto event = next_event(queue.get());
  CHECK(rd_kafka_event_type(event.get()) == RD_KAFKA_EVENT_OFFSET_COMMIT);
  CHECK(rd_kafka_event_opaque(event.get()) == &heard);
  CHECK(rd_kafka_event_topic_partition_list(event.get())->elems->offset == 4);
  REQUIRE(rd_kafka_commit_queue(client.get(), list_of({{0, 5}}).get(), queue.get(), note, &heard) == 0);
  CHECK(rd_kafka_queue_poll_callback(queue.get(), 30'000) == 1);
  CHECK(heard == 5);
}

TEST_CASE("events on the background queue reach the background callback") {
  const cluster brokers;
  std::atomic<rd_kafka_event_type_t> heard = RD_KAFKA_EVENT_NONE;
  rd_kafka_conf_t* const conf = consumer_conf(brokers);
  rd_kafka_conf_set_opaque(conf, &heard);
  rd_kafka_conf_set_background_event_cb(conf, [](rd_kafka_t*, rd_kafka_event_t* event, void* to) {
    *static_cast<decltype(heard)*>(to) = rd_kafka_event_type(event);
    rd_kafka_event_destroy(event);
  });
  const auto client = make_client(RD_KAFKA_CONSUMER, conf);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_background(client.get()));
  REQUIRE(rd_kafka_commit_queue(client.get(), list_of({{0, 1}}).get(), queue.get(), nullptr, nullptr) == 0);
  CHECK(wait_until([&] { return heard == RD_KAFKA_EVENT_OFFSET_COMMIT; }));
}

TEST_CASE("a line of the log is an event with its debug context") {
  const auto client = make_client(RD_KAFKA_CONSUMER, conf_of({{"log.queue", "true"}, {"debug", "generic"}}));
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_new(client.get()));
  REQUIRE(rd_kafka_set_log_queue(client.get(), queue.get()) == 0);
  const auto event = next_event(queue.get());
  std::array<char, 32> contexts{};
  REQUIRE(rd_kafka_event_debug_contexts(event.get(), contexts.data(), contexts.size()) == 0);
  CHECK(std::string_view(contexts.data()) == "generic");
  CHECK(rd_kafka_event_stats(event.get()) == nullptr);
}

TEST_CASE("the request for a token is an event with the configured text") {
  rd_kafka_conf_t* const conf = conf_of({{"security.protocol", "sasl_plaintext"},
                                         {"sasl.mechanism", "OAUTHBEARER"},
                                         {"sasl.oauthbearer.config", "scope=x"},
                                         {"log_level", "0"}});
  rd_kafka_conf_set_events(conf, RD_KAFKA_EVENT_OAUTHBEARER_TOKEN_REFRESH);
  const auto client = make_client(RD_KAFKA_CONSUMER, conf);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_main(client.get()));
  CHECK(std::string_view(rd_kafka_event_config_string(next_event(queue.get()).get())) == "scope=x");
}

}  // namespace
}  // namespace kafka::rdkafka_tests
