// SPDX-License-Identifier: Apache-2.0
// RdKafka::Producer, its topics and its delivery reports.
#include <cstring>

#include "cpp_session.hpp"

namespace cpp_api_tests {
namespace {

/// A producer that describes each of its reports.
struct reporting_producer {
  explicit reporting_producer(const std::unique_ptr<Conf>& conf) {
    callback.call = [this](Message& report) { reports.push_back(describe(report)); };
    set(*conf, "dr_cb", &callback);
    client = make<Producer>(conf);
  }
  strings flushed() {
    REQUIRE(client->flush(patient_ms) == ERR_NO_ERROR);
    return std::exchange(reports, {});
  }

  std::function<std::string(Message&)> describe = [](Message& report) { return std::to_string(report.partition()); };
  strings reports;
  on_delivery callback;
  std::unique_ptr<Producer> client;
};

ErrorCode send_with_key(Producer& by, Topic* topic, const std::string& key) {
  return by.produce(topic, Topic::PARTITION_UA, 0, nullptr, 0, &key, nullptr);
}

TEST_CASE("each form of produce delivers its key, value and opaque pointer") {
  const cluster at;
  reporting_producer producer(at.conf());
  producer.describe = [](Message& report) {
    return (report.key() ? *report.key() : "(null)") + ' ' + value_of(report) + ' ' +
           static_cast<const char*>(report.msg_opaque());
  };
  Producer& client = *producer.client;
  const auto topic = topic_of(client);
  std::string text = "abcdef";
  const std::string key = "k";
  const std::vector<char> bytes{'v', 'w'};
  void* const freed = std::memcpy(mem_malloc(4), "mine", 4);
  CHECK(client.produce(topic.get(), 0, Producer::RK_MSG_FREE, freed, 4, &key, &text[0]) == ERR_NO_ERROR);
  CHECK(client.produce(topic.get(), 0, 0, text.data(), 1, "pq", 2, &text[1]) == ERR_NO_ERROR);
  CHECK(client.produce(topic.get(), 0, &bytes, nullptr, &text[2]) == ERR_NO_ERROR);
  CHECK(client.produce(topic.get(), 0, nullptr, &bytes, &text[3]) == ERR_NO_ERROR);
  CHECK(client.produce("t", 0, Producer::RK_MSG_COPY, text.data(), 0, "", 0, 0, &text[4]) == ERR_NO_ERROR);
  CHECK(producer.flushed() == strings{"k mine abcdef", "pq a bcdef", "(null) vw cdef", "vw (null) def", "  ef"});
}

TEST_CASE("a delivery report tells where and when its message was written") {
  const cluster at;
  reporting_producer producer(at.conf());
  producer.describe = [](Message& report) {
    CHECK(report.err() == ERR_NO_ERROR);
    CHECK(report.status() == Message::MSG_STATUS_PERSISTED);
    CHECK(numbers{report.partition(), report.offset(), report.timestamp().timestamp} == numbers{1, 0, 1234});
    CHECK(report.timestamp().type == MessageTimestamp::MSG_TIMESTAMP_CREATE_TIME);
    CHECK(report.latency() >= 0);
    CHECK(report.broker_id() >= 0);
    return report.topic_name() + ' ' + report.errstr();
  };
  CHECK(send(*producer.client, "v", 1, 1234) == ERR_NO_ERROR);
  CHECK(producer.flushed() == strings{"t Success"});
}

TEST_CASE("produce reports a full queue, and purge fails what waits in it") {
  const cluster at;
  reporting_producer producer(at.conf({{"queue.buffering.max.messages", "1"}, {"linger.ms", "100000"}}));
  producer.describe = [](Message& report) { return report.errstr(); };
  Producer& client = *producer.client;
  CHECK(send(client, "v") == ERR_NO_ERROR);
  CHECK(send(client, "v") == ERR__QUEUE_FULL);
  CHECK(send_with_key(client, topic_of(client).get(), "k") == ERR__QUEUE_FULL);
  CHECK(client.outq_len() == 1);
  CHECK(client.purge(Producer::PURGE_QUEUE) == ERR_NO_ERROR);
  CHECK(client.poll(patient_ms) == 1);
  CHECK(producer.reports == strings{err2str(ERR__PURGE_QUEUE)});
}

TEST_CASE("produce takes the headers only if it succeeds, and the report has them") {
  const cluster at;
  reporting_producer producer(at.conf({{"message.max.bytes", "1000"}}));
  producer.describe = [](Message& report) { return std::string(report.headers()->get_last("h").value_string()); };
  Headers* const headers = Headers::create({{"h", "one", 3}});
  std::string large(2000, 'x');
  const auto produce = [&](std::size_t size) {
    return producer.client->produce("t", 0, Producer::RK_MSG_COPY, large.data(), size, nullptr, 0, 0, headers, nullptr);
  };
  REQUIRE(produce(large.size()) == ERR_MSG_SIZE_TOO_LARGE);
  CHECK(headers->size() == 1);
  CHECK(produce(1) == ERR_NO_ERROR);
  CHECK(producer.flushed() == strings{"one"});
}

TEST_CASE("the headers of a consumed message can be produced again, and remain that message's") {
  const cluster at;
  const auto producer = make<Producer>(at.conf());
  const auto consumer = make<KafkaConsumer>(at.member_conf());
  REQUIRE(consumer->assign(partition_set{{0, 0}}.all) == ERR_NO_ERROR);
  REQUIRE(producer->produce("t", 0, 0, nullptr, 0, nullptr, 0, 0, Headers::create({{"h", "1", 1}}), nullptr) == 0);
  const auto first = next(*consumer);
  first->headers()->add("i", "2");
  REQUIRE(producer->produce("t", 0, 0, nullptr, 0, nullptr, 0, 0, first->headers(), nullptr) == ERR_NO_ERROR);
  CHECK(next(*consumer)->headers()->size() == 2);
  CHECK(first->headers()->size() == 2);
}

TEST_CASE("a partitioner gets the application's Topic and the key") {
  const cluster at;
  reporting_producer producer(at.conf());
  std::unique_ptr<Topic> topic;
  on_partitioning by_text;
  by_text.call = [&](const Topic& of, const std::string& key, std::int32_t count) {
    return &of == topic.get() && of.partition_available(1) && count == 2 ? std::stoi(key) : -1;
  };
  partition_by_size by_size;
  const auto conf = conf_of({}, Conf::CONF_TOPIC);
  GENERATE(true, false) ? set(*conf, "partitioner_cb", &by_text) : set(*conf, "partitioner_key_pointer_cb", &by_size);
  topic = topic_of(*producer.client, conf.get());
  for (const std::string key : {"1", "00", "001"}) {
    REQUIRE(send_with_key(*producer.client, topic.get(), key) == ERR_NO_ERROR);
    CHECK(producer.flushed() == strings{key.substr(key.size() - 1)});
  }
}

TEST_CASE("a partitioner still has a topic after the Topic was deleted, and the next Topic may bring another one") {
  const cluster at;
  reporting_producer producer(at.conf());
  const auto conf = conf_of({}, Conf::CONF_TOPIC);
  for (const std::int32_t partition : {1, 0}) {
    const auto choose = std::make_unique<on_partitioning>();
    choose->call = [=](const Topic& of, const std::string&, std::int32_t) { return of.name() == "t" ? partition : -1; };
    set(*conf, "partitioner_cb", choose.get());
    topic_of(*producer.client, conf.get()).reset();
    REQUIRE(producer.client->produce("t", Topic::PARTITION_UA, 0, nullptr, 0, "k", 1, 0, nullptr) == ERR_NO_ERROR);
    CHECK(producer.flushed() == strings{std::to_string(partition)});
  }
}

TEST_CASE("a report has the application's Topic only while that exists") {
  const cluster at;
  reporting_producer producer(at.conf());
  std::unique_ptr<Topic> topic;
  producer.describe = [&](Message& report) { return report.topic() == topic.get() ? "same" : "other"; };
  for (const bool exists : {false, true, false, true}) {
    topic = exists ? topic_of(*producer.client) : nullptr;
    REQUIRE(send(*producer.client, "v") == ERR_NO_ERROR);
    CHECK(producer.flushed() == strings{"same"});
  }
}

TEST_CASE("yield in a delivery report ends the poll") {
  const cluster at;
  reporting_producer producer(at.conf({{"linger.ms", "1000"}}));
  producer.describe = [&](Message& report) { return producer.client->yield(), value_of(report); };
  for (const char* const value : {"a", "b"}) REQUIRE(send(*producer.client, value) == ERR_NO_ERROR);
  producer.client->poll(patient_ms);
  CHECK(producer.reports == strings{"a"});
  producer.client->poll(patient_ms);
  CHECK(producer.reports == strings{"a", "b"});
}

TEST_CASE("a transaction commits its records and a consumer's offsets, and an aborted one neither") {
  const cluster at;
  const auto producer = make<Producer>(at.conf({{"transactional.id", "x"}}));
  const auto consumer = make<KafkaConsumer>(at.member_conf());
  CHECK(code_taken(producer->begin_transaction()) == ERR__STATE);
  REQUIRE(code_taken(producer->init_transactions(patient_ms)) == ERR_NO_ERROR);
  const auto group = own(consumer->groupMetadata());
  for (const std::int64_t offset : {5, 7, 9}) {
    REQUIRE(code_taken(producer->begin_transaction()) == ERR_NO_ERROR);
    REQUIRE(send(*producer, std::to_string(offset)) == ERR_NO_ERROR);
    REQUIRE(producer->flush(patient_ms) == ERR_NO_ERROR);
    REQUIRE(code_taken(producer->send_offsets_to_transaction(partition_set{{1, offset}}.all, group.get(), -1)) == 0);
    REQUIRE(code_taken(offset == 7 ? producer->commit_transaction(-1) : producer->abort_transaction(-1)) == 0);
  }
  partition_set found{{1, 0}};
  REQUIRE(consumer->committed(found.all, patient_ms) == ERR_NO_ERROR);
  CHECK(found.all[0]->offset() == 7);
  REQUIRE(consumer->assign(partition_set{{0, 0}}.all) == ERR_NO_ERROR);
  CHECK(value_of(*next(*consumer)) == "7");
}

TEST_CASE("an Error says whether a transaction call may be repeated, needs an abort, or has ended the producer") {
  const cluster at;
  const auto conf = at.conf({{"transactional.id", "x"}, {"log_level", "0"}});
  const auto producer = make<Producer>(conf);
  const auto flags_of = [](Error* error) {
    REQUIRE(error);
    const auto kept = own(error);
    return numbers{error->is_retriable(), error->txn_requires_abort(), error->is_fatal()};
  };
  REQUIRE(code_taken(producer->init_transactions(patient_ms)) == ERR_NO_ERROR);
  REQUIRE(code_taken(producer->begin_transaction()) == ERR_NO_ERROR);
  (void)send(*producer, "to no partition", 9);
  CHECK(flags_of(producer->commit_transaction(-1)) == numbers{0, 1, 0});
  REQUIRE(code_taken(producer->abort_transaction(-1)) == ERR_NO_ERROR);

  partition_set held{{0, 0}};
  REQUIRE(producer->pause(held.all) == ERR_NO_ERROR);
  REQUIRE(code_taken(producer->begin_transaction()) == ERR_NO_ERROR);
  REQUIRE(send(*producer, "v") == ERR_NO_ERROR);
  CHECK(flags_of(producer->commit_transaction(10)) == numbers{1, 0, 0});
  rd_kafka_test_fatal_error(producer->c_ptr(), RD_KAFKA_RESP_ERR__FENCED, "planned");
  CHECK(flags_of(producer->commit_transaction(-1)) == numbers{0, 0, 1});
}

}  // namespace
}  // namespace cpp_api_tests
