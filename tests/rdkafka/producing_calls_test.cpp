// SPDX-License-Identifier: Apache-2.0
// The functions that send messages, choose partitions, and read headers and reports.
#include <array>
#include <atomic>
#include <cstring>
#include <set>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "reports.hpp"

namespace kafka::rdkafka_tests {
namespace {

/// `name=value` of each, `name` for a null value.
std::vector<std::string> texts_of(const rd_kafka_headers_t* headers) {
  std::vector<std::string> out;
  const char* name = nullptr;
  const void* value = nullptr;
  std::size_t size = 0;
  while (rd_kafka_header_get_all(headers, out.size(), &name, &value, &size) == 0)
    out.push_back(name + (value ? "=" + std::string(static_cast<const char*>(value), size) : ""));
  return out;
}

TEST_CASE("headers keep their order, repeated names and null values, and a copy is independent") {
  rd_kafka_headers_t* const headers = rd_kafka_headers_new(0);
  REQUIRE(rd_kafka_header_add(headers, "a", -1, "1", -1) == 0);
  REQUIRE(rd_kafka_header_add(headers, "bcd", 1, nullptr, 0) == 0);
  REQUIRE(rd_kafka_header_add(headers, "a", -1, "234", 2) == 0);
  const void* value = nullptr;
  std::size_t size = 0;
  REQUIRE(rd_kafka_header_get(headers, 0, "a", &value, &size) == 0);
  CHECK(std::string(static_cast<const char*>(value)) == "1");
  CHECK(rd_kafka_header_get(headers, 2, "a", &value, &size) == RD_KAFKA_RESP_ERR__NOENT);
  REQUIRE(rd_kafka_header_get_last(headers, "a", &value, &size) == 0);
  CHECK(std::string(static_cast<const char*>(value)) == "23");
  rd_kafka_headers_t* const copy = rd_kafka_headers_copy(headers);
  CHECK(rd_kafka_header_remove(headers, "a") == 0);
  CHECK(rd_kafka_header_remove(headers, "a") == RD_KAFKA_RESP_ERR__NOENT);
  CHECK(rd_kafka_header_cnt(headers) == 1);
  rd_kafka_headers_destroy(headers);
  CHECK(texts_of(copy) == std::vector<std::string>{"a=1", "b", "a=23"});
  rd_kafka_headers_destroy(copy);
}

TEST_CASE("the fields of produceva reach the consumer, and a message's headers can be detached and set") {
  const std::int64_t timestamp = GENERATE(1'700'000'000'000, -1);
  const cluster brokers(2);
  reporting_producer producer(brokers);
  const auto topic = producer.open("t");
  std::array<rd_kafka_vu_t, 7> fields{};
  auto add = [next = fields.begin()](rd_kafka_vtype_t type) mutable -> auto& {
    next->vtype = type;
    return (next++)->u;
  };
  char key[] = "key";
  add(RD_KAFKA_VTYPE_RKT).rkt = topic.get();
  add(RD_KAFKA_VTYPE_PARTITION).i32 = 1;
  add(RD_KAFKA_VTYPE_KEY).mem = {key, 3};
  add(RD_KAFKA_VTYPE_VALUE).mem = {strdup("value"), 5};
  add(RD_KAFKA_VTYPE_MSGFLAGS).i = RD_KAFKA_MSG_F_FREE;
  add(RD_KAFKA_VTYPE_TIMESTAMP).i64 = timestamp;
  add(RD_KAFKA_VTYPE_HEADER).header = {"h", "1", -1};
  CHECK(code_of(rd_kafka_produceva(producer.get(), &fields[1], 2)) == RD_KAFKA_RESP_ERR__INVALID_ARG);
  REQUIRE(code_of(rd_kafka_produceva(producer.get(), fields.data(), fields.size())) == 0);
  REQUIRE(producer.flush().at(0).value == "value");

  const auto consumer = brokers.consumer();
  REQUIRE(rd_kafka_assign(consumer.get(), list_of({{1, 0}}).get()) == 0);
  const auto message = next_message(consumer.get());
  CHECK(std::string(static_cast<const char*>(message->key), message->key_len) == "key");
  CHECK(rd_kafka_message_timestamp(message.get(), nullptr) == timestamp);
  CHECK(rd_kafka_message_errstr(message.get()) == nullptr);
  CHECK(rd_kafka_message_broker_id(message.get()) == 1);
  CHECK(rd_kafka_message_leader_epoch(message.get()) >= 0);
  rd_kafka_headers_t* headers = nullptr;
  REQUIRE(rd_kafka_message_detach_headers(message.get(), &headers) == 0);
  REQUIRE(rd_kafka_header_add(headers, "more", -1, "2", -1) == 0);
  rd_kafka_message_set_headers(message.get(), headers);
  REQUIRE(rd_kafka_message_headers(message.get(), &headers) == 0);
  CHECK(texts_of(headers) == std::vector<std::string>{"h=1", "more=2"});
}

TEST_CASE("produce_batch sets the error of each message, and takes none after the queue is full") {
  const cluster brokers(2);
  reporting_producer producer(brokers, {{"queue.buffering.max.messages", "2"}});
  REQUIRE(producer.deliver().code == 0);
  const auto topic = producer.open("t");
  char text[] = "abcde";
  std::array<rd_kafka_message_t, 5> all{};
  for (std::size_t at = 0; at < all.size(); ++at) {
    all[at].partition = at == 1 ? 9 : 1;
    all[at].payload = &text[at];
    all[at].len = 1;
  }
  REQUIRE(rd_kafka_produce_batch(topic.get(), 0, RD_KAFKA_MSG_F_PARTITION, all.data(), 5) == 2);
  CHECK(all[1].err == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION);
  CHECK(all[3].err == RD_KAFKA_RESP_ERR__QUEUE_FULL);
  CHECK(all[4].err == RD_KAFKA_RESP_ERR__QUEUE_FULL);
  const auto reports = producer.flush();
  REQUIRE(reports.size() == 2);
  CHECK(reports[0].value + reports[1].value == "ac");
  CHECK(reports[0].partition == 1);
}

TEST_CASE("the bytes of a message count against the queue until its report is served, and F_BLOCK waits for that") {
  const cluster brokers;
  reporting_producer producer(brokers, {{"queue.buffering.max.kbytes", "1"}});
  const auto topic = producer.open("t");
  std::string value(600, 'a');
  REQUIRE(producer.send(value) == 0);
  REQUIRE(wait_until([&] { return rd_kafka_outq_len(producer.get()) == 2; }));  // the message and its report
  REQUIRE(producer.send(value) == RD_KAFKA_RESP_ERR__QUEUE_FULL);
  int result = -1;
  std::thread blocked([&] {
    result = rd_kafka_produce(topic.get(), 0, RD_KAFKA_MSG_F_BLOCK, value.data(), value.size(), nullptr, 0, nullptr);
  });
  CHECK(producer.polls_until([&] { return producer.reports.size() == 2; }));
  blocked.join();
  CHECK(result == 0);
  CHECK(rd_kafka_outq_len(producer.get()) == 0);
}

TEST_CASE("a flush after each message delivers them in order, and keeps its timeout when the broker stops responding") {
  const cluster brokers;
  const auto client = brokers.producer({{"linger.ms", "60000"}, {"log_level", "0"}});
  for (int number = 0; number < 200; ++number) {
    REQUIRE(cluster::send(client.get(), std::to_string(number)) == 0);
    REQUIRE(rd_kafka_flush(client.get(), 30'000) == RD_KAFKA_RESP_ERR_NO_ERROR);
  }
  const auto reader = brokers.consumer();
  REQUIRE(rd_kafka_assign(reader.get(), list_of({{0, 0}}).get()) == 0);
  for (int number = 0; number < 200; ++number) {
    const auto one = next_message(reader.get());
    REQUIRE(std::string(static_cast<const char*>(one->payload), one->len) == std::to_string(number));
  }
  REQUIRE(rd_kafka_consumer_close(reader.get()) == 0);  // later, its commit would wait for the broker
  for (const int round_trip_ms : {0, 0, 600'000}) {
    REQUIRE(rd_kafka_mock_broker_set_rtt(brokers.brokers.get(), 1, round_trip_ms) == 0);
    REQUIRE(cluster::send(client.get(), "last") == 0);
    CHECK(rd_kafka_flush(client.get(), round_trip_ms == 0 ? 30'000 : 20) ==
          (round_trip_ms == 0 ? RD_KAFKA_RESP_ERR_NO_ERROR : RD_KAFKA_RESP_ERR__TIMED_OUT));
  }
}

TEST_CASE("rd_kafka_destroy has no effect in a log callback that a flush calls") {
  const cluster brokers;
  static thread_local bool is_flushing = false;
  std::atomic<int> refusals{0};
  rd_kafka_conf_t* const conf = brokers.conf({{"debug", "broker"},
                                              {"reconnect.backoff.ms", "1"},
                                              {"reconnect.backoff.max.ms", "1"},
                                              {"retry.backoff.ms", "1"}});
  rd_kafka_conf_set_opaque(conf, &refusals);
  rd_kafka_conf_set_log_cb(conf, [](const rd_kafka_t* of, int, const char* facility, const char*) {
    if (std::string_view(facility) == "DESTROY") ++*static_cast<std::atomic<int>*>(rd_kafka_opaque(of));
    if (std::exchange(is_flushing, false)) rd_kafka_destroy(const_cast<rd_kafka_t*>(of));
  });
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  // A flush does the IO only if it closely follows another one, so the lost connection may take several attempts.
  for (int number = 1; refusals == 0; ++number) {
    REQUIRE(number < 20'000);
    if (number % 10 == 0)
      rd_kafka_mock_push_request_errors(brokers.brokers.get(), produce_api, 1, RD_KAFKA_RESP_ERR__TRANSPORT);
    REQUIRE(cluster::send(client.get(), "v") == 0);
    is_flushing = true;
    const rd_kafka_resp_err_t result = rd_kafka_flush(client.get(), 30'000);
    is_flushing = false;
    REQUIRE(result == RD_KAFKA_RESP_ERR_NO_ERROR);
  }
  REQUIRE(cluster::send(client.get(), "after") == 0);
  CHECK(rd_kafka_flush(client.get(), 30'000) == RD_KAFKA_RESP_ERR_NO_ERROR);
}

TEST_CASE("the legacy delivery callback gets the payload and opaque, and yield ends the poll after it") {
  const cluster brokers;
  std::string seen;
  rd_kafka_conf_t* const conf = brokers.conf({{"linger.ms", "100000"}, {"batch.num.messages", "2"}});
  rd_kafka_conf_set_dr_cb(
      conf, [](rd_kafka_t* client, void* payload, std::size_t size, rd_kafka_resp_err_t, void*, void* to) {
        static_cast<std::string*>(to)->append(static_cast<char*>(payload), size);
        rd_kafka_yield(client);
      });
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  const owned<rd_kafka_topic_t> topic(rd_kafka_topic_new(client.get(), "t", nullptr));
  char text[] = "ab";
  for (char* const one : {&text[0], &text[1]})
    REQUIRE(rd_kafka_produce(topic.get(), 0, RD_KAFKA_MSG_F_COPY, one, 1, nullptr, 0, &seen) == 0);
  REQUIRE(wait_until([&] { return rd_kafka_poll(client.get(), 100), !seen.empty(); }));
  CHECK(seen == "a");
  (void)rd_kafka_poll(client.get(), 30'000);
  CHECK(seen == "ab");
}

TEST_CASE("a delivery report event has each message with its headers, broker, status and cause") {
  const cluster brokers;
  rd_kafka_conf_t* const conf =
      brokers.conf({{"linger.ms", "100000"}, {"batch.num.messages", "3"}, {"compression.codec", "gzip"}});
  rd_kafka_conf_set_events(conf, RD_KAFKA_EVENT_DR);
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  rd_kafka_mock_push_request_errors(brokers.brokers.get(), produce_api, 1, RD_KAFKA_RESP_ERR_POLICY_VIOLATION);
  for (const char* const value : {"a", "b", "c"}) {
    REQUIRE(rd_kafka_producev(client.get(), RD_KAFKA_V_TOPIC("t"), RD_KAFKA_V_VALUE(value, 1),
                              RD_KAFKA_V_HEADER("h", value, 1), RD_KAFKA_V_END) == 0);
  }
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_main(client.get()));
  owned<rd_kafka_event_t> event(rd_kafka_queue_poll(queue.get(), 30'000));
  REQUIRE(rd_kafka_event_type(event.get()) == RD_KAFKA_EVENT_DR);
  REQUIRE(rd_kafka_event_message_count(event.get()) == 3);
  std::array<const rd_kafka_message_t*, 3> all{rd_kafka_event_message_next(event.get())};
  REQUIRE(rd_kafka_event_message_array(event.get(), &all[1], 2) == 2);
  std::string values;
  for (const rd_kafka_message_t* const one : all) {
    values += *static_cast<char*>(one->payload);
    rd_kafka_headers_t* headers = nullptr;
    REQUIRE(rd_kafka_message_detach_headers(const_cast<rd_kafka_message_t*>(one), &headers) == 0);
    CHECK(texts_of(headers) == std::vector{std::string("h=") + values.back()});
    rd_kafka_headers_destroy(headers);
    CHECK(one->err == RD_KAFKA_RESP_ERR_POLICY_VIOLATION);
    CHECK(rd_kafka_message_status(one) == RD_KAFKA_MSG_STATUS_NOT_PERSISTED);
    CHECK(rd_kafka_message_broker_id(one) == 1);
    CHECK(rd_kafka_message_latency(one) > 0);
    CHECK(std::string(rd_kafka_message_produce_errstr(one)).find("produce to t") != std::string::npos);
  }
  CHECK(values == "abc");
  CHECK(rd_kafka_outq_len(client.get()) == 3);
  event.reset();
  CHECK(rd_kafka_outq_len(client.get()) == 0);
}

TEST_CASE("each built-in partitioner puts a key where other clients put it, by its function and by its name") {
  using function = decltype(&rd_kafka_msg_partitioner_random);
  // The CRC-32, murmur2 and FNV-1a hashes of "a" are 0xE8B7BE43, 0xA2D0B27C and 0xE40C292C.
  constexpr std::int32_t count = 17;
  constexpr std::int32_t crc = 0xE8B7BE43U % count;
  constexpr std::int32_t murmur = 0x22D0B27C % count;
  constexpr std::int32_t fnv = 0x1BF3D6D4 % count;
  const auto [name, call, expected] = GENERATE_COPY(table<std::string, function, std::int32_t>(
      {{"consistent", rd_kafka_msg_partitioner_consistent, crc},
       {"consistent_random", rd_kafka_msg_partitioner_consistent_random, crc},
       {"murmur2", rd_kafka_msg_partitioner_murmur2, murmur},
       {"murmur2_random", rd_kafka_msg_partitioner_murmur2_random, murmur},
       {"fnv1a", rd_kafka_msg_partitioner_fnv1a, fnv},
       {"fnv1a_random", rd_kafka_msg_partitioner_fnv1a_random, fnv}}));
  const cluster brokers(count);
  reporting_producer producer(brokers);
  const auto topic = producer.open("t", {{"partitioner", name}});
  REQUIRE(rd_kafka_produce(topic.get(), RD_KAFKA_PARTITION_UA, 0, nullptr, 0, "a", 1, nullptr) == 0);
  CHECK(producer.flush().at(0).partition == expected);
  CHECK(call(topic.get(), "a", 1, count, nullptr, nullptr) == expected);
  std::set<std::int32_t> keyless;
  for (int round = 0; round < 50; ++round) keyless.insert(call(topic.get(), nullptr, 0, count, nullptr, nullptr));
  CHECK((keyless.size() > 1) == name.ends_with("random"));
}

TEST_CASE("the random partitioner prefers partitions with a leader") {
  const cluster brokers(2);
  REQUIRE(rd_kafka_mock_partition_set_leader(brokers.brokers.get(), "t", 0, -1) == 0);
  reporting_producer producer(brokers);
  REQUIRE(producer.deliver("x", 1).code == 0);
  const auto topic = producer.open("t");
  CHECK(rd_kafka_topic_partition_available(topic.get(), 0) == 0);
  CHECK(rd_kafka_topic_partition_available(topic.get(), 1) == 1);
  CHECK(rd_kafka_topic_partition_available(topic.get(), 2) == 0);
  int led = 0;
  for (int round = 0; round < 1000; ++round)
    led += rd_kafka_msg_partitioner_random(topic.get(), nullptr, 0, 2, nullptr, nullptr);
  CHECK(led > 650);
}

TEST_CASE("a custom partitioner is called for messages without a key only if sticky partitioning is off") {
  const bool is_sticky = GENERATE(true, false);
  const cluster brokers(4);
  reporting_producer producer(brokers, {{"sticky.partitioning.linger.ms", is_sticky ? "10" : "0"}});
  std::atomic<int> keyless{0};
  rd_kafka_topic_conf_t* const settings = rd_kafka_topic_conf_new();
  rd_kafka_topic_conf_set_opaque(settings, &keyless);
  rd_kafka_topic_conf_set_partitioner_cb(
      settings, [](const rd_kafka_topic_t*, const void* key, std::size_t, std::int32_t, void* count, void* wanted) {
        if (!key) ++*static_cast<std::atomic<int>*>(count);
        return *static_cast<std::int32_t*>(wanted);
      });
  const owned<rd_kafka_topic_t> topic(rd_kafka_topic_new(producer.get(), "t", settings));
  std::int32_t wanted = 3;
  for (int round = 1; round <= 2; ++round) {  // in the first, the messages may wait for metadata
    REQUIRE(rd_kafka_produce(topic.get(), RD_KAFKA_PARTITION_UA, 0, nullptr, 0, "", 0, &wanted) == 0);
    CHECK(producer.flush().at(0).partition == wanted);
    REQUIRE(rd_kafka_produce(topic.get(), RD_KAFKA_PARTITION_UA, 0, nullptr, 0, nullptr, 0, &wanted) == 0);
    CHECK(producer.flush().at(0).code == 0);
    CHECK(keyless == (is_sticky ? 0 : round));
  }
}

TEST_CASE("a partitioner may send messages to its own topic, whether or not its message had to wait") {
  const cluster brokers;
  reporting_producer producer(conf_of({}));
  rd_kafka_topic_conf_t* const settings = rd_kafka_topic_conf_new();
  rd_kafka_topic_conf_set_opaque(settings, &producer);
  rd_kafka_topic_conf_set_partitioner_cb(
      settings, [](const rd_kafka_topic_t*, const void*, std::size_t, std::int32_t, void* opaque, void*) {
        return static_cast<reporting_producer*>(opaque)->send("inner") == 0 ? 0 : -1;
      });
  const owned<rd_kafka_topic_t> topic(rd_kafka_topic_new(producer.get(), "t", settings));
  for (int round = 0; round < 2; ++round) {
    REQUIRE(rd_kafka_produce(topic.get(), RD_KAFKA_PARTITION_UA, 0, nullptr, 0, "k", 1, nullptr) == 0);
    if (round == 0) REQUIRE(rd_kafka_brokers_add(producer.get(), brokers.address()) == 1);
    CHECK(std::ranges::count(producer.flush(), RD_KAFKA_RESP_ERR_NO_ERROR, &delivery_report::code) == 2);
  }
}

}  // namespace
}  // namespace kafka::rdkafka_tests
