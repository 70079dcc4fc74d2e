// SPDX-License-Identifier: Apache-2.0
// Callbacks of librdkafka's C++ API that throw.
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <cstdio>
#include <stdexcept>

#include "cpp_session.hpp"

namespace cpp_api_tests {
namespace {

std::string standard_error_of(const std::function<void()>& call) {
  const std::shared_ptr<std::FILE> file(std::tmpfile(), [](std::FILE* open) { (void)std::fclose(open); });
  const int before = ::dup(STDERR_FILENO);
  ::dup2(::fileno(file.get()), STDERR_FILENO);
  call();
  ::dup2(before, STDERR_FILENO);
  ::close(before);
  std::string out(4096, '\0');
  out.resize(static_cast<std::size_t>(::pread(::fileno(file.get()), out.data(), out.size(), 0)));
  return out;
}

TEST_CASE("the call that serves a delivery report throws its exception, and the other reports of the batch follow") {
  const std::string way = GENERATE("poll", "flush", "commit");
  const cluster at;
  strings reported;
  on_delivery callback;
  callback.call = [&](Message& report) {
    reported.push_back(value_of(report));
    if (reported.size() == 2) throw std::runtime_error("planned");
  };
  const auto conf = at.conf({{"linger.ms", "1000"}, {"transactional.id", "x"}});
  set(*conf, "dr_cb", &callback);
  const auto client = make<Producer>(conf);
  REQUIRE(code_taken(client->init_transactions(patient_ms)) == ERR_NO_ERROR);
  REQUIRE(code_taken(client->begin_transaction()) == ERR_NO_ERROR);
  for (const char* const value : {"a", "b", "c"}) REQUIRE(send(*client, value) == ERR_NO_ERROR);
  if (way == "poll") CHECK_THROWS_WITH(client->poll(patient_ms), "planned");
  if (way == "flush") CHECK_THROWS_WITH(client->flush(patient_ms), "planned");
  if (way == "commit") CHECK_THROWS_WITH(client->commit_transaction(patient_ms), "planned");
  CHECK(reported == strings{"a", "b"});
  CHECK(code_taken(client->commit_transaction(patient_ms)) == ERR_NO_ERROR);
  CHECK(reported == strings{"a", "b", "c"});
}

TEST_CASE("consume and commitSync throw the exception of a commit callback, and no record is skipped") {
  const cluster at;
  at.fill(3);
  on_commit callback;
  callback.call = [](ErrorCode, partition_pointers&) { throw std::runtime_error("planned"); };
  const auto conf = at.member_conf();
  const auto plain = make<KafkaConsumer>(conf);
  CHECK_THROWS_WITH(plain->commitSync(&callback), "planned");
  set(*conf, "offset_commit_cb", &callback);
  const auto consumer = make<KafkaConsumer>(conf);
  REQUIRE(consumer->assign(partition_set{{0, 0}}.all) == ERR_NO_ERROR);
  REQUIRE(consumer->commitSync(next(*consumer).get()) == ERR_NO_ERROR);
  strings seen;
  for (int turn = 0; turn < 3; ++turn) {
    try {
      seen.push_back(value_of(*next(*consumer)));
    } catch (const std::runtime_error& thrown) {
      seen.emplace_back(thrown.what());
    }
  }
  CHECK(std::erase(seen, "planned") == 1);
  CHECK(seen == strings{"1", "2"});
}

TEST_CASE("after a rebalance callback has thrown, the application may still assign, and close does not wait for it") {
  const bool is_eager = GENERATE(true, false);
  const cluster at;
  at.fill(2);
  on_rebalance callback;
  callback.call = [](KafkaConsumer&, ErrorCode, partition_pointers&) { throw std::runtime_error("planned"); };
  const auto conf = at.member_conf({{"partition.assignment.strategy", is_eager ? "range" : "cooperative-sticky"},
                                    {"max.poll.interval.ms", "1000000"}});
  set(*conf, "rebalance_cb", &callback);
  const auto consumer = make<KafkaConsumer>(conf);
  REQUIRE(consumer->subscribe({"t"}) == ERR_NO_ERROR);
  CHECK_THROWS_WITH(consumer->consume(patient_ms), "planned");
  CHECK(own(consumer->consume(100))->err() == ERR__TIMED_OUT);
  const partition_set both{{0, 1}, {1, 0}};
  REQUIRE((is_eager ? consumer->assign(both.all) : code_taken(consumer->incremental_assign(both.all))) == ERR_NO_ERROR);
  CHECK(next(*consumer)->offset() == 1);
  CHECK_THROWS_WITH(consumer->close(), "planned");
  CHECK(consumer->closed());
}

TEST_CASE("consume_callback throws the exception of its callback, and the next call continues after that record") {
  const cluster at;
  at.fill(2);
  const auto consumer = make<Consumer>(at.conf());
  const auto topic = topic_of(*consumer);
  REQUIRE(consumer->start(topic.get(), 0, 0) == ERR_NO_ERROR);
  on_message callback;
  callback.call = [](Message& message, void*) { throw std::runtime_error(value_of(message)); };
  CHECK_THROWS_WITH(consumer->consume_callback(topic.get(), 0, patient_ms, &callback, nullptr), "0");
  CHECK_THROWS_WITH(consumer->consume_callback(topic.get(), 0, patient_ms, &callback, nullptr), "1");
}

TEST_CASE("a token callback that has thrown is asked again") {
  const cluster at(with_tokens());
  on_token_needed callback;
  callback.call = [](Handle&, const std::string&) { throw std::runtime_error("planned"); };
  const auto client = make<Producer>(token_conf(at, callback));
  CHECK_THROWS_WITH(client->poll(patient_ms), "planned");
  bool was_asked = false;
  callback.call = [&](Handle&, const std::string&) { was_asked = true; };
  CHECK(wait_until([&] { return client->poll(100), was_asked; }));
}

TEST_CASE("an exception goes to standard error if it comes from the log, or if a C function serves the callback") {
  on_event callback;
  callback.call = [](Event& event) {
    if (event.type() == Event::EVENT_LOG) throw std::runtime_error("from the log");
    throw 1;
  };
  const auto conf = conf_of({});
  set(*conf, "event_cb", &callback);
  std::unique_ptr<Producer> client;
  CHECK_THAT(standard_error_of([&] { client = make<Producer>(conf); }),
             Contains("event_cb threw an exception: from the log"));
  rd_kafka_test_fatal_error(client->c_ptr(), RD_KAFKA_RESP_ERR__FENCED, "planned");
  CHECK_THAT(standard_error_of([&] { rd_kafka_poll(client->c_ptr(), patient_ms); }),
             Contains("event_cb threw an exception that is no std::exception"));
}

TEST_CASE("a partitioner that throws fails its message") {
  const cluster at;
  on_partitioning choose;
  choose.call = [](const Topic&, const std::string&, std::int32_t) -> std::int32_t { throw 1; };
  ErrorCode outcome = ERR_NO_ERROR;
  on_delivery callback;
  callback.call = [&](Message& report) { outcome = report.err(); };
  const auto conf = at.conf();
  set(*conf, "dr_cb", &callback);
  const auto client = make<Producer>(conf);
  const auto for_topic = conf_of({}, Conf::CONF_TOPIC);
  set(*for_topic, "partitioner_cb", &choose);
  const auto topic = topic_of(*client, for_topic.get());
  outcome = client->produce(topic.get(), Topic::PARTITION_UA, 0, nullptr, 0, "k", 1, nullptr);
  CHECK(client->flush(patient_ms) == ERR_NO_ERROR);
  CHECK(outcome == ERR__UNKNOWN_PARTITION);
}

TEST_CASE("a socket callback that throws fails only that connection", "[real_time]") {
  const cluster at;
  std::atomic<int> calls{0};
  on_socket callback;
  callback.call = [&](int domain, int type, int protocol) {
    if (++calls == 1) throw std::runtime_error("planned");
    return ::socket(domain, type, protocol);
  };
  const auto conf = at.conf();
  set(*conf, "socket_cb", &callback);
  const auto client = make<Producer>(conf);
  CHECK(wait_until([&] { return reach(*client) == ERR_NO_ERROR; }));
  CHECK(calls > 1);
}

}  // namespace
}  // namespace cpp_api_tests
