// SPDX-License-Identifier: Apache-2.0
// The statistics of brokers, for requests that wait for the socket or for their response.

#include <chrono>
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

/// A producer that first connects to broker 1 of three, which leads its partition.
struct probed_producer {
  probed_producer() {
    REQUIRE(rd_kafka_mock_partition_set_leader(brokers.brokers.get(), "t", 0, 1) == 0);
    const std::string all = brokers.address();
    const std::string first = all.substr(0, all.find(','));
    rd_kafka_conf_t* const conf =
        conf_of({{"bootstrap.servers", first.c_str()}, {"statistics.interval.ms", "200"}, {"log_level", "0"}});
    rd_kafka_conf_set_opaque(conf, &latest);
    rd_kafka_conf_set_stats_cb(conf, [](rd_kafka_t*, char* json, std::size_t size, void* text) {
      static_cast<std::string*>(text)->assign(json, size);
      return 0;
    });
    client = make_client(RD_KAFKA_PRODUCER, conf);
  }
  void poll_for(std::chrono::seconds time) const {
    const auto end = std::chrono::steady_clock::now() + time;
    while (std::chrono::steady_clock::now() < end) rd_kafka_poll(client.get(), 100);
  }
  [[nodiscard]] int brokers_up() const {
    constexpr std::string_view up = R"("state":"UP")";
    int count = 0;
    for (std::size_t at = latest.find(up); at != std::string::npos; at = latest.find(up, at + 1)) ++count;
    return count;
  }

  cluster brokers{1, 3};
  std::string latest;
  owned<rd_kafka_t> client;
};

TEST_CASE_METHOD(probed_producer, "an idle producer has a broker up after two brokers have restarted in turn") {
  poll_for(std::chrono::seconds(2));
  for (int node = 1; node <= 2; ++node) {
    REQUIRE(rd_kafka_mock_broker_set_down(brokers.brokers.get(), node) == 0);
    poll_for(std::chrono::seconds(2));
    CHECK(brokers_up() >= 1);
    REQUIRE(rd_kafka_mock_broker_set_up(brokers.brokers.get(), node) == 0);
  }
  poll_for(std::chrono::seconds(12));
  CHECK(brokers_up() >= 1);
}

TEST_CASE_METHOD(probed_producer,
                 "an idle producer connects again after closing a spare connection that was its last") {
  // Two refreshes that change no leader make the producer open a spare connection for metadata.
  for (int round = 0; round < 2; ++round) {
    rd_kafka_mock_push_request_errors(brokers.brokers.get(), 0, 1, RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS);
    REQUIRE(cluster::send(client.get(), "x") == 0);
    poll_for(std::chrono::seconds(2));
  }
  REQUIRE(brokers_up() >= 2);
  REQUIRE(rd_kafka_mock_broker_set_down(brokers.brokers.get(), 1) == 0);
  poll_for(std::chrono::seconds(12));
  CHECK(brokers_up() >= 1);
}

TEST_CASE_METHOD(probed_producer, "an idle producer connects again after a failed spare attempt that was its last") {
  rd_kafka_mock_cluster_t* const mock = brokers.brokers.get();
  for (const int node : {2, 3}) REQUIRE(rd_kafka_mock_broker_set_rtt(mock, node, 8000) == 0);
  for (int round = 0; round < 2; ++round) {
    rd_kafka_mock_push_request_errors(mock, 0, 1, RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS);
    REQUIRE(cluster::send(client.get(), "x") == 0);
    poll_for(std::chrono::seconds(1));
  }
  for (const int node : {1, 2, 3}) {
    REQUIRE(rd_kafka_mock_broker_set_down(mock, node) == 0);
    REQUIRE(rd_kafka_mock_broker_set_rtt(mock, node, 0) == 0);
    poll_for(std::chrono::seconds(1));
    REQUIRE(rd_kafka_mock_broker_set_up(mock, node) == 0);
  }
  poll_for(std::chrono::seconds(12));
  CHECK(brokers_up() >= 1);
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
