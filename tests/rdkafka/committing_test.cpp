// SPDX-License-Identifier: Apache-2.0
#include <cstring>
#include <vector>

#include "session.hpp"

namespace kafka::rdkafka_tests {
namespace {

std::int64_t committed_in(const cluster& brokers) {
  const auto asked = list_of({{0, 0}});
  REQUIRE(rd_kafka_committed(brokers.consumer().get(), asked.get(), 30'000) == 0);
  return asked->elems->offset;
}

TEST_CASE("what is stored is committed after a seek, too") {
  const cluster brokers;
  brokers.fill(10);
  const auto client = brokers.consumer({{"enable.auto.offset.store", "false"}});
  REQUIRE(rd_kafka_assign(client.get(), list_of({{0, 0}}).get()) == 0);
  REQUIRE(next_message(client.get())->offset == 0);
  REQUIRE(rd_kafka_offsets_store(client.get(), list_of({{0, 7}}).get()) == 0);
  REQUIRE(rd_kafka_seek_partitions(client.get(), list_of({{0, 7}}).get(), 30'000) == nullptr);
  REQUIRE(rd_kafka_consumer_close(client.get()) == 0);
  REQUIRE(committed_in(brokers) == 7);
}

TEST_CASE("the progress of run_parallel is removed before the first message is returned") {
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

TEST_CASE("a member that polled too late does not move the offsets of its empty group back") {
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
  REQUIRE(eventually([&] { return rd_kafka_queue_length(queue.get()) == 1; }));
  {
    const auto next = brokers.consumer();
    REQUIRE(rd_kafka_subscribe(next.get(), list_of({{-1, 0}}).get()) == 0);
    for (int offset = 0; offset < 5; ++offset) REQUIRE(next_message(next.get())->offset == offset);
  }
  CHECK(rd_kafka_commit(late.get(), list_of({{0, 1}}).get(), 0) == RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID);
  REQUIRE(committed_in(brokers) == 5);
}

TEST_CASE("closing reports a commit if something is stored, and only then") {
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

}  // namespace
}  // namespace kafka::rdkafka_tests
