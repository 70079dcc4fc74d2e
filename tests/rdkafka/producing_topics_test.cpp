// SPDX-License-Identifier: Apache-2.0
// Topic handles of a producer: their settings, and messages that wait for metadata.
#ifdef __linux__
#include <malloc.h>
#endif

#include <atomic>
#include <string>
#include <thread>
#include <vector>

#include "reports.hpp"

namespace kafka::rdkafka_tests {
namespace {

std::size_t requests_of(const cluster& brokers, std::int16_t key) {
  std::size_t count = 0;
  rd_kafka_mock_request_t** const all = rd_kafka_mock_get_requests(brokers.brokers.get(), &count);
  const auto out =
      std::count_if(all, all + count, [key](auto* one) { return rd_kafka_mock_request_api_key(one) == key; });
  rd_kafka_mock_request_destroy_array(all, count);
  return static_cast<std::size_t>(out);
}

void create_topic(const cluster& brokers, const char* name) {
  REQUIRE(rd_kafka_mock_topic_create(brokers.brokers.get(), name, 1, 1) == 0);
}

TEST_CASE("a topic that is opened again is the same handle with its first settings, and keeps its order") {
  const cluster brokers;
  reporting_producer producer(brokers, {{"enable.idempotence", "true"}, {"linger.ms", "200"}});
  int first = 0;
  rd_kafka_topic_conf_t* const settings = rd_kafka_topic_conf_new();
  rd_kafka_topic_conf_set_opaque(settings, &first);
  rd_kafka_topic_t* const handle = rd_kafka_topic_new(producer.get(), "t", settings);
  rd_kafka_topic_destroy(handle);
  for (int number = 0; number < 20; ++number) {
    // For a new topic of this producer, acks=1 would be rejected.
    const auto again = producer.open("t", {{"message.timeout.ms", std::to_string(20'000 + number)}, {"acks", "1"}});
    REQUIRE(again.get() == handle);
    REQUIRE(rd_kafka_topic_opaque(again.get()) == &first);
    REQUIRE(producer.send(std::to_string(number)) == 0);
  }
  const auto reports = producer.flush();
  REQUIRE(reports.size() == 20);
  for (const delivery_report& one : reports) REQUIRE(one.value == std::to_string(one.offset));
  REQUIRE_FALSE(producer.open("other", {{"acks", "1"}}));
  REQUIRE(rd_kafka_last_error() == RD_KAFKA_RESP_ERR__INVALID_ARG);
}

TEST_CASE("topics with settings of their own need no further thread or producer id") {
  const cluster brokers;
  create_topic(brokers, "u");
  rd_kafka_mock_start_request_tracking(brokers.brokers.get());
  reporting_producer producer(brokers, {{"enable.idempotence", "true"}, {"statistics.interval.ms", "10"}});
  REQUIRE(producer.deliver().code == 0);
  // The thread that emits statistics is counted only once it runs.
  REQUIRE(producer.polls_until([&] { return !producer.statistics.empty(); }));
  const int threads = rd_kafka_thread_cnt();
  const auto topic = producer.open("u", {{"compression.codec", "gzip"}, {"message.timeout.ms", "50000"}});
  REQUIRE(producer.deliver("x", 0, "u").code == 0);
  CHECK(rd_kafka_thread_cnt() <= threads);
  CHECK(requests_of(brokers, init_producer_id_api) == 1);
}

TEST_CASE("the acks of a topic apply to it alone") {
  const cluster brokers;
  create_topic(brokers, "u");
  reporting_producer producer(brokers, {{"linger.ms", "100000"}});
  const auto topic = producer.open("u", {{"acks", "0"}});
  for (int round = 0; round < 2; ++round) {
    REQUIRE(producer.send("x", 0, "t") == 0);
    REQUIRE(producer.send("x", 0, "u") == 0);
    const auto reports = producer.flush();
    REQUIRE(reports.size() == 2);
    for (const delivery_report& one : reports) {
      CHECK(one.code == 0);
      CHECK(one.offset == (one.topic == "t" ? round : RD_KAFKA_OFFSET_INVALID));
    }
  }
}

TEST_CASE("the timeout of a topic applies to it alone, with and without metadata, also in a transaction") {
  const bool is_known = GENERATE(false, true);
  const bool is_transactional = GENERATE(false, true);
  const cluster brokers;
  create_topic(brokers, "u");
  if (is_known) {
    REQUIRE(rd_kafka_mock_partition_set_leader(brokers.brokers.get(), "u", 0, -1) == 0);
  } else {
    rd_kafka_mock_topic_set_error(brokers.brokers.get(), "u", RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE);
  }
  REQUIRE(rd_kafka_mock_partition_set_leader(brokers.brokers.get(), "t", 0, -1) == 0);
  reporting_producer producer(brokers, is_transactional ? properties{{"transactional.id", "x"}} : properties{});
  if (is_transactional) {
    REQUIRE(code_of(rd_kafka_init_transactions(producer.get(), 30'000)) == 0);
    REQUIRE(code_of(rd_kafka_begin_transaction(producer.get())) == 0);
  }
  const auto topic = producer.open("u", {{"message.timeout.ms", "100"}});
  REQUIRE(producer.send("patient", 0, "t") == 0);
  REQUIRE(producer.send("hasty", 0, "u") == 0);
  const auto timed_out = [&] {
    return std::ranges::find(producer.reports, std::string("hasty"), &delivery_report::value);
  };
  REQUIRE(producer.polls_until([&] { return timed_out() != producer.reports.end(); }));
  CHECK(timed_out()->code == RD_KAFKA_RESP_ERR__MSG_TIMED_OUT);
  CHECK(timed_out()->latency_us >= 100'000);
  if (is_transactional) {
    const owned<rd_kafka_error_t> why(rd_kafka_commit_transaction(producer.get(), 30'000));
    CHECK(rd_kafka_error_txn_requires_abort(why.get()) == 1);
  } else {
    CHECK(producer.reports.size() == 1);
  }
}

TEST_CASE("the codec of a topic applies to it alone, also in a transaction") {
  const cluster brokers;
  create_topic(brokers, "u");
  rd_kafka_conf_t* const conf = brokers.conf({{"transactional.id", "x"}});
  std::atomic<std::size_t> size{0};
  const auto on_new = [](rd_kafka_t* client, const rd_kafka_conf_t*, void* opaque, char*, std::size_t) {
    const auto on_sent = [](rd_kafka_t*, int, const char*, std::int32_t, std::int16_t key, std::int16_t, std::int32_t,
                            std::size_t bytes, void* to) {
      if (key == produce_api) *static_cast<std::atomic<std::size_t>*>(to) = bytes;
      return RD_KAFKA_RESP_ERR_NO_ERROR;
    };
    return rd_kafka_interceptor_add_on_request_sent(client, "s", on_sent, opaque);
  };
  REQUIRE(rd_kafka_conf_interceptor_add_on_new(conf, "n", on_new, &size) == 0);
  reporting_producer producer(conf);
  REQUIRE(code_of(rd_kafka_init_transactions(producer.get(), 30'000)) == 0);
  REQUIRE(code_of(rd_kafka_begin_transaction(producer.get())) == 0);
  const auto topic = producer.open("u", {{"compression.codec", "gzip"}, {"compression.level", "9"}});
  const std::string value(50'000, 'a');
  REQUIRE(producer.deliver(value, 0, "u").value == value);
  CHECK(size < 1000);
  REQUIRE(producer.deliver(value, 0, "t").value == value);
  CHECK(size > value.size());
  CHECK(code_of(rd_kafka_commit_transaction(producer.get(), 30'000)) == 0);
}

TEST_CASE("the defaults of topics can be copied from a client") {
  const cluster brokers;
  const reporting_producer producer(brokers, {{"message.timeout.ms", "12345"}});
  rd_kafka_topic_conf_t* const copy = rd_kafka_default_topic_conf_dup(producer.get());
  char value[16] = "";
  std::size_t size = sizeof value;
  REQUIRE(rd_kafka_topic_conf_get(copy, "message.timeout.ms", value, &size) == RD_KAFKA_CONF_OK);
  CHECK(std::string(value) == "12345");
  rd_kafka_topic_conf_destroy(copy);
}

TEST_CASE("the messages of each thread keep their order while their topic becomes known", "[real_time]") {
  constexpr int count = 20'000;
  const cluster brokers;
  reporting_producer producer(conf_of({{"enable.idempotence", "true"}}));
  std::atomic<int> rejected{0};
  const auto send_all = [&](const std::string& name, bool adds_brokers) {
    for (int number = 0; number < count; ++number) {
      if (adds_brokers && number == 1000) (void)rd_kafka_brokers_add(producer.get(), brokers.address());
      if (producer.send(name + std::to_string(number)) != 0) ++rejected;
    }
  };
  std::thread other(send_all, "0", false);
  send_all("1", true);
  other.join();
  REQUIRE(rejected == 0);
  int next[2] = {};
  std::int64_t offset = 0;
  for (const delivery_report& one : producer.flush()) {
    if (one.offset != offset++ || one.value.substr(1) != std::to_string(next[one.value[0] - '0']++))
      FAIL(one.value << " has the offset " << one.offset);
  }
  REQUIRE(offset == 2 * count);
}

TEST_CASE("of the messages that waited for metadata, only those for a missing partition fail") {
  const cluster brokers(2);
  reporting_producer producer(conf_of({}));
  for (const std::int32_t partition : {0, 7, 1, 9}) REQUIRE(producer.send(std::to_string(partition), partition) == 0);
  REQUIRE(rd_kafka_brokers_add(producer.get(), brokers.address()) == 1);
  const auto reports = producer.flush();
  REQUIRE(reports.size() == 4);
  for (const delivery_report& one : reports) {
    CHECK(one.value == std::to_string(one.partition));
    CHECK(one.code == (one.partition < 2 ? RD_KAFKA_RESP_ERR_NO_ERROR : RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION));
  }
}

TEST_CASE("messages for a missing or rejected topic fail, and succeed again once the topic is available") {
  const auto code = GENERATE(RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART, RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED);
  const cluster brokers;
  rd_kafka_mock_topic_set_error(brokers.brokers.get(), "t", code);
  reporting_producer producer(brokers, {{"topic.metadata.propagation.max.ms", "50"}});
  REQUIRE(producer.deliver().code == code);
  const bool is_missing = code == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART;
  REQUIRE(producer.send("x") == (is_missing ? RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC : code));
  rd_kafka_mock_topic_set_error(brokers.brokers.get(), "t", RD_KAFKA_RESP_ERR_NO_ERROR);
  const auto topic = producer.open("t");
  REQUIRE(producer.polls_until([&] { return rd_kafka_topic_partition_available(topic.get(), 0) == 1; }));
  REQUIRE(producer.deliver().code == 0);
}

TEST_CASE("a topic that has failed as missing is created when a message is sent to it") {
  const cluster brokers;
  rd_kafka_mock_topic_set_error(brokers.brokers.get(), "t", RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART);
  reporting_producer producer(brokers, {{"topic.metadata.propagation.max.ms", "50"}});
  REQUIRE(producer.deliver().code == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART);
  REQUIRE(rd_kafka_mock_topic_delete(brokers.brokers.get(), "t") == 0);
  // The look-ups of the first message are over after three seconds.
  const auto end = std::chrono::steady_clock::now() + std::chrono::milliseconds(3500);
  REQUIRE(producer.polls_until([&] { return std::chrono::steady_clock::now() > end; }));
  rd_kafka_mock_topic_set_error(brokers.brokers.get(), "t", RD_KAFKA_RESP_ERR_NO_ERROR);
  REQUIRE(producer.polls_until([&] { return producer.send("x") == 0; }));
  CHECK(producer.flush().at(0).code == 0);
}

TEST_CASE("pausing a partition that a known topic does not have fails") {
  const cluster brokers(2);
  reporting_producer producer(brokers);
  REQUIRE(producer.deliver().code == 0);
  const auto partitions = list_of({{2, 0}});
  REQUIRE(rd_kafka_pause_partitions(producer.get(), partitions.get()) == 0);
  CHECK(partitions->elems[0].err == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION);
}

TEST_CASE("messages for a deleted topic fail after the propagation time, long before their timeout") {
  const cluster brokers;
  reporting_producer producer(brokers,
                              {{"topic.metadata.propagation.max.ms", "50"}, {"allow.auto.create.topics", "false"}});
  REQUIRE(producer.deliver().code == 0);
  REQUIRE(rd_kafka_mock_topic_delete(brokers.brokers.get(), "t") == 0);
  const delivery_report last = producer.deliver();
  CHECK(last.code == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION);
  CHECK(last.status == RD_KAFKA_MSG_STATUS_NOT_PERSISTED);
}

TEST_CASE("a message for a partition that a recreated topic lacks fails long before its timeout") {
  const cluster brokers(3);
  reporting_producer producer(brokers);
  REQUIRE(producer.deliver().code == 0);
  REQUIRE(rd_kafka_mock_topic_delete(brokers.brokers.get(), "t") == 0);
  REQUIRE(rd_kafka_mock_topic_create(brokers.brokers.get(), "t", 1, 1) == 0);
  CHECK(producer.deliver("x", 2).code == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION);
}

TEST_CASE("a paused partition of a producer keeps its messages until it is resumed") {
  const cluster brokers(2);
  reporting_producer producer(brokers);
  const auto topic = producer.open("t");
  if (GENERATE(false, true)) REQUIRE(producer.deliver().code == 0);  // so that the partition is known
  const auto partitions = list_of({{0, 0}});
  rd_kafka_topic_partition_list_add(partitions.get(), "never opened", 0);
  REQUIRE(rd_kafka_pause_partitions(producer.get(), partitions.get()) == 0);
  CHECK(partitions->elems[0].err == 0);
  CHECK(partitions->elems[1].err == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION);
  REQUIRE(producer.send("paused", 0) == 0);
  for (std::size_t count = 1; count <= 3; ++count) {
    REQUIRE(producer.send("free", 1) == 0);
    REQUIRE(producer.polls_until([&] { return producer.reports.size() >= count; }));
    REQUIRE(producer.reports.back().value == "free");
  }
  REQUIRE(rd_kafka_resume_partitions(producer.get(), partitions.get()) == 0);
  const auto reports = producer.flush();
  REQUIRE(reports.size() == 4);
  CHECK(reports.back().value == "paused");
  CHECK(reports.back().code == 0);
}

#ifdef __GLIBC__
std::size_t allocated_bytes() {
  const auto now = mallinfo2();
  return now.uordblks + now.hblkhd;
}

TEST_CASE("messages queued for one partition do not keep delivered messages in memory") {
  constexpr int partitions = 64;
  constexpr int each = 400;
  const cluster brokers(partitions);
  REQUIRE(rd_kafka_mock_partition_set_leader(brokers.brokers.get(), "t", 0, -1) == 0);
  const auto client = brokers.producer({{"compression.codec", "gzip"}, {"compression.level", "1"}, {"log_level", "0"}});
  REQUIRE(cluster::send(client.get(), "x", 1) == 0);
  REQUIRE(rd_kafka_flush(client.get(), 30'000) == 0);
  const std::size_t before = allocated_bytes();
  const std::string value(1000, 'a');
  for (int round = 1; round <= each; ++round) {
    for (int partition = 0; partition < partitions; ++partition) {
      if (cluster::send(client.get(), value, partition) != 0) FAIL("a message was rejected");
    }
    if (round % 20 == 0)
      REQUIRE(wait_until([&] { return rd_kafka_poll(client.get(), 1), rd_kafka_outq_len(client.get()) == round; }));
  }
  CHECK(allocated_bytes() < before + value.size() * partitions * each / 2);
}

TEST_CASE("queued batches of one small message use little memory, and a purge reports each") {
  constexpr std::size_t count = 30'000;
  const cluster brokers(2);
  REQUIRE(rd_kafka_mock_partition_set_leader(brokers.brokers.get(), "t", 0, -1) == 0);
  reporting_producer producer(brokers, {{"batch.num.messages", "1"}});
  REQUIRE(producer.deliver("x", 1).code == 0);
  const std::size_t before = allocated_bytes();
  for (std::size_t number = 0; number < count; ++number) {
    if (producer.send("x") != 0) FAIL("a message was rejected");
  }
  CHECK(allocated_bytes() < before + count * 1500);
  REQUIRE(rd_kafka_purge(producer.get(), RD_KAFKA_PURGE_F_QUEUE) == 0);
  const auto reports = producer.flush();
  CHECK(std::ranges::count(reports, RD_KAFKA_RESP_ERR__PURGE_QUEUE, &delivery_report::code) == count);
}
#endif

}  // namespace
}  // namespace kafka::rdkafka_tests
