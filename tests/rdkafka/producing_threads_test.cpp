// SPDX-License-Identifier: Apache-2.0
// Calls that meet messages which another thread holds, and calls from callbacks.
#include <future>
#include <string>

#include "reports.hpp"
#include "support/held_compression.hpp"

namespace kafka::rdkafka_tests {
namespace {

using namespace std::chrono_literals;

TEST_CASE("rd_kafka_purge reports a batch that another thread is compressing") {
  const cluster brokers;
  reporting_producer sender(brokers,
                            {{"compression.type", "gzip"}, {"batch.num.messages", "2"}, {"linger.ms", "60000"}});
  sender.deliver();
  REQUIRE(sender.send("a") == 0);
  test::in_compression().arm();
  const auto sent = std::async(std::launch::async, [&] { return sender.send("b"); });
  REQUIRE(test::in_compression().wait_until_held());
  REQUIRE(rd_kafka_purge(sender.get(), RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_NON_BLOCKING) == 0);
  auto purged = std::async(std::launch::async, [&] { return rd_kafka_purge(sender.get(), RD_KAFKA_PURGE_F_QUEUE); });
  CHECK(purged.wait_for(200ms) == std::future_status::timeout);
  test::in_compression().release();
  REQUIRE(purged.get() == 0);
  rd_kafka_poll(sender.get(), 0);
  REQUIRE(sender.reports.size() == 2);
  CHECK(sender.reports.front().code == RD_KAFKA_RESP_ERR__PURGE_QUEUE);
}

TEST_CASE("rd_kafka_purge takes a message that is being partitioned and spares a later one") {
  static test::hold_point hold;
  const cluster brokers;
  reporting_producer sender(brokers, {{"sticky.partitioning.linger.ms", "0"}});
  rd_kafka_topic_conf_t* const conf = rd_kafka_topic_conf_new();
  rd_kafka_topic_conf_set_partitioner_cb(
      conf, [](const rd_kafka_topic_t*, const void*, size_t, int32_t, void*, void*) { return hold.pass(), 0; });
  REQUIRE(rd_kafka_mock_topic_create(brokers.brokers.get(), "known", 1, 1) == 0);
  sender.deliver("first", 0, "known");
  REQUIRE(rd_kafka_mock_broker_set_down(brokers.brokers.get(), 1) == 0);
  const owned<rd_kafka_topic_t> topic(rd_kafka_topic_new(sender.get(), "t", conf));
  hold.arm();
  REQUIRE(sender.send("earlier", RD_KAFKA_PARTITION_UA) == 0);
  REQUIRE(rd_kafka_mock_broker_set_up(brokers.brokers.get(), 1) == 0);
  REQUIRE(hold.wait_until_held());
  REQUIRE(rd_kafka_purge(sender.get(), RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_NON_BLOCKING) == 0);
  REQUIRE(sender.send("later", 0, "known") == 0);
  hold.release();
  const std::vector<delivery_report> reports = sender.flush();
  REQUIRE(reports.size() == 2);
  CHECK(reports[0].code == RD_KAFKA_RESP_ERR__PURGE_QUEUE);
  CHECK(reports[1].code == RD_KAFKA_RESP_ERR_NO_ERROR);
  CHECK(sender.deliver().offset == 0);
}

TEST_CASE("a flush or commit without a timeout fails inside a delivery callback and leaves the transaction open") {
  const cluster brokers;
  std::vector<rd_kafka_resp_err_t> codes;
  rd_kafka_conf_t* const conf = brokers.conf({{"transactional.id", "id"}});
  rd_kafka_conf_set_opaque(conf, &codes);
  rd_kafka_conf_set_dr_msg_cb(conf, [](rd_kafka_t* client, const rd_kafka_message_t*, void* to) {
    *static_cast<decltype(codes)*>(to) = {rd_kafka_flush(client, -1), code_of(rd_kafka_commit_transaction(client, -1))};
  });
  const owned<rd_kafka_t> sender = make_client(RD_KAFKA_PRODUCER, conf);
  REQUIRE(code_of(rd_kafka_init_transactions(sender.get(), 60'000)) == 0);
  REQUIRE(code_of(rd_kafka_begin_transaction(sender.get())) == 0);
  REQUIRE(cluster::send(sender.get(), "a") == 0);
  REQUIRE(rd_kafka_flush(sender.get(), -1) == 0);
  CHECK(codes == std::vector(2, RD_KAFKA_RESP_ERR__STATE));
  CHECK(code_of(rd_kafka_commit_transaction(sender.get(), -1)) == 0);
}

TEST_CASE("a produce call that fills a large batch returns while a worker compresses it") {
  const cluster brokers;
  reporting_producer sender(brokers, {{"compression.type", "gzip"}, {"batch.num.messages", "1"}});
  sender.deliver();
  test::in_compression().arm();
  REQUIRE(sender.send(std::string(100'000, 'x')) == 0);
  REQUIRE(test::in_compression().wait_until_held());
  CHECK(rd_kafka_flush(sender.get(), 100) == RD_KAFKA_RESP_ERR__TIMED_OUT);
  test::in_compression().release();
  CHECK(sender.flush().at(0).offset == 1);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
