// SPDX-License-Identifier: Apache-2.0
// How many connections a client keeps, and what it reports when they end.
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <cstdint>
#include <thread>

#include "administering.hpp"

namespace kafka::rdkafka_tests {
namespace {

/// A client of a cluster in which each node leads one partition of `t`, with one record.
struct watched_client {
  watched_client(rd_kafka_type_t type, std::int32_t nodes, properties more = {})
      : brokers({.nodes = nodes, .broker_configs = {{"group.initial.rebalance.delay.ms", "0"}}}) {
    brokers.create_topic("t", nodes);
    for (std::int32_t partition = 0; partition < nodes; ++partition) {
      brokers.set_replicas("t", partition, {partition + 1});
      brokers.append("t", partition, {{.value = "v"}});
    }
    rd_kafka_conf_t* const conf = conf_for(brokers, std::move(more));
    rd_kafka_conf_set_opaque(conf, this);
    rd_kafka_conf_set_error_cb(conf, [](rd_kafka_t*, int code, const char*, void* self) {
      if (code == RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN) ++static_cast<watched_client*>(self)->outages;
    });
    rd_kafka_conf_set_socket_cb(conf, [](int family, int kind, int protocol, void* self) {
      ++static_cast<watched_client*>(self)->sockets;
      return ::socket(family, kind, protocol);
    });
    rd_kafka_conf_set_closesocket_cb(conf, [](int socket, void* self) {
      --static_cast<watched_client*>(self)->sockets;
      return ::close(socket);
    });
    client = make_client(type, conf);
  }

  void deliver(std::int32_t partition) const {
    REQUIRE(cluster::send(client.get(), "v", partition) == no_error);
    REQUIRE(rd_kafka_flush(client.get(), patient_ms) == no_error);
  }

  fake_cluster brokers;
  int outages = 0;
  std::atomic<int> sockets{0};
  owned<rd_kafka_t> client;
};

TEST_CASE("a producer reports that all brokers are down only if they are down at the same time") {
  watched_client one(RD_KAFKA_PRODUCER, 3);
  for (const std::int32_t partition : {0, 1, 2}) one.deliver(partition);
  // An idle producer does not notice that the others have come back.
  const bool is_idle = GENERATE(true, false);
  for (int restart = 0; restart < 6; ++restart) {
    const std::int32_t node = restart % 3 + 1;
    one.brokers.stop_node(node);
    if (!is_idle) one.deliver(node % 3);
    (void)rd_kafka_poll(one.client.get(), 1000);
    one.brokers.start_node(node);
    (void)rd_kafka_poll(one.client.get(), 1000);
  }
  CHECK(one.outages == 0);
  for (const std::int32_t node : {1, 2, 3}) one.brokers.stop_node(node);
  CHECK(wait_until([&] { return rd_kafka_poll(one.client.get(), 100), one.outages > 0; }));
}

TEST_CASE("a member's offset queries and seeks share one connection per leader") {
  constexpr std::int32_t nodes = 6;
  const watched_client one(RD_KAFKA_CONSUMER, nodes, {{"group.id", "g"}, {"auto.offset.reset", "earliest"}});
  rd_kafka_t* const member = one.client.get();
  REQUIRE(rd_kafka_subscribe(member, list_of({{RD_KAFKA_PARTITION_UA, 0}}).get()) == no_error);
  for (std::int32_t partition = 0; partition < nodes; ++partition) (void)next_message(member);
  REQUIRE_FALSE(rd_kafka_consumer_poll(member, 11'000));  // early connections end
  const int needed = one.sockets;
  for (std::int32_t partition = 0; partition < nodes; ++partition) {
    std::int64_t low = -1;
    std::int64_t high = -1;
    REQUIRE(rd_kafka_query_watermark_offsets(member, "t", partition, &low, &high, patient_ms) == no_error);
    CHECK(high == 1);
    REQUIRE_FALSE(
        rd_kafka_seek_partitions(member, list_of({{partition, RD_KAFKA_OFFSET_BEGINNING}}).get(), patient_ms));
    CHECK(next_message(member)->partition == partition);
  }
  CHECK(one.sockets == needed + nodes);
  REQUIRE_FALSE(rd_kafka_consumer_poll(member, 31'000));
  CHECK(one.sockets == needed);
}

TEST_CASE("a member's offset query ends when the member is destroyed") {
  watched_client one(RD_KAFKA_CONSUMER, 1, {{"group.id", "g"}});
  std::atomic<bool> has_arrived{false};
  one.brokers.control(api_key::list_offsets,
                      [&](fake_request& request) { return has_arrived = true, request.delay(std::chrono::hours(1)); });
  rd_kafka_resp_err_t code = no_error;
  std::thread querying(
      [&code, member = one.client.get()] { code = rd_kafka_offsets_for_times(member, list_of({{0, 0}}).get(), -1); });
  CHECK(wait_until([&] { return has_arrived.load(); }));
  one.client.reset();
  querying.join();
  one.brokers.remove_all_controls();
  CHECK(code == RD_KAFKA_RESP_ERR__DESTROY);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
