// SPDX-License-Identifier: Apache-2.0
// Table scans: a program queries the watermarks of a partition, reads it, and continues with the next one.
#include <sys/socket.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>

#include "administering.hpp"

namespace kafka::rdkafka_tests {
namespace {

/// A simple consumer at a distance from its cluster. Partitions alternate between two leaders, and have one record
/// each.
struct table_scan {
  static constexpr std::int32_t partitions = 6;
  /// From 200 ms on, a second bootstrap server is tried too, which adds sockets.
  static constexpr int round_trip_ms = 180;
  /// Too short for a second round trip.
  static constexpr int read_ms = 2 * round_trip_ms - 10;

  explicit table_scan(properties more = {}, bool is_secure = false, int delay_ms = round_trip_ms)
      : brokers({.nodes = 2,
                 .security = {.protocol = is_secure ? security_protocol::sasl_ssl : security_protocol::plaintext,
                              .users = {{"ann", "secret"}}},
                 .delay = std::chrono::milliseconds(delay_ms)}) {
    fill();
    more.emplace_back("fetch.wait.max.ms", "5000");
    if (is_secure) {
      more.insert(more.end(), {{"security.protocol", "sasl_ssl"},
                               {"ssl.ca.pem", brokers.ca_pem()},
                               {"sasl.mechanism", "SCRAM-SHA-256"},
                               {"sasl.username", "ann"},
                               {"sasl.password", "secret"}});
    }
    rd_kafka_conf_t* const conf = conf_for(brokers, std::move(more));
    rd_kafka_conf_set_opaque(conf, this);
    rd_kafka_conf_set_socket_cb(conf, [](int family, int kind, int protocol, void* self) {
      ++static_cast<table_scan*>(self)->sockets;
      return ::socket(family, kind, protocol);
    });
    client = make_client(RD_KAFKA_CONSUMER, conf);
    topic.reset(rd_kafka_topic_new(client.get(), "t", nullptr));
  }

  void fill() {
    brokers.create_topic("t", partitions);
    for (std::int32_t partition = 0; partition < partitions; ++partition) {
      brokers.set_replicas("t", partition, {partition % 2 + 1});
      brokers.append("t", partition, {{.value = "v"}});
    }
  }
  [[nodiscard]] rd_kafka_resp_err_t query(std::int32_t partition, int timeout_ms = patient_ms) const {
    std::int64_t low = -1;
    std::int64_t high = -1;
    return rd_kafka_query_watermark_offsets(client.get(), "t", partition, &low, &high, timeout_ms);
  }
  void start(std::int32_t partition, std::int64_t offset = 0) const {
    REQUIRE(rd_kafka_consume_start(topic.get(), partition, offset) == 0);
  }
  void stop(std::int32_t partition) const { REQUIRE(rd_kafka_consume_stop(topic.get(), partition) == 0); }
  /// The offset of the next record; -1 if none arrives in time.
  [[nodiscard]] std::int64_t read(std::int32_t partition, int timeout_ms = read_ms) const {
    const owned<rd_kafka_message_t> row(rd_kafka_consume(topic.get(), partition, timeout_ms));
    if (!row) return -1;
    REQUIRE(row->err == no_error);
    CHECK(rd_kafka_message_broker_id(row.get()) == brokers.leader("t", partition));
    return row->offset;
  }
  /// Leaves a fetch that the leader of the even partitions holds for more than four seconds.
  void leave_held_fetch() {
    start(0, 1);
    REQUIRE(read(0, 8000) == -1);
    brokers.append("t", 0, {{.value = "v"}});
    REQUIRE(read(0, patient_ms) == 1);
    REQUIRE(read(0) == -1);
    stop(0);
  }
  [[nodiscard]] auto requests(api_key key) const {
    return std::ranges::count(brokers.requests(), key, &recorded_request::key);
  }

  fake_cluster brokers;
  std::atomic<int> sockets{0};
  owned<rd_kafka_t> client;
  owned<rd_kafka_topic_t> topic;
};

TEST_CASE("after a watermark query, each fetch of a scan takes one round trip") {
  const bool has_group = GENERATE(false, true);
#if KAFKA_WITH_TLS
  const bool is_secure = GENERATE(false, true);
#else
  const bool is_secure = false;
#endif
  properties settings{{"max.partition.fetch.bytes", "1"}};
  if (has_group) settings.emplace_back("group.id", "g");
  table_scan scan(settings, is_secure);
  for (const std::int32_t partition : {0, 2, 1, 3, 4, 5}) {
    CAPTURE(has_group, is_secure, partition);
    scan.brokers.append("t", partition, {{.value = "v"}});
    REQUIRE(scan.query(partition) == no_error);
    scan.start(partition);
    for (const std::int64_t offset : {0, 1, -1}) CHECK(scan.read(partition) == offset);
    scan.stop(partition);
  }
  // For each leader, one for queries and one for fetches. With a group, metadata has its own.
  CHECK(scan.sockets == (has_group ? 5 : 4));
}

TEST_CASE("a scan of a broker that fetches by name waits for no back-off, and repeats no fetch") {
  table_scan scan({{"api.max.versions", "Fetch=12"},
                   {"max.partition.fetch.bytes", "1"},
                   {"retry.backoff.ms", "5000"},
                   {"retry.backoff.max.ms", "5000"}},
                  false, 10);
  for (std::int32_t partition = 0; partition < table_scan::partitions; ++partition) {
    CAPTURE(partition);
    scan.brokers.append("t", partition, {{.value = "v"}});
    REQUIRE(scan.query(partition) == no_error);
    scan.start(partition);
    CHECK(scan.read(partition, partition == 0 ? 19 : 50) == 0);
    CHECK(scan.read(partition, 50) == 1);
    CHECK(scan.read(partition) == -1);
    scan.stop(partition);
  }
}

TEST_CASE("neither reads nor queries wait for the fetch of a stopped partition, and no connection is replaced") {
  table_scan scan;
  REQUIRE(scan.query(0) == no_error);
  scan.leave_held_fetch();
  const int sockets = scan.sockets;
  scan.brokers.clear_requests();
  for (const std::int32_t partition : {2, 4}) {
    REQUIRE(scan.query(partition, table_scan::read_ms) == no_error);
    scan.start(partition);
    CHECK(scan.read(partition) == 0);
    CHECK(scan.read(partition, 700) == -1);
  }
  CHECK(scan.requests(api_key::fetch) == 2);
  scan.brokers.append("t", 2, {{.value = "v"}});
  CHECK(scan.read(2, patient_ms) == 1);
  CHECK(scan.sockets == sockets);
}

TEST_CASE("once a broker has throttled a fetch, later fetches leave the connection of queries alone") {
  table_scan scan;
  scan.brokers.throttle(api_key::fetch, std::chrono::milliseconds(1));
  scan.start(4);
  (void)scan.read(4, 3000);
  scan.stop(4);
  scan.brokers.throttle(api_key::fetch, {});
  scan.leave_held_fetch();
  REQUIRE(scan.query(2) == no_error);
  scan.brokers.throttle(api_key::fetch, std::chrono::seconds(10));
  scan.start(2);
  (void)scan.read(2);
  CHECK(scan.query(2, 2000) == no_error);
}

TEST_CASE("a query does not wait for a first fetch that is slow or throttled") {
  const bool has_group = GENERATE(false, true);
  table_scan scan(has_group ? properties{{"group.id", "g"}} : properties{});
  SECTION("slow") {
    scan.brokers.control(api_key::fetch, [](fake_request& one) { return one.delay(std::chrono::milliseconds(1500)); });
  }
  SECTION("throttled") {
    scan.brokers.throttle(api_key::fetch, std::chrono::seconds(5));
  }
  for (const std::int32_t partition : {0, 2, 4}) {
    REQUIRE(scan.query(partition, partition == 0 ? patient_ms : 1000) == no_error);
    scan.start(partition);
    (void)scan.read(partition, 10);
  }
  CHECK(scan.read(4, patient_ms) == 0);
  scan.brokers.remove_all_controls();
}

TEST_CASE("a partition that looks up its beginning does not wait for the fetch of a stopped one") {
  table_scan scan;
  scan.leave_held_fetch();
  scan.start(2, RD_KAFKA_OFFSET_BEGINNING);
  CHECK(scan.read(2, 2000) == 0);
}

TEST_CASE("a partition connects to a leader that a query has named without waiting for metadata") {
  const table_scan scan;
  REQUIRE(scan.query(0) == no_error);
  scan.start(1, RD_KAFKA_OFFSET_BEGINNING);
  // Connecting, ApiVersions and ListOffsets precede the fetch.
  CHECK(scan.read(1, 3 * table_scan::round_trip_ms + table_scan::read_ms) == 0);
}

TEST_CASE("a partition starts at its offset without an error if the metadata of its query is outdated") {
  table_scan scan;
  const bool fetches_by_name = GENERATE(false, true);
  if (fetches_by_name) scan.brokers.cap_version(api_key::fetch, 12);
  REQUIRE(scan.query(0) == no_error);
  SECTION("the topic was recreated") {
    scan.brokers.delete_topic("t");
    scan.fill();
  }
  SECTION("the leader has moved") {
    scan.brokers.set_replicas("t", 0, {2});
  }
  scan.brokers.append("t", 0, {{.value = "v"}});
  scan.start(0, 1);
  CHECK(scan.read(0, patient_ms) == 1);
  CHECK(scan.read(0, 2000) == -1);
}

TEST_CASE("a consumer that only queries watermarks has one connection per leader") {
  const table_scan scan;
  for (std::int32_t partition = 0; partition < table_scan::partitions; ++partition)
    REQUIRE(scan.query(partition) == no_error);
  (void)rd_kafka_poll(scan.client.get(), 2000);
  CHECK(scan.sockets == 2);
}

TEST_CASE("a seek without a group ends although each of the application's queries times out") {
  table_scan scan;
  scan.start(0);
  REQUIRE(scan.read(0, patient_ms) == 0);
  scan.brokers.control(api_key::list_offsets, [](fake_request& one) { return one.delay(std::chrono::seconds(3)); });
  REQUIRE(rd_kafka_seek(scan.topic.get(), 0, RD_KAFKA_OFFSET_BEGINNING, 0) == no_error);
  std::int64_t offset = -1;
  for (int turn = 0; turn < 30 && offset < 0; ++turn) {
    REQUIRE(scan.query(0, 1000) != no_error);
    offset = scan.read(0, 0);
  }
  CHECK(offset == 0);
  scan.brokers.remove_all_controls();
}

}  // namespace
}  // namespace kafka::rdkafka_tests
