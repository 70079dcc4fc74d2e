// SPDX-License-Identifier: Apache-2.0
// Descriptions of the cluster and its topics, and queries for offsets.
#include <chrono>
#include <cstdio>
#include <cstdlib>

#include "administering.hpp"
#include "rdkafka/cluster/known_leaders.hpp"

namespace kafka::rdkafka_tests {
namespace {

TEST_CASE("DescribeCluster and the calls for metadata show the same brokers, id and controller") {
  const administered in({.nodes = 2, .racks = {"a", "b"}, .cluster_id = "ours"});
  const auto options = in.options(RD_KAFKA_ADMIN_OP_DESCRIBECLUSTER);
  REQUIRE(!rd_kafka_AdminOptions_set_include_authorized_operations(options.get(), 1));
  const auto event = in.result(no_error, rd_kafka_DescribeCluster, options.get());
  const auto* const result = rd_kafka_event_DescribeCluster_result(event.get());
  const auto nodes = items_of(rd_kafka_DescribeCluster_result_nodes, result);
  REQUIRE(nodes.size() == 2);
  CHECK(rd_kafka_Node_id(nodes[1]) == 2);
  CHECK(text_or_null(rd_kafka_Node_host(nodes[1])) == "127.0.0.1");
  CHECK(rd_kafka_Node_port(nodes[1]) == in.brokers.port(2));
  CHECK(text_or_null(rd_kafka_Node_rack(nodes[1])) == "b");
  CHECK(!items_of(rd_kafka_DescribeCluster_result_authorized_operations, result).empty());
  CHECK(text_or_null(rd_kafka_DescribeCluster_result_cluster_id(result)) == "ours");

  char* const id = rd_kafka_clusterid(in.client.get(), patient_ms);
  CHECK(text_or_null(id) == "ours");
  rd_kafka_mem_free(in.client.get(), id);
  CHECK(rd_kafka_controllerid(in.client.get(), patient_ms) ==
        rd_kafka_Node_id(rd_kafka_DescribeCluster_result_controller(result)));
  std::size_t count = 0;
  std::int32_t* const ids = rd_kafka_brokers_learned_ids(in.client.get(), &count);
  CHECK(std::vector(ids, ids + count) == std::vector<std::int32_t>{1, 2});
  rd_kafka_mem_free(in.client.get(), ids);
}

TEST_CASE("DescribeTopics shows leaders and replicas, and an error for a topic that does not exist") {
  administered in({.nodes = 2, .default_replication_factor = 2});
  in.brokers.set_in_sync("t", 1, {in.brokers.leader("t", 1)});
  const char* names[] = {"t", "none"};
  const auto topics = keep(rd_kafka_TopicCollection_of_topic_names(names, 2), rd_kafka_TopicCollection_destroy);
  const auto event = in.result(no_error, rd_kafka_DescribeTopics, topics.get(), nullptr);
  const auto all = items_of(rd_kafka_DescribeTopics_result_topics, rd_kafka_event_DescribeTopics_result(event.get()));
  REQUIRE(all.size() == 2);
  CHECK(text_or_null(rd_kafka_TopicDescription_name(all[0])) == "t");
  CHECK(rd_kafka_TopicDescription_is_internal(all[0]) == 0);
  CHECK((rd_kafka_Uuid_least_significant_bits(rd_kafka_TopicDescription_topic_id(all[0])) & 0xFF) ==
        in.brokers.topic_id("t")->bytes.back());
  std::size_t count = 1;
  CHECK(rd_kafka_TopicDescription_authorized_operations(all[0], &count) == nullptr);
  const auto* const second = items_of(rd_kafka_TopicDescription_partitions, all[0]).at(1);
  CHECK(rd_kafka_TopicPartitionInfo_partition(second) == 1);
  CHECK(rd_kafka_Node_id(rd_kafka_TopicPartitionInfo_leader(second)) == in.brokers.leader("t", 1));
  CHECK(items_of(rd_kafka_TopicPartitionInfo_replicas, second).size() == 2);
  CHECK(items_of(rd_kafka_TopicPartitionInfo_isr, second).size() == 1);
  CHECK(rd_kafka_error_code(rd_kafka_TopicDescription_error(all[1])) == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART);
  CHECK(!in.brokers.topic_id("none"));
}

TEST_CASE("a Uuid keeps its halves, and prints in standard base64 without padding") {
  const auto made = keep(rd_kafka_Uuid_new(-1, 62), rd_kafka_Uuid_destroy);
  const auto copy = keep(rd_kafka_Uuid_copy(made.get()), rd_kafka_Uuid_destroy);
  CHECK(rd_kafka_Uuid_most_significant_bits(copy.get()) == -1);
  CHECK(rd_kafka_Uuid_least_significant_bits(copy.get()) == 62);
  CHECK(text_or_null(rd_kafka_Uuid_base64str(copy.get())) == "//////////8AAAAAAAAAPg");
}

TEST_CASE("offsets_for_times sets offsets with their leader epochs, and marks unknown partitions") {
  const administered in;
  const auto offsets = list_of({{0, 1500}, {1, 1500}, {77, 1500}});
  rd_kafka_topic_partition_list_add(offsets.get(), "none", 0)->offset = 1500;
  REQUIRE(rd_kafka_offsets_for_times(in.client.get(), offsets.get(), patient_ms) == no_error);
  CHECK(offsets->elems[0].offset == 1);
  CHECK(rd_kafka_topic_partition_get_leader_epoch(&offsets->elems[0]) == in.brokers.leader_epoch("t", 0));
  CHECK(offsets->elems[1].offset == RD_KAFKA_OFFSET_END);
  CHECK(offsets->elems[2].err == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION);
  CHECK(offsets->elems[3].err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART);
  CHECK(rd_kafka_offsets_for_times(in.client.get(), list_of({{77, 1}}).get(), patient_ms) ==
        RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION);
}

TEST_CASE("query_watermark_offsets returns both ends of a partition, and get_watermark_offsets none before a fetch") {
  administered in;
  in.brokers.delete_records_before("t", 0, 1);
  std::int64_t low = 0;
  std::int64_t high = 0;
  REQUIRE(rd_kafka_query_watermark_offsets(in.client.get(), "t", 0, &low, &high, patient_ms) == no_error);
  CHECK(low == 1);
  CHECK(high == 3);
  CHECK(rd_kafka_query_watermark_offsets(in.client.get(), "t", 77, &low, &high, patient_ms) ==
        RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION);
  REQUIRE(rd_kafka_get_watermark_offsets(in.client.get(), "t", 1, &low, &high) == no_error);
  CHECK(high == RD_KAFKA_OFFSET_INVALID);
}

TEST_CASE("queries for offsets report that all brokers are down if none can be reached") {
  fake_cluster brokers;
  brokers.stop_node(1);
  const auto client = make_client(RD_KAFKA_CONSUMER, conf_for(brokers));
  std::int64_t low = 0;
  std::int64_t high = 0;
  CHECK(rd_kafka_query_watermark_offsets(client.get(), "t", 0, &low, &high, 50) == RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN);
  CHECK(rd_kafka_offsets_for_times(client.get(), list_of({{0, 1}}).get(), 50) == RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN);
  CHECK(reach(client.get(), 50) == RD_KAFKA_RESP_ERR__TRANSPORT);
}

TEST_CASE("dump writes the name, the brokers and the topics of a client") {
  const administered in;
  const owned<rd_kafka_topic_t> topic(rd_kafka_topic_new(in.client.get(), "orders", nullptr));
  REQUIRE(reach(in.client.get()) == no_error);
  char* bytes = nullptr;
  std::size_t size = 0;
  std::FILE* const to = open_memstream(&bytes, &size);
  rd_kafka_dump(to, in.client.get());
  REQUIRE(std::fclose(to) == 0);
  const std::string text(bytes, size);
  std::free(bytes);
  for (const std::string& part :
       {std::string(rd_kafka_name(in.client.get())), in.brokers.bootstrap_servers(), std::string("orders")})
    CHECK_THAT(text, Catch::Matchers::Contains(part));
}

TEST_CASE("a leader is remembered for 30 seconds, or for metadata.max.age.ms if that is shorter") {
  using std::chrono::milliseconds;
  const auto [configured, kept] = GENERATE(table<int, int>({{900'000, 30'000}, {5'000, 5'000}}));
  const steady_time start{std::chrono::hours(1)};
  rdkafka::known_leaders known;
  known.set("t", {{0, {.node = 2}}}, start);
  CHECK(known.find({"t", 0}, start + milliseconds(kept), milliseconds(configured)).has_value());
  CHECK(!known.find({"t", 0}, start + milliseconds(kept + 1), milliseconds(configured)).has_value());
}

TEST_CASE("watermarks of a topic that was deleted since the last query fail as an unknown partition") {
  const administered in;
  std::int64_t low = 0;
  std::int64_t high = 0;
  REQUIRE(rd_kafka_query_watermark_offsets(in.client.get(), "t", 0, &low, &high, patient_ms) == no_error);
  rd_kafka_DeleteTopic_t* topic = rd_kafka_DeleteTopic_new("t");
  (void)in.result(no_error, rd_kafka_DeleteTopics, &topic, std::size_t{1}, nullptr);
  rd_kafka_DeleteTopic_destroy(topic);
  CHECK(rd_kafka_query_watermark_offsets(in.client.get(), "t", 0, &low, &high, patient_ms) ==
        RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
