// SPDX-License-Identifier: Apache-2.0
// The statistics of a producer: where its messages are, its id and its transaction.
#include <string>

#include "reports.hpp"

namespace kafka::rdkafka_tests {
namespace {

struct measured_producer : reporting_producer {
  measured_producer(const cluster& brokers, properties more) : reporting_producer(brokers, measured(std::move(more))) {}
  static properties measured(properties all) {
    all.emplace_back("statistics.interval.ms", "5");
    return all;
  }

  /// The value of the first member of this name after `within`, in the latest statistics; empty if there is none.
  [[nodiscard]] std::string text(const std::string& within, const std::string& name) const {
    const std::size_t found = statistics.find('"' + name + "\":", statistics.find(within));
    if (found == std::string::npos) return {};
    const std::size_t begin = statistics.find_first_not_of(" \"", found + name.size() + 3);
    return statistics.substr(begin, statistics.find_first_of(" \",}", begin) - begin);
  }
  [[nodiscard]] std::int64_t number(const std::string& within, const std::string& name) const {
    const std::string value = text(within, name);
    return value.empty() ? -1 : std::stoll(value);
  }
  bool shows(const std::string& within, const std::string& name, const std::string& value) {
    return polls_until([&] { return text(within, name) == value; });
  }
};

const std::string first_partition = "\"partitions\"";
const std::string eos = "\"eos\"";

TEST_CASE("statistics count messages that wait for metadata in partition -1") {
  const cluster brokers;
  rd_kafka_mock_topic_set_error(brokers.brokers.get(), "t", RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE);
  measured_producer producer(brokers, {});
  for (int count = 0; count < 3; ++count) REQUIRE(producer.send("12345") == 0);
  REQUIRE(producer.shows("\"-1\"", "msgq_cnt", "3"));
  CHECK(producer.number("\"-1\"", "msgq_bytes") == 15);
  rd_kafka_mock_topic_set_error(brokers.brokers.get(), "t", RD_KAFKA_RESP_ERR_NO_ERROR);
  REQUIRE(producer.shows("\"-1\"", "msgq_cnt", "0"));
}

TEST_CASE("statistics count the messages of a partition without a leader as queued") {
  const cluster brokers;
  REQUIRE(rd_kafka_mock_partition_set_leader(brokers.brokers.get(), "t", 0, -1) == 0);
  measured_producer producer(brokers, {{"batch.num.messages", "2"}});
  for (int count = 0; count < 5; ++count) REQUIRE(producer.send("12345") == 0);
  REQUIRE(producer.shows(first_partition, "msgs", "5"));
  CHECK(producer.number(first_partition, "msgq_cnt") + producer.number(first_partition, "xmit_msgq_cnt") == 5);
  CHECK(producer.number(first_partition, "msgq_bytes") + producer.number(first_partition, "xmit_msgq_bytes") == 25);
  CHECK(producer.number(first_partition, "msgs_inflight") == 0);
  CHECK(producer.number(first_partition, "txmsgs") == 0);
}

TEST_CASE("statistics count delivered bytes without framing, retries, sequences and messages in flight") {
  const cluster brokers;
  measured_producer producer(brokers, {{"enable.idempotence", "true"}});
  REQUIRE(producer.deliver("12345").code == 0);
  REQUIRE(producer.shows(first_partition, "next_ack_seq", "1"));
  CHECK(producer.number(first_partition, "txbytes") == 5);
  CHECK(producer.number("{", "txmsg_bytes") == 5);
  CHECK(producer.number(first_partition, "acked_msgid") == 1);
  CHECK(producer.number("\"brokers\"", "txretries") == 0);
  REQUIRE(producer.polls_until([&] { return producer.number("\"topics\"", "metadata_age") >= 20; }));

  rd_kafka_mock_push_request_errors(brokers.brokers.get(), produce_api, 1, RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS);
  REQUIRE(producer.deliver().code == 0);
  REQUIRE(producer.shows("\"brokers\"", "txretries", "1"));

  REQUIRE(rd_kafka_mock_broker_set_rtt(brokers.brokers.get(), 1, 600'000) == 0);
  REQUIRE(producer.send("x") == 0);
  REQUIRE(producer.shows("\"brokers\"", "waitresp_msg_cnt", "1"));
  CHECK(producer.number("\"brokers\"", "outbuf_msg_cnt") == 0);
  CHECK(producer.number(first_partition, "msgs_inflight") == 1);
  CHECK(producer.number(first_partition, "msgq_cnt") + producer.number(first_partition, "xmit_msgq_cnt") == 0);
}

TEST_CASE("statistics follow the producer id and the state of the transaction, without any message") {
  const cluster brokers;
  measured_producer producer(brokers, {{"transactional.id", "x"}});
  REQUIRE(producer.shows(eos, "txn_state", "Init"));
  CHECK(producer.text(eos, "idemp_state") == "Init");
  CHECK(producer.number(eos, "epoch_cnt") == 0);
  REQUIRE(code_of(rd_kafka_init_transactions(producer.get(), 30'000)) == 0);
  REQUIRE(producer.shows(eos, "txn_state", "Ready"));
  REQUIRE(producer.shows(eos, "idemp_state", "Assigned"));
  CHECK(producer.number(eos, "producer_id") >= 0);
  CHECK(producer.number(eos, "epoch_cnt") == 1);
  REQUIRE(producer.polls_until([&] { return producer.number(eos, "txn_stateage") >= 20; }));
  REQUIRE(code_of(rd_kafka_begin_transaction(producer.get())) == 0);
  REQUIRE(producer.shows(eos, "txn_state", "InTransaction"));
  CHECK(producer.text(eos, "txn_may_enq") == "true");
  CHECK(producer.number(eos, "txn_stateage") < producer.number(eos, "idemp_stateage"));
  REQUIRE(rd_kafka_test_fatal_error(producer.get(), RD_KAFKA_RESP_ERR__FENCED, "planned") == 0);
  REQUIRE(producer.shows(eos, "txn_state", "FatalError"));
}

}  // namespace
}  // namespace kafka::rdkafka_tests
