// SPDX-License-Identifier: Apache-2.0
// What interceptors and logs hear of a client.
#include <syslog.h>
#include <unistd.h>

#include <atomic>
#include <cstdarg>
#include <cstdio>
#include <map>
#include <mutex>

#include "administering.hpp"

// In place of the system's syslog(), under both its names, so that the test leaves nothing in the system's log.
extern "C" {
[[gnu::visibility("default"), gnu::format(printf, 2, 3)]] void plain_syslog(int, const char* format,
                                                                            ...) __asm__("syslog");
[[gnu::visibility("default"), gnu::format(printf, 3, 4)]] void checked_syslog(int, int, const char* format,
                                                                              ...) __asm__("__syslog_chk");
void plain_syslog(int, const char* format, ...) {
  std::va_list values;
  va_start(values, format);
  (void)std::vfprintf(stderr, format, values);
  va_end(values);
}
void checked_syslog(int, int, const char* format, ...) {
  std::va_list values;
  va_start(values, format);
  (void)std::vfprintf(stderr, format, values);
  va_end(values);
}
}

namespace kafka::rdkafka_tests {
namespace {

/// Counts calls from any thread.
class tally {
 public:
  static rd_kafka_resp_err_t note(void* self, const std::string& what) {
    const std::lock_guard lock(static_cast<tally*>(self)->mutex_);
    ++static_cast<tally*>(self)->counts_[what];
    return no_error;
  }
  int of(const std::string& what) {
    const std::lock_guard lock(mutex_);
    return counts_[what];
  }

 private:
  std::mutex mutex_;
  std::map<std::string, int> counts_;
};

rd_kafka_conf_res_t take_own_property(rd_kafka_conf_t*, const char* name, const char* value, char*, std::size_t,
                                      void* heard) {
  if (std::string(name) != "tracer.level") return RD_KAFKA_CONF_UNKNOWN;
  tally::note(heard, std::string("level ") + value);
  return RD_KAFKA_CONF_OK;
}

TEST_CASE("an interceptor accepts its own properties, and is notified when its configuration is copied or destroyed") {
  tally heard;
  rd_kafka_conf_t* const conf = rd_kafka_conf_new();
  REQUIRE(rd_kafka_conf_interceptor_add_on_conf_set(conf, "tracer", take_own_property, &heard) == no_error);
  CHECK(rd_kafka_conf_interceptor_add_on_conf_set(conf, "tracer", take_own_property, &heard) ==
        RD_KAFKA_RESP_ERR__CONFLICT);
  rd_kafka_conf_interceptor_add_on_conf_dup(
      conf, "tracer", [](auto*, const auto*, std::size_t, const char**, void* to) { return tally::note(to, "dup"); },
      &heard);
  rd_kafka_conf_interceptor_add_on_conf_destroy(
      conf, "tracer", [](void* to) { return tally::note(to, "end"); }, &heard);
  CHECK(rd_kafka_conf_set(conf, "tracer.level", "3", nullptr, 0) == RD_KAFKA_CONF_OK);
  CHECK(rd_kafka_conf_set(conf, "tracer.other", "3", nullptr, 0) == RD_KAFKA_CONF_UNKNOWN);
  CHECK(heard.of("level 3") == 1);
  rd_kafka_conf_destroy(rd_kafka_conf_dup(conf));
  CHECK(heard.of("dup") == 1);
  CHECK(heard.of("end") == 0);
  rd_kafka_conf_destroy(conf);
  CHECK(heard.of("end") == 1);
}

rd_kafka_resp_err_t add_interceptors(rd_kafka_t* client, const rd_kafka_conf_t*, void* heard, char*, std::size_t) {
  rd_kafka_interceptor_add_on_destroy(client, "t", [](auto*, void* to) { return tally::note(to, "destroy"); }, heard);
  rd_kafka_interceptor_add_on_consume(
      client, "t",
      [](auto*, auto* message, void* to) { return tally::note(to, "consume " + std::to_string(message->offset)); },
      heard);
  rd_kafka_interceptor_add_on_commit(
      client, "t",
      [](auto*, const auto* offsets, auto, void* to) {
        return tally::note(to, "commit " + std::to_string(offsets->elems->offset));
      },
      heard);
  rd_kafka_interceptor_add_on_request_sent(
      client, "t",
      [](auto*, int, const char*, auto, std::int16_t key, auto, auto, auto, void* to) {
        return tally::note(to, "request " + std::to_string(key));
      },
      heard);
  rd_kafka_interceptor_add_on_response_received(
      client, "t",
      [](auto*, int, const char*, auto, std::int16_t key, auto, auto, auto, auto, auto, void* to) {
        return tally::note(to, "response " + std::to_string(key));
      },
      heard);
  rd_kafka_interceptor_add_on_thread_start(
      client, "t", [](auto*, auto, const char*, void* to) { return tally::note(to, "start"); }, heard);
  return rd_kafka_interceptor_add_on_thread_exit(
      client, "t", [](auto*, auto, const char*, void* to) { return tally::note(to, "exit"); }, heard);
}

TEST_CASE("consumer interceptors are notified of threads, requests, messages, commits and destruction") {
  const cluster brokers;
  brokers.fill(1);
  tally heard;
  rd_kafka_conf_t* const conf = brokers.conf({{"group.id", "g"}, {"enable.auto.commit", "false"}});
  REQUIRE(rd_kafka_conf_interceptor_add_on_new(conf, "t", add_interceptors, &heard) == no_error);
  auto client = make_client(RD_KAFKA_CONSUMER, conf);
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == no_error);
  next_message(client.get());
  REQUIRE(rd_kafka_commit(client.get(), nullptr, 0) == no_error);
  client.reset();
  for (const char* const what : {"consume 0", "commit 1", "request 8", "response 8", "destroy"}) {
    INFO(what);
    CHECK(heard.of(what) == 1);
  }
  CHECK(heard.of("start") > 0);
  CHECK(heard.of("exit") == heard.of("start"));
}

void count_line(const rd_kafka_t* client, int, const char* facility, const char*) {
  tally::note(rd_kafka_opaque(client), facility);
}

TEST_CASE("a client logs to the logger and at the level that were set last") {
  tally heard;
  rd_kafka_conf_t* const conf = conf_of({{"log_level", "0"}});
  rd_kafka_conf_set_opaque(conf, &heard);
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
  rd_kafka_set_logger(client.get(), count_line);
#pragma GCC diagnostic pop
  CHECK(rd_kafka_brokers_add(client.get(), "ssl://localhost:1") == 0);
  CHECK(heard.of("BROKER") == 0);
  rd_kafka_set_log_level(client.get(), LOG_WARNING);
  CHECK(rd_kafka_brokers_add(client.get(), "ssl://localhost:1") == 0);
  CHECK(heard.of("BROKER") == 1);
  CHECK(rd_kafka_set_log_queue(client.get(), nullptr) == RD_KAFKA_RESP_ERR__NOT_CONFIGURED);
}

TEST_CASE("with log.queue, the lines of the log are events in the chosen queue") {
  const auto client = make_client(RD_KAFKA_PRODUCER, conf_of({{"log.queue", "true"}}));
  const owned<rd_kafka_queue_t> lines(rd_kafka_queue_new(client.get()));
  REQUIRE(rd_kafka_set_log_queue(client.get(), lines.get()) == no_error);
  const owned<rd_kafka_event_t> event(rd_kafka_queue_poll(lines.get(), patient_ms));
  REQUIRE(event);
  const char* facility = nullptr;
  const char* line = nullptr;
  int level = 0;
  REQUIRE(rd_kafka_event_log(event.get(), &facility, &line, &level) == 0);
  CHECK(text_or_null(facility) == "CONFWARN");
  CHECK_THAT(text_or_null(line), Catch::Matchers::Contains("bootstrap.servers"));
  CHECK(level == LOG_NOTICE);
  char contexts[64] = "";
  CHECK(rd_kafka_event_debug_contexts(event.get(), contexts, sizeof contexts) == 0);
}

TEST_CASE("the built-in loggers write the facility and message to standard error and to syslog") {
  const auto file = keep(std::tmpfile(), std::fclose);
  const int before = ::dup(STDERR_FILENO);
  ::dup2(::fileno(file.get()), STDERR_FILENO);
  rd_kafka_log_print(nullptr, LOG_ERR, "ONE", "printed");
  rd_kafka_log_syslog(nullptr, LOG_DEBUG, "TWO", "logged");
  ::dup2(before, STDERR_FILENO);
  ::close(before);
  char text[512] = "";
  REQUIRE(::pread(::fileno(file.get()), text, sizeof text - 1, 0) > 0);
  CHECK(std::string(text).starts_with("%3|"));
  CHECK_THAT(text, Catch::Matchers::Contains("|ONE|| printed\n") && Catch::Matchers::Contains("TWO: : logged"));
}

TEST_CASE("the background callback gets the result of an admin call, and may make the next call") {
  const cluster brokers;
  std::atomic<int> results{0};
  rd_kafka_conf_t* const conf = brokers.conf();
  rd_kafka_conf_set_opaque(conf, &results);
  static constexpr auto describe = [](rd_kafka_t* client) {
    rd_kafka_DescribeCluster(client, nullptr, owned<rd_kafka_queue_t>(rd_kafka_queue_get_background(client)).get());
  };
  rd_kafka_conf_set_background_event_cb(conf, [](rd_kafka_t* client, rd_kafka_event_t* event, void* count) {
    const owned<rd_kafka_event_t> result(event);
    if (rd_kafka_event_error(event) == no_error && ++*static_cast<std::atomic<int>*>(count) == 1) describe(client);
  });
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  describe(client.get());
  CHECK(wait_until([&] { return results == 2; }));
}

TEST_CASE("the throttle callback receives the broker's throttle time") {
  fake_cluster brokers;
  brokers.throttle(api_key::produce, std::chrono::milliseconds(7));
  int heard_ms = 0;
  rd_kafka_conf_t* const conf = conf_for(brokers);
  rd_kafka_conf_set_opaque(conf, &heard_ms);
  rd_kafka_conf_set_throttle_cb(
      conf, [](rd_kafka_t*, const char*, std::int32_t, int time_ms, void* to) { *static_cast<int*>(to) += time_ms; });
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  REQUIRE(cluster::send(client.get(), "v") == no_error);
  REQUIRE(wait_until([&] { return rd_kafka_poll(client.get(), 100), heard_ms > 0; }));
  CHECK(heard_ms == 7);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
