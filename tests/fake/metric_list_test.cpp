// SPDX-License-Identifier: Apache-2.0
// for_each_metric and the text for Prometheus.
#include <kafka/fake_cluster.hpp>
#include <kafka/kafka.hpp>
#include <set>
#include <thread>

#include "support/catch.hpp"

namespace kafka {
namespace {

using Catch::Matchers::Contains;

/// Calls `visit` for snapshots of all kinds that have a value for every metric.
void for_every_metric(const metric_visitor& visit) {
  producer_metrics written;
  consumer_metrics read;
  for (const std::int32_t number : {1, 2}) {
    const std::string topic = std::to_string(number);
    written.topics[topic];
    written.brokers[number];
    read.topics[topic];
    read.brokers[number];
    read.lag[{topic, 0}] = read.positions[{topic, 0}] = 1;
  }
  for_each_metric(written, visit);
  for_each_metric(read, visit);
  for_each_metric(share_metrics{.broker_states = {{1, broker_state::fine}, {2, broker_state::slow}},
                                .fetch_bytes_limits = {{1, 1}, {2, 1}}},
                  visit);
  for_each_metric(admin_metrics(), visit);
}

/// The counters, and the counts and sums of summaries, by name and labels.
std::map<std::string, double> cumulative_values(const producer_metrics& snapshot) {
  std::map<std::string, double> out;
  for_each_metric(snapshot, [&](const metric& one) {
    if (one.kind == metric_kind::gauge) return;
    std::string key(one.name);
    for (const metric_label& label : one.labels) key.append(" ").append(label.value);
    out[key] = one.value;
    out[key + " count"] = static_cast<double>(one.count);
  });
  return out;
}

TEST_CASE("every metric has a name that fits its kind and unit and its values are consecutive") {
  std::set<std::string_view> names;
  std::string_view previous;
  for_every_metric([&](const metric& one) {
    CAPTURE(one.name);
    if (std::exchange(previous, one.name) != one.name) CHECK(names.insert(one.name).second);
    CHECK(one.name.find_first_not_of("abcdefghijklmnopqrstuvwxyz_") == std::string_view::npos);
    CHECK(one.name.ends_with("_total") == (one.kind == metric_kind::counter));
    CHECK((one.name.ends_with("_seconds") || one.name.ends_with("_seconds_total")) == (one.unit == "s"));
    CHECK((one.name.ends_with("_bytes") || one.name.ends_with("_bytes_total")) == (one.unit == "By"));
    CHECK(one.help.ends_with('.'));
    CHECK(one.labels.front().name == "client_id");
  });
  CHECK(names.size() == 86);
}

TEST_CASE("the Prometheus text has base units and labels and whole numbers") {
  producer_metrics snapshot;
  snapshot.client_id = "shop";
  snapshot.topics["orders"].bytes_delivered = 12'000'000'000;
  snapshot.brokers[3].request_latency_us = {.count = 2, .sum = 1500, .min = 500, .max = 1000};
  snapshot.brokers[3].throttle_time_ms.add(250);
  snapshot.brokers[3].connected = true;
  const std::string text = prometheus_text(snapshot);
  CHECK_THAT(text, Contains("# TYPE kafka_producer_delivered_bytes_total counter\n"
                            "kafka_producer_delivered_bytes_total{client_id=\"shop\",topic=\"orders\"} 12000000000\n"));
  CHECK_THAT(text, Contains("# HELP kafka_producer_request_latency_seconds The latency of each Produce request.\n"
                            "# TYPE kafka_producer_request_latency_seconds summary\n"
                            "kafka_producer_request_latency_seconds_sum{client_id=\"shop\",node_id=\"3\"} 0.0015\n"
                            "kafka_producer_request_latency_seconds_count{client_id=\"shop\",node_id=\"3\"} 2\n"));
  CHECK_THAT(text, Contains("kafka_producer_request_latency_seconds_max{client_id=\"shop\",node_id=\"3\"} 0.001\n"));
  CHECK_THAT(text, Contains("kafka_producer_throttle_time_seconds_sum{client_id=\"shop\",node_id=\"3\"} 0.25\n"));
  CHECK_THAT(text, Contains("kafka_producer_broker_connected{client_id=\"shop\",node_id=\"3\"} 1\n"));
}

TEST_CASE("the Prometheus text has broker states as numbers, moved positions and slow handlers") {
  consumer_metrics read;
  read.brokers[1].state = broker_state::slow;
  read.brokers[2].state = broker_state::unreachable;
  read.positions_moved = 4;
  read.slow_handlers.resize(2);
  CHECK_THAT(prometheus_text(read), Contains("kafka_consumer_broker_state{node_id=\"1\"} 1\n"
                                             "kafka_consumer_broker_state{node_id=\"2\"} 3\n") &&
                                        Contains("kafka_consumer_positions_moved_total 4\n") &&
                                        Contains("kafka_consumer_slow_handlers 2\n"));
  CHECK_THAT(prometheus_text(share_metrics{.broker_states = {{7, broker_state::throttled}}}),
             Contains("kafka_share_consumer_broker_state{node_id=\"7\"} 2\n"));
}

TEST_CASE("the Prometheus text of both consumers has retries, waiting records and dead letters") {
  consumer_metrics read;
  share_metrics shared;
  read.failures = shared.failures = {.retries = 3, .waiting = 2, .dead_letters = 1};
  const std::string text = prometheus_text(read) + prometheus_text(shared);
  for (const std::string prefix : {"kafka_consumer_", "kafka_share_consumer_"}) {
    CHECK_THAT(text, Contains(prefix + "handler_retries_total 3\n") &&
                         Contains(prefix + "failed_records_waiting 2\n") &&
                         Contains(prefix + "dead_letters_total 1\n"));
  }
}

TEST_CASE("the Prometheus text of a share consumer counts the partitions whose records are held back") {
  const share_metrics shared{.stalls = std::vector<stall>(2)};
  CHECK_THAT(prometheus_text(shared), Contains("kafka_share_consumer_stalls 2\n"));
}

TEST_CASE("the Prometheus text has the current limits of flow control beside the configured ones") {
  producer_metrics written;
  written.brokers[1].small_requests_limit = 5;
  written.brokers[1].in_flight_bytes_limit = 1000;
  CHECK_THAT(prometheus_text(written), Contains("kafka_producer_small_requests_limit{node_id=\"1\"} 5\n") &&
                                           Contains("kafka_producer_in_flight_limit_bytes{node_id=\"1\"} 1000\n"));
  consumer_metrics read;
  read.brokers[2].fetch_bytes_limit = 2000;
  read.prefetch_bytes_limit = 3000;
  read.prefetch_bytes_max = 4000;
  CHECK_THAT(prometheus_text(read), Contains("kafka_consumer_fetch_limit_bytes{node_id=\"2\"} 2000\n") &&
                                        Contains("kafka_consumer_prefetch_current_limit_bytes 3000\n") &&
                                        Contains("kafka_consumer_prefetch_limit_bytes 4000\n"));
  CHECK_THAT(prometheus_text(share_metrics{.fetch_bytes_limits = {{3, 5000}}}),
             Contains("kafka_share_consumer_fetch_limit_bytes{node_id=\"3\"} 5000\n"));
}

TEST_CASE("label values with quotes and newlines and invalid UTF-8 are escaped") {
  consumer_metrics snapshot;
  snapshot.lag[{"a\"b\nc\\d\xff", 7}] = 5;
  CHECK_THAT(prometheus_text(snapshot, {{"zone", "\""}}),
             Contains("kafka_consumer_lag{topic=\"a\\\"b\\nc\\\\d\xef\xbf\xbd\",partition=\"7\",zone=\"\\\"\"} 5\n"));
}

TEST_CASE("topics whose names differ only in invalid UTF-8 share one series") {
  producer_metrics written;
  consumer_metrics read;
  for (const char* const topic : {"a\xef\xbf\xbd", "a\xf6", "a\xfc"}) {
    written.topics[topic].records_failed = 2;
    read.topics[topic].records = 3;
    read.lag[{topic, 0}] = read.positions[{topic, 0}] = 4;
  }
  read.positions[{"a\xfc", 1}] = 5;
  CHECK_THAT(prometheus_text(written), Contains("kafka_producer_records_failed_total{topic=\"a\xef\xbf\xbd\"} 6\n"));
  CHECK_THAT(prometheus_text(read),
             Contains("kafka_consumer_records_consumed_total{topic=\"a\xef\xbf\xbd\"} 9\n") &&
                 Contains("kafka_consumer_position{topic=\"a\xef\xbf\xbd\",partition=\"0\"} 4\n"
                          "kafka_consumer_position{topic=\"a\xef\xbf\xbd\",partition=\"1\"} 5\n"));
  CHECK(cumulative_values(written).at("kafka_producer_records_failed_total  a\xef\xbf\xbd") == 6);
}

TEST_CASE("two clients share one description of each metric and differ by a label") {
  prometheus_writer writer;
  writer.add(admin_metrics{.client_id = "a"});
  writer.add(admin_metrics{.client_id = "b"});
  writer.add(admin_metrics{.client_id = "b"}, {{"y", "1"}, {"x", "2"}});
  CHECK_THAT(writer.text(), Contains("# TYPE kafka_admin_logins_failed_total counter\n"
                                     "kafka_admin_logins_failed_total{client_id=\"a\"} 0\n"
                                     "kafka_admin_logins_failed_total{client_id=\"b\"} 0\n"
                                     "kafka_admin_logins_failed_total{client_id=\"b\",x=\"2\",y=\"1\"} 0\n"));
  CHECK_THROWS_WITH(writer.add(admin_metrics{.client_id = "b"}, {{"x", "2"}, {"y", "1"}}),
                    Contains("give each client its own client_id or labels"));
}

TEST_CASE("a rejected duplicate leaves the writer unchanged even if it has other topics") {
  prometheus_writer writer;
  writer.add(producer_metrics());
  writer.add(consumer_metrics());
  const std::string before = writer.text();
  producer_metrics written;
  consumer_metrics read;
  written.topics["t"];
  read.topics["t"];
  CHECK_THROWS_AS(writer.add(written), error);
  CHECK_THROWS_AS(writer.add(read), error);
  CHECK(writer.text() == before);
}

TEST_CASE("a label name that is invalid or in use is rejected") {
  const std::string name = GENERATE("", "1st", "a-b", "__name__", "quantile", "client_id", "topic", "twice");
  CHECK_THROWS_WITH(prometheus_text(admin_metrics(), {{"twice", "1"}, {name, "2"}}), Contains("'" + name + "'"));
}

TEST_CASE("counters never decrease while records are sent and connections are lost", "[real_time]") {
  fake_cluster cluster({.nodes = 2, .default_partitions = 2});
  producer writer({.bootstrap_servers = cluster.bootstrap_servers(), .connection = {.reconnect_backoff = {}}});
  std::map<std::string, double> last;
  std::vector<std::string> decreased;
  std::jthread scraper([&](const std::stop_token& stop) {
    while (!stop.stop_requested()) {
      std::map<std::string, double> now = cumulative_values(writer.metrics());
      for (const auto& [key, value] : last) {
        if (now[key] < value) decreased.push_back(key);
      }
      last = std::move(now);
    }
  });
  for (std::int32_t round = 0; round < 6; ++round) {
    for (int record = 0; record < 200; ++record) writer.send({.topic = "t", .partition = record % 2}, detached);
    REQUIRE_FALSE(writer.flush());
    cluster.drop_connections(1 + round % 2);
  }
  scraper = {};
  CHECK(decreased.empty());
  last = cumulative_values(writer.metrics());
  CHECK(last.at("kafka_producer_records_delivered_total asio-kafka t") == 1200);
  CHECK(last.at("kafka_producer_connections_closed_total asio-kafka") >= 3);
}

TEST_CASE("records are delivered while a scrape is in progress") {
  const fake_cluster cluster;
  producer writer({.bootstrap_servers = cluster.bootstrap_servers()});
  writer.send("t", nullptr, "value");
  std::int64_t offset = 0;
  for_each_metric(writer.metrics(),
                  [&](const metric&) { CHECK(writer.send("t", nullptr, "value").offset == ++offset); });
  CHECK(offset > 20);
}

}  // namespace
}  // namespace kafka
