// SPDX-License-Identifier: Apache-2.0
#include <cstring>
#include <vector>

#include "consumer_session.hpp"

namespace kafka::rdkafka_tests {
namespace {

TEST_CASE("a stored offset is still committed after a seek") {
  const cluster brokers;
  brokers.fill(10);
  const auto client = brokers.consumer({{"enable.auto.offset.store", "false"}});
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  REQUIRE(next_message(client.get())->offset == 0);
  REQUIRE(rd_kafka_offsets_store(client.get(), list_of({{0, 7}}).get()) == 0);
  REQUIRE(rd_kafka_seek_partitions(client.get(), list_of({{0, 7}}).get(), 30'000) == nullptr);
  REQUIRE(rd_kafka_consumer_close(client.get()) == 0);
  REQUIRE(committed_offset(brokers) == 7);
}

TEST_CASE("after a seek back, the last commit of a partition is the lower offset") {
  const bool closes = GENERATE(true, false);
  const cluster brokers;
  brokers.fill(10);
  const auto client = quiet_consumer(brokers);
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 8}}).get()) == 0);
  REQUIRE(next_message(client.get())->offset == 8);
  REQUIRE(rd_kafka_commit(client.get(), nullptr, 0) == 0);
  REQUIRE(rd_kafka_seek_partitions(client.get(), list_of({{0, 2}}).get(), 30'000) == nullptr);
  REQUIRE(next_message(client.get())->offset == 2);
  if (closes) {
    REQUIRE(rd_kafka_consumer_close(client.get()) == 0);
    CHECK(committed_offset(brokers) == 3);
  } else {
    REQUIRE(rd_kafka_assign(client.get(), list_of({{0, RD_KAFKA_OFFSET_STORED}}).get()) == 0);
    CHECK(next_message(client.get())->offset == 3);
  }
}

TEST_CASE("storing a message stores the offset after it, while its partition is assigned") {
  const cluster brokers;
  brokers.fill(1);
  const auto client = quiet_consumer(brokers, {{"enable.auto.offset.store", "false"}});
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  const auto message = next_message(client.get());
  REQUIRE(rd_kafka_offset_store_message(message.get()) == nullptr);
  REQUIRE(rd_kafka_commit(client.get(), nullptr, 0) == 0);
  CHECK(committed_offset(brokers) == 1);
  REQUIRE(rd_kafka_assign(client.get(), nullptr) == 0);
  CHECK(code_in(rd_kafka_offset_store_message(message.get())) == RD_KAFKA_RESP_ERR__STATE);
}

TEST_CASE("a commit for a partition that does not exist fails after three requests") {
  const cluster brokers;
  const auto client = quiet_consumer(brokers);
  rd_kafka_mock_start_request_tracking(brokers.brokers.get());
  CHECK(rd_kafka_commit(client.get(), list_of({{9, 1}}).get(), 0) == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART);
  CHECK(request_times(brokers, offset_commit_api).size() == 3);
}

TEST_CASE("a commit during a rebalance fails, and is not resent in the next generation") {
  const cluster brokers;
  brokers.fill(1);
  const auto client = quiet_consumer(brokers, {{"enable.auto.commit", "false"}});
  REQUIRE(rd_kafka_subscribe(client.get(), list_of({{-1, 0}}).get()) == 0);
  REQUIRE(next_message(client.get())->offset == 0);
  rd_kafka_mock_push_request_errors(brokers.brokers.get(), offset_commit_api, 1,
                                    RD_KAFKA_RESP_ERR_REBALANCE_IN_PROGRESS);
  CHECK(rd_kafka_commit(client.get(), nullptr, 0) == RD_KAFKA_RESP_ERR_REBALANCE_IN_PROGRESS);
  CHECK(next_message(client.get())->offset == 0);
}

TEST_CASE("the run_parallel metadata of a committed offset is cleared before the first message is returned") {
  const cluster brokers;
  brokers.fill(5);
  const auto client = brokers.consumer({{"enable.auto.commit", "false"}});
  const auto offsets = list_of({{0, 1}});
  offsets->elems->metadata = strdup("asio-kafka:2:AAAA");
  offsets->elems->metadata_size = std::strlen("asio-kafka:2:AAAA");
  REQUIRE(rd_kafka_commit(client.get(), offsets.get(), 0) == 0);
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, RD_KAFKA_OFFSET_STORED}}).get()) == 0);
  REQUIRE(next_message(client.get())->offset == 1);
  const auto found = list_of({{0, 0}});
  REQUIRE(rd_kafka_committed(brokers.consumer().get(), found.get(), 30'000) == 0);
  CHECK(found->elems->offset == 1);
  CHECK(found->elems->metadata_size == 0);
}

TEST_CASE("a member that polled too late does not rewind the offsets of its empty group") {
  const cluster brokers;
  brokers.fill(5);
  const auto late = brokers.consumer({{"session.timeout.ms", "1000"},
                                      {"max.poll.interval.ms", "1000"},
                                      {"enable.auto.commit", "false"},
                                      {"log_level", "0"}});
  REQUIRE(rd_kafka_subscribe(late.get(), list_of({{-1, 0}}).get()) == 0);
  REQUIRE(next_message(late.get())->offset == 0);
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(late.get()));
  // The error takes the place of the four messages.
  REQUIRE(wait_until([&] { return rd_kafka_queue_length(queue.get()) == 1; }));
  {
    const auto next = brokers.consumer();
    REQUIRE(rd_kafka_subscribe(next.get(), list_of({{-1, 0}}).get()) == 0);
    for (int offset = 0; offset < 5; ++offset) REQUIRE(next_message(next.get())->offset == offset);
  }
  CHECK(rd_kafka_commit(late.get(), list_of({{0, 1}}).get(), 0) == RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID);
  REQUIRE(committed_offset(brokers) == 5);
}

TEST_CASE("closing reports a commit only if an offset was stored") {
  const bool reads = GENERATE(false, true);
  const cluster brokers;
  brokers.fill(1);
  std::vector<rd_kafka_resp_err_t> heard;
  rd_kafka_conf_t* const conf = brokers.conf({{"group.id", "g"}});
  rd_kafka_conf_set_opaque(conf, &heard);
  rd_kafka_conf_set_offset_commit_cb(conf, [](rd_kafka_t*, rd_kafka_resp_err_t code, rd_kafka_topic_partition_list_t*,
                                              void* to) { static_cast<decltype(heard)*>(to)->push_back(code); });
  const auto client = make_client(RD_KAFKA_CONSUMER, conf);
  REQUIRE(rd_kafka_poll_set_consumer(client.get()) == 0);
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  if (reads) REQUIRE(rd_kafka_commit_message(client.get(), next_message(client.get()).get(), 0) == 0);
  REQUIRE(rd_kafka_consumer_close(client.get()) == 0);
  REQUIRE(heard == std::vector(reads ? 2U : 0U, RD_KAFKA_RESP_ERR_NO_ERROR));
}

TEST_CASE("deleting offsets of a group that does not exist fails as a whole") {
  const cluster brokers;
  const auto client = brokers.producer();
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_new(client.get()));
  auto* what = rd_kafka_DeleteConsumerGroupOffsets_new("nobody", list_of({{0, 0}}).get());
  rd_kafka_DeleteConsumerGroupOffsets(client.get(), &what, 1, nullptr, queue.get());
  rd_kafka_DeleteConsumerGroupOffsets_destroy(what);
  const owned<rd_kafka_event_t> event(rd_kafka_queue_poll(queue.get(), 30'000));
  REQUIRE(rd_kafka_event_error(event.get()) == RD_KAFKA_RESP_ERR_GROUP_ID_NOT_FOUND);
}

TEST_CASE("a listed offset comes with its leader epoch") {
  const cluster brokers;
  brokers.fill(1);
  const auto client = brokers.producer();
  const owned<rd_kafka_queue_t> queue(rd_kafka_queue_new(client.get()));
  rd_kafka_ListOffsets(client.get(), list_of({{0, RD_KAFKA_OFFSET_SPEC_LATEST}}).get(), nullptr, queue.get());
  const owned<rd_kafka_event_t> event(rd_kafka_queue_poll(queue.get(), 30'000));
  std::size_t count = 0;
  const auto** const found = rd_kafka_ListOffsets_result_infos(rd_kafka_event_ListOffsets_result(event.get()), &count);
  REQUIRE(count == 1);
  REQUIRE(rd_kafka_topic_partition_get_leader_epoch(rd_kafka_ListOffsetsResultInfo_topic_partition(found[0])) == 0);
}

TEST_CASE("a stored offset is committed if its offset or leader epoch is beyond the last successful commit") {
  const auto [last_epoch, offset, epoch, is_due] = GENERATE(table<int, int, int, bool>(
      {{1, 6, 1, true}, {1, 5, 1, false}, {1, 4, 1, false}, {1, 4, 2, true}, {-1, 4, 2, false}}));
  CAPTURE(last_epoch, offset, epoch);
  const auto at = [](int next, int leader_epoch) {
    auto out = list_of({{0, next}});
    rd_kafka_topic_partition_set_leader_epoch(out->elems, leader_epoch);
    return out;
  };
  const cluster brokers(2);
  const auto client = quiet_consumer(brokers, {{"enable.auto.offset.store", "false"}, {"enable.auto.commit", "false"}});
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  REQUIRE(rd_kafka_commit(client.get(), at(5, last_epoch).get(), 0) == 0);
  REQUIRE(rd_kafka_commit(client.get(), list_of({{0, RD_KAFKA_OFFSET_INVALID}, {1, 0}}).get(), 0) == 0);
  rd_kafka_mock_push_request_errors(brokers.brokers.get(), offset_commit_api, 1, RD_KAFKA_RESP_ERR_ILLEGAL_GENERATION);
  REQUIRE(rd_kafka_commit(client.get(), at(9, 9).get(), 0) == RD_KAFKA_RESP_ERR_ILLEGAL_GENERATION);
  REQUIRE(rd_kafka_offsets_store(client.get(), at(offset, epoch).get()) == 0);
  CHECK(rd_kafka_commit(client.get(), nullptr, 0) ==
        (is_due ? RD_KAFKA_RESP_ERR_NO_ERROR : RD_KAFKA_RESP_ERR__NO_OFFSET));
  CHECK(committed_offset(brokers) == (is_due ? offset : 5));
}

TEST_CASE("after a commit was fenced, a consumer neither commits nor reads") {
  const cluster brokers;
  const auto client = quiet_consumer(brokers);
  const auto offsets = list_of({{0, 0}});
  rd_kafka_mock_push_request_errors(brokers.brokers.get(), offset_commit_api, 1, RD_KAFKA_RESP_ERR_FENCED_INSTANCE_ID);
  CHECK(rd_kafka_commit(client.get(), offsets.get(), 0) == RD_KAFKA_RESP_ERR_FENCED_INSTANCE_ID);
  CHECK(rd_kafka_commit(client.get(), offsets.get(), 0) == RD_KAFKA_RESP_ERR__FATAL);
  CHECK(rd_kafka_commit(client.get(), nullptr, 0) == RD_KAFKA_RESP_ERR__FATAL);
  CHECK(rd_kafka_assign(client.get(), offsets.get()) == 0);
  CHECK(assignment_size(client.get()) == 0);
}

TEST_CASE("the main queue gets the results of commits that the configuration asks for") {
  const std::string listener = GENERATE("none", "event", "callback");
  const auto ignore = [](rd_kafka_t*, rd_kafka_resp_err_t, rd_kafka_topic_partition_list_t*, void*) {};
  const cluster brokers;
  rd_kafka_conf_t* const conf = consumer_conf(brokers);
  if (listener == "event") rd_kafka_conf_set_events(conf, RD_KAFKA_EVENT_OFFSET_COMMIT);
  if (listener == "callback") rd_kafka_conf_set_offset_commit_cb(conf, ignore);
  const auto client = make_client(RD_KAFKA_CONSUMER, conf);
  REQUIRE(rd_kafka_commit(client.get(), list_of({{0, 1}}).get(), 1) == 0);
  REQUIRE(rd_kafka_commit(client.get(), list_of({{0, 2}}).get(), 0) == 0);
  REQUIRE(rd_kafka_commit_queue(client.get(), list_of({{0, 3}}).get(), nullptr, ignore, nullptr) == 0);
  CHECK(rd_kafka_poll(client.get(), 0) == (listener == "callback" ? 2 : listener == "event" ? 1 : 0));
}

TEST_CASE("offsets of a recreated topic's old messages are neither stored nor committed") {
  const cluster brokers;
  brokers.fill(5);
  const auto client = quiet_consumer(brokers, {{"enable.auto.offset.store", "false"}, {"enable.auto.commit", "false"}});
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 4}}).get()) == 0);
  const auto old = next_message(client.get());
  REQUIRE(rd_kafka_mock_topic_delete(brokers.brokers.get(), "t") == 0);
  REQUIRE(rd_kafka_mock_topic_create(brokers.brokers.get(), "t", 1, 1) == 0);
  brokers.fill(8);
  REQUIRE(rd_kafka_offset_store_message(next_message(client.get()).get()) == nullptr);
  CHECK(rd_kafka_offset_store_message(old.get()) == nullptr);
  CHECK(rd_kafka_commit_message(client.get(), old.get(), 0) == RD_KAFKA_RESP_ERR__NO_OFFSET);
  CHECK(rd_kafka_commit(client.get(), nullptr, 0) == 0);
  CHECK(committed_offset(brokers) == 1);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
