// SPDX-License-Identifier: Apache-2.0
// The statistics of brokers, for requests that wait for the socket or for their response.

#include <string>
#include <string_view>

#include "session.hpp"

namespace kafka::rdkafka_tests {
namespace {

/// The number after the first `"name":` that follows `within`; -1 if there is none.
std::int64_t number_in(const std::string& json, const std::string& name, std::string_view within = "\"brokers\"") {
  const std::size_t at = json.find('"' + name + "\":", json.find(within));
  return at == std::string::npos ? -1 : std::stoll(json.substr(at + name.size() + 3, 20));
}

struct observed_producer {
  explicit observed_producer(const cluster& brokers, const char* idle_ms = "0") {
    rd_kafka_conf_t* const conf = brokers.conf({{"statistics.interval.ms", "5"},
                                                {"connections.max.idle.ms", idle_ms},
                                                {"linger.ms", "0"},
                                                {"log_level", "0"},
                                                {"socket.send.buffer.bytes", "1024"}});
    rd_kafka_conf_set_opaque(conf, this);
    rd_kafka_conf_set_stats_cb(conf, [](rd_kafka_t*, char* json, std::size_t size, void* opaque) {
      auto& self = *static_cast<observed_producer*>(opaque);
      self.latest.assign(json, size);
      self.written += number_in(self.latest, "cnt", "\"outbuf_latency\"");
      return 0;
    });
    client = make_client(RD_KAFKA_PRODUCER, conf);
  }
  bool reports(const std::string& name, std::int64_t value) {
    return wait_until([&] { return rd_kafka_poll(client.get(), 100) > 0 && number_in(latest, name) == value; });
  }

  std::string latest;
  std::int64_t written = 0;
  owned<rd_kafka_t> client;
};

TEST_CASE("a written request counts in outbuf_latency and waitresp_cnt, and no longer in outbuf_cnt") {
  const cluster brokers;
  observed_producer producer(brokers);
  REQUIRE(cluster::send(producer.client.get(), "x") == 0);
  REQUIRE(rd_kafka_flush(producer.client.get(), 30'000) == 0);
  REQUIRE(rd_kafka_mock_broker_set_rtt(brokers.brokers.get(), 1, 600'000) == 0);
  REQUIRE(cluster::send(producer.client.get(), "x") == 0);
  REQUIRE(wait_until([&] {
    return producer.reports("waitresp_cnt", 1) && number_in(producer.latest, "Produce") == 2 &&
           number_in(producer.latest, "outbuf_cnt") == 0;
  }));
  REQUIRE(producer.written == number_in(producer.latest, "tx"));
}

TEST_CASE("a request that the socket has not taken in full counts in outbuf_cnt until its connection ends",
          "[real_time]") {
  const cluster brokers;
  observed_producer producer(brokers);
  const std::string large(900'000, 'x');  // many times the size of the send buffer
  REQUIRE(wait_until([&] {
    if (number_in(producer.latest, "msg_cnt", "{") < 4) REQUIRE(cluster::send(producer.client.get(), large) == 0);
    return rd_kafka_poll(producer.client.get(), 100) > 0 && number_in(producer.latest, "outbuf_cnt") > 0;
  }));
  REQUIRE(rd_kafka_mock_broker_set_down(brokers.brokers.get(), 1) == 0);
  REQUIRE(producer.reports("outbuf_cnt", 0));
  REQUIRE(producer.reports("waitresp_cnt", 0));
}

TEST_CASE("an idle producer connects again after its broker has restarted") {
  const cluster brokers;
  observed_producer producer(brokers);
  const auto comes_to = [&](const std::string& state) {
    return wait_until([&] {
      return rd_kafka_poll(producer.client.get(), 100) > 0 &&
             producer.latest.find(R"("state":")" + state) != std::string::npos;
    });
  };
  REQUIRE(cluster::send(producer.client.get(), "x") == 0);
  REQUIRE(rd_kafka_flush(producer.client.get(), 30'000) == 0);
  REQUIRE(rd_kafka_mock_broker_set_down(brokers.brokers.get(), 1) == 0);
  REQUIRE(comes_to("DOWN"));
  REQUIRE(rd_kafka_mock_broker_set_up(brokers.brokers.get(), 1) == 0);
  CHECK(comes_to("UP"));
}

TEST_CASE("a producer replaces its last idle connection, but at most once a second") {
  const cluster brokers;
  const auto start = std::chrono::steady_clock::now();
  observed_producer producer(brokers, GENERATE("1", "1500"));
  REQUIRE(producer.reports("disconnects", 4));
  CHECK(std::chrono::steady_clock::now() - start >= std::chrono::seconds(3));
  CHECK(wait_until([&] {
    return rd_kafka_poll(producer.client.get(), 100) > 0 &&
           producer.latest.find(R"("state":"UP")") != std::string::npos;
  }));
}

}  // namespace
}  // namespace kafka::rdkafka_tests
