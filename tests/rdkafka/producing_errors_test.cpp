// SPDX-License-Identifier: Apache-2.0
// What the errors of brokers mean for messages, producer ids and transactions.
#include <string>

#include "reports.hpp"

namespace kafka::rdkafka_tests {
namespace {

constexpr std::int16_t find_coordinator_api = 10;
constexpr std::int16_t end_transaction_api = 26;

void push_error(const cluster& brokers, std::int16_t api, rd_kafka_resp_err_t code) {
  rd_kafka_mock_push_request_errors(brokers.brokers.get(), api, 1, code);
}

struct transactional_producer : reporting_producer {
  explicit transactional_producer(const cluster& brokers) : reporting_producer(brokers, {{"transactional.id", "x"}}) {}
  void begin() const {
    REQUIRE(code_of(rd_kafka_init_transactions(get(), 30'000)) == 0);
    REQUIRE(code_of(rd_kafka_begin_transaction(get())) == 0);
  }
};

TEST_CASE("a message sent to the wrong broker does not use up a retry") {
  const auto code = GENERATE(RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION, RD_KAFKA_RESP_ERR_BROKER_NOT_AVAILABLE,
                             RD_KAFKA_RESP_ERR_REPLICA_NOT_AVAILABLE);
  const cluster brokers;
  reporting_producer producer(brokers, {{"retries", "1"}, {"retry.backoff.ms", "1"}});
  rd_kafka_mock_push_request_errors(brokers.brokers.get(), produce_api, 3, code, code,
                                    RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS);
  REQUIRE(producer.deliver().code == 0);
}

TEST_CASE("a message fails at once after an unknown error of the broker, and the next one is delivered") {
  const cluster brokers;
  reporting_producer producer(brokers, {{"enable.idempotence", GENERATE("false", "true")}});
  push_error(brokers, produce_api, RD_KAFKA_RESP_ERR_UNKNOWN);
  REQUIRE(producer.deliver().code == RD_KAFKA_RESP_ERR_UNKNOWN);
  REQUIRE(producer.deliver().offset == 0);
}

TEST_CASE("a message timeout does not violate the gapless guarantee") {
  const cluster brokers;
  REQUIRE(rd_kafka_mock_partition_set_leader(brokers.brokers.get(), "t", 0, -1) == 0);
  reporting_producer producer(
      brokers, {{"enable.idempotence", "true"}, {"enable.gapless.guarantee", "true"}, {"message.timeout.ms", "300"}});
  REQUIRE(producer.deliver().code == RD_KAFKA_RESP_ERR__MSG_TIMED_OUT);
  REQUIRE(rd_kafka_fatal_error(producer.get(), nullptr, 0) == 0);
}

TEST_CASE("with the gapless guarantee, no message is written after a rejected one") {
  const cluster brokers;
  reporting_producer producer(
      brokers, {{"enable.idempotence", "true"}, {"enable.gapless.guarantee", "true"}, {"batch.num.messages", "1"}});
  REQUIRE(producer.deliver().code == 0);
  const auto partition = list_of({{0, 0}});
  REQUIRE(rd_kafka_pause_partitions(producer.get(), partition.get()) == 0);
  for (int count = 0; count < 8; ++count) REQUIRE(producer.send("x") == 0);
  push_error(brokers, produce_api, RD_KAFKA_RESP_ERR_INVALID_TIMESTAMP);
  REQUIRE(rd_kafka_resume_partitions(producer.get(), partition.get()) == 0);
  const auto reports = producer.flush();
  REQUIRE(reports.size() == 8);
  for (const delivery_report& one : reports) CHECK(one.code != 0);
  CHECK(rd_kafka_fatal_error(producer.get(), nullptr, 0) == RD_KAFKA_RESP_ERR__GAPLESS_GUARANTEE);
  std::int64_t low = 0;
  std::int64_t high = 0;
  REQUIRE(rd_kafka_query_watermark_offsets(brokers.producer().get(), "t", 0, &low, &high, 30'000) == 0);
  CHECK(high == 1);
}

TEST_CASE("an idempotent producer that is denied a producer id gets a fatal error") {
  const cluster brokers;
  push_error(brokers, init_producer_id_api, RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED);
  reporting_producer producer(brokers, {{"enable.idempotence", "true"}});
  REQUIRE(producer.polls_until([&] { return rd_kafka_fatal_error(producer.get(), nullptr, 0) != 0; }));
  CHECK(producer.send("x") == RD_KAFKA_RESP_ERR__FATAL);
  rd_kafka_vu_t field{};
  field.vtype = RD_KAFKA_VTYPE_TOPIC;
  field.u.cstr = "t";
  const owned<rd_kafka_error_t> why(rd_kafka_produceva(producer.get(), &field, 1));
  CHECK(rd_kafka_error_code(why.get()) == RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED);
  CHECK(rd_kafka_error_is_fatal(why.get()) == 1);
}

TEST_CASE("a message is delivered although the broker needs longer than a very short socket.timeout.ms") {
  const cluster brokers;
  REQUIRE(rd_kafka_mock_broker_set_rtt(brokers.brokers.get(), 1, 60) == 0);
  const auto producer = brokers.producer({{"socket.timeout.ms", "10"}});
  REQUIRE(cluster::send(producer.get(), "x") == 0);
  CHECK(rd_kafka_flush(producer.get(), 30'000) == RD_KAFKA_RESP_ERR_NO_ERROR);
}

TEST_CASE("a commit after a send_offsets timeout requires an abort, and the next transaction succeeds") {
  const cluster brokers;
  transactional_producer producer(brokers);
  producer.begin();
  REQUIRE(rd_kafka_mock_broker_set_rtt(brokers.brokers.get(), 1, 600'000) == 0);
  rd_kafka_consumer_group_metadata_t* const group = rd_kafka_consumer_group_metadata_new("g");
  CHECK(code_of(rd_kafka_send_offsets_to_transaction(producer.get(), list_of({{0, 1}}).get(), group, 50)) ==
        RD_KAFKA_RESP_ERR__TIMED_OUT);
  rd_kafka_consumer_group_metadata_destroy(group);
  const owned<rd_kafka_error_t> why(rd_kafka_commit_transaction(producer.get(), 30'000));
  REQUIRE(rd_kafka_error_txn_requires_abort(why.get()) == 1);
  REQUIRE(rd_kafka_mock_broker_set_down(brokers.brokers.get(), 1) == 0);
  REQUIRE(rd_kafka_mock_broker_set_rtt(brokers.brokers.get(), 1, 0) == 0);
  REQUIRE(rd_kafka_mock_broker_set_up(brokers.brokers.get(), 1) == 0);
  REQUIRE(code_of(rd_kafka_abort_transaction(producer.get(), 30'000)) == 0);
  REQUIRE(code_of(rd_kafka_begin_transaction(producer.get())) == 0);
  REQUIRE(producer.send("x") == 0);
  CHECK(code_of(rd_kafka_commit_transaction(producer.get(), 30'000)) == 0);
}

TEST_CASE("init_transactions retries after an error that does not deny the producer") {
  const auto api = GENERATE(init_producer_id_api, find_coordinator_api);
  const auto code = GENERATE(RD_KAFKA_RESP_ERR_UNKNOWN, RD_KAFKA_RESP_ERR_INVALID_REQUEST);
  const cluster brokers;
  push_error(brokers, api, code);
  transactional_producer(brokers).begin();
}

TEST_CASE("init_transactions fails fatally after an error that denies the producer") {
  const auto code =
      GENERATE(RD_KAFKA_RESP_ERR_TRANSACTIONAL_ID_AUTHORIZATION_FAILED, RD_KAFKA_RESP_ERR_INVALID_TRANSACTION_TIMEOUT);
  const cluster brokers;
  push_error(brokers, init_producer_id_api, code);
  const transactional_producer producer(brokers);
  const owned<rd_kafka_error_t> why(rd_kafka_init_transactions(producer.get(), 30'000));
  CHECK(rd_kafka_error_code(why.get()) == code);
  CHECK(rd_kafka_error_is_fatal(why.get()) == 1);
}

TEST_CASE("init_transactions returns the coordinator's last error on timeout, and can be resumed") {
  const cluster brokers;
  for (int count = 0; count < 200; ++count) push_error(brokers, init_producer_id_api, RD_KAFKA_RESP_ERR_UNKNOWN);
  const transactional_producer producer(brokers);
  REQUIRE(wait_until([&] {
    const owned<rd_kafka_error_t> why(rd_kafka_init_transactions(producer.get(), 50));
    REQUIRE(rd_kafka_error_is_retriable(why.get()) == 1);
    return rd_kafka_error_code(why.get()) == RD_KAFKA_RESP_ERR_UNKNOWN;
  }));
  CHECK(code_of(rd_kafka_begin_transaction(producer.get())) == RD_KAFKA_RESP_ERR__CONFLICT);
  rd_kafka_mock_clear_request_errors(brokers.brokers.get(), init_producer_id_api);
  producer.begin();
}

TEST_CASE("a transaction whose message or commit is rejected can be aborted, and the next one commits") {
  const auto [api, code] = GENERATE(std::pair(produce_api, RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED),
                                    std::pair(produce_api, RD_KAFKA_RESP_ERR_UNKNOWN),
                                    std::pair(end_transaction_api, RD_KAFKA_RESP_ERR_POLICY_VIOLATION));
  const cluster brokers;
  transactional_producer producer(brokers);
  producer.begin();
  push_error(brokers, api, code);
  (void)producer.deliver();
  const owned<rd_kafka_error_t> why(rd_kafka_commit_transaction(producer.get(), 30'000));
  CHECK(rd_kafka_error_code(why.get()) == code);
  REQUIRE(rd_kafka_error_txn_requires_abort(why.get()) == 1);
  CHECK(producer.send("x") == RD_KAFKA_RESP_ERR__STATE);
  REQUIRE(code_of(rd_kafka_abort_transaction(producer.get(), 30'000)) == 0);
  REQUIRE(code_of(rd_kafka_begin_transaction(producer.get())) == 0);
  REQUIRE(producer.deliver().code == 0);
  REQUIRE(code_of(rd_kafka_commit_transaction(producer.get(), 30'000)) == 0);
}

TEST_CASE("an abort that the coordinator rejects once succeeds, and the next transaction commits") {
  const cluster brokers;
  transactional_producer producer(brokers);
  producer.begin();
  REQUIRE(producer.deliver().code == 0);
  push_error(brokers, end_transaction_api, RD_KAFKA_RESP_ERR_TRANSACTION_COORDINATOR_FENCED);
  REQUIRE(code_of(rd_kafka_abort_transaction(producer.get(), 60'000)) == 0);
  REQUIRE(code_of(rd_kafka_begin_transaction(producer.get())) == 0);
  REQUIRE(producer.deliver().code == 0);
  REQUIRE(code_of(rd_kafka_commit_transaction(producer.get(), 60'000)) == 0);
}

TEST_CASE("offsets that are sent to a transaction are committed with it") {
  const cluster brokers;
  const auto consumer = brokers.consumer();
  const transactional_producer producer(brokers);
  producer.begin();
  rd_kafka_consumer_group_metadata_t* const group = rd_kafka_consumer_group_metadata_new("g");
  CHECK(code_of(rd_kafka_send_offsets_to_transaction(producer.get(), list_of({{0, 7}}).get(), group, 30'000)) == 0);
  REQUIRE(code_of(rd_kafka_commit_transaction(producer.get(), 30'000)) == 0);
  CHECK(code_of(rd_kafka_send_offsets_to_transaction(producer.get(), list_of({{0, 9}}).get(), group, 30'000)) ==
        RD_KAFKA_RESP_ERR__STATE);
  rd_kafka_consumer_group_metadata_destroy(group);
  const auto committed = list_of({{0, RD_KAFKA_OFFSET_INVALID}});
  REQUIRE(rd_kafka_committed(consumer.get(), committed.get(), 30'000) == 0);
  CHECK(committed->elems[0].offset == 7);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
